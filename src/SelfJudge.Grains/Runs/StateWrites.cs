using Orleans.Core;

namespace SelfJudge.Grains.Runs;

internal static class StateWrites
{
    /// <summary>Writes a grain's state. A failure ends the activation, so that the next call reads what is really stored.</summary>
    public static async Task WriteOrDeactivate(this IStorage state, IGrainBase grain)
    {
        try
        {
            await state.WriteStateAsync();
        }
        catch
        {
            grain.DeactivateOnIdle();
            throw;
        }
    }
}
