using System.CommandLine;
using System.Security.Cryptography;
using SelfJudge.Answering;
using SelfJudge.CommandLine;

namespace SelfJudge.Client.Commands;

/// <summary>What silos and consoles on several machines need to trust each other, where no authority is at hand that gives it.</summary>
internal static class CertificatesCommand
{
    public static Command Create()
    {
        var output = new Option<string>("--out")
        {
            Description = "The folder for the authority, the certificates and their keys. An authority that is there is used again.",
            Required = true
        };
        var hosts = Names("--host", "A machine with silos, by its name or address: its certificate is HOST.pem.");
        var clients = Names("--client", "Somebody who uses consoles, by the name that silos log: his certificate is NAME.pem.");
        clients.DefaultValueFactory = _ => ["client"];
        var command = new Command("certificates", "Make certificates for the silos and consoles of a cluster over machines.")
        {
            output, hosts, clients
        };
        command.SetAction(parse =>
        {
            var (machines, people) = (parse.GetValue(hosts) ?? [], parse.GetValue(clients)!);
            if (machines.Intersect(people).FirstOrDefault() is { } both)
                throw new UserError($"{both} is a machine by --host and a person by --client, and there is one {both}.pem");
            var folder = OutputPlace.Folder(parse.GetValue(output)!);
            try
            {
                using var authority = CertificateAuthority.OpenOrMake(folder);
                foreach (var host in machines)
                    Console.WriteLine($"silos on {host}: {authority.IssueSilo(host)}");
                foreach (var name in people)
                    Console.WriteLine($"consoles of {name}: {authority.IssueClient(name)}");
            }
            catch (CryptographicException e)
            {
                throw new UserError($"the authority in {folder} cannot sign: {e.Message}");
            }
            Console.WriteLine("Beside each is its key. Take both, and ca.pem, to where they are for. Keep ca.key to yourself: "
                + "whoever has it can let anybody in.");
        });
        return command;
    }

    private static Option<string[]> Names(string name, string meaning)
    {
        var option = new Option<string[]>(name) { Description = meaning, AllowMultipleArgumentsPerToken = true };
        option.Validators.Add(result => Options.Refuse(result, named =>
            CertificateAuthority.IsName(named) ? null : "write it as a machine may be called: of letters, digits, - and ."));
        return option;
    }
}
