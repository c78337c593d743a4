using System.CommandLine;
using SelfJudge.Answering.Graders;
using SelfJudge.Hosting;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.SharedOptions;

/// <summary><c>--grader</c>: the user's own reward functions.</summary>
/// <param name="purpose">What they do in this command.</param>
internal sealed class GraderOption(string purpose, string name = "--grader")
{
    public Option<string[]> Option { get; } = new(name)
    {
        Description = $"{purpose} Write {GraderSpec.Forms}. On a cluster other than local, write a name that its silos have. "
            + "Several add up.",
    };

    public List<GraderRecipe> Resolve(ParseResult parse, ClusterAddress? cluster) =>
        ClusterGraders.Resolve(parse.GetValue(Option) ?? [], name, cluster);

    /// <summary>The same for commands whose requests carry only a grader's name.</summary>
    public List<GraderRecipe> ResolveForRequests(ParseResult parse, ClusterAddress? cluster) => Resolve(parse, cluster)
        .ConvertAll(grader => cluster is not null && grader.IsDefined ? grader with { Name = LocalGraders.NameOf(grader) } : grader);
}
