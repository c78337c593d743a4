using Microsoft.AspNetCore.Http;

namespace SelfJudge.Hosting;

/// <summary>A page of files or batches.</summary>
internal sealed record ObjectList<T>(string Object, IReadOnlyList<T> Data, string? FirstId, string? LastId, bool HasMore);

internal static class ObjectList
{
    /// <summary>The page that a request's <c>order</c>, <c>after</c> and <c>limit</c> ask for.</summary>
    public static ObjectList<T> Of<T>(HttpRequest request, IEnumerable<T> all, Func<T, string> idOf, int usualLimit)
    {
        var limit = usualLimit;
        if (request.Query.TryGetValue("limit", out var given) && !(int.TryParse(given, out limit) && limit > 0))
            throw ApiException.Invalid("limit", "must be a whole number of at least 1");
        var rest = $"{request.Query["order"]}" switch
        {
            "" or "desc" => all.ToList(),
            "asc" => [.. all.Reverse()],
            _ => throw ApiException.Invalid("order", "must be asc or desc"),
        };
        if (request.Query.TryGetValue("after", out var after))
            rest = rest.FindIndex(item => idOf(item) == after) is >= 0 and var last ? rest[(last + 1)..]
                : throw ApiException.Invalid("after", $"'{after}' is not in this list. If it was deleted, list again from the beginning");
        var page = rest.Take(limit).ToList();
        return new("list", page, page.Select(idOf).FirstOrDefault(), page.Select(idOf).LastOrDefault(), rest.Count > limit);
    }
}
