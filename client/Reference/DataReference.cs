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
        page.Append("# Preference data\n\n")
            .Append("<!-- Made by `selfjudge reference --out docs/reference`; a test fails where it is out of date. -->\n\n")
            .Append("""
                Data is read in the layouts in which it is published, from JSON Lines and JSON, gzipped or not, Parquet, CSV and TSV; from
                one file or a folder of them. The columns of a row tell which layout it has; other columns are ignored.
                `selfjudge data inspect --data FILE` counts the rows that are read and those that are not, and shows what a model
                would learn.


                """);
        Append(page, "Pairs",
            "Where several responses may be the rejected one, the run's seed draws it. A row is skipped, and counted, where\n"
            + "neither response is preferred, one of them is empty, or both are the same.", hasPairs: true);
        Append(page, "Answers alone",
            "The policy learns them, in `sft` and beside the pairs in `jsft`. No judge does, since nothing was compared.", hasPairs: false);
        page.Append("""
            A further column can make pairs of such rows. `rejected_response`, `rejected_messages` or `rejected` holds a worse answer.
            `label` or `kto_tag` (true or false, 1 or 0, also as text) says whether the answer is good: each good answer is paired with a
            bad one to the same prompt, or learned alone where there is none. A bad answer is never learned.

            ## Turns, folders and tables

            | what the data has | what happens |
            |---|---|
            | turns written as one text, in JSON or as Python prints them | They are read as turns, with a note. |
            | a prompt of `Human:` and `Assistant:` with blank lines between | It is read as turns, with a note. `submit` keeps the text. |
            | an answer in a dialogue with `weight: 0` or `train: false` | It is context and is not learned. |
            | other keys of a turn, such as `reasoning_content` or `tool_calls` | They are not read, and a note names each. |
            | a folder | Hidden files, metadata, and validation or test files beside others are left out and named. |
            | a table | Its first line names the columns, with commas, semicolons or tabs. It must be in UTF-8 or UTF-16. |
            | responses that are the same once cut to the model's length | `dpo` and `rm` leave the pair out, and say how many. |

            ## Any other columns

            `--columns` names the columns, in a recipe `data.columns`; dots lead into what a column holds, and a number is a place in a
            list, from 0:

            ```
            selfjudge data inspect --data mine.jsonl --columns prompt=question,chosen=answers.0.text,rejected=answers.1.text
            ```

            ```yaml
            data:
              pairs: mine.jsonl
              columns: {prompt: question, chosen: answers.0.text, rejected: answers.1.text}
            ```

            A prompt is a text or a list of turns, a response a text or one turn. `system` names the column of a system message. Without
            `prompt`, both responses are whole dialogues; without `rejected`, there are answers alone.

            ## For other programs

            `selfjudge data export` writes the pairs of any of these layouts, or those that a run has made, in the columns that TRL trains
            on: `prompt`, `chosen` and `rejected`, as lists of turns or, with `--plain`, as texts. A run's `triplets.parquet` has the same
            columns, beside those that say where a pair came from, and every command that takes data takes it too.

            ```
            selfjudge data export run --out pairs.parquet
            selfjudge data export mine.jsonl --plain --out pairs.jsonl
            ```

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
