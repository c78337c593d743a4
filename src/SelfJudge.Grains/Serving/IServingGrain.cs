using SelfJudge.Abstractions;

namespace SelfJudge.Grains.Serving;

/// <summary>Decides which model answers under which name, for all silos. Its key is 0.</summary>
[Alias("sj.IServingGrain")]
internal interface IServingGrain : IGrainWithIntegerKey
{
    /// <summary>Loads a model, and has every silo serve it. </summary>
    /// <returns>A warning for each silo that does not; null if the caller is to ask again with the same id.</returns>
    /// <param name="model">A whole path; null removes the name.</param>
    /// <exception cref="RefusedException">It cannot be loaded, and nothing has changed.</exception>
    [Alias("Switch")]
    Task<string[]?> Switch(Guid id, string name, string? model);

    [Alias("List")]
    Task<ServedName[]> List();

    /// <summary>Hears what a silo serves, and tells it the latest switch of each name.</summary>
    [Alias("Follow")]
    Task<ModelSwitch[]> Follow(SiloServing silo);
}

/// <param name="Model">The folder of a run or a model, or its name on the hub.</param>
[GenerateSerializer, Immutable, Alias("sj.ServedName")]
internal sealed record ServedName([property: Id(0)] string Name, [property: Id(1)] string Model);

/// <summary>A change of what answers under a name.</summary>
/// <param name="Model">Null if the name was removed.</param>
/// <param name="Replaces">
/// What silos had as <c>--serve</c> for it. One that starts with another ends the switch.
/// </param>
[GenerateSerializer, Immutable, Alias("sj.ModelSwitch")]
internal sealed record ModelSwitch([property: Id(0)] Guid Id, [property: Id(1)] string Name,
    [property: Id(2)] string? Model, [property: Id(3)] string[] Replaces);

/// <summary>What a silo serves.</summary>
/// <param name="Options">What it was started with.</param>
/// <param name="Tried">The switches that it has made, each with the reason why it failed, or null.</param>
/// <param name="InUse">The ids on model hosts that its names and its open requests need.</param>
[GenerateSerializer, Immutable, Alias("sj.SiloServing")]
internal sealed record SiloServing(SiloAddress Silo, bool IsStarting, ServedName[] Options, ServedName[] Served,
    Dictionary<Guid, string?> Tried, string[] InUse);
