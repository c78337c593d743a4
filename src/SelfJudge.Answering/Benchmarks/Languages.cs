using Lingua;

namespace SelfJudge.Answering.Benchmarks;

/// <summary>The language of a text, by Lingua, among the languages that IFEval's detector (langdetect) knows.</summary>
internal static class Languages
{
    private static readonly string[] Codes =
        ("af ar bg bn ca cs cy da de el en es et fa fi fr gu he hi hr hu id it ja kn ko lt lv mk ml mr nb ne nl pa pl pt ro ru sk sl so sq "
        + "sv sw ta te th tl tr uk ur vi zh").Split();

    // Lingua lacks three. Kannada and Malayalam have scripts of their own; Nepali is told from Hindi and Marathi by its commonest words.
    private static readonly (string Code, char First, char Last)[] Scripts = [("kn", '\u0C80', '\u0CFF'), ("ml", '\u0D00', '\u0D7F')];
    private static readonly string[] Nepali = "र छ छन् छु छैन हुन्छ गर्न गर्छ गर्ने पनि लागि थियो यो त्यो मेरो धेरै".Split();
    private static readonly string[] HindiOrMarathi = "है हैं और में की से था नहीं आहे आहेत आणि नाही होते".Split();

    private static readonly Lazy<LanguageDetector> Detector = new(() =>
    {
        var models = Path.Combine(AppContext.BaseDirectory, "Lingua", "LanguageModels");
        if (!Directory.Exists(models))
            throw new DirectoryNotFoundException($"the models of languages are missing from {models}: install the program again");
        return LanguageDetectorBuilder.FromLanguages([.. Enum.GetValues<Language>().Where(l => Codes.Contains(CodeOf(l)))])
            .WithLanguageModelsDirectory(models).WithLowAccuracyMode().Build();
    });

    /// <summary>The code of ISO 639-1, where its language can be detected.</summary>
    /// <exception cref="FormatException">It cannot.</exception>
    public static string Known(string code) => Codes.Contains(code) ? code
        : throw new FormatException($"the language '{code}' cannot be detected; known are {string.Join(", ", Codes)}");

    /// <summary>As in IFEval, a text without letters is in every language.</summary>
    public static bool IsIn(string text, string code) => !text.Any(char.IsLetter) || Detect(text) == code;

    private static string Detect(string text)
    {
        foreach (var (code, first, last) in Scripts)
            if (2 * text.Count(c => c >= first && c <= last) > text.Count(char.IsLetter))
                return code;
        var found = CodeOf(Detector.Value.DetectLanguageOf(text));
        var words = text.Split(' ', '\n', '।', ',', '.', '?', '!');
        return found is "hi" or "mr" && words.Count(Nepali.Contains) > words.Count(HindiOrMarathi.Contains) ? "ne" : found;
    }

    private static string CodeOf(Language language) =>
        language == Language.Unknown ? "" : language.IsoCode6391().ToString().ToLowerInvariant();
}
