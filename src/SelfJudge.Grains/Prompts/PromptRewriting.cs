using SelfJudge.Abstractions;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Rewriting;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Grains.Prompts;

/// <summary>
/// Leads the rounds in which a row is written again sentence by sentence, if none of its samples is good. The result
/// enters the row's bracket as one more sample.
/// </summary>
/// <param name="key">The key of the prompt's grain.</param>
internal sealed class PromptRewriting(IGrainFactory grains, string key, PromptRequest request, TimeProvider time,
    CancellationToken cancellation)
{
    private readonly List<Triplet> _triplets = [];

    /// <summary>Empty if the row was not rewritten.</summary>
    public List<PromptSpan> Rounds { get; } = [];

    private CellHabits Habits => request.Rewriter!;

    private List<Cell> Row => field ??= Habits.Format.Read(request.Turns[^1].Content);

    /// <summary>Like a greedy answer, a rewritten one is the same in any place of any sheet, and when served.</summary>
    public static PromptRequest SeededByRow(PromptRequest request) =>
        request is { Training: null, Rewriter: not null, Sampling.GreedyFirst: true }
            ? request with { Seed = Seeds.Derive(0, request.Turns[^1].Content) } : request;

    /// <summary>The samples, and the rewritten text if there is one.</summary>
    public async Task<SampleResponse> Extend(SampleResponse sampled)
    {
        if (request.Rewriter is null || Row.Count < 2 || Row.Exists(cell => cell.Column == ""))
            return sampled;
        var texts = sampled.Completions.Select(sample => sample.AsPassage(Habits, Row)).ToList();
        if (texts.Exists(text => text.IsGood))
            return sampled;
        var draft = new Draft(Habits, Row, isLearned: request.Training is not null);
        texts.ForEach(draft.Add);
        for (var round = 0; round < Draft.Rounds && draft.GroupsOf(round) is [_, ..] groups; round++)
            await Play(draft, round, groups);
        return await Assemble(draft.Best(), sampled.Completions) is not { } rewritten ? sampled
            : sampled with { Completions = [.. sampled.Completions, rewritten] };
    }

    /// <summary>The row's triplets and one of its groups', without those whose winner is faulty or clumsy.</summary>
    public IReadOnlyList<Triplet> WithGroups(IReadOnlyList<Triplet> ofRow)
    {
        if (request.Rewriter is null)
            return ofRow;
        var next = ofRow.Select(triplet => triplet.Match + 1).DefaultIfEmpty().Max();
        var ofGroups = _triplets.Where(HasSoundWinner).Take(1);
        return [.. ofRow.Where(HasSoundWinner), .. ofGroups.Select((triplet, i) => triplet with { Match = next + i })];

        bool HasSoundWinner(Triplet triplet) =>
            triplet.Chosen.AsPassage(Habits, Habits.Format.Read(triplet.Prompt)).IsWorthLearning;
    }

    private async Task Play(Draft draft, int round, List<IReadOnlyList<Cell>> groups)
    {
        var began = time.GetUtcNow();
        var played = await Task.WhenAll(groups.Select((cells, place) =>
            GroupPlay.Play(grains, $"{key}/group-{place}", GroupPlay.RequestFor(request, cells), cancellation)));
        List<WrittenPassage> shown = [];
        foreach (var (cells, outcome) in groups.Zip(played))
        {
            var passages = new[] { outcome.First, outcome.Champion }.DistinctBy(sample => sample.Text)
                .Select(sample => sample.AsPassage(Habits, cells)).ToList();
            passages.ForEach(draft.Add);
            shown.AddRange(passages.Select(WrittenPassage.Of));
            _triplets.AddRange(outcome.Triplets);
        }
        var span = new PromptSpan($"Rewritten, round {round + 1}", request.PolicyHost, began, time.GetUtcNow());
        Rounds.Add(span with { Passages = shown });
    }

    private async Task<Completion?> Assemble(List<Passage> passages, IReadOnlyList<Completion> samples)
    {
        var text = string.Join(Habits.Sentences!.Space, passages.Select(passage => passage.Text));
        if (text == "" || samples.Any(sample => sample.JudgedText().Trim() == text))
            return null;
        var began = time.GetUtcNow();
        var ids = await grains.GetGrain<IEncodingGrain>(request.PolicyHost)
            .Encode(request.PolicyModel, request.Turns, text);
        if (ids.Length > request.RewriteWithin)
            return null;
        Rounds.Add(new($"Assembled as sample {samples.Count}", "", began, time.GetUtcNow())
        {
            Passages = passages.ConvertAll(WrittenPassage.Of),
        });
        // Its tokens share the likelihood with which its sentences were written, which saves reading it once more.
        var ofToken = (float)(passages.Sum(passage => passage.LogProb) / ids.Length);
        return new(ids, Array.ConvertAll(ids, _ => ofToken), FinishReason.Stop, Seeds.Derive(request.Seed, "rewritten"),
            samples.Min(sample => sample.PolicyVersion), text);
    }
}
