using System.Diagnostics;
using SelfJudge.Answering.Answers;

namespace SelfJudge.Client;

/// <summary>Prints a line now and then while work gets on.</summary>
internal sealed class ProgressLines(TextWriter output) : IProgressView
{
    private static readonly TimeSpan LinePeriod = TimeSpan.FromSeconds(10);

    public void Say(string line) => output.WriteLine(line);

    public Action<int> Count(string what, int before, int count)
    {
        var (clock, next) = (Stopwatch.StartNew(), LinePeriod);
        return done =>
        {
            if (clock.Elapsed < next)
                return;
            next = clock.Elapsed + LinePeriod;
            output.WriteLine($"{clock.Elapsed.TotalSeconds,6:0} s  {done}/{count} {what}"
                + (done < count ? $", {clock.Elapsed.TotalSeconds * (count - done) / (done - before):0} s left" : ""));
        };
    }
}
