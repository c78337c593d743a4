using System.Numerics.Tensors;
using MathNet.Numerics.LinearAlgebra;
using MathNet.Numerics.RootFinding;
using MathNet.Numerics.Statistics;
using SelfJudge.Preferences.Randomness;

namespace SelfJudge.Preferences.Probes;

/// <summary>The states of a better answer minus those of a worse one, feature by feature.</summary>
/// <param name="Prompt">Pairs with the same text here are left out together.</param>
internal sealed record StateDifference(string Prompt, float[][] Values)
{
    public static StateDifference Of(string prompt, Feature[] features, AnswerStates better, AnswerStates worse) =>
        new(prompt, Array.ConvertAll(features, f => better.States[f].Zip(worse.States[f], (own, other) => own - other).ToArray()));
}

/// <summary>Fits a head to pairs by ridge regression. Layers, poolings and the penalty are chosen by leave-one-out error.</summary>
internal sealed class ProbeFit
{
    // The exact error takes cubic time, so the choice is made on at most so many pairs. All pairs are then fitted.
    private const int MostChoosing = 600, Folds = 5;

    private const double LeastFactor = 0.5;

    // In standard errors.
    private const double ClearGain = 1.5;

    // As multiples of a row's mean squared length.
    private static readonly double[] Penalties = [0.1, 0.3, 1, 3, 10, 30];

    private static readonly Pooling[][] Poolings =
        [[Pooling.Mean, Pooling.Question], [Pooling.Mean, Pooling.Last, Pooling.Question], [Pooling.Mean, Pooling.Last], [Pooling.Mean]];

    private readonly Feature[] _features;
    private readonly List<StateDifference> _pairs;
    private readonly float[][] _scales;

    private ProbeFit(Feature[] features, IReadOnlyList<StateDifference> pairs)
    {
        var prompts = pairs.GroupBy(pair => pair.Prompt).ToList();
        _features = features;
        _pairs = [.. CounterRandom.Permutation(prompts.Count, 1).SelectMany(i => prompts[i])];
        _scales = [.. features.Select((_, feature) => ScalesOf(feature))];
    }

    private int Width => _scales[0].Length;

    /// <summary>A head whose scores are log-odds; null without pairs.</summary>
    public static PreferenceHead? Of(Feature[] features, IReadOnlyList<StateDifference> pairs) =>
        WithMargins(features, pairs).Head;

    /// <summary>The head, and each distinct pair's log-odds by a fit that has not seen its prompt.</summary>
    public static (PreferenceHead? Head, Dictionary<StateDifference, double> Margins) WithMargins(Feature[] features,
        IReadOnlyList<StateDifference> pairs) => pairs.Count == 0 ? (null, []) : new ProbeFit(features, pairs).Fit();

    /// <summary>The factor that turns margins into log-odds, by Platt's method. It is 0 if they say nothing.</summary>
    internal static double Calibration(double[] margins)
    {
        var target = (margins.Length + 1.0) / (margins.Length + 2);
        double Slope(double factor) => margins.Sum(margin => margin * (target - 1 / (1 + Math.Exp(-factor * margin))));
        var steepest = 20 / Math.Sqrt(margins.Average(margin => margin * margin));
        return Slope(0) <= 0 ? 0 : Bisection.TryFindRoot(Slope, 0, steepest, 1e-8, 200, out var root) ? root : steepest;
    }

    private (PreferenceHead, Dictionary<StateDifference, double>) Fit()
    {
        var (chosen, penalty, margins) = Choose();
        var rows = _pairs.ConvertAll(pair => RowOf(pair, chosen));
        if (margins.Length < rows.Count)
            margins = CrossValidated(rows, penalty);
        // A fit without any other prompt predicts 0 but for rounding, which must not count as right or wrong.
        margins = Array.ConvertAll(margins, margin => Math.Round(margin, 8));
        var weights = Ridge.Solve(rows, rows[0].Length, penalty).Chunk(Width).ToArray();
        foreach (var (own, feature) in weights.Zip(chosen))
            TensorPrimitives.Multiply(own, _scales[feature], own);
        // A few labels may fail to predict each other and still point the right way, so the head never vanishes.
        var factor = Math.Max(LeastFactor, Calibration(margins));
        var head = new PreferenceHead(new ProbeHead(Array.ConvertAll(chosen, i => _features[i]), weights).Times(factor),
            factor * Math.Sqrt(margins.Average(margin => margin * margin) / 2), rows.Count,
            margins.Average(margin => (1 + Math.Sign(margin)) / 2.0));
        var distinct = _pairs.Zip(margins).DistinctBy(pair => pair.First);
        return (head, distinct.ToDictionary(pair => pair.First, pair => factor * pair.Second));
    }

    private (int[] Features, double Penalty, double[] Margins) Choose()
    {
        var some = _pairs[..Math.Min(_pairs.Count, MostChoosing)];
        var groups = GroupsOf(some);
        var grams = _features.Select((_, feature) => some.ConvertAll(pair => RowOf(pair, [feature])))
            .Select(rows => CreateMatrix.Dense(rows.Count, rows.Count, (i, j) => ProbeHead.Dot(rows[i], rows[j]))).ToList();
        var tried = Candidates().AsParallel().AsOrdered().Select(features =>
        {
            var penalties = Array.ConvertAll(Penalties, share => share * features.Length * Width);
            var gram = features.Select(feature => grams[feature]).Aggregate((sum, next) => sum + next);
            return penalties.Zip(Ridge.LeftOut(gram, groups, penalties), (penalty, margins) => (features, penalty, margins))
                .MinBy(fit => fit.margins.Sum(Error));
        }).ToList();
        // With few labels the smallest error is mostly luck, so the first candidate stays unless another is clearly better.
        var best = tried.MinBy(fit => fit.margins.Sum(Error));
        var (gain, deviation) = tried[0].margins.Zip(best.margins, (usual, own) => Error(usual) - Error(own)).MeanStandardDeviation();
        return gain > ClearGain * deviation / Math.Sqrt(some.Count) ? best : tried[0];
    }

    private static double Error(double margin) => (1 - margin) * (1 - margin);

    // All layers, or the lower half, which is faster to read.
    private IEnumerable<int[]> Candidates() =>
        (from depth in new[] { _features[^1].Layer, _features[_features.Length / 2].Layer }
         from poolings in Poolings
         select _features.Index().Where(f => f.Item.Layer <= depth && poolings.Contains(f.Item.Pooling)).Select(f => f.Index).ToArray())
        .DistinctBy(features => string.Join(',', features));

    private double[] CrossValidated(List<float[]> rows, double penalty)
    {
        var groups = GroupsOf(_pairs);
        var margins = new double[rows.Count];
        Parallel.For(0, Folds, fold =>
        {
            var held = groups.Where((_, i) => i % Folds == fold).SelectMany(group => group).ToHashSet();
            var weights = Ridge.Solve([.. rows.Where((_, i) => !held.Contains(i))], rows[0].Length, penalty);
            foreach (var row in held)
                margins[row] = ProbeHead.Dot(rows[row], weights);
        });
        return margins;
    }

    private static List<int[]> GroupsOf(List<StateDifference> pairs) =>
        [.. pairs.Index().GroupBy(pair => pair.Item.Prompt, pair => pair.Index).Select(group => group.ToArray())];

    private float[] RowOf(StateDifference pair, int[] features)
    {
        var row = new float[features.Length * Width];
        foreach (var (place, feature) in features.Index())
            TensorPrimitives.Multiply(pair.Values[feature], _scales[feature], row.AsSpan(place * Width));
        return row;
    }

    // A few elements of a hidden state are far larger than the rest, so each is divided by its root mean square. One imagined pair of
    // average size keeps that from exploding when there are few.
    private float[] ScalesOf(int feature)
    {
        var squares = new float[_pairs[0].Values[feature].Length];
        foreach (var pair in _pairs)
            TensorPrimitives.MultiplyAdd(pair.Values[feature], pair.Values[feature], squares, squares);
        var imagined = squares.Average(square => (double)square) / _pairs.Count;
        return Array.ConvertAll(squares, square => imagined > 0 ? (float)Math.Sqrt((_pairs.Count + 1) / (square + imagined)) : 0);
    }
}
