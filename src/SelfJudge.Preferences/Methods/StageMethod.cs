namespace SelfJudge.Preferences.Methods;

/// <summary>The methods that a stage can use. Each is described by its <see cref="MethodSpec"/>.</summary>
public enum StageMethod
{
    Sft,
    Jsft,
    Dpo,
    Rm,
    OffPolicy,
    SelfJudge,
    Rso,
    Rest,
    Raft,
    Ppo,
    Grpo,
}

/// <summary>The table of all methods. A new method is registered here.</summary>
public static class StageMethods
{
    /// <summary>Every method, in the order in which they are shown to users.</summary>
    public static IReadOnlyList<MethodSpec> All { get; } =
    [
        SftMethod.Spec, JsftMethod.Spec, DpoMethod.Spec, RmMethod.Spec, OffPolicyMethod.Spec, SelfJudgeMethod.Spec, RsoMethod.Spec,
        RestMethod.Spec, RaftMethod.Spec, PpoMethod.Spec, GrpoMethod.Spec,
    ];

    private static readonly Dictionary<StageMethod, MethodSpec> ByMethod = All.ToDictionary(m => m.Method);

    private static readonly HashSet<string> KeysOfSome = [.. All.SelectMany(m => m.Keys)];

    public static MethodSpec Of(StageMethod method) => ByMethod[method];

    /// <summary>The methods that accept a stage key, such as <c>loss_weights.judge_token</c>; empty if all of them do.</summary>
    public static IReadOnlyList<MethodSpec> Having(string key) => KeysOfSome.Contains(key) ? [.. All.Where(m => m.Keys.Contains(key))] : [];
}
