namespace SelfJudge.Hosting.Sessions;

/// <summary>A session waits for other processes, whose time no test can advance.</summary>
internal static class WallClock
{
#pragma warning disable RS0030
    public static TimeProvider Time => TimeProvider.System;
#pragma warning restore RS0030
}
