using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Sampling;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Sampling;

namespace SelfJudge.Modeling.Hosting;

/// <summary>
/// The models on one device. All tensor work happens on the host's own thread; callers on any thread hand in requests
/// and get managed values back. A full queue refuses at once, with <see cref="HostBusyException"/>.
/// </summary>
public interface IModelHost
{
    /// <summary>Unique in a cluster.</summary>
    string Name { get; }

    /// <summary>The clock of the host and its callers.</summary>
    TimeProvider Time { get; }

    HostStatus Status { get; }

    /// <summary>What it computes on: <c>cpu</c>, or <c>cuda:N</c>; and, where it rounds activations, that it does.</summary>
    string Device { get; }

    /// <summary>Workers among which batches are divided.</summary>
    int Workers { get; }

    /// <summary>Whether it samples in eight bits, and so with other log-probabilities than it trains with.</summary>
    bool SamplesInEightBits => false;

    /// <summary>Loads a model under an id, or does nothing where the id is loaded already.</summary>
    Task LoadAsync(string model, ModelSource source, CancellationToken cancellation);

    /// <summary>Frees a model. Weights that another model's adapter stands on stay until that is freed too.</summary>
    Task UnloadAsync(string model);

    /// <summary>The tokenizer and templates of a loaded model: text is turned into ids by the caller.</summary>
    /// <exception cref="UnknownModelException">No model of that id is loaded.</exception>
    PromptEncoder EncoderOf(string model);

    /// <summary>What a loaded model is.</summary>
    ModelDescription DescriptionOf(string model);

    /// <summary>How many optimizer steps of the training that is open made the model what it is; 0 where none is.</summary>
    long VersionOf(string model);

    /// <summary>Samples a prompt once per seed.</summary>
    Task<SampledSequence[]> SampleAsync(string model, SamplePrompt prompt, Cohort? cohort, CancellationToken cancellation);

    /// <summary>The probabilities of the judge tokens after each prompt.</summary>
    Task<JudgeProbabilities[]> JudgeAsync(string model, IReadOnlyList<EncodedJudgePrompt> prompts, Cohort? cohort,
        CancellationToken cancellation);

    /// <summary>
    /// A pointwise judge's grades, with the log-probabilities that the prompts ask for. <see cref="ModelHost"/> reads both in one pass; a
    /// host that does not implement this takes two.
    /// </summary>
    async Task<GradeReading[]> GradeAsync(string model, IReadOnlyList<GradePrompt> prompts, Cohort? cohort, CancellationToken cancellation)
    {
        var said = await JudgeAsync(model, [.. prompts.Select(p => new EncodedJudgePrompt(p.Ids, p.Yes, p.No))], cohort, cancellation);
        var readings = Array.ConvertAll(said, p => new GradeReading(Math.Log(p.A / p.B), 0));
        foreach (var (i, prompt) in prompts.Index().Where(p => p.Item.Ids[p.Item.Scored].Length > 0))
        {
            var response = new ResponseSequence(prompt.Ids[..prompt.Scored.Start], prompt.Ids[prompt.Scored]);
            readings[i] = readings[i] with { LogProb = (await LogProbsAsync(model, [response], cancellation))[0] };
        }
        return readings;
    }

    /// <summary>The scalar head's reading at the last token of each sequence: a reward model's rewards.</summary>
    /// <exception cref="ArgumentException">The model has no scalar head.</exception>
    Task<double[]> RewardsAsync(string model, IReadOnlyList<ResponseSequence> sequences, Cohort? cohort, CancellationToken cancellation);

    /// <summary>Samples a prompt once, and hands each token on as it is drawn.</summary>
    /// <param name="prompt">With one seed.</param>
    IAsyncEnumerable<int> StreamAsync(string model, SamplePrompt prompt, CancellationToken cancellation);

    /// <summary>log π(response | prompt) of each sequence, summed over the response's tokens, in nats. Sequences may be longer than the
    /// model's positions: rotary positions go on.</summary>
    Task<double[]> LogProbsAsync(string model, IReadOnlyList<ResponseSequence> sequences, CancellationToken cancellation);

    /// <summary>Makes a model to be trained, and what trains it.</summary>
    Task<IPolicyTraining> OpenTrainingAsync(TrainingSpec spec, CancellationToken cancellation);

    /// <summary>Makes the model that another host trains, without training it: its weights come by <see cref="SetWeightsAsync"/>, and until
    /// they have come its version is −1.</summary>
    Task ReplicateAsync(TrainingSpec spec, CancellationToken cancellation);

    /// <summary>What training changes of a model, as it stands behind all that was asked of the host before.</summary>
    Task<TrainedWeights> WeightsAsync(string model);

    /// <summary>Gives a replica the weights of the model that it stands for.</summary>
    /// <exception cref="InvalidDataException">They are of another shape.</exception>
    Task SetWeightsAsync(string model, TrainedWeights weights);

    /// <summary>What some pairs of a step add to its gradient, computed on a replica of the model that another host trains.</summary>
    /// <param name="stepPairs">Pairs of the whole step.</param>
    /// <param name="weights">The <see cref="TrainedWeights.Hash"/> of the model in training.</param>
    /// <exception cref="InvalidOperationException">The replica has other weights.</exception>
    Task<ShardGradient> GradientAsync(string model, IReadOnlyList<PreferencePair> pairs, int stepPairs, string weights);

    /// <summary>Writes a model: base weights as a Hugging Face folder, an adapter as a PEFT folder.</summary>
    /// <param name="baseModelName">What an adapter says that it stands on.</param>
    /// <param name="origin">What the model card says of where the model comes from, in Markdown.</param>
    Task SaveAsync(string model, string folder, string baseModelName, string origin = "");
}
