using DocumentFormat.OpenXml.Packaging;
using DocumentFormat.OpenXml.Spreadsheet;

namespace SelfJudge.Preferences.Data;

/// <summary>Adds variants of a workbook's cell styles. Cells name a style by its place.</summary>
internal sealed class WorkbookStyles(WorkbookPart book)
{
    private readonly Dictionary<string, uint> _added = [];

    private CellFormats All => field ??=
        ((book.WorkbookStylesPart ?? book.AddNewPart<WorkbookStylesPart>()).Stylesheet ??= WorkbookWriter.Styles())
        .CellFormats ??= new(new CellFormat());

    private List<CellFormat> Styles => field ??= [.. All.Elements<CellFormat>()];

    public uint NumberFormatOf(uint style) => Styles.ElementAtOrDefault((int)style)?.NumberFormatId?.Value ?? 0;

    public uint WithNumberFormat(uint style, uint id) => NumberFormatOf(style) == id ? style : Changed(style, copy =>
    {
        copy.NumberFormatId = id;
        copy.ApplyNumberFormat = true;
    });

    public uint Unlocked(uint style) => Changed(style, copy =>
    {
        copy.Protection = new() { Locked = false };
        copy.ApplyProtection = true;
    });

    private uint Changed(uint style, Action<CellFormat> change)
    {
        var copy = (CellFormat?)Styles.ElementAtOrDefault((int)style)?.Clone() ?? new();
        change(copy);
        var key = copy.OuterXml;
        if (_added.TryAdd(key, (uint)Styles.Count))
            Styles.Add(All.AppendChild(copy));
        All.Count = (uint)Styles.Count;
        return _added[key];
    }
}
