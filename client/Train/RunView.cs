using SelfJudge.Abstractions;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace SelfJudge.Client.Train;

/// <summary>Shows a run while it goes on: a live table on a terminal, a line now and then elsewhere.</summary>
internal static class RunView
{
    private const string Closing = "measuring and saving its model";

    // Of a stage that is done: with all of them the table would not fit on a screen.
    private const int FiguresKept = 2;

    private static readonly TimeSpan Refresh = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LinePeriod = TimeSpan.FromSeconds(10);

    // Graders and probes log these, and see no order of answers.
    private static readonly string[] OfScores = ["rewards/score", "rewards/unscored"];

    // What a step's line shows, in this order, where it is there.
    private static readonly (string Metric, string Label, string Format)[] Shown =
    [
        ("rewards/score", "score", "0.000"), ("teacher/labels", "labels", "0"), ("teacher/judge_accuracy", "judge agrees", "0.00"),
        ("policy/kl", "KL", "0.00"), ("completions/relevance", "relevance", "0.00"),
        ("loss", "loss", "0.000"), ("loss/response", "response loss", "0.000"), ("loss/judge_token", "judge loss", "0.000"),
            ("loss/grade", "grade loss", "0.000"), ("judge/accuracy", "judge accuracy", "0.000"),
        ("rewards/margins", "margin", "0.000"), ("rewards/accuracies", "reward accuracy", "0.00"), ("objective/kl", "KL", "0.00"),
            ("judge/swap_consistency", "swap consistency", "0.00"), ("ref_logps/margins", "reference margin", "0.0"),
        ("completions/identical_ratio", "identical", "0.00"), ("completions/mean_length", "length", "0.0"),
            ("grad_norm", "gradient norm", "0.00"),
    ];

    /// <summary>Follows a run to its end. Returns its last status.</summary>
    public static async Task<RunStatus> Follow(Func<Task<RunStatus>> ask, CancellationToken cancellation)
    {
        var told = new HashSet<string>();
        IEnumerable<string> News(RunStatus status) => IsOver(status.State) ? [] : status.Message?.Split('\n').Where(told.Add) ?? [];
        var seen = new Dictionary<string, RunStatus>();
        if (IsLive)
            return await AnsiConsole.Live(new Table()).AutoClear(true).StartAsync(context => Poll(ask, status =>
            {
                // Above the table, where it stays when the table is gone.
                foreach (var note in News(status))
                    AnsiConsole.Write(new AboveTable($"note: {note}", new Style(Color.Red, decoration: Decoration.Bold)));
                if (status.Metrics.Count > 0)
                    seen[status.Stage] = status;
                context.UpdateTarget(Table(status, seen));
                context.Refresh();
            }, cancellation));
        var last = (Stage: "", Step: -1, Phase: (RunPhase?)null, At: DateTime.MinValue);
        return await Poll(ask, status =>
        {
            foreach (var note in News(status))
                Console.WriteLine($"note: {note}");
            var isSame = status.Step == last.Step && status.Phase == last.Phase;
            if (status.Stage == last.Stage && (isSame || DateTime.UtcNow - last.At < LinePeriod))
                return;
            last = (status.Stage, status.Step, status.Phase, DateTime.UtcNow);
            Console.WriteLine(Line(status));
        }, cancellation);
    }

    /// <summary>Says something in between, above the live table where there is one.</summary>
    public static void Say(string message)
    {
        if (IsLive)
            AnsiConsole.Write(new AboveTable(message, Style.Plain));
        else
            Console.WriteLine(message);
    }

    public static bool IsOver(RunState state) => state is RunState.Completed or RunState.Cancelled or RunState.Failed;

    /// <summary>One line that says where a run stands.</summary>
    public static string Line(RunStatus s)
    {
        var position = s.StageSteps > 0 && s.Stages.Contains(s.Stage) ? $"{s.Stage} {s.Step}/{s.StageSteps}" : s.Stage;
        if (s.Phase is { } phase)
            return $"{s.Seconds,6:0} s  {position,-24} {Told(phase)}";
        var figures = string.Join("  ", Figures(s).Select(f => $"{f.Label} {f.Value}"));
        var speed = s.TokensPerSecond > 0 ? $"  {s.TokensPerSecond:#,0} tokens/s" : "";
        var remaining = IsClosing(s) ? $"  {Closing}" : s.SecondsLeft is { } left ? $"  {left:0} s left" : "";
        return $"{s.Seconds,6:0} s  {position,-24} {figures}{speed}{remaining}";
    }

    /// <param name="seen">The last status of each stage that was seen, whose figures stay when the stage is done.</param>
    public static Table Table(RunStatus s, IReadOnlyDictionary<string, RunStatus>? seen = null)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumn("stage").AddColumn(new TableColumn("step").RightAligned())
            .AddColumn("").AddColumn("figures");
        foreach (var (i, stage) in s.Stages.Index())
        {
            var isNow = stage == s.Stage && !IsOver(s.State);
            var isDone = i < s.StageIndex || IsOver(s.State) && s.State == RunState.Completed || !s.Stages.Contains(s.Stage);
            table.AddRow(
                isNow ? $"[bold]{Markup.Escape(stage)}[/]" : isDone ? $"[green]{Markup.Escape(stage)}[/]"
                    : $"[grey]{Markup.Escape(stage)}[/]",
                isNow ? $"{s.Step}/{s.StageSteps}" : isDone ? "done" : "",
                isNow ? Progress(s.Step, s.StageSteps) : "",
                isNow ? Marked(Figures(s))
                    : isDone && seen?.GetValueOrDefault(stage) is { } then ? Marked(Figures(then).Take(FiguresKept)) : "");
        }
        if (!s.Stages.Contains(s.Stage) && !IsOver(s.State))
            table.AddRow($"[bold]{Markup.Escape(s.Stage)}[/]", "", "", "");
        var t = s.Triplets;
        return table.Caption($"{(s.Waiting is null ? s.State.ToString().ToLowerInvariant() : "waiting")} · {s.Seconds:0} s"
            + (s.Phase is { } phase ? $" · {Markup.Escape(Told(phase))}"
                : IsClosing(s) ? $" · {Closing}" : s.SecondsLeft is { } left ? $" · {left:0} s left in this stage" : "")
            + (s.TokensPerSecond > 0 ? $" · {s.TokensPerSecond:#,0} tokens/s" : "")
            + (t.Made > 0 ? $" · triplets: {t.Trained} trained, {t.IdenticalSkipped} identical, "
                + $"{(t.InconsistentSkipped > 0 ? $"{t.InconsistentSkipped} inconsistent, " : "")}{t.StaleRefused} stale" : ""));
    }

    // One a line, so that none is torn from its name at 80 columns.
    private static string Marked(IEnumerable<(string Label, string Value)> figures) =>
        string.Join('\n', figures.Select(f => $"{f.Label} [bold]{f.Value}[/]"));

    private static string Told(RunPhase phase) =>
        $"{phase.Name} {phase.Done}/{phase.Count}{(phase.SecondsLeft is { } left ? $", {Math.Ceiling(left)} s left" : "")}";

    private static bool IsClosing(RunStatus s) => !IsOver(s.State) && s.Stages.Contains(s.Stage) && s.Step > 0 && s.Step == s.StageSteps;

    private static bool IsLive => AnsiConsole.Profile.Capabilities.Interactive && !Console.IsOutputRedirected;

    private static async Task<RunStatus> Poll(Func<Task<RunStatus>> ask, Action<RunStatus> show, CancellationToken cancellation)
    {
        while (true)
        {
            var status = await ask();
            show(status);
            if (IsOver(status.State) || cancellation.IsCancellationRequested)
                return status;
            await Task.Delay(Refresh, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static IEnumerable<(string Label, string Value)> Figures(RunStatus s) =>
        Shown.Where(f => s.Metrics.ContainsKey(f.Metric))
            .Where(f => f.Metric != "judge/swap_consistency" || !Array.Exists(OfScores, s.Metrics.ContainsKey))
            .Select(f => (f.Label, s.Metrics[f.Metric].ToString(f.Format)))
            .DistinctBy(f => f.Label);

    private static string Progress(int step, int steps)
    {
        const int Width = 20;
        var filled = steps == 0 ? 0 : step * Width / steps;
        return $"[blue]{new string('━', filled)}[/][grey]{new string('━', Width - filled)}[/]";
    }

    // The live view writes a message over its table, whose rest would stay on the screen unless it is erased first.
    private sealed class AboveTable(string message, Style style) : Renderable
    {
        private const string EraseBelow = "\e[J";

        protected override IEnumerable<Segment> Render(RenderOptions options, int maxWidth) =>
            [Segment.Control(EraseBelow), .. ((IRenderable)new Text(message + "\n", style)).Render(options, maxWidth)];
    }
}
