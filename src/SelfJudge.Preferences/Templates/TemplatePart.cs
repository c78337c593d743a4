namespace SelfJudge.Preferences.Templates;

/// <summary>A span of rendered text.</summary>
/// <param name="IsControl">Whether it comes from the template. Special tokens are recognised only in such parts; in what a user or a model
/// wrote, they are plain text.</param>
/// <param name="IsLearned">Whether a model is to learn it: what the assistant said, and the token that ends it.</param>
public readonly record struct TemplatePart(string Text, bool IsControl, bool IsLearned = false)
{
    /// <summary>Splits a format at its placeholders and puts content in their place; what stands between is control text.</summary>
    /// <param name="format">Text with placeholders such as <c>{context}</c>. Other braces stand for themselves.</param>
    /// <param name="contents">The content of each placeholder by name, without braces.</param>
    public static List<TemplatePart> Fill(string format, IReadOnlyDictionary<string, string> contents)
    {
        var (parts, from) = (new List<TemplatePart>(), 0);
        for (var at = format.IndexOf('{'); at >= 0; at = format.IndexOf('{', at + 1))
        {
            if (contents.FirstOrDefault(c => StandsAt(at, c.Key)) is not { Key: { } name, Value: var content })
                continue;
            if (at > from)
                parts.Add(new TemplatePart(format[from..at], true));
            parts.Add(new TemplatePart(content, false));
            at += name.Length + 1;
            from = at + 1;
        }
        if (from < format.Length)
            parts.Add(new TemplatePart(format[from..], true));
        return parts;

        bool StandsAt(int place, string name) =>
            string.CompareOrdinal(format, place + 1, name, 0, name.Length) == 0
                && format.AsSpan(Math.Min(place + 1 + name.Length, format.Length)).StartsWith('}');
    }
}
