using SelfJudge.Preferences.Recipes;

namespace SelfJudge.Modeling.Decoders;

/// <summary>The four matrix products of a layer; projections that share an input are fused into one.</summary>
public enum FusedProjection { Qkv, Output, GateUp, Down }

/// <summary>A projection of a layer and its rows in the fused matrix.</summary>
/// <param name="Module">Its name in a checkpoint and in an adapter's <c>target_modules</c>.</param>
/// <param name="Block">The path of its block within the layer, such as <c>self_attn</c> or <c>mlp</c>.</param>
/// <param name="Start">Its first row in the fused matrix.</param>
public sealed record Projection(string Module, string Block, int Start, int Outputs, int Inputs)
{
    public static IReadOnlyList<string> Modules => LoraTargets.Modules;

    /// <summary>Its name in the model.</summary>
    public string NameIn(int layer) => TensorNames.Module(layer, this);

    /// <summary>Whether a target matches a projection's name, either in full or as a suffix that follows a dot.</summary>
    public static bool Means(string target, string name) =>
        name.EndsWith(target, StringComparison.Ordinal) && (name.Length == target.Length || name[name.Length - target.Length - 1] == '.');

    public bool IsNamed(int layer, string target) => Means(target, NameIn(layer));

    /// <summary>The projections that can be adapted. Each name appears once, with its shape in the first layer that has it.</summary>
    public static IReadOnlyList<Projection> All(DecoderConfig config) =>
        [.. InLayers(config).Select(found => found.Projection).DistinctBy(projection => projection.Module)];

    /// <summary>The same for each layer, in the order of the layers.</summary>
    internal static IEnumerable<(int Layer, Projection Projection)> InLayers(DecoderConfig config) =>
        from linear in Layer.All(config).SelectMany(layer => layer.Linears)
        where linear.IsAdaptable
        from projection in linear.Parts
        select (linear.Layer, projection);
}
