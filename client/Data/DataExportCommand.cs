using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Client.Outputs;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.Data;

/// <summary>Preference pairs of whatever layout, in the columns that TRL trains on.</summary>
internal static class DataExportCommand
{
    public static Command Create()
    {
        var source = new Argument<string>("source")
        {
            Description = "Preference data, a batch's id or its results file, or a run. A run gives its batch's "
                + "tournaments, its teacher's labels, or else its triplets."
        };
        var output = new Option<string>("--out")
        {
            Description = "The file to write: JSON Lines or Parquet, as its name ends with "
                + $"{string.Join(" or ", PreferenceWriter.Extensions)}.",
            Required = true
        };
        var plain = new Option<bool>("--plain")
        {
            Description = "Write plain texts instead of turns. TRL then applies no chat template."
        };
        var columns = CommonOptions.Columns();
        var seed = CommonOptions.Seed("The seed that picks the rejected response when a row has several.");
        var command = new Command("export", "Write preference pairs in TRL's columns: prompt, chosen, rejected.") { source, output, plain,
            columns, seed };
        command.SetAction(parse =>
        {
            var named = parse.GetValue(source)!;
            var run = RunNames.TryFind(named) is { } found && LearningBatch.Of(found) is null ? found : null;
            var labels = run is null ? null : PairSources.LabelsOf(run);
            var from = run is null ? PairSources.PathOf(named) : labels is null ? PairSources.TripletsOf(run) : run.Labels;
            var file = OutputFile.Check(parse.GetValue(output)!, from);
            if (!PreferenceWriter.Extensions.Any(e => file.EndsWith(e, StringComparison.Ordinal)))
                throw new UserError($"--out {file}: give it a name that ends with {string.Join(" or ", PreferenceWriter.Extensions)}");
            if (File.Exists(file))
                throw new UserError($"--out {file} is there already: name another file, or delete it");
            var report = new DataReport();
            var answers = 0;
            var written = 0;
            IEnumerable<PreferenceExample> Pairs()
            {
                foreach (var pair in labels ?? PreferenceFiles.StreamPairs(from, parse.GetValue(seed), report,
                    new DataRecipe().MaxMalformed, parse.GetValue(columns)))
                    if (pair.IsAnswer)
                        answers++;
                    else if (pair.Principle is null)
                        yield return pair;
            }
            AtomicFolder.WriteFile(file, stream =>
            {
                written = PreferenceWriter.Write(stream, file, Pairs(), parse.GetValue(plain));
                if (written == 0)
                    throw new UserError($"{from} has no pair to write" + (answers > 0 ? ": its answers have no rejected counterpart" : ""));
            });
            Console.WriteLine($"{written} pairs in {file}, of {(labels is null ? $"{report.Read} rows" : "the teacher's labels")}"
                + (answers > 0 ? $"; {answers} answers without a rejected counterpart are left out" : ""));
            DataNotes.PrintSkipped(report);
        });
        return command;
    }
}
