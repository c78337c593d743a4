using System.CommandLine.Parsing;

namespace SelfJudge.Hosting.Clustering;

/// <summary>Refuses a wrong address. It may be a provider's URL or connection string, with a password in it.</summary>
internal static class AddressErrors
{
    private const string Advice =
        "An address holds no user, password or setting, and ends with the cluster's id, not with a database. For "
        + "PostgreSQL, set PGUSER, PGPASSWORD, PGDATABASE and PGSSLMODE. For Redis, set "
        + $"{RedisStore.User}, {RedisStore.Password} and, for TLS, {RedisStore.Authority}";

    public static void Refuse(OptionResult result, Func<string, bool> isAddress, string howToWrite)
    {
        foreach (var token in result.Tokens.Where(token => !isAddress(token.Value)))
            result.AddError($"{result.Option.Name} {Describe(token.Value, howToWrite)}");
    }

    /// <summary>The text, if it is safe to show, and how to put it right.</summary>
    public static string Describe(string text, string howToWrite)
    {
        if (text.Any("@=?".Contains) || text.Split("://")[^1].Count(':') > 1 && !text.Contains("::", StringComparison.Ordinal))
            return $"(not shown): {howToWrite}. {Advice}";
        var advice = text.StartsWith("rediss:", StringComparison.Ordinal) ? $". {Advice}" : "";
        return $"{(text.Length == 0 ? "''" : text)}: {howToWrite}{advice}";
    }
}
