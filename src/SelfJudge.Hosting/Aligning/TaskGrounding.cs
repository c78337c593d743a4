using SelfJudge.Answering;
using SelfJudge.Hosting.Recipes;
using SelfJudge.Hosting.Sessions;
using SelfJudge.Preferences.Data.Tasks;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Hosting.Aligning;

/// <summary>Plans what to do about examples that say more than their rows, and tells the user.</summary>
internal sealed class TaskGrounding
{
    private const int MostMeasured = 200, FewestKept = 10;

    private readonly List<RowText> _texts;
    private readonly Grounding _grounding;
    private readonly double _outside;

    public TaskGrounding(TaskRecipe task, List<TaskExample> learned)
    {
        _texts = [.. TaskJudge.RowsOf(task.Format, learned).TakeLast(MostMeasured)];
        _grounding = Grounding.Fit(_texts);
        _outside = _grounding.ShareOutside(_texts);
    }

    public bool IsMuchOutside => _outside >= Grounding.MuchOutside;

    /// <summary>Without named cells, or with a grader, the job is seldom to describe a row.</summary>
    public UnsupportedText Choose(Recipe recipe)
    {
        if (!IsMuchOutside || recipe.Task!.Fill is null || recipe.Judge.Graders.Count > 0)
            return UnsupportedText.Learn;
        var kept = _texts.Select(new Trimmer(_texts).Trim).OfType<string>().Count();
        return recipe.Task.From.Count > 1 && kept >= Math.Max(FewestKept, _texts.Count / 3.0) ? UnsupportedText.Drop
            : UnsupportedText.Mark;
    }

    public void Announce(TaskRecipe task, List<TaskExample> learned, string file)
    {
        var quotes = _texts.Where(text => _grounding.ShareOutside([text]) is > 0 and var own && own >= _outside)
            .Select(text => $"“{_grounding.Unsupported(text).First()}”").Distinct().Take(2).ToList();
        var inputs = task.Fill is null ? "prompts" : "rows";
        Notes.Tell($"beyond their {inputs}: {100 * _outside:0} % of the examples' words"
            + (quotes.Count > 0 ? $", such as {string.Join(" and ", quotes)}" : ""));
        const string Danger = "a model that learns such texts invents such facts";
        if (task.Unsupported == UnsupportedText.Learn)
        {
            if (IsMuchOutside)
                Notes.Tell($"note: the texts are learned whole, and {Danger}");
            return;
        }
        var kept = TaskJudge.Trimmed(task, learned, learned);
        var pick = PastedCommand.Of("data", "pick", file, "--fill", task.Fill!, "--out", "to-write.csv");
        RunRecipe.Warn($"{Danger}. " + (task.Unsupported == UnsupportedText.Drop
                ? $"It learns only what the rows give, which leaves parts of {kept.Count} examples. "
                : "Too little remains without them, so it learns the whole texts, and check quotes what it has added. ")
            + "For replies or translations, add --whole-texts. For better descriptions, write about 25 from their rows "
            + $"alone: {pick}");
        var changed = learned.Join(kept, old => old.Place, cut => cut.Place, (old, cut) =>
            (old.Answer, Cut: cut.Answer))
            .Where(example => example.Answer != example.Cut);
        foreach (var (before, after) in changed.Take(1))
            Notes.Tell($"  before: {TaskPlanner.Shortened(before)}\n  after: {TaskPlanner.Shortened(after)}");
    }
}
