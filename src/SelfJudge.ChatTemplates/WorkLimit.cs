namespace SelfJudge.ChatTemplates;

/// <summary>
/// How much a template may do: a step of it, an item of a list and a character that is made count one each. A template comes with a
/// model that anyone may have published.
/// </summary>
/// <param name="template">The template's length.</param>
/// <param name="dialogue">How many values and characters it is given. A template may go through them again for each of them.</param>
internal sealed class WorkLimit(long template, long dialogue)
{
    private long _left = 200_000 + 20 * template + 1_000 * dialogue;

    public void Spend(long work)
    {
        if ((_left -= work) < 0)
            throw new OperationException("the template exceeds the work limit for a dialogue of this length");
    }

    /// <summary>Pays for going through text without making any.</summary>
    public void SpendReading(MarkedText text) => Spend(text.Value.Length >> 5);
}
