using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Preferences.Probes;
using SelfJudge.Preferences.Templates;
using SelfJudge.Runs.Folders;
using SelfJudge.Runs.Judging;

namespace SelfJudge.Answering.Models;

/// <summary>The settings for how a model judges. Unset values come from the model's folder.</summary>
public sealed record JudgeChoice
{
    /// <summary>With <see cref="JudgeForm.Probe"/>, a model that has no probe is judged by relevance and likelihood.</summary>
    public JudgeForm? Form { get; init; }

    /// <summary>A <c>probe.json</c>, or the folder that has it.</summary>
    public string? Probe { get; init; }

    /// <summary>The model whose hidden states the probe reads.</summary>
    public string? Reader { get; init; }

    /// <summary>The weight of relevance in the probe's score.</summary>
    public double? Relevance { get; init; }

    internal bool AsksForProbe => Form == JudgeForm.Probe || this != new JudgeChoice { Form = Form };

    /// <summary>The model with this judge, and with the reader that its probe needs.</summary>
    /// <param name="isNeeded">False lets a model whose reader is missing answer without a judge. A host then refuses to judge.</param>
    /// <exception cref="UserError">The choices contradict each other, or the probe's reader is not there.</exception>
    internal SubmittedModel AppliedTo(SubmittedModel model, bool isNeeded = true)
    {
        if (model.Graders is not null && this != new JudgeChoice())
            throw new UserError("a grader judges in the model's place: leave out --judge-form, --probe, --reader and --relevance");
        if (Form is { } form and not JudgeForm.Probe)
            return AsksForProbe ? throw new UserError("--probe, --reader and --relevance go with --judge-form probe") : InForm(model, form);
        if (Relevance is not (null or >= 0 and <= 100))
            throw new UserError($"the weight of relevance is from 0 to 100, not {Relevance}");
        if ((Probe is null ? model.Probe ?? (AsksForProbe ? new Probe() : null) : Read(Probe)) is not { } probe)
            return model;
        probe = probe.WithLatestRules();
        if (Relevance is { } weight)
            probe = probe with { RelevanceWeight = weight, Rules = probe.Rules! with { RelevanceShare = 1 } };
        return WithReader(model with { Probe = probe }, isNeeded);
    }

    /// <summary>The model with the reader that its probe needs. The probe stays as it is.</summary>
    /// <inheritdoc cref="AppliedTo"/>
    internal SubmittedModel WithReader(SubmittedModel model, bool isNeeded = true)
    {
        if (model.Probe is not { } probe)
            return model;
        if (Reader is null && Reads((model.Reader ?? model.Chain[0]).Folder, probe))
            return model;
        var stored = probe.ReaderPath is { } path ? RunOrigin.LocateFrom(model.Name, path) : null;
        var named = Reader ?? (Directory.Exists(stored) ? stored : null);
        var template = model.Chain[^1].DialogueTemplate;
        if (named is not null && NamedModel.Resolve(named, template == DialogueTemplate.Auto ? null : template, null, option: "--reader")
            .Chain[0] is var reader && Reads(reader.Folder, probe))
            return model with { Reader = reader };
        return isNeeded || Reader is not null ? throw new UserError($"{Reader ?? model.Name}: {ProbeJudge.OtherReader(probe)}") : model;
    }

    private static bool Reads(string? folder, Probe probe) =>
        probe.Reader is null || folder is not null && ProbeFile.HashOfReader(folder) == probe.Reader;

    private static Probe Read(string named) => File.Exists(named) ? ProbeFile.Read(named)
        : ProbeFile.Find(named) ?? throw new UserError($"--probe {named}: name a {ProbeFile.Name}, or the folder of a run that has one");

    private static SubmittedModel InForm(SubmittedModel model, JudgeForm form)
    {
        if (!form.HasTemplate())
            return model.Weights()?.Form == form ? model
                : throw new UserError($"--judge-form {form.Name()} needs a model that 'align' has taught by examples");
        List<string> templates = [.. model.JudgeTemplates.Select(name => PointwiseTemplates.InForm(name, form))];
        return PointwiseTemplates.FindProblem(templates, form) is { } problem ? throw new UserError($"--judge-form: {problem}")
            : model with { JudgeTemplates = templates, Probe = null, PrefersTemplates = true };
    }
}
