namespace SelfJudge.Preferences.Rewriting;

/// <summary>The HTML tags among a text's tokens.</summary>
internal static class Markup
{
    public static bool IsTag(string key) => key is ['<', _, .., '>'];

    /// <summary>Whether each tag that is opened is closed, and the reverse.</summary>
    public static bool IsBalanced(IEnumerable<string> keys) => keys
        .Where(key => IsTag(key) && key is not ("<br>" or "<hr>" or "<img>"))
        .GroupBy(tag => tag.TrimStart('<', '/'), tag => tag[1] == '/' ? -1 : 1)
        .All(tag => tag.Sum() == 0);
}
