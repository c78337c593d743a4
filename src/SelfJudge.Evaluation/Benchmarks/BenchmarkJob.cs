using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Answering.Answers;
using SelfJudge.Answering.Models;
using SelfJudge.Evaluation.Comparisons;
using SelfJudge.Modeling.Files;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Evaluation.Benchmarks;

/// <summary>A line of the file in which judgments are kept as they come.</summary>
/// <param name="Row">In the benchmark's own format.</param>
internal sealed record SheetJudgment(int Key, string Job, JsonElement Row) : ISheetRow;

/// <summary>
/// Has models answer a benchmark's questions, and a judge rate the answers. Both are kept in the folder's <c>progress/</c> as they come,
/// so nothing is made twice; the benchmark's own files are written from there.
/// </summary>
internal sealed class BenchmarkJob(JudgedBenchmark benchmark, IReadOnlyList<OpenQuestion> questions, string folder,
    Func<Task<IGrainFactory>> grains, IProgressView view, CancellationToken cancellation)
{
    /// <summary>Has a model answer every turn, each after its own answers to the turns before.</summary>
    /// <param name="answererOf">Gives the model's way of answering, from the sampling that the benchmark has for a question.</param>
    public async Task<Contestant> Answer(string name, Func<SamplingOptions, Answerer> answererOf)
    {
        var answerers = questions.Select(benchmark.SamplingOf).Distinct().ToDictionary(sampling => sampling, answererOf);
        var answers = questions.Select(_ => new List<string>()).ToList();
        for (var turn = 0; turn < questions[0].Turns.Count; turn++)
        {
            List<SheetQuestion> asked =
                [.. questions.Zip(answers, (q, own) => new SheetQuestion(q.Id, Dialogue(q, own), answerers[benchmark.SamplingOf(q)]))];
            if (asked.GroupBy(q => q.Answerer).Sum(alike => alike.Key.CutPrompts(alike.Select(q => q.Turns)).Count) is > 0 and var cut)
                Notes.Say($"warning: {cut} prompts are too long for {name} and lose their beginning");
            var sheet = new AnswerSheet(asked, In($"progress/{JudgedBenchmark.FileName(name)}.answers-{turn + 1}.jsonl"));
            var done = sheet.ReadDone();
            view.Say($"{name}, turn {turn + 1}: {sheet.Count} prompts{(done > 0 ? $", {done} answered already" : "")}");
            if (done < sheet.Count)
                await sheet.Complete(await grains(), view.Count("answered", done, sheet.Count), cancellation);
            foreach (var (own, answer) in answers.Zip(SheetAnswer.FinalsOf(sheet.Answers)))
                own.Add(answer);
        }
        var contestant = new Contestant(name, answers);
        Write(benchmark.AnswersFile(questions, contestant));
        return contestant;
    }

    /// <summary>Has the judge rate every answer, and returns the marks.</summary>
    /// <param name="prepared">What <see cref="JudgedBenchmark.Prepare"/> returned.</param>
    public async Task<IReadOnlyList<Mark>> Judge(IReadOnlyList<Contestant> models, Contestant? baseline, NamedJudge named, string judgeName,
        string prepared)
    {
        string Judging(bool asBefore) => JsonSerializer.Serialize<object[]>(
        [
            benchmark.Name, named.Name, named.Source.Models.Select(m => ModelIds.InJob(m.Id, asBefore)),
            named.Templates.Select(Answerer.ContentOf),
            prepared + ModelIds.InJob(named.Model?.ProbeText() ?? "", asBefore),
        ]);
        var rows = new List<JsonElement>();
        foreach (var model in models)
        {
            List<JudgedItem> items = [.. questions.SelectMany((question, i) => question.Turns.Select((_, turn) => new JudgedItem(question,
                turn,
                new Entry(model.Name, model.Answers[i]), baseline is null ? null : new Entry(baseline.Name, baseline.Answers[i]))))];
            // Another judge, baseline or set of answers gets a file of its own.
            string JobOf(bool asBefore) => Answerer.HashOf(Judging(asBefore) + JsonSerializer.Serialize(items));
            string FileOf(string hash) =>
                In($"progress/{JudgedBenchmark.FileName(model.Name)}.judgments-{hash[..8]}.jsonl");
            var job = JobOf(asBefore: File.Exists(FileOf(JobOf(asBefore: true))));
            var sheet = new Sheet<SheetJudgment>([.. items.Select((_, key) => (key, job))], FileOf(job), "judgment")
            {
                IsPaidFor = named.Source.Endpoint is not null,
            };
            var done = sheet.ReadDone(judgment => IsMark(judgment.Row));
            view.Say($"{model.Name}: {items.Count} judgments by {judgeName}{(done > 0 ? $", {done} made already" : "")}");
            if (done < items.Count)
            {
                using var judge = await BenchmarkJudge.Open(named, judgeName, grains);
                await sheet.Complete(async (key, stop) => new SheetJudgment(key, job,
                    JsonSerializer.SerializeToElement(await benchmark.Judge(items[key], judge, stop), PromptResult.Json)), judge.AtOnce,
                    view.Count("judged", done, items.Count), cancellation);
            }
            rows.AddRange(sheet.Rows.Select(judgment => judgment.Row));
        }
        foreach (var file in benchmark.JudgmentFiles(rows, judgeName))
            Write(file);
        return rows.ConvertAll(benchmark.MarkOf);
    }

    private static List<Turn> Dialogue(OpenQuestion question, List<string> answers) =>
    [
        .. question.Turns.Zip(answers).SelectMany(pair => new Turn[] { new(Role.User, pair.First), new(Role.Assistant, pair.Second) }),
        new(Role.User, question.Turns[answers.Count]),
    ];

    private bool IsMark(JsonElement row)
    {
        try
        {
            return benchmark.MarkOf(row) is not null;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    private void Write((string Path, string Text) file) => AtomicFolder.WriteFile(In(file.Path), file.Text);

    private string In(string name)
    {
        var path = Path.GetFullPath(Path.Combine(folder, name));
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return path;
    }
}
