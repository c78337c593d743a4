using System.CommandLine;
using System.Globalization;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Outputs;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Evaluation.Scores;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.Evaluate;

/// <summary>How likely the responses of preference rows are under a policy and its reference, and what the preference losses make of it
/// (section 3.2).</summary>
internal static class ScoreCommand
{
    public static Command Create()
    {
        var data = new Option<string>(
            "--data")
        {
            Description =
            "Preference rows: a file or a folder, as training takes them, or rows of token ids such as a run's last-step.jsonl.",
            Required = true
        };
        var columns = CommonOptions.Columns();
        var noTemplate = new Option<bool>("--no-template")
        {
            Description =
            "Take the texts as they stand: no dialogue template, no end token."
        };
        var beta = Options.Number("--beta", Options.SettingOf<PreferenceLoss>(nameof(PreferenceLoss.Beta)), 0.1);
        var loss = Options.Choice("--loss", "The loss whose mean is printed; the file has all three.", ["sigmoid", "hinge", "ipo"],
            "sigmoid");
        var output = new Option<string>("--out")
        {
            Description = "The file for the scores, one JSON line per row and one of means.",
            Required = true
        };
        var model = new ModelOptions();
        var command = new Command("score",
            "Log-probabilities of chosen and rejected responses under model and adapter (policy) and under the model alone (reference), "
            + "and the losses.") { data, columns, noTemplate, beta, loss, output };
        model.AddTo(command);
        command.SetAction(async (parse, cancellation) =>
        {
            if (parse.GetValue(noTemplate) && parse.GetValue(model.Template) is { } template)
                throw new UserError($"--no-template and --template {template} contradict each other");
            var (path, verbatim) = (LocalPaths.OfData(parse.GetValue(data)!), parse.GetValue(noTemplate));
            var file = OutputFile.CheckLines(parse.GetValue(output)!, path);
            ScoreFile.CheckIsOurs(file);
            var hasText = ScoredRows.Read(path, verbatim, null, parse.GetValue(columns)).Any(row => row.Ids is null);
            var resolved = model.Resolve(parse, template: !hasText ? ModelFolder.IdsOnly : verbatim ? DialogueTemplate.Plain.Name : null);
            // Every row is read once before any is computed: an error in the last one costs nothing.
            var vocabulary = resolved.Chain[0].Folder is { } folder ? ModelFolder.ReadConfig(folder).VocabSize : (int?)null;
            var (count, asked) = (0, new List<IReadOnlyList<Turn>>());
            foreach (var row in ScoredRows.Read(path, verbatim, vocabulary, parse.GetValue(columns)))
            {
                count++;
                if (row.Ids is null && !asked.Exists(a => a.Select(t => t.Role).SequenceEqual(row.Prompt.Select(t => t.Role))))
                    asked.Add(row.Prompt);
            }
            if (hasText)
                resolved.CheckRoles(asked);
            try
            {
                await using var loaded = await model.Open(parse, resolved);
                var (means, recorded) = await ScoreFile.Write(loaded.Client, ScoredRows.Read(path, verbatim, vocabulary,
                    parse.GetValue(columns)),
                    verbatim, parse.GetValue(beta), file, cancellation);
                var mean = Enum.Parse<PreferenceLossKind>(parse.GetValue(loss)!, ignoreCase: true) switch
                {
                    PreferenceLossKind.Sigmoid => means.Sigmoid,
                    PreferenceLossKind.Hinge => means.Hinge,
                    _ => means.Ipo,
                };
                Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                    $"{count} rows in {parse.GetValue(output)}: mean {parse.GetValue(loss)} loss {mean:0.000000}, margin "
                    + $"{means.Margin:0.000000}, accuracy {means.Accuracy:0.0000}"));
                if (recorded.Rows > 0)
                    Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
                        $"{recorded.Rows} rows bring log-probabilities of their own; the largest difference from them is "
                        + $"{recorded.Policy:0.0e+00} under the policy, {recorded.Reference:0.0e+00} under the reference"));
                return RunExecutor.Succeeded;
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return RunExecutor.Cancelled;
            }
            catch (ArgumentException e)
            {
                throw new UserError(e.Message);
            }
        });
        return command;
    }
}
