using System.Collections.Concurrent;
using SelfJudge.Abstractions;

namespace SelfJudge.Hosting;

/// <summary>The silo's side of <see cref="LongCalls"/>.</summary>
/// <param name="device">Null on a silo without a model host.</param>
internal sealed class SignsOfLife(OpenCalls calls, HostWatch? device = null) : ISignsOfLife
{
    public Task<bool> IsWorkingOn(long ticket) => Task.FromResult(calls.Contains(ticket) && device is not { Hangs: true });
}

/// <summary>The tickets of the long calls that this silo's grains are working on.</summary>
internal sealed class OpenCalls : IIncomingGrainCallFilter
{
    private readonly ConcurrentDictionary<long, IIncomingGrainCallContext> _open = [];

    public bool Contains(long ticket) => _open.ContainsKey(ticket);

    public Task Invoke(IIncomingGrainCallContext context) =>
        LongCalls.IsLong(context) && RequestContext.Get(LongCalls.Ticket) is long ticket ? Track(ticket, context) : context.Invoke();

    private async Task Track(long ticket, IIncomingGrainCallContext call)
    {
        // A call that is sent again has the same ticket: the later one counts.
        _open[ticket] = call;
        RequestContext.Remove(LongCalls.Ticket);
        try
        {
            await call.Invoke();
        }
        finally
        {
            _open.TryRemove(KeyValuePair.Create(ticket, call));
        }
    }
}
