using System.CommandLine;
using System.Security.Cryptography;
using SelfJudge.Answering;
using SelfJudge.CommandLine;
using SelfJudge.Hosting.Sessions;

namespace SelfJudge.Client.Cluster;

/// <summary>What silos and consoles on several machines need to trust each other, where no authority is at hand that gives it.</summary>
internal static class CertificatesCommand
{
    public static Command Create()
    {
        var output = new Option<string>("--out")
        {
            Description = "The folder for the certificates and their keys. An authority in it is reused.",
            Required = true
        };
        var hosts = Names("--host", "The name or address of a machine that runs silos. Its certificate is HOST.pem.");
        var aliases = Names("--alias", "A further name for these hosts, such as that of an ingress.");
        var clients = Names("--client", "The name of a console user, which silos log. The certificate is NAME.pem.");
        clients.DefaultValueFactory = _ => ["client"];
        var command = new Command("certificates", "Make certificates for a cluster that spans machines.")
        {
            output, hosts, aliases, clients
        };
        command.SetAction(parse =>
        {
            var (machines, people) = (parse.GetValue(hosts) ?? [], parse.GetValue(clients)!);
            if (machines.Intersect(people).FirstOrDefault() is { } both)
                throw new UserError($"{both} is named by both --host and --client, but there can be only one {both}.pem");
            var folder = OutputPlace.Folder(parse.GetValue(output)!);
            try
            {
                using var authority = CertificateAuthority.OpenOrMake(folder);
                foreach (var host in machines)
                    Console.WriteLine($"silos on {host}: {authority.IssueSilo(host, parse.GetValue(aliases) ?? [])}");
                foreach (var name in people)
                    Console.WriteLine($"consoles of {name}: {authority.IssueClient(name)}");
            }
            catch (CryptographicException e)
            {
                throw new UserError($"the authority in {folder} cannot sign: {e.Message}");
            }
            Console.WriteLine("Each certificate has its key beside it. Copy both, and ca.pem, to their machine or user. Keep ca.key "
                + "private: its holder can admit anybody.");
        });
        return command;
    }

    private static Option<string[]> Names(string name, string meaning)
    {
        var option = new Option<string[]>(name) { Description = meaning, AllowMultipleArgumentsPerToken = true };
        option.Validators.Add(result => Options.Refuse(result, named =>
            CertificateAuthority.IsName(named) ? null : "write it like a host name, with letters, digits, - and ."));
        return option;
    }
}
