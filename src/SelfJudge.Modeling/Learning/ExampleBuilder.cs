using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Learning;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Modeling.Learning;

/// <summary>Preference examples as training sequences (stage 1: section 3.1).</summary>
public static class ExampleBuilder
{
    /// <summary>dialogue(x) → y⁺. Only the assistant's answers are learned, including earlier ones unless the dialogue template says
    /// otherwise. The sequence is truncated on the left to the model's maximum length.</summary>
    public static SupervisedExample Policy(PromptEncoder encoder, PreferenceExample example)
    {
        // The message that the chosen response was made under (UltraFeedback), unless the dialogue has its own.
        var system = example.PolicySystem is { } own && example.Prompt is not [{ Role: Role.System }, ..]
            ? new[] { new Turn(Role.System, own) } : [];
        var turns = encoder.Ending(
            [.. system, .. example.Prompt, new Turn(Role.Assistant, example.Chosen) { ToolJson = example.ChosenCalls }]);
        var (tokens, isLearned) = encoder.EncodeTaught(turns);
        var excess = Math.Max(0, tokens.Length - encoder.MaxLength);
        return new SupervisedExample(tokens[excess..], [.. isLearned.Skip(excess).Select(l => l ? TokenPart.Response : TokenPart.Context)]);
    }

    /// <summary>
    /// template(x, y⁺, y⁻) → A, or swapped template(x, y⁻, y⁺) → B, then the rationale if requested, then the end token. If that is too
    /// long for the model, the part after the judge token is truncated on the right. It gets a quarter of the maximum length, or more if
    /// the prompt leaves more.
    /// </summary>
    public static SupervisedExample Judge(PromptEncoder encoder, JudgeTemplate template, PreferenceExample example, bool swapped,
        bool rationale)
    {
        var (a, b) = swapped ? (example.Rejected, example.Chosen) : (example.Chosen, example.Rejected);
        var (aboutA, aboutB) = swapped ? (example.RejectedRationale, example.ChosenRationale)
            : (example.ChosenRationale, example.RejectedRationale);
        int[] tail = [.. rationale && aboutA is not null && aboutB is not null
            ? encoder.Tokenizer.Encode(template.Rationale(aboutA, aboutB)) : [], encoder.EosToken];
        var prompt = encoder.EncodeJudge(template, template.Context(example.Prompt), a, b,
            room: 1 + Math.Min(tail.Length, encoder.MaxLength / 4));
        tail = tail[..Math.Min(tail.Length, encoder.MaxLength - prompt.Ids.Length - 1)];
        return new SupervisedExample(
            [.. prompt.Ids, swapped ? prompt.TokenB : prompt.TokenA, .. tail],
            [.. Enumerable.Repeat(TokenPart.JudgePrompt, prompt.Ids.Length), TokenPart.JudgeToken,
                .. Enumerable.Repeat(TokenPart.Rationale, tail.Length)]);
    }

    /// <summary>
    /// The ids of a static pair, for offline learning. Responses end with the end token. If the pair is too long, the prompt is truncated
    /// on the left, down to half the maximum length, and the responses on the right.
    /// </summary>
    public static PreferencePair Pair(PromptEncoder encoder, PreferenceExample example)
    {
        var (prompt, chosen) = Encode(example.Chosen, example.ChosenCalls);
        var (other, rejected) = Encode(example.Rejected, example.RejectedCalls);
        // A template may look at the answer for what it puts before it.
        var shared = prompt.AsSpan().CommonPrefixLength(other);
        (chosen, rejected) = ([.. prompt[shared..], .. chosen], [.. other[shared..], .. rejected]);
        prompt = encoder.Fit(prompt[..shared], Math.Max(chosen.Length, rejected.Length));
        int[] Fit(int[] answer) => answer[..Math.Min(answer.Length, encoder.MaxLength - prompt.Length)];
        return new PreferencePair(prompt, Fit(chosen), Fit(rejected));

        (int[], int[]) Encode(string answer, string? calls) =>
            encoder.EncodeAnswered(example.Prompt, new Turn(Role.Assistant, encoder.Beginning(answer)) { ToolJson = calls }, true);
    }

    /// <summary>Whether the two responses are identical after <see cref="Pair"/> truncates them.</summary>
    public static bool IsSameOnceCut(PromptEncoder encoder, PreferenceExample example) =>
        // A response keeps half of the model's tokens, and a character takes three at most: most pairs need not be tokenized.
        example.Chosen.AsSpan().CommonPrefixLength(example.Rejected) >= encoder.MaxLength / 8
        && Pair(encoder, example) is var pair && pair.Chosen.AsSpan().SequenceEqual(pair.Rejected);

    /// <summary>A training example made of a prompt and a sampled response, both unchanged.</summary>
    public static SupervisedExample Sampled(int[] prompt, int[] response) =>
        new([.. prompt, .. response], [.. Enumerable.Repeat(TokenPart.Context, prompt.Length),
            .. Enumerable.Repeat(TokenPart.Response, response.Length)]);
}
