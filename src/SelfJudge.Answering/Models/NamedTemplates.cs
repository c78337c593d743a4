using SelfJudge.Preferences.Templates;

namespace SelfJudge.Answering.Models;

/// <summary>Checks the templates that a user names.</summary>
internal static class NamedTemplates
{
    /// <summary>A dialogue template's name, or the absolute path of its file.</summary>
    /// <exception cref="UserError">There is none such.</exception>
    public static string? ParseTemplate(string? template)
    {
        try
        {
            return template is null || DialogueTemplate.ByName(template) is null ? null : DialogueTemplate.Absolute(template);
        }
        catch (ArgumentException e)
        {
            throw new UserError($"--template {template}: {e.Message}");
        }
    }

    /// <summary>A judge template's name, or the absolute path of its file.</summary>
    /// <param name="option">Where it is named; null in a recipe, of which a file alone can be wrong, which says its path.</param>
    /// <exception cref="UserError">There is none such.</exception>
    public static string ParseJudgeTemplate(string template, string? option)
    {
        try
        {
            _ = JudgeTemplate.ByName(template);
            return JudgeTemplate.IsFile(template) ? Path.GetFullPath(template) : template;
        }
        catch (ArgumentException e)
        {
            throw new UserError(option is null ? e.Message : $"{option}: {e.Message}");
        }
    }
}
