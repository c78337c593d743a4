using Microsoft.AspNetCore.Http;

namespace SelfJudge.Hosting;

/// <summary>Tells whether somebody uses the pages in a browser, so that a program does not end under them.</summary>
internal sealed class PageVisitors(TimeProvider time)
{
    // A page without a connection may still be read. The limit of an open one keeps it from holding up a script.
    private static readonly TimeSpan AfterLast = TimeSpan.FromSeconds(30), WhileOpen = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(5);

    private int _open, _begun;

    /// <summary>Counts a browser's request for as long as it lasts. A live page always has one.</summary>
    public async Task Count(HttpContext context, RequestDelegate next)
    {
        var visits = context.Request.Headers.ContainsKey("Sec-Fetch-Site") ? 1 : 0;
        Interlocked.Add(ref _begun, visits);
        Interlocked.Add(ref _open, visits);
        try
        {
            await next(context);
        }
        finally
        {
            Interlocked.Add(ref _open, -visits);
        }
    }

    /// <summary>Ends when all pages are closed or have been left alone.</summary>
    public async Task Gone(CancellationToken cancellation)
    {
        var quiet = TimeSpan.Zero;
        do
        {
            var before = Volatile.Read(ref _begun);
            await Task.Delay(LookPeriod, time, cancellation);
            quiet = Volatile.Read(ref _begun) == before ? quiet + LookPeriod : TimeSpan.Zero;
        }
        while (Volatile.Read(ref _begun) > 0 && quiet < (Volatile.Read(ref _open) > 0 ? WhileOpen : AfterLast));
    }
}
