using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json;
using SelfJudge.Preferences.Faithfulness;

namespace SelfJudge.Abstractions;

/// <summary>A judge's counts travel with every request, so each process writes and reads them only once.</summary>
[GenerateSerializer, Immutable, Alias("sj.PackedHabits")]
internal sealed record PackedHabits([property: Id(0)] byte[] Json)
{
    private const int MostKept = 16;

    private static readonly ConditionalWeakTable<CellHabits, PackedHabits> Written = [];
    private static readonly ConcurrentDictionary<string, CellHabits> Read = [];

    public string Hash => field ??= Convert.ToHexString(SHA256.HashData(Json));

    public static PackedHabits Of(CellHabits habits) =>
        Written.GetValue(habits, own => new(JsonSerializer.SerializeToUtf8Bytes(own)));

    public CellHabits Unpack()
    {
        if (Read.Count > MostKept)
            Read.Clear();
        return Read.GetOrAdd(Hash, _ => JsonSerializer.Deserialize<CellHabits>(Json)!);
    }
}
