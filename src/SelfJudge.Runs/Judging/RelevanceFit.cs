using System.IO.Hashing;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using MathNet.Numerics.Statistics;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Randomness;
using SelfJudge.Preferences.Sampling;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Models;
using SelfJudge.Runs.Worlds;

namespace SelfJudge.Runs.Judging;

/// <summary>
/// Fits the head that needs no labels: a model's answer after its own prompt must beat the same answer after another prompt. The result
/// is kept in the user's application data.
/// </summary>
internal sealed class RelevanceFit(ProbeReader reader)
{
    public const string Activity = "learning what fits a prompt";
    public const int Prompts = 200;

    // The last prompts are not fitted. Several samples of each give the head its unit.
    private const int AtOnce = 36, Measuring = 20, MeasuredSamples = 3;

    private static readonly SamplingOptions Sampling = new(Temperature: 0.8, TopP: 0.9, TopK: 0, MaxNewTokens: 40);

    private readonly Feature[] _features = [.. reader.Features.Where(feature => feature.Pooling == Pooling.Mean).Take(4)];

    /// <summary>Null until <see cref="Run"/> has ended.</summary>
    public RelevanceHead? Head { get; private set; }

    /// <summary>The standard deviation of a figure within a prompt, given the states of <see cref="RelevanceHead.Samples"/>.</summary>
    public static double SpreadOf(AnswerStates[] samples, Func<AnswerStates, double> figure) =>
        Math.Sqrt(samples.Chunk(MeasuredSamples).Average(own => own.Select(figure).Variance()));

    /// <summary>The time that it will take, given the seconds for each token that is read and drawn.</summary>
    public double Seconds(double read, double drawn) => CacheFolder() is { } cache && Directory.Exists(cache) ? 0
        : (Prompts + Measuring * (MeasuredSamples - 1)) * Sampling.MaxNewTokens * (drawn + 2 * read);

    /// <summary>Yields the number of prompts that are done, and nothing if the head is in the cache.</summary>
    public async IAsyncEnumerable<int> Run([EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var cache = await Task.Run(CacheFolder, cancellation);
        if (cache is not null)
            IfPossible(() => Head = ProbeFile.Find(cache)?.Relevance);
        if (Head is not null)
            yield break;
        yield return 0;
        var prompts = PromptsOfReader();
        var pairs = new List<StateDifference>();
        var foreign = new List<AnswerStates>();
        foreach (var some in prompts.SkipLast(Measuring).Chunk(AtOnce))
        {
            var answers = await Task.WhenAll(some.Select(prompt => Sample(prompt, 1, cancellation)));
            var states = await reader.Read([.. answers.SelectMany((answer, i) => new[] { some[i], some[(i + 1) % some.Length] }
                .Select(prompt => reader.Encode(prompt, answer[0], _features)))], null, cancellation);
            foreach (var both in states.Chunk(2))
            {
                pairs.Add(StateDifference.Of($"{pairs.Count}", _features, both[0], both[1]));
                foreign.Add(both[1]);
            }
            yield return pairs.Count;
        }
        var head = (await Task.Run(() => ProbeFit.Of(_features, pairs), cancellation))!.Head;
        Head = await Scaled(head with { Bias = -foreign.Average(head.Score) }, prompts[^Measuring..], cancellation);
        if (cache is not null)
            IfPossible(() => ProbeFile.Write(Directory.CreateDirectory(cache).FullName, new Probe { Relevance = Head }));
        yield return Prompts;
    }

    private async Task<RelevanceHead> Scaled(ProbeHead head, List<IReadOnlyList<Turn>> prompts, CancellationToken cancellation)
    {
        var answers = await Task.WhenAll(prompts.Select(prompt => Sample(prompt, MeasuredSamples, cancellation)));
        var states = await reader.Read([.. prompts.SelectMany((prompt, i) =>
            answers[i].Select(text => reader.Encode(prompt, text, _features, isScored: true)))], null, cancellation);
        double Unit(Func<AnswerStates, double> figure) => SpreadOf(states, figure) is > 1e-6 and var spread ? spread : 1;
        return new RelevanceHead(head.Times(1 / Unit(head.Score)), Unit(answer => answer.LogProbPerToken))
        {
            Samples = [.. prompts.SelectMany((prompt, i) => answers[i].Select(text => new ReaderSample(prompt[^1].Content, text)))],
        };
    }

    private async Task<string[]> Sample(IReadOnlyList<Turn> prompt, int samples, CancellationToken cancellation)
    {
        var asked = new SamplePrompt(reader.Encoder.EncodePrompt(prompt, Sampling.MaxNewTokens),
            [.. Enumerable.Range(0, samples).Select(i => Seeds.Derive(Seeds.Derive(1, prompt[^1].Content), i))],
                Sampling)
        {
            IsProbed = true,
        };
        var sampled = await HostCalls.WithBackOff(reader.Host.Time, () => reader.Host.SampleAsync(reader.Model, asked, null, cancellation),
            cancellation);
        return Array.ConvertAll(sampled, sample => reader.Encoder.Tokenizer.Decode(sample.Ids));
    }

    // A model of a built-in world knows only that world's words.
    private List<IReadOnlyList<Turn>> PromptsOfReader() => WorldGateway.DataOf(reader.Encoder.Tokenizer) is { } world
        ? [.. Enumerable.Range(0, Prompts).Select(n => world.Prompt(n))]
        : [.. BuiltInPrompts.All.Select(text => new[] { new Turn(Role.User, text) })];

    // The name covers all that changes the head's bits, so that a run gives the same result with and without the cache.
    internal string? CacheFolder()
    {
        var model = reader.Host.Find(reader.Model).Model;
        if (reader.Hash is not { } weights || model.Adapter is not null)
            return null;
        var asked = PromptsOfReader().Select(prompt => string.Join(',', reader.Encoder.EncodePrompt(prompt, Sampling.MaxNewTokens)));
        var config = JsonSerializer.Serialize(model.Config);
        var key = $"{new Probe().Format} {weights} {config} {reader.Host.Find(reader.Model).Weights.TypeName} "
            + $"{reader.Host.Device} {reader.Host.SamplesInEightBits} {Math.Min(reader.Encoder.MaxLength, 256)} {string.Join(' ', asked)}";
        return Path.Combine(OwnData.Folder("relevance"), Convert.ToHexStringLower(XxHash128.Hash(Encoding.UTF8.GetBytes(key))));
    }

    private static void IfPossible(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CheckpointException)
        {
            // Without its cache the head is only fitted again.
        }
    }
}
