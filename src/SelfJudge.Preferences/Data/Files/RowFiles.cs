using System.Buffers.Binary;
using System.IO.Compression;
using System.Text.Json;
using SelfJudge.Preferences.Settings;

namespace SelfJudge.Preferences.Data;

/// <summary>A row of a file.</summary>
/// <param name="Number">Its line; in JSON and Parquet its place, from 1.</param>
/// <param name="Value">Null where it could not be read, and then <paramref name="Problem"/> says why.</param>
internal sealed record SourceRow(string File, long Number, JsonElement? Value, string? Problem)
{
    public string Place => $"{File}:{Number}";

    /// <summary>The row as its file has it, whatever was made of <see cref="Value"/> since.</summary>
    public JsonElement? Original { get; init; } = Value;

    /// <summary>Its number without titles, comments and repeated headers. Its random choices follow from it.</summary>
    public long CleanNumber { get; init; } = Number;

    /// <summary>What it is instead of data, such as a repeated header. It then has no value and no problem.</summary>
    public string? Skipped { get; init; }

    /// <summary>The columns in which its cell is merged into another.</summary>
    public string[] Covered { get; init; } = [];

    /// <summary>Null unless it is a table's, and rows are kept whole.</summary>
    public TableShape? Shape { get; init; }

    /// <summary>The columns of its table that hold only numbers or only truth values. Cells are read as text.</summary>
    public ColumnTypes? Types { get; init; }
}

/// <summary>Rows of JSON Lines, of JSON, both gzipped or not, of CSV, of workbooks and of Parquet, one at a time.</summary>
internal static class RowFiles
{
    public const string Parquet = ".parquet", Workbook = ".xlsx";

    // What unpacks to more than this, and to so many times its own size, is made to fill a machine. Texts pack 3 to 20 times.
    private const long MostUnpacked = 1L << 30;
    private const int MostTimes = 100;

    public const string NotUtf8 = "is not in UTF-8: save it as UTF-8, or convert it, as 'iconv -f WINDOWS-1252 -t UTF-8' does";
    public const string Arrow = "holds Arrow data, as save_to_disk writes it, which is not read: make JSON Lines of its training split "
        + "in Python, with datasets.load_from_disk(FOLDER) and to_json(\"train.jsonl\")";

    public static string TooLong =>
        $"the row has more than {JsonRows.MaxRowBytes >> 20} MiB, the most that a row may have";

    /// <summary>The data files that a path stands for: itself, or the training files of a folder.</summary>
    /// <exception cref="DataException">There is none.</exception>
    public static IReadOnlyList<string> Find(string path, DataReport? report = null, int revision = Revisions.Latest) =>
        File.Exists(path) ? [path]
        : Directory.Exists(path) ? DataFolder.Files(path, report, revision) : throw new DataException($"{path}: no such file");

    /// <summary>Whether a name has one of some endings, in capitals or not.</summary>
    public static bool Ends(string file, params IEnumerable<string> endings) =>
        endings.Any(ending => file.EndsWith(ending, StringComparison.OrdinalIgnoreCase));

    /// <param name="layouts">What its rows may be, all that are known if left out; of a Parquet file no other column is read.</param>
    /// <param name="note">Hears what of the file as a whole is read otherwise than it stands, or not at all.</param>
    /// <exception cref="DataException">The file is damaged as a whole, or none of rows.</exception>
    public static IEnumerable<SourceRow> Read(string file, RowLayouts? layouts = null, Action<string>? note = null)
    {
        CheckKind(file);
        layouts ??= RowLayouts.Known;
        if (Ends(file, Parquet))
            return ParquetRows.Read(file, layouts, note);
        // Earlier versions wrote their results as JSON Lines under any name.
        if (Ends(file, Workbook) && !TextRows.HoldsJson(file))
            return WorkbookRows.Read(file, layouts, note);
        var isText = Ends(file, ".txt") && !TextRows.HoldsJson(file);
        if (Ends(file, ".csv", ".tsv") || isText && !layouts.ReadsAsBefore && TextRows.HoldsTable(file, layouts))
            return CsvDialect.Read(file, layouts, note);
        if (isText && layouts.NamesPrompts("prompt"))
            return TextRows.Read(file, note);
        return Ends(file, ".json", ".json.gz") ? JsonRows.OfValues(file, Text(file)) : JsonRows.OfLines(file, Text(file));
    }

    /// <summary>The rows of a path that are data, for readers that keep no report.</summary>
    public static IEnumerable<SourceRow> DataOf(string path, RowLayouts layouts) => Find(path, null, layouts.Revision)
        .SelectMany(file => Read(file, layouts)).Where(row => row.Skipped is null);

    /// <exception cref="DataException">The file unpacks to more than data does.</exception>
    public static void CheckUnpacked(string file, long packed, long unpacked)
    {
        if (unpacked > MostUnpacked && unpacked > MostTimes * packed)
            throw new DataException($"{file}: {packed} bytes unpack to more than {unpacked}, which is implausible for "
                + "a data file; unpack it and check its content");
    }

    // What is something else than its name says is called what it is.
    private static void CheckKind(string file)
    {
        Span<byte> start = stackalloc byte[16];
        using (var stream = File.OpenRead(file))
            start = stream.CanSeek ? start[..stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)]
                : throw new DataException($"{file}: is a pipe, and this command reads its data more than once: save it to a file");
        if (start.StartsWith("version https://"u8))
            throw new DataException($"{file}: is a Git LFS pointer, not the data it stands for: fetch that with 'git lfs pull'");
        if (start.StartsWith((ReadOnlySpan<byte>)[0x1F, 0x8B]) && !IsPacked(file))
            throw new DataException($"{file}: is compressed by gzip: give it a name that ends with .gz, or unpack it");
        var isZip = start.StartsWith("PK\u0003\u0004"u8);
        if (start is [0xD0, 0xCF, 0x11, 0xE0, ..] || isZip && Ends(file, ".ods", ".xlsm", ".xlsb", ".numbers"))
            throw new DataException($"{file}: is a workbook that is not read: save it as .xlsx, without a password");
        if (isZip && !Ends(file, Workbook))
            throw new DataException($"{file}: is a ZIP archive: unpack it");
        if (Ends(file, ".zst", ".bz2", ".xz", ".7z", ".tar", ".tgz", ".tar.gz", ".csv.gz", ".tsv.gz"))
            throw new DataException($"{file}: is packed in a way that is not read: unpack it");
        if (Ends(file, ".arrow"))
            throw new DataException($"{file}: {Arrow}");
        if (start.StartsWith("GGUF"u8))
            throw new DataException($"{file}: is a model (GGUF): name a file of prompts or pairs");
        if (start.StartsWith("PAR1"u8) && !Ends(file, Parquet))
            throw new DataException($"{file}: is a Parquet file: give it a name that ends with {Parquet}");
    }

    private static bool IsPacked(string file) => Ends(file, ".gz");

    /// <summary>The bytes of a file of text, unpacked and without a byte order mark, piece by piece; a piece is overwritten by the
    /// next.</summary>
    private static IEnumerable<ReadOnlyMemory<byte>> Text(string file)
    {
        using var source = File.OpenRead(file);
        using var stream = IsPacked(file) ? (Stream)new GZipStream(source, CompressionMode.Decompress) : source;
        var buffer = new byte[1 << 16];
        for (var total = 0L; ;)
        {
            int count;
            try
            {
                count = stream.ReadAtLeast(buffer, 4, throwOnEndOfStream: false);
            }
            catch (InvalidDataException e)
            {
                throw new DataException($"{file}: damaged or truncated: {e.Message} Fetch the file again.");
            }
            var start = total == 0 ? Start(file, buffer.AsSpan(0, count)) : 0;
            total += count;
            if (count == 0)
            {
                if (IsTruncated(file, total))
                    throw new DataException($"{file}: truncated: the gzip stream ends too soon. Fetch the file again.");
                yield break;
            }
            if (stream is GZipStream)
                CheckUnpacked(file, source.Length, total);
            yield return buffer.AsMemory(start, count - start);
        }
    }

    // Past the byte order mark of UTF-8. The ASCII characters that every row begins with have a zero byte in UTF-16 and UTF-32.
    private static int Start(string file, ReadOnlySpan<byte> bytes) =>
        bytes.StartsWith((ReadOnlySpan<byte>)[0xFF, 0xFE]) || bytes.StartsWith((ReadOnlySpan<byte>)[0xFE, 0xFF])
            || bytes.Length > 1 && (bytes[0] == 0 || bytes[1] == 0)
        ? throw new DataException(
            $"{file}: is not in UTF-8; it looks like UTF-16, UTF-32 or binary data: convert it, as 'iconv -f UTF-16 -t UTF-8' does")
        : bytes.StartsWith("\uFEFF"u8) ? 3 : 0;

    // GZipStream takes the end of the file for the end of the data. A whole stream ends with its size (modulo 2^32), or,
    // where several are joined, with that of the last, which is less.
    private static bool IsTruncated(string file, long total)
    {
        if (!IsPacked(file))
            return false;
        using var stream = File.OpenRead(file);
        if (stream.Length is > 0 and < 18)
            return true;
        if (stream.Length == 0 || total > uint.MaxValue)
            return false;
        Span<byte> size = stackalloc byte[4];
        stream.Seek(-4, SeekOrigin.End);
        stream.ReadExactly(size);
        return BinaryPrimitives.ReadUInt32LittleEndian(size) > total;
    }
}
