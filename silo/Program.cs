using System.CommandLine;
using System.CommandLine.Help;
using SelfJudge.Hosting;
using SelfJudge.Silo;

var root = SiloCommand.Define(new RootCommand(SiloCommand.Description));
root.Options.OfType<HelpOption>().Single().Action = new SiloHelp();
return await SiloCommand.Run(root, [], args);
