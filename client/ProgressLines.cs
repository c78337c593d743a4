using System.Diagnostics;
using SelfJudge.Answering.Answers;
using SelfJudge.Runs.Logs;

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
            var left = TimeLeft.Seconds(clock.Elapsed, done - before, count - done);
            output.WriteLine($"{clock.Elapsed.TotalSeconds,6:0} s  {done}/{count} {what}"
                + (left > 0 ? $", {left:0} s left" : ""));
        };
    }
}
