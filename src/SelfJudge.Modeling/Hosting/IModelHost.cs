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

    /// <summary>The device, <c>cpu</c> or <c>cuda:N</c>, with a note if the host rounds activations.</summary>
    string Device { get; }

    /// <summary>Workers among which batches are divided.</summary>
    int Workers { get; }

    /// <summary>Whether the host samples in eight bits, so that log-probabilities differ between sampling and training.</summary>
    bool SamplesInEightBits => false;

    /// <summary>Loads a model under an id, or does nothing where the id is loaded already.</summary>
    Task LoadAsync(string model, ModelSource source, CancellationToken cancellation);

    /// <summary>Frees a model. Base weights that another model's adapter uses stay loaded until that model is freed too.</summary>
    Task UnloadAsync(string model);

    /// <summary>The tokenizer and templates of a loaded model: text is turned into ids by the caller.</summary>
    /// <exception cref="UnknownModelException">No model of that id is loaded.</exception>
    PromptEncoder EncoderOf(string model);

    /// <summary>Describes a loaded model.</summary>
    ModelDescription DescriptionOf(string model);

    /// <summary>The number of optimizer steps that the open training has applied to the model; 0 if no training is open.</summary>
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

    /// <summary>The scalar head's output at the last token of each sequence: a reward model's rewards.</summary>
    /// <exception cref="ArgumentException">The model has no scalar head.</exception>
    Task<double[]> RewardsAsync(string model, IReadOnlyList<ResponseSequence> sequences, Cohort? cohort, CancellationToken cancellation);

    /// <summary>Samples a prompt once, and yields each token as it is drawn.</summary>
    /// <param name="prompt">The prompt, with exactly one seed.</param>
    IAsyncEnumerable<int> StreamAsync(string model, SamplePrompt prompt, CancellationToken cancellation);

    /// <summary>log π(response | prompt) of each sequence, summed over the response's tokens, in nats. Sequences may exceed the model's
    /// context length: rotary positions are extrapolated.</summary>
    Task<double[]> LogProbsAsync(string model, IReadOnlyList<ResponseSequence> sequences, CancellationToken cancellation);

    /// <summary>Creates a model to train, and returns its trainer.</summary>
    Task<IPolicyTraining> OpenTrainingAsync(TrainingSpec spec, CancellationToken cancellation);

    /// <summary>Creates a replica of a model that another host trains. Its version is −1 until its weights arrive through
    /// <see cref="SetWeightsAsync"/>.</summary>
    Task ReplicateAsync(TrainingSpec spec, CancellationToken cancellation);

    /// <summary>A model's trainable weights, after all earlier requests to the host have finished.</summary>
    Task<TrainedWeights> WeightsAsync(string model);

    /// <summary>Sets a replica's weights to those of the model in training.</summary>
    /// <exception cref="InvalidDataException">The weights have a different shape.</exception>
    Task SetWeightsAsync(string model, TrainedWeights weights);

    /// <summary>The contribution of some pairs to a step's gradient, computed on a replica of the model that another host trains.</summary>
    /// <param name="stepPairs">The number of pairs in the whole step.</param>
    /// <param name="weights">The <see cref="TrainedWeights.Hash"/> of the model in training.</param>
    /// <exception cref="InvalidOperationException">The replica has other weights.</exception>
    Task<ShardGradient> GradientAsync(string model, IReadOnlyList<PreferencePair> pairs, int stepPairs, string weights);

    /// <summary>Writes a model: base weights as a Hugging Face folder, an adapter as a PEFT folder.</summary>
    /// <param name="baseModelName">The base model name that an adapter's configuration records.</param>
    /// <param name="origin">The model's origin for its model card, in Markdown.</param>
    Task SaveAsync(string model, string folder, string baseModelName, string origin = "");
}
