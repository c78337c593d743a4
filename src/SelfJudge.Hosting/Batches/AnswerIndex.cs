using SelfJudge.Answering.Answers;
using SelfJudge.Hosting.Clustering;

namespace SelfJudge.Hosting;

/// <summary>The ids, prompts and answers of a batch in blocks, so that a search need not read every result.</summary>
internal sealed class AnswerIndex(string batch, RecordStore records)
{
    public const int BlockSize = 256;

    private readonly string _owner = $"{batch}/texts";

    /// <summary>The texts of a block's results. A full block is stored when it is first asked for.</summary>
    public async Task<string[]> Block(int block)
    {
        if (await records.Read(_owner, block) is { } stored)
            return stored.Lines;
        var texts = new List<string>();
        while (texts.Count < BlockSize && await records.Read(batch, block * BlockSize + texts.Count) is { } record)
        {
            var result = PromptResult.FromJson(record.Lines[0]);
            texts.Add($"{result.Id}\n{result.Prompt[^1].Content}\n{result.Answer}");
        }

        try
        {
            if (texts.Count == BlockSize)
                await records.Add(_owner, block, new StoredLines { Lines = [.. texts] });
        }
        catch (StoreException)
        {
            // The next search makes the block again.
        }
        return [.. texts];
    }

    /// <summary>The places of the results that contain a text, and the place at which the search can go on.</summary>
    public async Task<(int[] Found, int Next)> Search(string text, int from, int end, int most, CancellationToken enough)
    {
        var found = new List<int>();
        for (string[]? texts = null; from < end && found.Count < most && !enough.IsCancellationRequested; from++)
        {
            if (texts is null || from % BlockSize == 0)
                texts = await Block(from / BlockSize);
            if (texts.ElementAtOrDefault(from % BlockSize)?.Contains(text, StringComparison.OrdinalIgnoreCase) == true)
                found.Add(from);
        }

        return ([.. found], from);
    }

    public Task Remove(int results) => records.RemoveAll(_owner, results / BlockSize + 1);
}
