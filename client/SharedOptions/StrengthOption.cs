using System.CommandLine;
using SelfJudge.Answering.Models;
using SelfJudge.CommandLine;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Client.SharedOptions;

/// <summary><c>--strength</c>, which makes what an adapter has learned weaker or stronger.</summary>
internal static class StrengthOption
{
    private const string Meaning = "Scale the adapter: 0 is the base model, and 1 the model as it was trained.";

    public static Option<double?> Create(string name = "--strength", string meaning = Meaning) =>
        Options.OptionalNumber<double>(name, new SettingAttribute(meaning) { AtLeast = 0, AtMost = AdapterStrength.Most });
}
