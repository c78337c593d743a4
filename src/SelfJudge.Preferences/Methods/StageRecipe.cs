using SelfJudge.Preferences.Judging;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Losses;
using SelfJudge.Preferences.Settings;
using SelfJudge.Preferences.Tournaments;

namespace SelfJudge.Preferences.Methods;

/// <summary>One stage of training.</summary>
public sealed record StageRecipe
{
    [Setting("The stage's name in tables, reports and later stages.", IsRequired = true)]
    public string Name { get; init; } = "";

    [Setting("What the stage does.", IsRequired = true)]
    public StageMethod Method { get; init; }

    /// <summary>The specification of the stage's method.</summary>
    public MethodSpec Spec => StageMethods.Of(Method);

    [Setting("The stage whose model this one starts from; by default the run's model. A frozen copy is the reference and the default "
        + "judge.")]
    public string? From { get; init; }

    [Setting("Optimizer steps.", AtLeast = 0)]
    public int Steps { get; init; }

    [Setting("Passes over the stage's examples, instead of steps.", AtLeast = 0,
        AtMost = 1_000_000)]
    public double Epochs { get; init; }

    [Setting("The peak learning rate.", MoreThan = 0, AtMost = 10, IsRequired = true)]
    public double LearningRate { get; init; }

    [Setting("The learning rate's schedule after warmup.")]
    public DecayShape Schedule { get; init; } = DecayShape.Constant;

    [Setting("Share of the steps in which the learning rate rises to its peak.", AtLeast = 0, AtMost = 1)]
    public double Warmup { get; init; }

    [Setting("AdamW and its passes.")]
    public OptimizerRecipe Optimizer { get; init; } = new();

    [Setting("Train a LoRA adapter of this shape. Without it, all weights are trained.")]
    public AdapterRecipe? Adapter { get; init; }

    [Setting("Chosen responses per step; in rest, gathered responses.", AtLeast = 0, AtMost = 1_048_576)]
    public int PolicyExamples { get; init; }

    [Setting("Pairs judged per step. A pairwise judge learns each in both orders.", AtLeast = 0, AtMost = 1_048_576)]
    public int JudgePairs { get; init; }

    /// <summary>The default share of judge pairs with a synthetic negative, if those are on and <see cref="Negatives"/> is unset.</summary>
    public const double UsualNegatives = 0.25;

    [Setting("The share of judge pairs that get a third, bad answer which needs no label: the prompt itself, another prompt's answer, or "
        + "an empty, cut or looping one. The default is 0.25 for a pointwise judge and from revision 3 on, otherwise 0.",
        AtLeast = 0, AtMost = 1)]
    public double? Negatives { get; init; }

    [Setting("Also learn a rationale after the judge token, if the data has one (Table 18).")]
    public bool Rationale { get; init; }

    [Setting("The weights of the parts of the loss.")]
    public PartWeights LossWeights { get; init; } = new() { PerToken = true };

    [Setting("Prompts per step; in dpo and rm, pairs.", AtLeast = 1, AtMost = 65_536)]
    public int Prompts { get; init; }

    [Setting("Completions per prompt (the paper's K).", AtLeast = 1, AtMost = 1024)]
    public int Samples { get; init; } = 2;

    [Setting("Let a prompt's samples share a beginning, so that only their endings compete. The first is sampled whole. The others "
        + "continue from a random place within this share of it; 0 samples all independently. With "
        + "sampling.greedy_first, each changes one token at its own place, and is then greedy.", AtLeast = 0,
        AtMost = 1)]
    public double Branch { get; init; }

    [Setting("Examples that each step learns again, so that the model keeps their manner.", AtLeast = 0, AtMost = 1024)]
    public int Replay { get; init; }

    [Setting("Which pairs of a bracket are learned. final: the last match, as in the paper. all-matches: every match. "
        + "champion-against-losers: the champion against each sample it beat. first-loser: the champion against a random first-round "
        + "loser. all-first-losers: the champion against each of them. best-against-worst: the champion against the weakest "
        + "sample. best-against-first: against the first sample, or the weakest if the first is as good. "
        + "Pairs that never met are judged too, and are dropped unless the champion wins.")]
    public TripletPattern Triplets { get; init; } = TripletPattern.Final;

    [Setting("Adds the likelihood of samples to the judge's verdicts or to rewards.")]
    public MatchPrior Prior { get; init; } = new();

    [Setting("Uses the judge's confidence p in a preference.")]
    public MatchLabels Labels { get; init; } = new();

    [Setting("The loss over a preference pair.")]
    public PreferenceLoss Loss { get; init; } = new();

    [Setting("How far the model may move from its reference, in nats per answer. It replaces loss and labels, and needs a judge that gives "
        + "scores. With 0 nothing is trained. The default is 5 with a probe, unless loss or labels are changed.",
        AtLeast = 0, AtMost = 1000)]
    public double? Kl { get; init; }

    /// <summary>Whether it says how pairs are learned, which <see cref="Kl"/> would decide.</summary>
    internal bool HasOwnLoss => Loss != new PreferenceLoss() || Labels.AreUsed;

    [Setting("The judge. The default is the frozen model that the stage started from, as in the paper. Other values: policy (Table 9), "
        + "oracle, start (the run's initial model), an earlier stage, a name from judge.endpoints or judge.graders, graders (their sum), "
        + "a model path such as ./judge, or KIND:ARGUMENT such as length:shorter.")]
    public string? Judge { get; init; }

    [Setting("Spend a few labels on keeping the judge right. The judge is the probe, or else the policy itself in the pointwise form.")]
    public TeacherRecipe? Teacher { get; init; }

    [Setting("The judge templates that this stage learns or judges with. The default is those of the stage it starts from, or the run's.")]
    public IReadOnlyList<string>? JudgeTemplates { get; init; }

    [Setting("The source of rewards: an earlier stage, start, a model path, or graders. A reward model or grader scores the response. Any "
        + "other model judges it against a blank response, and the judge token's likelihood is the reward (Table 3).")]
    public string? Reward { get; init; }

    [Setting("The acceptance temperature β, on the scale of the judge's log-odds.", AtLeast = 1e-6, AtMost = 1000)]
    public double AcceptanceBeta { get; init; } = 0.1;

    [Setting("Steps that only gather samples, before those that learn.", AtLeast = 0)]
    public int GrowSteps { get; init; }

    [Setting("The reward quantiles q of the Improve phases. They share the steps after grow_steps by the number of samples above each. "
        + "With Σ (1 − q)·samples / policy_examples such steps, each phase is one epoch.", AtLeast = 0, LessThan = 1)]
    public IReadOnlyList<double> Thresholds { get; init; } = [0.7, 0.8, 0.9];

    [Setting("The constants of PPO.")]
    public PpoOptions Ppo { get; init; } = new();

    [Setting("The constants of GRPO, and how its samples are compared.")]
    public GrpoOptions Grpo { get; init; } = new();

    [Setting("The trainer refuses samples from a policy that is more than this many steps old.", AtLeast = 0)]
    public int MaxStaleness { get; init; }

    [Setting("End the stage when the judge begins to mislead the policy. The alarm fires when swap consistency is below 0.5 over ten "
        + "steps, or when the reference finds chosen responses less likely than rejected ones over twenty.")]
    public bool StopOnAlarm { get; init; }

    [Setting("End the stage and go back to its last sound model when the samples drift: echoes or loops become frequent, their length "
        + "doubles or halves, or their variety collapses. From revision 4 on, also when they lose their relevance or begin alike. The "
        + "default is true from revision 3 on.")]
    public bool? StopOnDrift { get; init; }

    [Setting("Which step's model the stage keeps. last: the last step. health: the step of the alarm, or the last if none fires "
        + "(self-judge only). held-out: the step with the best held_out/score, the last step included.")]
    public ModelSelection Select { get; init; }

    [Setting("Steps from one checkpoint to the next.", AtLeast = 1)]
    public int CheckpointEvery { get; init; } = 1;

    [Setting("Steps between measurements of held_out/score; 0 turns them off. The score is judge accuracy for jsft and rm, and the chosen "
        + "answers' log-probability per token for sft. For other methods it is the share of pairs whose chosen answer gained more "
        + "log-probability than the rejected one.", AtLeast = 0)]
    public int MeasureEvery { get; init; }

    /// <summary>Whether its loss compares with the model that it started from.</summary>
    public bool HasReference => Spec.Loss switch
    {
        MethodLoss.Ppo => true,
        MethodLoss.Grpo => Grpo.NeedsReference,
        MethodLoss.Preference => Loss.NeedsReference,
        _ => false,
    };

    [Setting("Include this stage's model in the evaluation. Turn it off for a stage that only trains a judge.")]
    public bool Evaluate { get; init; } = true;

    /// <summary>Whether the stage's model is included in the evaluation.</summary>
    public bool IsEvaluated => Evaluate && Spec.IsPolicy;
}

/// <summary>Selects the step whose model a stage saves as its result.</summary>
public enum ModelSelection
{
    /// <summary>The last step.</summary>
    Last,

    /// <summary>The step at which an alarm was raised; the last step if there was no alarm.</summary>
    Health,

    /// <summary>The step with the best score on held-out pairs.</summary>
    HeldOut,
}

/// <summary>The settings of the AdamW optimizer.</summary>
public sealed record OptimizerRecipe
{
    [Setting("The decay of the first moment.", AtLeast = 0, LessThan = 1)]
    public double Beta1 { get; init; } = 0.9;

    [Setting("The decay of the second moment.", AtLeast = 0, LessThan = 1)]
    public double Beta2 { get; init; } = 0.999;

    [Setting("Decoupled weight decay.", AtLeast = 0, AtMost = 100)]
    public double WeightDecay { get; init; }

    [Setting("Clip the gradient to this norm; 0 turns clipping off.", AtLeast = 0, AtMost = 1_000_000)]
    public double ClipNorm { get; init; } = 1.0;

    [Setting("Packed tokens that pass through the model at once; larger steps accumulate gradients.", AtLeast = 1, AtMost = 100_000_000)]
    public int MaxTokensPerBatch { get; init; } = 4096;

    [Setting("Split a step's pairs into this many parts, so that up to this many model hosts compute gradients. It needs an adapter. The "
        + "number of parts changes the last digits of results; the number of hosts does not.",
        AtLeast = 1, AtMost = 4096)]
    public int Shards { get; init; } = 1;

    [Setting("Recompute activations in the backward pass. Gradients stay the same, activations take far less memory, and a step takes a "
        + "third longer.")]
    public bool GradientCheckpointing { get; init; }

    [Setting("Compute a prefix that several sequences share only once, in cross-entropy and preference losses. It is faster and changes "
        + "gradients only by rounding.")]
    public bool SharePrefixes { get; init; }

    [Setting("A CPU's cores compute each pass together, instead of a pass each. Memory and results then do not depend on their number. "
        + "It is slower for tiny models. The default is true from revision 3 on.")]
    public bool? SharePasses { get; init; }

    [Setting("When a GPU trains all weights, compute with a copy in the type of `--dtype`. Gradients and updates stay float32.")]
    public bool MixedPrecision { get; init; }

    [Setting("When a GPU trains all weights, keep the optimizer and its float32 weights in the host's memory, and update them there.")]
    public bool Offload { get; init; }

    [Setting("Compute gradients on up to this many GPUs of the machine: the model host's own, and those that follow it.",
        AtLeast = 1, AtMost = 64)]
    public int Devices { get; init; } = 1;
}

/// <summary>A LoRA adapter.</summary>
public sealed record AdapterRecipe
{
    [Setting("The rank.", AtLeast = 1, AtMost = 65_536)]
    public int R { get; init; } = 8;

    [Setting("The adapter is scaled by alpha / r.", MoreThan = 0, AtMost = 1_000_000)]
    public float Alpha { get; init; } = 16;

    [Setting("The projections to adapt, as in PEFT: names such as q_proj or self_attn.q_proj, all-linear, or a regular expression over "
        + "whole module names.")]
    public IReadOnlyList<string> Targets { get; init; } = ["q_proj", "v_proj"];

    [Setting("The only layers to adapt, counted from 0, as PEFT's layers_to_transform; empty is all. "
        + "Leaving out the lower layers makes training faster.", AtLeast = 0, AtMost = 1023)]
    public IReadOnlyList<int> Layers { get; init; } = [];
}
