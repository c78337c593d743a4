using System.CommandLine;
using System.CommandLine.Invocation;
using SelfJudge.CommandLine;
using SelfJudge.Hosting;

namespace SelfJudge.Silo;

/// <summary>The silo's help, with the same headings as that of <c>selfjudge silo</c>.</summary>
internal sealed class SiloHelp : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        var silo = parseResult.CommandResult.Command;
        HelpText.Describe(output, silo);
        output.WriteLine($"\nUsage:\n  {silo.Name} [options]");
        foreach (var group in OptionGroup.Of(silo, SiloCommand.MainOptions, []))
            HelpText.List(output, group);
        return 0;
    }
}
