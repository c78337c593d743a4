using System.Buffers;
using System.Text.Json;
using Parquet;
using Parquet.Meta;

namespace SelfJudge.Preferences.Data;

/// <summary>Rows of a Parquet file as JSON: of the fields that rows are read by, whatever else the file holds.</summary>
internal static class ParquetRows
{
    private const int MaxDepth = 32;

    /// <exception cref="DataException">The file is damaged, or beyond the bounds.</exception>
    public static IEnumerable<SourceRow> Read(string file, RowLayouts layouts, Action<string>? note = null)
    {
        using var stream = new EndingFile(file);
        var reader = Guard(file, () => Open(stream));
        var leaves = new List<ParquetColumn>();
        var names = Columns(reader.Metadata!.Schema);
        var keys = layouts.KeysOf(names);
        bool IsWanted(SchemaElement field)
        {
            if (keys.Contains(field.Name) || !(layouts.KeepsRows || keys.Contains(RowLayouts.EveryKey)))
                return keys.Contains(field.Name);
            if (layouts.IsForAnswers && IsDate(field))
                return true;
            if (!HasJsonForm(field))
                note?.Invoke($"the column \"{field.Name}\" is left out, because JSON has no such type");
            return HasJsonForm(field);
        }

        var fields = Guard(file, () => Fields(reader, leaves, IsWanted));
        foreach (var column in names.Where(name => PromptColumns.IsOne(name) && !keys.Contains(name) && !layouts.KeepsRows))
            note?.Invoke(layouts.Unread(column));
        if (leaves.Count == 0)
            throw new DataException($"{file}: has no known column, only {string.Join(", ", names.Take(6))}. "
                + layouts.Expected(names));
        var dates = leaves.Where(leaf => leaf.Path.Count == 1 && IsDate(leaf.Field!.SchemaElement!));
        var shape = new TableShape { Dates = [.. dates.Select(leaf => leaf.Path[0])] };
        leaves.ForEach(leaf => leaf.ReadsDates = layouts.IsForAnswers);
        var longest = layouts.ReadsAsBefore ? long.MaxValue : JsonRows.MaxRowBytes;
        var number = 0L;
        for (var group = 0; group < reader.RowGroupCount; group++)
        {
            var rows = Guard(file, () => Load(reader, group, leaves, stream, longest));
            for (var i = 0; i < rows; i++)
                yield return Guard(file, () => Row(file, ++number, fields)) with { Shape = shape };
        }
    }

    private static bool IsDate(SchemaElement field) => field.Type == Parquet.Meta.Type.INT96
        || field.LogicalType is { DATE: not null } or { TIMESTAMP: not null }
        || field.ConvertedType is ConvertedType.DATE or ConvertedType.TIMESTAMP_MILLIS or ConvertedType.TIMESTAMP_MICROS;

    // Texts, numbers, truth values, lists and structs. Raw bytes, times and maps have none.
    private static bool HasJsonForm(SchemaElement field) => field.LogicalType is { } type
        ? type is { STRING: not null } or { LIST: not null } or { INTEGER: not null } or { JSON: not null } or { UNKNOWN: not null }
            or { DECIMAL.Precision: <= 28 }
        : field.ConvertedType is { } older
            ? older is ConvertedType.UTF8 or ConvertedType.LIST or >= ConvertedType.UINT_8 and <= ConvertedType.JSON
        : field.Type is not (Parquet.Meta.Type.INT96 or Parquet.Meta.Type.BYTE_ARRAY or Parquet.Meta.Type.FIXED_LEN_BYTE_ARRAY);

    // The library trusts lengths and nesting, so they are looked at first.
    private static ParquetReader Open(EndingFile stream)
    {
        ParquetChecks.Footer(stream);
        stream.Position = 0;
        return ParquetReader.CreateAsync(stream, leaveStreamOpen: true).GetAwaiter().GetResult();
    }

    // The schema is a tree, each node before its children.
    private static List<string> Columns(List<SchemaElement> elements)
    {
        var names = new List<string>();
        for (var i = 1; i < elements.Count; i++)
        {
            names.Add(elements[i].Name);
            for (long inside = elements[i].NumChildren ?? 0; inside > 0 && i + 1 < elements.Count; inside--)
                inside += elements[++i].NumChildren ?? 0;
        }
        return names;
    }

    // What no row is read by is taken out of the schema: the library is never asked what it makes of it.
    private static List<Node> Fields(ParquetReader reader, List<ParquetColumn> leaves, Func<SchemaElement, bool> isWanted)
    {
        var elements = reader.Metadata!.Schema;
        var kept = new List<SchemaElement> { elements[0] };
        var at = 1;
        var root = new Node(null, elements[0], 0, 0);
        for (var i = elements[0].NumChildren ?? 0; i > 0; i--)
            if (Field(root, isRead: true) is { } field)
                root.Children.Add(field);
        elements[0].NumChildren = root.Children.Count;
        reader.Metadata.Schema = kept;
        if (leaves.Count == 0)
            return [];
        var columns = reader.Schema.GetDataFields().ToDictionary(f => string.Join('\0', f.Path.ToList()));
        foreach (var leaf in leaves)
        {
            leaf.Field = columns.GetValueOrDefault(string.Join('\0', leaf.Path))
                ?? throw new InvalidDataException($"its column {leaf} is of a form that is not known");
            if (leaf.Field.MaxDefinitionLevel != leaf.Definition || leaf.Field.MaxRepetitionLevel != leaf.Repetition)
                throw new InvalidDataException($"its column {leaf} is nested in a way that is not known");
        }
        return root.Children;

        // Null where it is not read, and nothing below it.
        Node? Field(Node parent, bool isRead)
        {
            var element = at < elements.Count ? elements[at++] : throw new InvalidDataException("its schema ends too soon");
            var node = new Node(parent, element, element.NumChildren ?? 0, parent.Depth + 1);
            if (node.Depth > MaxDepth)
                throw new InvalidDataException($"its schema is nested deeper than {MaxDepth} levels");
            // The levels that make a list bear any name.
            isRead &= parent.IsList || parent.IsElementOfList || parent.Path().Any(name => name is "tools" or "tool_calls")
                || isWanted(element);
            var place = kept.Count;
            if (isRead)
                kept.Add(element);
            for (var i = element.NumChildren ?? 0; i > 0; i--)
                if (Field(node, isRead) is { } child)
                    node.Children.Add(child);
            if (isRead && element.Type is not null)
                leaves.Add(node.Leaf = new ParquetColumn([.. node.Path()], node.Definition, node.Repetition));
            else if (node.Children.Count > 0)
                element.NumChildren = node.Children.Count;
            else
            {
                kept.RemoveRange(place, kept.Count - place);
                return null;
            }
            return node;
        }
    }

    // How many rows the group has.
    private static int Load(ParquetReader reader, int group, List<ParquetColumn> leaves, EndingFile stream, long longest)
    {
        var rows = reader.OpenRowGroupReader(group);
        // Values may take next to no room, where they repeat.
        var most = Math.Min(1L << 24, (1L << 20) + 64 * stream.Length);
        Bounded(rows.RowCount, "rows");
        foreach (var leaf in leaves)
        {
            var column = rows.GetMetadata(leaf.Field!)?.MetaData
                ?? throw new InvalidDataException($"row group {group + 1} has no column {leaf}");
            Bounded(column.NumValues, $"values of {leaf}");
            ParquetChecks.Pages(column, $"{leaf}", stream, longest);
            leaf.Take(rows.ReadRawColumnDataBaseAsync(leaf.Field!).AsTask().GetAwaiter().GetResult());
        }
        return (int)rows.RowCount;

        void Bounded(long count, string what)
        {
            if (count < 0 || count > most)
                throw new InvalidDataException(
                    $"row group {group + 1} is to have {count} {what}, of at most {most}: write the file with smaller row groups");
        }
    }

    private static SourceRow Row(string file, long number, List<Node> fields)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(bytes))
        {
            writer.WriteStartObject();
            foreach (var field in fields)
                field.WriteProperty(writer);
            writer.WriteEndObject();
        }
        if (bytes.WrittenCount > JsonRows.MaxRowBytes)
            return new SourceRow(file, number, null, RowFiles.TooLong);
        using var json = JsonDocument.Parse(bytes.WrittenMemory);
        return new SourceRow(file, number, json.RootElement.Clone(), null);
    }

    private static T Guard<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new DataException($"{file}: not a Parquet file that can be read: {(e.InnerException ?? e).Message}");
        }
    }

    /// <summary>A field of the schema, with those of its children that are read (Dremel's definition and repetition levels; Melnik et al.
    /// 2010).</summary>
    private sealed class Node(Node? parent, SchemaElement element, int children, int depth)
    {
        public int Depth { get; } = depth;
        public List<Node> Children { get; } = [];
        public ParquetColumn? Leaf { get; set; }

        /// <summary>A list's outer level: its one child repeats.</summary>
        public bool IsList { get; } = element.ConvertedType == ConvertedType.LIST || element.LogicalType?.LIST is not null;

        /// <summary>A list's middle level, where there is one between it and its elements.</summary>
        public bool IsElementOfList { get; } = parent is { IsList: true } && children == 1;

        public int Definition { get; } = parent is null ? 0
            : parent.Definition + (element.RepetitionType == FieldRepetitionType.REQUIRED ? 0 : 1);
        public int Repetition { get; } = parent is null ? 0
            : parent.Repetition + (element.RepetitionType == FieldRepetitionType.REPEATED ? 1 : 0);

        private ParquetColumn First => Leaf ?? Children[0].First;

        public IEnumerable<string> Path() => parent is null ? [] : parent.Path().Append(element.Name);

        public void WriteProperty(Utf8JsonWriter writer)
        {
            writer.WritePropertyName(element.Name);
            Write(writer);
        }

        private void Write(Utf8JsonWriter writer)
        {
            var isThere = First.LevelHere >= Definition;
            if (element.RepetitionType == FieldRepetitionType.REPEATED)
            {
                writer.WriteStartArray();
                if (isThere)
                    do
                        WriteContent(writer);
                    while (First.Repeats(Repetition));
                else
                    Pass();
                writer.WriteEndArray();
            }
            else if (isThere)
                WriteContent(writer);
            else
            {
                writer.WriteNullValue();
                Pass();
            }
        }

        private void WriteContent(Utf8JsonWriter writer)
        {
            if (Leaf is not null)
                Leaf.Write(writer);
            else if (IsList || IsElementOfList)
                Children[0].Write(writer);
            else
            {
                writer.WriteStartObject();
                foreach (var child in Children)
                    child.WriteProperty(writer);
                writer.WriteEndObject();
            }
        }

        private void Pass()
        {
            Leaf?.Pass();
            foreach (var child in Children)
                child.Pass();
        }
    }
}
