using System.Text.Json.Nodes;
using SelfJudge.Modeling.Files;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Records;
using SelfJudge.Preferences.Serialization;
using SelfJudge.Preferences.Tasks;

namespace SelfJudge.Modeling.Checkpoints;

/// <summary>What a written model takes along of its task, so that other programs ask it as this one does.</summary>
/// <param name="Thinking">Whether it was taught to think aloud; null if that is not known.</param>
internal sealed record TaskExport(TaskCard Card, bool? Thinking = null)
{
    /// <summary>A prompt, with dots for its values.</summary>
    public string Record => Card.Task.From is not [_, _, ..] columns ? "…"
        : RecordFormat.Plain(columns.Select(column => new Cell(column, "…")));

    public string HowToAsk => Card.Task.From switch
    {
        [] => "Send the input as the user's message.",
        [var only] => $"Send the {only} alone as the user's message.",
        _ => $"Send a row as the user's message, in this order and without its empty cells: {Record}",
    };

    /// <summary>Null if the model or adapter in a folder has no task.</summary>
    /// <param name="recipe">That of its run, if this is known.</param>
    /// <param name="examples">Those of its run. Without them, the few in its card tell which words are common.</param>
    /// <exception cref="InvalidDataException">It could not do its task without its rare words.</exception>
    public static TaskExport? Of(string folder, bool withExamples = false, Recipe? recipe = null,
        IReadOnlyList<DraftExample>? examples = null)
    {
        if (TaskFile.Find(folder) is not { } card)
            return null;
        var isEarlier = recipe is null ? IsOfSixthRevision(folder) : !recipe.Rules.ExportsNoExamples;
        if (withExamples || isEarlier || card.Judge.Habits is not null || card.IsShared)
            return new(card, recipe?.Model.Thinking);
        examples = [.. examples ?? [], .. card.Examples];
        if (examples.Count == 0)
            throw new InvalidDataException($"{folder}: without the examples, their rare words cannot be left out: "
                + "convert the run instead, or add --with-examples");
        var shared = SharedCard.Of(card, examples);
        if (shared.Labels?.Length < Math.Min(2, card.Labels?.Length ?? 0))
            throw new InvalidDataException($"{folder}: an export keeps only labels that three examples have, which "
                + "leaves no choice: teach more examples, or add --with-examples");
        return new(shared, recipe?.Model.Thinking);
    }

    /// <summary>A chat template that defaults to the task's system message and way of thinking.</summary>
    public string WithDefaults(string template)
    {
        List<string> lines = [];
        if (Card.Task.System is { } system)
            lines.Add("{% if messages[0]['role'] != 'system' %}{% set messages = [{'role': 'system', 'content': "
                + Quoted(system) + "}] + messages %}{% endif %}\n");
        if (Thinking == false && template.Contains("enable_thinking", StringComparison.Ordinal))
            lines.Add("{% if enable_thinking is not defined %}{% set enable_thinking = false %}{% endif %}\n");
        return string.Concat(lines.Where(line => !template.Contains(line, StringComparison.Ordinal))) + template;
    }

    /// <summary>Changes the template and the settings that were copied from the source model.</summary>
    public void SetDefaults(string folder)
    {
        if (TokenizerSettings.Read(folder).ChatTemplate is { } template)
            HuggingFaceFiles.SetChatTemplate(folder, WithDefaults(template.Source));
        Edit(Path.Combine(folder, "generation_config.json"), generation =>
        {
            Remove(generation, key => !key.EndsWith("_token_id", StringComparison.Ordinal));
            // vLLM does not read do_sample, and transformers objects to a temperature of 0.
            generation["do_sample"] = true;
            generation["top_k"] = 1;
            generation["max_new_tokens"] = Card.Sampling.MaxNewTokens;
        });
        foreach (var name in Card.IsShared ? ["config.json", "tokenizer_config.json"] : (string[])[])
            Edit(Path.Combine(folder, name), RemovePaths);
    }

    /// <summary>The part of a model card that says how to ask.</summary>
    /// <param name="settings">What stands for the folder that has the tokenizer.</param>
    public string Manual(string settings) => $$"""
        SelfJudge.Actors taught it a task from examples. {{HowToAsk}}

        ```python
        from transformers import AutoTokenizer, GenerationConfig

        tokenizer = AutoTokenizer.from_pretrained("{{settings}}")
        greedy = GenerationConfig.from_pretrained("{{settings}}")
        messages = [{"role": "user", "content": {{Quoted(Record)}}}]
        inputs = tokenizer.apply_chat_template(
            messages, add_generation_prompt=True, return_dict=True, return_tensors="pt")
        output = model.float().generate(**inputs, generation_config=greedy, repetition_penalty=1.0)
        print(tokenizer.decode(output[0, inputs["input_ids"].shape[1]:], skip_special_tokens=True))
        ```

        """;

    // A card names no revision, but version 0.5.0 did not write this key.
    private static bool IsOfSixthRevision(string folder) =>
        JsonFile.Read(Path.Combine(folder, TaskFile.Name), card => card["task"]?["exact_records"] is null);

    // For Python and Jinja. llama.cpp knows only these of their escapes.
    private static string Quoted(string text) =>
        $"'{text.Replace(@"\", @"\\").Replace("'", @"\'").Replace("\n", @"\n").Replace("\r", @"\r")}'";

    // transformers notes where it has loaded a model from.
    private static void RemovePaths(JsonObject json)
    {
        Remove(json, key => key.Split('_')[^1] is "path" or "file" or "dir");
        foreach (var part in json.Select(key => key.Value).OfType<JsonObject>())
            RemovePaths(part);
    }

    private static void Remove(JsonObject json, Func<string, bool> isRemoved) =>
        json.Where(key => isRemoved(key.Key)).ToList().ForEach(key => json.Remove(key.Key));

    private static void Edit(string file, Action<JsonObject> change)
    {
        if (!File.Exists(file))
            return;
        var json = JsonFile.Read(file, read => read);
        change(json);
        // A copy is as read-only as its source, so it is replaced.
        AtomicFolder.WriteFile(file, json.ToJsonString(JsonStyle.Indented));
    }
}
