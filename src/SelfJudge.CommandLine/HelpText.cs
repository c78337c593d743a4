using System.CommandLine;

namespace SelfJudge.CommandLine;

/// <summary>Writes the parts of a help text in 80 columns.</summary>
internal static class HelpText
{
    private const int Width = 79, Indent = 16, Below = 6;

    public static void Describe(TextWriter output, Command command)
    {
        output.WriteLine("Description:");
        Write(output, "", command.Description!, 2);
    }

    public static void List(TextWriter output, OptionGroup group)
    {
        output.WriteLine($"\n{group.Title}:");
        foreach (var row in group.Rows)
        {
            var byDefault = row.ByDefault switch
            {
                "" or "``" => "",
                ['`', .. var value, '`'] => $"  [default: {value}]",
                var word => $"  [{word}]",
            };
            output.WriteLine($"  {row.Usage}{byDefault}");
            Write(output, "", row.Meaning ?? "", Below);
        }
    }

    public static void Write(TextWriter output, string name, string text, int indent = Indent)
    {
        var line = $"  {name}".TrimEnd().PadRight(indent - 1);
        foreach (var word in text.Split(' '))
        {
            if (line.Length + 1 + word.Length > Width)
            {
                output.WriteLine(line);
                line = new string(' ', indent - 1);
            }
            line += " " + word;
        }
        output.WriteLine(line);
    }
}
