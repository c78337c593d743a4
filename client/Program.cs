using System.CommandLine;
using System.Text.RegularExpressions;
using SelfJudge.Answering;
using SelfJudge.Answering.Replies;
using SelfJudge.Client;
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
using SelfJudge.CommandLine;
using SelfJudge.Hosting;
using SelfJudge.Modeling.Hosting;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Runs.Judging;

var root = new RootCommand("SelfJudge.Actors: align language models by on-policy self-judgment.")
{
    DemoCommand.Create(),
    AlignCommand.Create(),
    JsftCommand.Create(),
    TrainCommand.Create(),
    PlanCommand.Create(),
    DoctorCommand.Create(),
    SubmitCommand.Create(),
    CompareCommand.Create(),
    BenchmarkCommand.Evaluate(),
    ServeCommand.Create(),
    GenerateCommand.Create(),
    ChatCommand.Create(),
    JudgeCommand.Create(),
    ScoreCommand.Create(),
    ConvertCommand.Create(),
    RecipesCommand.Create(),
    DataCommand.Create(),
    ReproduceCommand.Create(),
    CertificatesCommand.Create(),
    ClusterCommand.Create(),
    SiloCommand.Define(new Command("silo", SiloCommand.Description)),
    JobsCommands.List(),
    JobsCommands.Results(),
    PagesOptions.Ui(),
    CompletionCommand.Create(),
};
foreach (var command in RunsCommands.Create().Concat(TokenizeCommands.Create()))
    root.Add(command);
root.Add(ReferenceCommand.Create(root));
if (args is ["silo", .. var ofSilo])
    return await SiloCommand.Run(root, ["silo"], ofSilo);
SafeConsole.Use();
using var notes = new ConsoleNotes();
return await CommandLineProgram.Run(root, args, e => e switch
{
    UserError or ChatEndpointException or GraderException or RecipeException or DataException or IOException
        or InvalidDataException or UnauthorizedAccessException or ReplyChangedException or DeviceFailedException => e.Message,
    OrleansException or TimeoutException and not RegexMatchTimeoutException => $"the cluster no longer answers: {e.Message}",
    _ => null,
});
