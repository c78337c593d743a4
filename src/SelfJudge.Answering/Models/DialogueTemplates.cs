using SelfJudge.Abstractions;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Models;

namespace SelfJudge.Answering.Models;

/// <summary>How a model folder's prompts are put where nobody says.</summary>
internal static class DialogueTemplates
{
    /// <summary>
    /// The template of the run that the folder is a result of; else the built-in world's for its tokenizer, else
    /// <see cref="DialogueTemplate.Auto"/> for a <c>chat_template</c> that the model brings, else the paper's, which is said.
    /// </summary>
    /// <param name="option">Where another can be named.</param>
    /// <param name="baseModel">The folder of the model that it stands on, where it is an adapter's.</param>
    /// <exception cref="InvalidDataException">The folder's own cannot be rendered, or its tokenizer cannot be used.</exception>
    public static string Of(string folder, string option, string? baseModel = null)
    {
        if (OfRun(folder) is { } trained)
            return trained.Model.DialogueTemplate;
        if (baseModel is not null)
            return OfAdapter(folder, option, baseModel) ?? Of(baseModel, option);
        // The built-in world's tokenizer knows the world's words only.
        if (ModelFolder.ReadTokenizer(folder) is WordLevelTokenizer)
            return DialogueTemplate.World.Name;
        if (ModelFolder.FindChatTemplate(folder) is not null)
        {
            // Another template is no remedy for what is wrong with these two.
            var config = ModelFolder.ReadConfig(folder);
            var tokenizer = ModelFolder.ReadTokenizer(folder, config);
            try
            {
                var dialogue = ModelFolder.ReadDialogue(folder, tokenizer, DialogueTemplate.Auto, default);
                if (!new PromptEncoder(tokenizer, dialogue, config.MaxPositionEmbeddings).EndsAnswers)
                    Notes.Say($"note: the chat_template of {folder} has no special token after answers, so a model trained "
                        + $"with it does not learn to stop; {option} names another template");
            }
            catch (InvalidDataException e)
            {
                throw new InvalidDataException($"{e.Message}; {option} names another template: {DialogueTemplate.Known}", e);
            }
            return DialogueTemplate.Auto;
        }
        Notes.Say(
            $"note: {folder} has no chat_template, so its prompts use the dialogue template '{DialogueTemplate.Paper.Name}'; {option} "
            + $"names another: {DialogueTemplate.Known}");
        return DialogueTemplate.Paper.Name;
    }

    // Who trains an adapter by another template than the base model's leaves it beside the adapter.
    private static string? OfAdapter(string folder, string option, string baseModel)
    {
        if (ModelFolder.FindChatTemplate(folder) is not { } own || own.Source == ModelFolder.FindChatTemplate(baseModel)?.Source)
            return null;
        return own.Path.EndsWith(".jinja", StringComparison.Ordinal) ? own.Path
            : throw new UserError($"{own.Path}: the adapter's chat_template differs from that of its base model {baseModel}: save it as a "
                + $".jinja file, and name that file with {option}");
    }

    /// <summary>The recipe by which a folder such as RUN/final or RUN/stages/NAME was taught; null for any other folder.</summary>
    public static Recipe? OfRun(string folder) => RunOf(folder)?.LoadRecipe();

    /// <summary>The run that such a folder belongs to.</summary>
    public static RunFolder? RunOf(string folder)
    {
        var parent = Path.GetDirectoryName(Path.GetFullPath(folder).TrimEnd(Path.DirectorySeparatorChar));
        var run = parent is null ? null
            : new RunFolder(Path.GetFileName(parent) is "stages" or CheckpointExport.Folder ? Path.GetDirectoryName(parent)! : parent);
        return run is not null && (run.Path != parent || RunId.NameOf(folder) is "final" or "adapter") && RunMarker.IsRun(run)
            && File.Exists(run.Recipe) ? run : null;
    }
}
