using SelfJudge.Abstractions;
using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Judging;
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

    /// <summary>How the row's texts were written.</summary>
    public List<PromptSpan> Rounds { get; } = [];

    private CellHabits Habits => request.Rewriter!;

    private List<Cell> Row => field ??= Habits.Format.Read(request.Turns[^1].Content);

    private bool CanRewrite => request.Rewriter is not null && Row.Count > 1 && Row.TrueForAll(c => c.Column != "");

    /// <summary>Like a greedy answer, a rewritten one is the same in any place of any sheet, and when served.</summary>
    public static PromptRequest Prepared(PromptRequest request) =>
        request is { Training: null, Rewriter: not null, Sampling.GreedyFirst: true }
            ? WithSampledLikelihoods(request) with { Seed = Seeds.Derive(0, request.Turns[^1].Content) } : request;

    /// <summary>The only text of a row that is too long to be written whole; null for any other row.</summary>
    public async Task<SampleResponse?> OfLongRow() =>
        CanRewrite && Row.Count > request.MostCellsOfWhole && await Rewrite([], []) is { } text
            ? new([], [text], "") : null;

    /// <summary>The samples, and the rewritten text if there is one.</summary>
    public async Task<SampleResponse> Extend(SampleResponse sampled)
    {
        if (!CanRewrite)
            return sampled;
        var texts = sampled.Completions.Select(sample => sample.AsPassage(Habits, Row)).ToList();
        return texts.Exists(text => text.IsGood) || await Rewrite(sampled.Completions, texts) is not { } rewritten
            ? sampled : sampled with { Completions = [.. sampled.Completions, rewritten] };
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

    // A model that judges its own samples knows their likelihoods from drawing them, and need not read them again.
    private static PromptRequest WithSampledLikelihoods(PromptRequest request) =>
        request is not { Prior: null, Scoring.Weights: FaithfulnessScore judge }
        || request.JudgeModel != request.PolicyModel ? request : request with
        {
            Prior = new(judge.Weights.Likelihood, PriorUnit.Token, null),
            Scoring = new(Scorer.None) { Weights = judge with { Weights = judge.Weights with { Likelihood = 0 } } },
        };

    private async Task<Completion?> Rewrite(IReadOnlyList<Completion> samples, List<Passage> texts)
    {
        var draft = new Draft(Habits, Row, isLearned: request.Training is not null);
        texts.ForEach(draft.Add);
        for (var round = 0; round < Draft.Rounds && draft.GroupsOf(round) is [_, ..] groups; round++)
            await Play(draft, round, groups);
        return await Assemble(draft.Best(), samples);
    }

    private Task<GroupOutcome> PlayGroup(IReadOnlyList<Cell> cells, int place)
    {
        var asked = GroupPlay.RequestFor(request, cells);
        var tournament = $"{key}/group-{place}";
        return request.FrozenAs is null ? GroupPlay.Play(grains, tournament, asked, cancellation)
            : SentenceGrain.Ask(grains, tournament, asked, cancellation);
    }

    private async Task Play(Draft draft, int round, List<IReadOnlyList<Cell>> groups)
    {
        var began = time.GetUtcNow();
        var played = await Task.WhenAll(groups.Select(PlayGroup));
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
            samples.Select(sample => sample.PolicyVersion).DefaultIfEmpty().Min(), text);
    }
}
