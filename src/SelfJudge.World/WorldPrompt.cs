namespace SelfJudge.World;

/// <summary>A prompt of a built-in world. It can generate answers to itself and score any answer.</summary>
public abstract record WorldPrompt(string Text)
{
    /// <summary>The kind of question, numbered from 0. Every kind has its share of training, validation and test prompts.</summary>
    public abstract int Kind { get; }

    /// <summary>The oracle's score of an answer. The oracle replaces the paper's GPT-4: it labels the preference data and measures the
    /// result. Training calls it only if a recipe names it as judge or teacher.</summary>
    public abstract GoldScore Score(string answer);

    /// <summary>
    /// An answer by a simulated writer of <paramref name="quality"/> in [0, 1]. As in human preference data, good answers are mediocre and
    /// bad ones fail in many ways. Quality 1 answers well more often than quality 0, but neither always does.
    /// </summary>
    /// <param name="isRight">Whether the core of the answer is correct; if null, this is drawn by quality. With the same seed, the rest of
    /// the answer is the same either way.</param>
    public abstract string Answer(double quality, ulong seed, bool? isRight = null);
}
