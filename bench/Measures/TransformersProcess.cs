using SelfJudge.Modeling.Decoders;
using SelfJudge.Modeling.Learning;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Probes;

namespace SelfJudge.Bench.Measures;

/// <summary>Seconds that the parts of a Self-Judge step take.</summary>
/// <param name="Judging">With the reference's log-probabilities, if the judge is pointwise.</param>
/// <param name="Tokens">How many were sampled.</param>
internal sealed record StepTimes(double Sampling, double Judging, double Update, int Tokens)
{
    public double Whole => Sampling + Judging + Update;
}

/// <summary>A model in transformers, in float32 and with PEFT's adapter (<c>pytorch/hugging_face.py</c>).</summary>
internal sealed class TransformersProcess(PythonProcess process) : IDisposable
{
    public string Name => $"transformers {process.Version}";

    /// <exception cref="NotAvailableException">There is no such interpreter, or it lacks transformers or PEFT.</exception>
    public static async Task<TransformersProcess> Start(string python, int threads) =>
        new(await PythonProcess.Start(python, "hugging_face.py", threads));

    /// <summary>Writes a model of random weights in a shape of <c>families.json</c>.</summary>
    public Task Make(string family, string folder) =>
        process.Ask(new { work = "make", shapes = Path.Combine(AppContext.BaseDirectory, "families.json"), family, folder });

    /// <param name="targets">The projections that get an adapter of rank 8.</param>
    public Task Load(string folder, IReadOnlyList<string> targets) => process.Ask(new { work = "load", folder, targets });

    public Task Load(string folder, LoraConfig lora) => process.Ask(
        new { work = "load", folder, targets = lora.TargetModules, rank = lora.Rank, layers = lora.Layers });

    /// <summary>Seconds that it takes to sample exactly so many tokens after each prompt.</summary>
    public Task<double> Sample(IEnumerable<int[]> prompts, int tokens) => process.Seconds(new { work = "sample", prompts, tokens });

    /// <summary>Seconds of a supervised step.</summary>
    public Task<double> Sft(IEnumerable<(int[] Prompt, int[] Response)> examples) =>
        process.Seconds(new { work = "sft", examples = examples.Select(e => new[] { e.Prompt, e.Response }) });

    /// <summary>Seconds of a DPO step, with the reference's pass.</summary>
    public Task<double> Dpo(IEnumerable<PreferencePair> pairs) =>
        process.Seconds(new { work = "dpo", pairs = pairs.Select(pair => new[] { pair.Prompt, pair.Chosen, pair.Rejected }) });

    /// <summary>A Self-Judge step with a pointwise judge, on each prompt's best and worst sample.</summary>
    public Task<StepTimes> Step(IEnumerable<int[]> prompts, int samples, int tokens, EncodedQuestion question,
        int end) =>
        Step(new { work = "step", prompts, samples, tokens, question = question.Ids, yes = question.Yes, no = question.No, end });

    /// <summary>The same with a probe.</summary>
    public Task<StepTimes> Step(IEnumerable<int[]> prompts, int samples, int tokens, ProbeHead head, int[] question,
        int end)
    {
        var terms =
            head.Features.Zip(head.Weights, (f, weights) => new { layer = f.Layer, pooling = $"{f.Pooling}", weights });
        return Step(new { work = "step", prompts, samples, tokens, question, terms, end });
    }

    private async Task<StepTimes> Step(object work)
    {
        var took = await process.Ask(work);
        double Of(string part) => took.GetProperty(part).GetDouble();
        return new StepTimes(Of("sampling"), Of("judging"), Of("update"), took.GetProperty("sampled").GetInt32());
    }

    public void Dispose() => process.Dispose();
}
