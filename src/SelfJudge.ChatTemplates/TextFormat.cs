using System.Globalization;
using System.Text.RegularExpressions;

namespace SelfJudge.ChatTemplates;

/// <summary>Python's two ways to put values into text.</summary>
internal static partial class TextFormat
{
    /// <summary><c>'%s: %d' % (a, b)</c>.</summary>
    /// <param name="whole">The right-hand side, where names are asked for.</param>
    public static MarkedText Percent(MarkedText format, IReadOnlyList<object?> values, object? whole, WorkLimit limit)
    {
        var built = new MarkedTextBuilder(limit);
        var used = 0;
        var last = 0;
        foreach (Match place in PercentPlace().Matches(format.Value))
        {
            built.Append(format, last, place.Index);
            last = place.Index + place.Length;
            var kind = place.Groups["kind"].Value;
            if (kind == "%")
            {
                built.Append("%");
                continue;
            }
            object? value;
            if (place.Groups["name"] is { Success: true } name)
                value = whole is Mapping mapping && mapping.TryGet((MarkedText)name.Value, out var named) ? named
                    : throw new OperationException($"the format asks for '{name.Value}', which is not there");
            else
                value = used < values.Count ? values[used++]
                    : throw new OperationException("the format asks for more values than there are");
            Pad(built, Convert(value, kind, place.Groups["digits"], limit), place.Groups["flags"].Value, place.Groups["width"].Value);
        }
        if (used < values.Count && whole is not Mapping)
            throw new OperationException("the format asks for fewer values than there are");
        return built.Append(format, last, format.Value.Length).ToText();
    }

    private static MarkedText Convert(object? value, string kind, Group digits, WorkLimit limit)
    {
        var number = Operators.Number(value);
        switch (kind)
        {
            case "s" when !digits.Success:
                return PythonText.Of(value, limit);
            case "r" when !digits.Success:
                var built = new MarkedTextBuilder(limit);
                PythonText.Write(built, value);
                return built.ToText();
            case "d" or "i" when !digits.Success && number is not null:
                return (number is double real ? Math.Truncate(real) : number) is IFormattable whole
                    ? whole.ToString("F0", CultureInfo.InvariantCulture) : "";
            case "f" when number is not null:
                var places = digits.Success ? int.Parse("0" + digits.Value, CultureInfo.InvariantCulture) : 6;
                return Rounding.Round(System.Convert.ToDouble(number), places);
            default:
                throw new OperationException($"'%{kind}' is not supported for {Operators.Describe(value)}");
        }
    }

    private static void Pad(MarkedTextBuilder built, MarkedText text, string flags, string width)
    {
        var missing = width.Length == 0 ? 0 : int.Parse(width, CultureInfo.InvariantCulture) - CodePoints.Count(text.Value);
        if (flags is not ("" or "-" or "0"))
            throw new OperationException($"the flags '{flags}' of a format are not supported");
        if (missing <= 0)
            built.Append(text);
        else if (flags == "0")
        {
            var sign = text.Value.StartsWith('-') ? 1 : 0;
            built.Append(text, 0, sign).Append(new string('0', missing)).Append(text, sign, text.Value.Length);
        }
        else if (flags == "-")
            built.Append(text).Append(new string(' ', missing));
        else
            built.Append(new string(' ', missing)).Append(text);
    }

    /// <summary><c>'{} and {name}'.format(a, name=b)</c>.</summary>
    public static MarkedText Braces(MarkedText format, Arguments arguments, WorkLimit limit)
    {
        var (values, named) = (arguments.Rest(), arguments.RestNamed());
        var built = new MarkedTextBuilder(limit);
        var used = 0;
        var last = 0;
        foreach (Match place in BracePlace().Matches(format.Value))
        {
            built.Append(format, last, place.Index);
            last = place.Index + place.Length;
            if (place.Value is "{{" or "}}")
            {
                built.Append(place.Value[..1]);
                continue;
            }
            if (place.Groups["name"] is not { Success: true, Value: var name })
                throw new OperationException($"'{place.Value}' in a format is not supported: a place is {{}}, {{0}} or {{name}}");
            var isPlace = int.TryParse(name.Length == 0 ? $"{used++}" : name, CultureInfo.InvariantCulture, out var index);
            if (isPlace ? index >= values.Count : !named.ContainsKey(name))
                throw new OperationException($"the format asks for '{place.Value}', which is not there");
            built.Append(PythonText.Of(isPlace ? values[index] : named[name], limit));
        }
        return built.Append(format, last, format.Value.Length).ToText();
    }

    [GeneratedRegex(@"%(?:\((?<name>[^)]*)\))?(?<flags>[-+ #0]*)(?<width>[0-9]{0,4})(?:\.(?<digits>[0-9]{0,2}))?(?<kind>[\s\S]?)")]
    private static partial Regex PercentPlace();

    [GeneratedRegex(@"\{\{|\}\}|\{(?<name>\w*)\}|[{}]")]
    private static partial Regex BracePlace();
}
