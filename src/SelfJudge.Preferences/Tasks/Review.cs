using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Statistics;

namespace SelfJudge.Preferences.Tasks;

/// <summary>What a task's model has written for one input.</summary>
/// <param name="LogProb">Of all its tokens together.</param>
internal sealed record TaskAnswer(string Input, string Text, double LogProb, int Tokens, bool IsCutOff)
{
    /// <summary>Whether the model did not see the input's beginning.</summary>
    public bool IsInputCut { get; init; }
}

/// <summary>Tells a user whether to look at an answer, and at what.</summary>
/// <param name="Doubt">From 0 to 100. It depends on no other row, and is no probability.</param>
/// <param name="Check">Null below <see cref="WorthChecking"/>.</param>
/// <param name="Columns">The cells that seem missing or wrong.</param>
internal sealed record Review(int Doubt, string? Check, string[] Columns)
{
    public const int WorthChecking = 50;

    /// <summary>What summaries say in place of a number of rows to check.</summary>
    public const string Unchecked = "no facts were checked, so read every answer";

    // What gives a doubt of 50: a judge's cost, or the nats of a whole answer, or those of each token of a free text.
    private const double DoubtfulCost = 7, DoubtfulNats = 0.25, DoubtfulNatsOfToken = 1;
    private const double OddsOfAlarm = 9;

    /// <summary>The words of the answer that the check is about.</summary>
    public string[] Suspects { get; init; } = [];

    public static Review Of(TaskCard card, TaskAnswer answer)
    {
        var faults = card.Judge.FaultsOf(answer.Input, answer.Text, isCutOff: false);
        var alarms = Alarms(card, answer).ToList();
        var odds = OddsOf(card, answer, faults) + OddsOfAlarm * alarms.Count;
        var doubt = DoubtOf(odds);
        if (doubt < WorthChecking)
            return new(doubt, null, []);
        // The costliest faults explain the doubt, even if the judge is not certain of them.
        var costs = card.Judge.Weights;
        var highest = faults.Select(costs.CostOf).DefaultIfEmpty().Max();
        var named = faults.Where(fault => fault.IsSerious
            || costs.CostOf(fault) > highest / 2).Select(fault => fault with { Certainty = 1 }).ToList();
        var columns = named.Where(fault => fault.Kind is FaultKind.Missing or FaultKind.Contradicted);
        if (card.Judge.Cells is not null && faults.FindAll(fault => fault.IsSerious) is [_, ..] serious)
            alarms.Add(FaithfulnessScore.Describe(serious)!);
        var check = alarms.Count > 0 ? string.Join("; ", alarms) : FaithfulnessScore.Describe(named);
        var noted = alarms.Count > 0 ? faults.FindAll(fault => fault.IsSerious) : named;
        return new(doubt, check ?? "the model is unsure", [.. columns.Select(fault => fault.Subject).Distinct()])
        {
            Suspects = [.. noted.Select(WordsOf).OfType<string>().Concat(Ungrounded(card, answer)).Distinct()],
        };
    }

    /// <summary>The doubt that another answer could remove. It leaves out what is wrong with the input.</summary>
    public static int DoubtOf(FaithfulnessScore judge, TaskAnswer answer) =>
        DoubtOf(OddsOf(judge, answer, judge.FaultsOf(answer.Input, answer.Text, answer.IsCutOff)));

    private static int DoubtOf(double odds) => (int)Math.Round(100 * odds / (1 + odds));

    private static double OddsOf(FaithfulnessScore judge, TaskAnswer answer, List<Fault> faults) =>
        -judge.GradeOf(faults, Math.Min(0, answer.LogProb) / Math.Max(1, answer.Tokens)).Values[0] / DoubtfulCost;

    private static double OddsOf(TaskCard card, TaskAnswer answer, List<Fault> faults)
    {
        if (card.Judge.ChecksFacts)
            return OddsOf(card.Judge, answer, faults);
        var nats = Math.Max(0, -answer.LogProb);
        var ofToken = nats / Math.Max(1, answer.Tokens);
        // The root spreads out the many answers that are nearly certain.
        return card.Task.Answers == AnswerKind.Text ? ofToken / DoubtfulNatsOfToken : Math.Sqrt(nats / DoubtfulNats);
    }

    // The counts of revision 6 quote nothing, and name either a column or a word.
    private static string? WordsOf(Fault fault) =>
        fault.Quote ?? (fault.Kind is FaultKind.Missing or FaultKind.Contradicted ? null : fault.Subject);

    private static IEnumerable<string> Ungrounded(TaskCard card, TaskAnswer answer) => card.Judge.ChecksFacts ? []
        : card.Grounding?.Unsupported(new(card.Task.Format.Read(answer.Input), answer.Text)) ?? [];

    private static IEnumerable<string> Alarms(TaskCard card, TaskAnswer answer)
    {
        if (card.Familiar?.IsUnlike(card.Task.Format.Read(answer.Input)) == true)
            yield return "the input is unlike any example";
        if (card.Judge.Cells is { } cells)
            foreach (var cell in cells.Format.Read(answer.Input).Where(cell => !cells.Columns.ContainsKey(cell.Column)))
                yield return cell.Column == "" ? "the input is no row" : $"no example shows how to say {cell.Column}";
        foreach (var phrase in Ungrounded(card, answer).Take(1))
            yield return $"not in the row: “{phrase}”";
        if (answer.IsInputCut)
            yield return "the input was too long";
        if (answer.IsCutOff)
            yield return "cut off";
        if (string.IsNullOrWhiteSpace(answer.Text))
            yield return "empty";
        if (card.Task.Answers == AnswerKind.Text && Degeneration.Loops(answer.Text))
            yield return "repeats itself";
    }
}
