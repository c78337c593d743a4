using System.CommandLine;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Recipes;
using SelfJudge.Preferences.Templates;

namespace SelfJudge.Client.SharedOptions;

/// <summary>The options that choose the form in which a finished model judges.</summary>
internal sealed class ProbeOptions
{
    private readonly Option<string?> _form = Options.Choice("--judge-form",
        "How the model judges. The default is the form that it learned. probe also works on a model that was never trained.",
        Options.NamesOf<JudgeForm>(), null);
    private readonly Option<string?> _probe = new("--probe") { Description = "Judge by this probe.json, or by that of this run folder." };
    private readonly Option<string?> _reader = new("--reader") { Description = "The model whose hidden states the probe reads." };
    private readonly Option<double?> _relevance =
        Options.OptionalNumber<double>("--relevance", Options.SettingOf<ProbeRecipe>(nameof(ProbeRecipe.Relevance)));

    public void AddTo(Command command) => Array.ForEach<Option>([_form, _probe, _reader, _relevance], command.Add);

    /// <exception cref="UserError">A probe is asked for together with a template.</exception>
    public JudgeChoice Resolve(ParseResult parse) => ChoiceOf(parse) is var choice && choice.AsksForProbe
        && parse.GetResult("--judge-template") is { Tokens.Count: > 0 }
        ? throw new UserError("a probe has no template: leave --judge-template out") : choice;

    private JudgeChoice ChoiceOf(ParseResult parse) => new()
    {
        Form = parse.GetValue(_form) is { } form ? Enum.Parse<JudgeForm>(form, ignoreCase: true) : null,
        Probe = parse.GetValue(_probe),
        Reader = parse.GetValue(_reader),
        Relevance = parse.GetValue(_relevance),
    };
}
