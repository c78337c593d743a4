using SelfJudge.Modeling.Hosting;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Models;

namespace SelfJudge.Runs.Judging;

/// <summary>A model on a host as the reader of a probe. It reads an answer in the form in which it would write it.</summary>
internal sealed class ProbeReader(IModelHost host, string model)
{
    // Nobody reads the reply. The states at the question's end sum the answer up.
    private const string Question = "Describe your tone.";

    public ModelHost Host { get; } = Probed(host);

    public string Model => model;

    public PromptEncoder Encoder => field ??= Host.EncoderOf(model);

    /// <summary>The hash of its weights' files; null if it has none.</summary>
    public string? Hash => Host.Find(model).Weights.Hash?.Value;

    public Feature[] Features => field ??= Feature.All(Host.DescriptionOf(model).Config.NumHiddenLayers);

    private int[] QuestionIds => field ??= [.. QuestionTurn().TakeLast(Encoder.MaxLength / 4)];

    /// <summary>The same text for equal dialogues.</summary>
    public static string KeyOf(IReadOnlyList<Turn> prompt) => string.Join('\0', prompt.Select(turn => turn.Content));

    /// <summary>If all is too long, the prompt loses its beginning, down to half of the room, and then the answer loses its end.</summary>
    /// <param name="isScored">Whether the answer's log-probability is wanted too.</param>
    public StatePrompt Encode(IReadOnlyList<Turn> turns, string text, Feature[] features, bool isScored = false)
    {
        var (prompt, answer) = GradePrompts.Cut(Encoder, turns, text, following: 1 + QuestionIds.Length);
        return Joined(prompt, answer, features, isScored);
    }

    /// <summary>An answer as it was sampled, with its log-probability; null if it would have to be cut.</summary>
    public StatePrompt? Encode(SampledIds ids, int completion, Feature[] features) =>
        Joined(ids.Prompt, ids.Completions[completion], features, isScored: true) is var all && all.Ids.Length <= Encoder.MaxLength
            ? all : null;

    public Task<AnswerStates[]> Read(IReadOnlyList<StatePrompt> prompts, Cohort? cohort, CancellationToken cancellation) =>
        HostCalls.WithBackOff(Host.Time, () => Host.StatesAsync(model, prompts, cohort, cancellation), cancellation);

    /// <summary>Whether a pair's answers still differ when they are cut to fit.</summary>
    public bool TellsApart(PreferenceExample pair) => !ExampleBuilder.IsSameOnceCut(Encoder, pair)
        && !Encode(pair.Prompt, pair.Chosen, []).Ids.SequenceEqual(Encode(pair.Prompt, pair.Rejected, []).Ids);

    /// <summary>The states of each pair's chosen and rejected answer.</summary>
    public async Task<IReadOnlyList<AnswerStates[]>> Read(IEnumerable<PreferenceExample> pairs, Feature[] features,
        bool isScored = false) =>
        [.. (await Read([.. pairs.SelectMany(pair => new[] { pair.Chosen, pair.Rejected }
            .Select(text => Encode(pair.Prompt, text, features, isScored)))], null, CancellationToken.None)).Chunk(2)];

    public async Task<IReadOnlyList<ReadPair>> ReadPairs(IReadOnlyList<PreferenceExample> pairs, bool isScored = false) =>
        [.. pairs.Zip(await Read(pairs, Features, isScored), (pair, both) => ReadPair.Of(pair, Features, both[0], both[1]))];

    // From now on the host keeps what it computes while it samples, so that the probe need not read it again.
    private static ModelHost Probed(IModelHost host)
    {
        var own = host as ModelHost
            ?? throw new NotSupportedException($"model host {host.Name} gives no hidden states, which a probe needs");
        own.Store.Traces?.IsProbed = true;
        return own;
    }

    // What the template writes from an answer's end to the beginning of the reply to the question: all that two answers have behind them.
    private IEnumerable<int> QuestionTurn()
    {
        IEnumerable<int> Backwards(string answer) =>
            Enumerable.Reverse(Encoder.EncodePrompt([new(Role.User, "Hi"), new(Role.Assistant, answer), new(Role.User, Question)]));
        return Backwards("A").Zip(Backwards("B")).TakeWhile(both => both.First == both.Second).Select(both => both.First).Reverse()
            .SkipWhile(id => id == Encoder.EosToken);
    }

    private StatePrompt Joined(int[] prompt, int[] answer, Feature[] features, bool isScored)
    {
        int[] ended = answer is [.., var last] && last == Encoder.EosToken ? answer : [.. answer, Encoder.EosToken];
        var question = Array.Exists(features, feature => feature.Pooling == Pooling.Question) ? QuestionIds : [];
        return new StatePrompt([.. prompt, .. ended, .. question], prompt.Length..(prompt.Length + ended.Length), features,
            isScored ? prompt.Length..(prompt.Length + answer.Length) : null);
    }
}
