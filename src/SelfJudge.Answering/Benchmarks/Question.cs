namespace SelfJudge.Answering.Benchmarks;

/// <summary>A prompt, and the instructions in it that a program can check.</summary>
public sealed record Question(int Key, string Prompt, IReadOnlyList<Instruction> Instructions)
{
    /// <summary>Checks which of the instructions a response follows.</summary>
    public InstructionVerdicts Check(string response) =>
        new(Key, [.. Instructions.Select(i => i.IsKept(response))], [.. Instructions.Select(i => i.IsLooselyKept(response))]);
}

/// <summary>An instruction that a response must follow.</summary>
/// <param name="Kind">Its id, such as <c>punctuation:no_comma</c>.</param>
public sealed record Instruction(string Kind, Func<string, bool> Check)
{
    /// <summary>IFEval's strict verdict. An empty response always fails.</summary>
    public bool IsKept(string response) => !string.IsNullOrWhiteSpace(response) && Check(response);

    /// <summary>IFEval's loose verdict: the first line, the last line and all asterisks may be left out.</summary>
    public bool IsLooselyKept(string response)
    {
        var lines = response.Split('\n');
        return new[] { lines.Skip(1), lines.SkipLast(1), lines.Skip(1).SkipLast(1) }.Select(kept => string.Join('\n', kept).Trim())
            .Prepend(response).Any(text => IsKept(text) || IsKept(text.Replace("*", "", StringComparison.Ordinal)));
    }
}

/// <summary>The verdicts on one response, in the order of its question's instructions.</summary>
public sealed record InstructionVerdicts(int Key, IReadOnlyList<bool> Strict, IReadOnlyList<bool> Loose);
