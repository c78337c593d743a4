using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Client.Commands;

/// <summary>Preference pairs of whatever layout, in the columns that TRL trains on.</summary>
internal static class DataExportCommand
{
    public static Command Create()
    {
        var source = new Argument<string>("source")
        {
            Description = "A run, whose triplets are written, or preference data: a file or a folder."
        };
        var output = new Option<string>("--out")
        {
            Description = "The file to write: JSON Lines or Parquet, as its name ends with "
                + $"{string.Join(" or ", PreferenceWriter.Extensions)}.",
            Required = true
        };
        var plain = new Option<bool>("--plain")
        {
            Description = "Write texts, which TRL trains on as they stand, in place of turns, which it puts into the model's chat template."
        };
        var columns = CommonOptions.Columns();
        var seed = CommonOptions.Seed("Draws the rejected response where a row has several.");
        var command = new Command("export", "Write preference pairs as TRL has them: prompt, chosen, rejected.") { source, output, plain,
            columns, seed };
        command.SetAction(parse =>
        {
            var from = Source(LocalPaths.OfData(parse.GetValue(source)!));
            var file = OutputFile.Check(parse.GetValue(output)!, from);
            if (!PreferenceWriter.Extensions.Any(e => file.EndsWith(e, StringComparison.Ordinal)))
                throw new UserError($"--out {file}: give it a name that ends with {string.Join(" or ", PreferenceWriter.Extensions)}");
            if (File.Exists(file))
                throw new UserError($"--out {file} is there already: name another file, or delete it");
            var (report, answers, written) = (new DataReport(), 0, 0);
            IEnumerable<PreferenceExample> Pairs()
            {
                foreach (var pair in PreferenceFiles.StreamPairs(from, parse.GetValue(seed), report, new DataRecipe().MaxMalformed,
                    parse.GetValue(columns)))
                    if (pair.IsAnswer)
                        answers++;
                    else if (pair.Principle is null)
                        yield return pair;
            }
            AtomicFolder.WriteFile(file, stream =>
            {
                written = PreferenceWriter.Write(stream, file, Pairs(), parse.GetValue(plain));
                if (written == 0)
                    throw new UserError($"{from} has no pair to write" + (answers > 0 ? ": its answers are compared with none" : ""));
            });
            Console.WriteLine($"{written} pairs in {file}, of {report.Read} rows"
                + (answers > 0 ? $"; {answers} answers that are compared with none are left out" : ""));
            DataNotes.PrintSkipped(report);
        });
        return command;
    }

    private static string Source(string named)
    {
        if (RunNames.TryFind(named) is not { } run)
            return named;
        // A run that goes on has them in its journal.
        return new[] { run.Triplets, run.TripletJournal }.FirstOrDefault(File.Exists)
            ?? throw new UserError($"run {run.Name} has no triplets: it has made no preferences of its own");
    }
}
