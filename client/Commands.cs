using System.CommandLine;
using System.CommandLine.Help;
using SelfJudge.Client.Align;
using SelfJudge.Client.Answer;
using SelfJudge.Client.Cluster;
using SelfJudge.Client.Data;
using SelfJudge.Client.Demo;
using SelfJudge.Client.Doctor;
using SelfJudge.Client.Evaluate;
using SelfJudge.Client.Jobs;
using SelfJudge.Client.Models;
using SelfJudge.Client.Recipes;
using SelfJudge.Client.Reference;
using SelfJudge.Client.Reproduce;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.Hosting;

namespace SelfJudge.Client;

/// <summary>The console's commands, grouped by what people want to do.</summary>
internal static class Commands
{
    public static RootCommand Root()
    {
        CommandGroup[] groups =
        [
            new("Start", [DemoCommand.Create(), AlignCommand.Create(), DoctorCommand.Create()]),
            new("Train",
                [DataCommand.Create(), RecipesCommand.Create(), PlanCommand.Create(), JsftCommand.Create(), TrainCommand.Create()]),
            new("Follow your work", [.. RunsCommands.Create(), JobsCommands.List(), PagesOptions.Ui()]),
            new("Use a model",
            [
                GenerateCommand.Create(), ChatCommand.Create(), ServeCommand.Create(), SubmitCommand.Create(), JobsCommands.Results(),
                ConvertCommand.Create(),
            ]),
            new("Measure",
            [
                CompareCommand.Create(), BenchmarkCommand.Evaluate(), JudgeCommand.Create(), ScoreCommand.Create(),
                ReproduceCommand.Create(),
            ]),
            new("Run a cluster",
                [ClusterCommand.Create(), SiloCommand.Define(new Command("silo", SiloCommand.Description)), CertificatesCommand.Create()]),
            new("Tools", [.. TokenizeCommands.Create(), CompletionCommand.Create()]),
        ];
        var root = new RootCommand("SelfJudge.Actors: align language models by on-policy self-judgment.");
        foreach (var command in groups.SelectMany(group => group.Commands))
            root.Add(command);
        root.Add(ReferenceCommand.Create(root));
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new GroupedHelp(groups);
        return root;
    }
}
