using System.Text.Json;
using System.Text.Json.Nodes;
using SelfJudge.Answering.Replies;
using SelfJudge.Answering.Tools;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Hosting;

/// <summary>What requests for an answer to a dialogue have in common.</summary>
internal abstract record DialogueRequest : SamplingRequest
{
    /// <summary>Functions that the model may call, if its chat template knows tools.</summary>
    public JsonElement? Tools { get; init; }

    /// <summary>auto, none, required, or one function by its name.</summary>
    public JsonElement? ToolChoice { get; init; }

    /// <summary>If false, an answer has at most one call.</summary>
    public bool? ParallelToolCalls { get; init; }

    /// <summary>Further variables for the chat template, such as enable_thinking.</summary>
    public JsonElement? ChatTemplateKwargs { get; init; }

    /// <summary>none switches a model's thoughts off. Other efforts leave them as they are.</summary>
    public string? ReasoningEffort { get; init; }

    /// <exception cref="ApiException">Tools or variables are not well formed, or the model knows no tools.</exception>
    public ChatSetup SetUp(List<Turn> turns, ChatFormat format)
    {
        var (offered, demanded) = RequestTools.Read(Tools, ToolChoice);
        var variables = VariablesOf(ChatTemplateKwargs);
        if (ReasoningEffort == "none")
            variables.TryAdd(JinjaTemplate.Switch, false);
        try
        {
            return new ChatSetup(turns, format, new(offered, demanded, ParallelToolCalls != false), variables,
                ResponseFormat?.SchemaText() is not null);
        }
        catch (NotSupportedException e)
        {
            throw ApiException.Invalid(offered.Count > 0 ? "tools" : "messages", e.Message);
        }
    }

    private static JsonObject VariablesOf(JsonElement? given)
    {
        const string Key = "chat_template_kwargs";
        if (given is not { } value)
            return [];
        var variables = RequestTools.NodeOf(value, Key) as JsonObject
            ?? throw ApiException.Invalid(Key, "give an object, as in {\"enable_thinking\": false}");
        foreach (var (name, _) in variables)
            if (name is "messages" or "tools" or "add_generation_prompt" || name.EndsWith("_token", StringComparison.Ordinal))
                throw ApiException.Invalid(Key, $"the server sets {name} itself: leave it out");
        return variables;
    }
}
