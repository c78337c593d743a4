using SelfJudge.Preferences.Templates;

namespace SelfJudge.Grains.Prompts;

/// <summary>A policy replica, asked for the tokens of an answer. Its key is the name of its model host.</summary>
[Alias("sj.IEncodingGrain")]
internal interface IEncodingGrain : IGrainWithStringKey
{
    /// <summary>The answer's ids, with its end token.</summary>
    [Alias("Encode")]
    Task<int[]> Encode(string model, IReadOnlyList<Turn> prompt, string answer);
}
