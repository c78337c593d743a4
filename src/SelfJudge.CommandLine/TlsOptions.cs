using System.CommandLine;

namespace SelfJudge.CommandLine;

/// <summary>The PEM files with which a silo or client authenticates to a multi-machine cluster.</summary>
public sealed record TlsFiles(string Certificate, string Key, string Authority);

/// <summary>The options that name the TLS files. Either all three or none must be given.</summary>
public sealed class TlsOptions
{
    private readonly Option<string?>[] _files =
    [
        File("--tls-cert", "This process's PEM certificate, for a cluster that spans machines. 'selfjudge certificates' makes one."),
        File("--tls-key", "The key of --tls-cert."),
        File("--tls-ca", "The certificate of the cluster's authority."),
    ];

    public void AddTo(Command command)
    {
        foreach (var option in _files)
            command.Add(option);
        command.Validators.Add(result =>
        {
            if (_files.Any(f => result.GetResult(f) is not null) && Array.Find(_files, f => result.GetResult(f) is null) is { } missing)
                result.AddError($"{string.Join(", ", _files.Select(f => f.Name))} go together, and {missing.Name} is missing");
        });
    }

    /// <summary>The files that the options name; null if none is given.</summary>
    public TlsFiles? Get(ParseResult parse) => parse.GetValue(_files[0]) is null ? null
        : new TlsFiles(PathOf(parse, 0), PathOf(parse, 1), PathOf(parse, 2));

    private string PathOf(ParseResult parse, int file) => Path.GetFullPath(parse.GetValue(_files[file])!);

    private static Option<string?> File(string name, string meaning)
    {
        var option = new Option<string?>(name) { Description = meaning };
        option.Validators.Add(result => Options.Refuse(result, path => System.IO.File.Exists(path) ? null : "there is no such file"));
        return option;
    }
}
