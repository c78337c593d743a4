using System.CommandLine;
using System.Text;
using System.Text.Json;
using SelfJudge.Answering;
using SelfJudge.Answering.Models;
using SelfJudge.Client.SharedOptions;
using SelfJudge.Client.Train;
using SelfJudge.CommandLine;
using SelfJudge.Modeling.Checkpoints;
using SelfJudge.Modeling.Tokenizers;
using SelfJudge.Preferences.Data;
using SelfJudge.Preferences.Serialization;

namespace SelfJudge.Client.Models;

/// <summary>Text to token ids and back, a line at a time.</summary>
internal static class TokenizeCommands
{
    // Text stays readable; only what JSON itself must escape is escaped.

    public static IEnumerable<Command> Create()
    {
        var special = new Option<bool>("--special")
        {
            Description =
            "Add the begin and end tokens that the model's configuration asks for."
        };
        var template = CommonOptions.Template();
        var tokenize = Create("tokenize", "Turn text into token ids. Each input line is a JSON string or a dialogue, [{\"role\", "
            + "\"content\"}, …]. A dialogue that ends with a user's turn is encoded as a prompt.",
            (parse, folder, tokenizer) =>
            {
                var isSpecial = parse.GetValue(special);
                var named = NamedTemplates.ParseTemplate(parse.GetValue(template));
                // Who has texts alone needs no template.
                var encoder = new Lazy<PromptEncoder>(() => new PromptEncoder(tokenizer, ModelFolder.ReadDialogue(folder, tokenizer,
                    named ?? DialogueTemplates.Of(folder, "--template"), TimeProvider.System.GetLocalNow()), int.MaxValue)
                    .With(thinking: null, revision: null));
                return line => Encode(tokenizer, encoder, line, isSpecial);
            });
        tokenize.Add(special);
        tokenize.Add(template);
        return [tokenize, Create("detokenize",
            "Turn token ids into text. Each input line is a JSON array of ids. Special tokens produce no text.",
            (_, _, tokenizer) => line => Decode(tokenizer, line))];
    }

    private static Command Create(string name, string description, Func<ParseResult, string, TextTokenizer, Func<string, string>> convert)
    {
        var model = new Option<string>("--model") { Description = "The model's folder, for its tokenizer.", Required = true };
        var input = new Option<string>("--in")
        {
            Description = "The file to read, or - for standard input.",
            DefaultValueFactory = _ => "-"
        };
        var command = new Command(name, description) { model, input };
        command.SetAction((parse, cancellation) =>
        {
            var folder = LocalPaths.OfModel(parse.GetValue(model)!, withWeights: false);
            if (!Directory.Exists(folder))
                throw new UserError($"--model {folder}: there is no such folder");
            return Run(convert(parse, folder, ModelFolder.ReadTokenizer(folder)), parse.GetValue(input)!, cancellation);
        });
        return command;
    }

    /// <exception cref="UserError">The file is not there, or a line is wrong; the message names file and line.</exception>
    private static async Task<int> Run(Func<string, string> convert, string file, CancellationToken cancellation)
    {
        var isStandard = file == "-";
        if (!isStandard && !File.Exists(file))
            throw new UserError($"--in {file}: {(Directory.Exists(file) ? "is a folder: name a file" : "there is no such file")}");
        // Bytes that are no UTF-8 are an error like any other, not a replacement character.
        var utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);
        using var reader = new StreamReader(isStandard ? Console.OpenStandardInput() : File.OpenRead(file), utf8);
        await using var writer = new StreamWriter(Console.OpenStandardOutput(), utf8, bufferSize: 1 << 16);
        for (var number = 1; ; number++)
            try
            {
                // Nothing but a line ends the reading of standard input: who is to stop leaves it to itself.
                if (await (isStandard ? Task.Run(reader.ReadLine, CancellationToken.None).WaitAsync(cancellation)
                    : reader.ReadLineAsync(cancellation).AsTask()) is not { } line)
                    return RunExecutor.Succeeded;
                var converted = convert(line);
                await writer.WriteLineAsync(Console.IsOutputRedirected ? converted : VisibleText.Of(converted));
                // Who writes a line to a pipe waits for its answer.
                if (isStandard)
                    await writer.FlushAsync(cancellation);
            }
            catch (Exception e) when (e is JsonException or FormatException or InvalidOperationException or DecoderFallbackException
                or InvalidDataException or KeyNotFoundException)
            {
                throw new UserError($"{(isStandard ? "standard input" : file)}:{number}: "
                    + $"{(e is DecoderFallbackException ? "not UTF-8" : e.Message)}");
            }
    }

    private static string Encode(TextTokenizer tokenizer, Lazy<PromptEncoder> dialogues, string line, bool special)
    {
        using var json = Parse(line, "a JSON string, or a list of turns", JsonValueKind.String, JsonValueKind.Array);
        if (json.RootElement.ValueKind == JsonValueKind.Array)
            return JsonSerializer.Serialize(dialogues.Value.EncodeDialogue(PreferenceFiles.ReadDialogue(json.RootElement)).Ids);
        var text = json.RootElement.GetString()!;
        return JsonSerializer.Serialize(special ? tokenizer.EncodeWithSpecial(text) : tokenizer.Encode(text));
    }

    private static string Decode(TextTokenizer tokenizer, string line)
    {
        using var json = Parse(line, "a JSON array of token ids", JsonValueKind.Array);
        var ids = new List<int>();
        foreach (var element in json.RootElement.EnumerateArray())
        {
            var id = element.ValueKind == JsonValueKind.Number && element.TryGetInt32(out var number) ? number
                : throw new FormatException($"{element.GetRawText()} is not a token id");
            ids.Add(tokenizer.Contains(id) ? id : throw new FormatException($"{id} is not an id of this vocabulary"));
        }
        return JsonSerializer.Serialize(tokenizer.Decode(ids), JsonStyle.Unescaped);
    }

    private static JsonDocument Parse(string line, string what, params JsonValueKind[] kinds)
    {
        JsonDocument document;
        try
        {
            document = JsonDocument.Parse(line);
        }
        catch (JsonException)
        {
            throw new FormatException($"each line must be {what}");
        }
        if (kinds.Contains(document.RootElement.ValueKind))
            return document;
        document.Dispose();
        throw new FormatException($"each line must be {what}");
    }
}
