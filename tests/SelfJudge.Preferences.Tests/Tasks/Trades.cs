using SelfJudge.Preferences.Faithfulness;
using SelfJudge.Preferences.Records;

namespace SelfJudge.Preferences.Tests.Tasks;

/// <summary>A column of a generated sheet.</summary>
/// <param name="Values">Separated by bars. After an equals sign stands what a text says for the value.</param>
internal sealed record TradeColumn(string Name, string Values)
{
    public List<(string Cell, string Said)> Choices { get; } =
        [.. Values.Split('|').Select(value => value.Split('=')).Select(value => (value[0], value[^1]))];
}

/// <summary>Generates the sheet of a trade.</summary>
/// <param name="Wordings">Texts with the numbers of columns in braces.</param>
internal sealed record Trade(TradeColumn[] Columns, params string[] Wordings)
{
    private const string Names = "Alba|Aldo|Bremo|Brenu|Corra|Corsi|Dunte|Elvo|Falzu|Griba|Holdo|Holki";

    public static Dictionary<string, Trade> All { get; } = new()
    {
        ["weather"] = new(
            [
                new("country", "Austria|Australia|Niger|Nigeria|Iran|Iraq|Slovakia|Slovenia"),
                new("low", "-12|12|-3|3|0|-21"),
                new("high", "12|21|3|30|-3"),
                new("rain", "4.7|7.4|47|0.47|4|7"),
                new("day", "2024-03-05=05.03.2024|2024-05-03=03.05.2024|2023-11-05=05.11.2023"),
            ],
            "On {4}, {0} had a low of {1} degrees and a high of {2}. There were {3} mm of rain.",
            "{0} got {3} mm of rain on {4}. It cooled to {1} degrees. It warmed to {2} degrees."),
        ["boxes"] = new(
            [
                new("name", Names),
                new("grade", "A|A+|A++|A-|B|C"),
                new("size", "40 x 55|55 x 40|30 x 40|40 x 40"),
                new("lining", "polyester|polyethylene|steel|cork"),
                new("price", "1200=1,200|1.2=1.20|12|120|19.99|99.19"),
                new("Meta: lock", "yes=a|TRUE=a|1=a|no=no|FALSE=no|0=no"),
                new("Meta: strap", "yes=a|no=no"),
            ],
            "The {0} box of class {1} costs ${4}. It is {2} cm and lined with {3}. It has {5} lock. It has {6} strap.",
            "{0} is a box of {2} cm with {5} lock. It has {6} strap. Lined with {3}, it has class {1} and costs ${4}."),
        ["flats"] = new(
            [
                new("Ort", "Bern|Bernau|Hamburg|Homburg|Wien"),
                new("Miete", "1200=1.200|950|2100=2.100|1250.5=1.250,50"),
                new("Zimmer", "2.5=2,5|2|5|3.5=3,5"),
                new("Balkon", "ja=einen|nein=keinen"),
                new("Heizung", "G=Erdgas|O=Öl|F=Fernwärme"),
            ],
            "Die Wohnung in {0} hat {2} Zimmer. Sie hat {3} Balkon. Sie kostet {1} Euro und wird mit {4} geheizt.",
            "In {0} gibt es {2} Zimmer für einen Preis von {1} Euro. Es gibt {3} Balkon. Geheizt wird mit {4}."),
        ["headphones"] = new(
            [
                new("name", Names),
                new("battery rating", "good|poor|fair"),
                new("sound rating", "good|poor|fair"),
                new("works with", "iOS, Android=iOS and Android|iOS|Android|Windows, iOS=Windows and iOS"),
                new("isFoldable", "Y=is|N=is not"),
                new("waterproof", "yes=is|no=is not"),
            ],
            "{0} has {1} battery life and {2} sound. It works with {3}. It {4} foldable. It {5} waterproof.",
            "{0} works with {3}. It offers {2} sound. It has {1} battery life. "
                + "It {5} waterproof, and it {4} foldable."),
    };

    public RecordFormat Format => new([.. Columns.Select(column => column.Name)]);

    /// <summary>For each column, the place of its value.</summary>
    public int[] Draw(Random random) => Array.ConvertAll(Columns, column => random.Next(column.Choices.Count));

    public RowText Write(int[] row, int wording) => new(
        [.. Columns.Zip(row, (column, value) => new Cell(column.Name, column.Choices[value].Cell))],
        string.Format(null, Wordings[wording % Wordings.Length], [.. Columns.Zip(row, (c, v) => c.Choices[v].Said)]));

    public List<RowText> Sheet(Random random) => [.. Enumerable.Range(0, 64).Select(i => Write(Draw(random), i))];

    public CellHabits Judge(int seed = 1) => CellHabits.Fit(Format, Sheet(new(seed)));
}
