using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Up to eight rows of activations in eight bits, with a scale for each block of a row, as in llama.cpp's Q8_0. The rows lie side by side,
/// because a tile multiplies all of them with the same weights.
/// </summary>
/// <param name="words">[depth / 4, 8] Four codes each.</param>
/// <param name="factors">[blocks, 2, 8] The scale of each block, and the sum of its rounded values.</param>
internal readonly unsafe struct EightBitRows(int* words, float* factors)
{
    public const int Rows = 8;

    public int* Words => words;
    public float* Factors => factors;

    /// <summary>The floats of scratch memory that they take.</summary>
    public static long SizeOf(int depth, int block) => (long)Rows * (depth / 4 + 2 * (depth / block));

    public static EightBitRows At(float* memory, int depth) => new((int*)memory, memory + Rows * (depth / 4));

    /// <summary>Eight whole numbers as the first bytes of a vector.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<sbyte> Codes(Vector256<int> rounded)
    {
        var halves = Sse2.PackSignedSaturate(rounded.GetLower(), rounded.GetUpper());
        return Sse2.PackSignedSaturate(halves, halves);
    }

    /// <summary>The largest size in a block. Sizes are compared by their bits, so that NaN is the largest and reaches the result.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static float Largest(float* values, int count)
    {
        var all = Vector256<int>.Zero;
        for (var i = 0; i < count; i += Simd.Width)
            all = Avx2.Max(all, Vector256.Load((int*)values + i) & Vector256.Create(int.MaxValue));
        var four = Sse41.Max(all.GetLower(), all.GetUpper());
        four = Sse41.Max(four, Sse2.Shuffle(four, 0b01_00_11_10));
        return Sse41.Max(four, Sse2.Shuffle(four, 0b10_11_00_01)).AsSingle().ToScalar();
    }

    /// <summary>What the values of a block are multiplied by before they are rounded. A block of next to nothing becomes zeros.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<float> Inverse(float largest) => Vector256.Create(largest > 1e-30f ? sbyte.MaxValue / largest : 0);

    /// <param name="forNibbles">Whether of every eight codes the even ones come first, as the halves of a word of 4-bit weights do.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Fill(MatrixView source, int block, bool forNibbles)
    {
        var order = forNibbles ? Vector128.Create(0x0705030106040200).AsSByte() : Vector128<sbyte>.Indices;
        for (var row = 0; row < source.Rows; row++)
        {
            var word = words + row;
            var factor = factors + row;
            for (float* values = (float*)source.Address(row, 0), end = values + source.Columns; values < end; values += block)
            {
                var largest = Largest(values, block);
                var inverse = Inverse(largest);
                var sum = Vector256<int>.Zero;
                for (var i = 0; i < block; i += Simd.Width, word += 2 * Rows)
                {
                    var rounded = Avx.ConvertToVector256Int32(Vector256.Load(values + i) * inverse);
                    var codes = Ssse3.Shuffle(Codes(rounded), order).AsInt32();
                    sum += rounded;
                    word[0] = codes.ToScalar();
                    word[Rows] = codes.GetElement(1);
                }
                factor[0] = largest / sbyte.MaxValue;
                factor[Rows] = factor[0] * Vector256.Sum(sum);
                factor += 2 * Rows;
            }
        }
    }
}
