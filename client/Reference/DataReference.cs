using System.Globalization;
using System.Text;
using SelfJudge.Preferences.Data;

namespace SelfJudge.Client.Reference;

/// <summary>The page of docs on the layouts of preference data, made of what they are read by.</summary>
internal static class DataReference
{
    public static string Render()
    {
        var page = new StringBuilder();
        page.Append("# Preference data\n\n").Append(Markdown.Generated).Append("""
            Data can be one file or a folder of JSON Lines, JSON (both also gzipped), Parquet, CSV, TSV or `.xlsx`. A row's columns
            determine its layout, and other columns are ignored. `selfjudge data inspect --data FILE` counts the rows that are kept
            and skipped, and shows what a model would learn. One prompt in ten is held out, with all its pairs.
            A task holds out one in five.


            """);
        Append(page, "Pairs",
            "The run's seed makes every random choice. A row is skipped and counted if neither response is preferred, one is empty,\n"
            + "or both are equal.", hasPairs: true);
        Append(page, "Single answers", "The policy learns these in `sft` and `jsft`. The judge does not.", hasPairs: false);
        page.Append("""
            An extra column can turn such rows into pairs. `rejected_response`, `rejected_messages` or `rejected` holds a worse answer.
            `label` or `kto_tag` (true or false, 1 or 0, also as text) says whether the answer is good. A good answer is paired with a
            bad one to the same prompt, or learned alone if there is none. A bad answer is never learned.
            In the KTO layout, good answers are learned alone only if the data has no pair at all.

            ## Turns, folders and tables

            | the data has | what happens |
            |---|---|
            | turns stored as one text, in JSON or Python syntax | They are read as turns, with a note. |
            | a prompt of `Human:` and `Assistant:` turns with blank lines between | It is read as turns, with a note. `submit` keeps it. |
            | an answer with `weight: 0` or `train: false` | It is context and is not learned. |
            | `tools`, `tool_calls` and results of tools | The model's template renders them. A recipe needs `revision: 4`. |
            | other keys in a turn, such as `reasoning_content` | They are ignored, with a note. |
            | a column `system` or `system_prompt` | It is the system message in any layout. A recipe needs `revision: 3`. |
            | a column such as `input` or `context` that the prompt lacks | It is ignored, with a note. |
            | column names in capitals | They are read like lowercase ones. |
            | a special token spelled in a text | It is learned as text, with a warning. `data inspect` shows it as `⟦text: </s>⟧`. |
            | only prompts | Stages that sample their own answers train on them, and a tenth is held out. |
            | subsets or splits | [One is read](../howto/install.md#subsets-and-splits). |
            | a folder | Hidden files, metadata, and validation or test files beside others are skipped and named. |
            | a table | It needs a header line, commas, semicolons or tabs, and UTF-8 or UTF-16. A file with tabs needs no quoting. |
            | a title, a repeated header, or a `#` line too short to be a row | It is left out and named. |
            | a table of one column | Each unquoted line is one cell. |
            | a workbook | The first sheet with known columns is read. Dates become ISO 8601. Hidden rows are read. |
            | totals, remarks, or further header rows | With `revision: 7`, they are left out and named. |
            | two columns called `size` | The second is `size.1`. |
            | a number with a format, such as `15%` | A task reads what the sheet shows. Other runs read `0.15`. |
            | an error cell, such as `#N/A` | Its row is left out, or gets an `error`. A recipe needs `revision: 6`. |
            | the results of `submit` | The apostrophe that guards a text from a spreadsheet is removed. |
            | responses that are equal once cut to the model's length | `dpo` and `rm` skip and count the pair. |

            ## Other columns

            Name the columns with `--columns`, or with `data.columns` in a recipe. Dots select nested values, and lists count from 0.

            ```
            selfjudge data inspect --data mine.jsonl --columns prompt=question,chosen=answers.0.text,rejected=answers.1.text
            ```

            A prompt is a text or a list of turns, and a response is a text or one turn. `system` names the column of a system message.
            Without `prompt`, both responses are whole dialogues. Without `rejected`, the rows are single answers.
            `chosen` must be the better answer in every row.

            ## Limits

            A row may have 32 MiB and 64 levels of nesting, and a column of a Parquet row group 1 GiB. Beyond 1 GiB, a gzipped file may
            unpack to a hundred times its size. Too many malformed rows (`data.max_malformed`) stop a run before it starts. Data beyond
            4 MB is kept in a temporary file under `TMPDIR`, not in memory.

            ## Export

            `selfjudge data export SOURCE --out pairs.parquet` writes the pairs of any layout, or of a run, in TRL's columns: `prompt`,
            `chosen` and `rejected`. They are lists of turns, or texts with `--plain`. A run's `triplets.parquet` has these columns too,
            and every command accepts it as data.

            """);
        return page.ToString();
    }

    private static void Append(StringBuilder page, string title, string about, bool hasPairs)
    {
        page.Append(CultureInfo.InvariantCulture,
            $"## {title}\n\n{about}\n\n| layout | columns | {(hasPairs ? "the pair" : "what is learned")} |\n|---|---|---|\n");
        foreach (var layout in PreferenceFiles.Layouts.Where(l => l.HasPairs == hasPairs))
            page.Append(CultureInfo.InvariantCulture,
                $"| {layout.Name} | {string.Join(", ", layout.Columns.Select(c => $"`{c}`"))} | {layout.Rule} |\n");
        page.Append('\n');
    }
}
