using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.Arm;
using System.Runtime.Intrinsics.X86;
using SelfJudge.Preferences.Numerics;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Vector loops over rows of float32. Lengths need not be multiples of the vector width. Vectors are of 512 bits everywhere:
/// where the processor has only 256, the runtime makes two of each, which is as fast as writing them so and gives the same bits.
/// </summary>
internal static unsafe class Simd
{
    public const int Width = 8; // Vector256<float>.Count
    public const int Lanes = 16; // Vector512<float>.Count

    /// <summary>
    /// Whether the processor has registers of 512 bits. On Skylake and Cascade Lake the runtime advises against them,
    /// because they lower the clock, but matrix products gain far more than they lose.
    /// </summary>
    public static bool IsWide => Avx512F.IsSupported;

    public static int RoundUp(int n, int multiple) => (n + multiple - 1) / multiple * multiple;

    public static int RoundDown(int n, int multiple) => n / multiple * multiple;

    public static float Dot(float* a, float* b, int n)
    {
        var sum0 = Vector512<float>.Zero;
        var sum1 = Vector512<float>.Zero;
        var i = 0;
        for (; i <= n - 2 * Lanes; i += 2 * Lanes)
        {
            sum0 = Vector512.FusedMultiplyAdd(Vector512.Load(a + i), Vector512.Load(b + i), sum0);
            sum1 = Vector512.FusedMultiplyAdd(Vector512.Load(a + i + Lanes), Vector512.Load(b + i + Lanes), sum1);
        }
        for (; i <= n - Lanes; i += Lanes)
            sum0 = Vector512.FusedMultiplyAdd(Vector512.Load(a + i), Vector512.Load(b + i), sum0);
        var sum = Vector512.Sum(sum0 + sum1);
        if (i <= n - Width) // heads may be narrower than a vector
        {
            sum += Vector256.Sum(Vector256.Load(a + i) * Vector256.Load(b + i));
            i += Width;
        }
        for (; i < n; i++)
            sum += a[i] * b[i];
        return sum;
    }

    /// <summary>target += factor·source.</summary>
    public static void AddScaled(float* target, float factor, float* source, int n)
    {
        var f = Vector512.Create(factor);
        var i = 0;
        for (; i <= n - Lanes; i += Lanes)
            Vector512.FusedMultiplyAdd(f, Vector512.Load(source + i), Vector512.Load(target + i)).Store(target + i);
        for (; i < n; i++)
            target[i] += factor * source[i];
    }

    public static float Max(float* a, int n)
    {
        var m = Vector512.Create(float.NegativeInfinity);
        var i = 0;
        for (; i <= n - Lanes; i += Lanes)
            m = Vector512.Max(m, Vector512.Load(a + i));
        var max = Max(m);
        for (; i < n; i++)
            max = MathF.Max(max, a[i]);
        return max;
    }

    /// <summary>The largest element.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static float Max(Vector512<float> v) => Max(Vector256.Max(v.GetLower(), v.GetUpper()));

    /// <summary>The largest element.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static float Max(Vector256<float> v)
    {
        var half = Vector128.Max(v.GetLower(), v.GetUpper());
        half = Vector128.Max(half, Vector128.Shuffle(half, Vector128.Create(2, 3, 0, 1)));
        return MathF.Max(half[0], half[1]);
    }

    /// <summary>The sums of neighbours: two of a, two of b, and the same of their upper halves.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<float> AddPairs(Vector256<float> a, Vector256<float> b) => Avx.IsSupported
        ? Avx.HorizontalAdd(a, b)
        : Vector256.Create(a[0] + a[1], a[2] + a[3], b[0] + b[1], b[2] + b[3], a[4] + a[5], a[6] + a[7], b[4] + b[5], b[6] + b[7]);

    /// <summary>target = source. A head is copied so, which takes less time than to call the system's copy.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Copy(float* target, float* source, int n)
    {
        var i = 0;
        for (; i <= n - Width; i += Width)
            Vector256.Load(source + i).Store(target + i);
        for (; i < n; i++)
            target[i] = source[i];
    }

    /// <summary>target = factor·source. Vectors are of 256 bits: what is copied so is a head, and many are no wider.</summary>
    public static void CopyScaled(float* target, float factor, float* source, int n)
    {
        var f = Vector256.Create(factor);
        var i = 0;
        for (; i <= n - Width; i += Width)
            (f * Vector256.Load(source + i)).Store(target + i);
        for (; i < n; i++)
            target[i] = factor * source[i];
    }

    /// <summary>Zeros a[start..end); both are multiples of <see cref="Lanes"/>.</summary>
    public static void Clear(float* a, int start, int end)
    {
        for (var i = start; i < end; i += Lanes)
            Vector512<float>.Zero.Store(a + i);
    }

    /// <summary>target = exp(source − shift); returns the sum.</summary>
    public static float ExpShifted(float* target, float* source, float shift, int n)
    {
        // In one sum of float32, the many unlikely words of a large vocabulary would vanish beside the likeliest.
        const int Block = 256, LongestSum = 4096;
        if (n <= LongestSum)
            return ExpBlock(target, source, shift, n);
        var sum = 0.0;
        for (var i = 0; i < n; i += Block)
            sum += ExpBlock(target + i, source + i, shift, Math.Min(Block, n - i));
        return (float)sum;
    }

    private static float ExpBlock(float* target, float* source, float shift, int n)
    {
        var s = Vector512.Create(shift);
        var total = Vector512<float>.Zero;
        var i = 0;
        for (; i <= n - Lanes; i += Lanes)
        {
            var e = VectorMath.Exp(Vector512.Load(source + i) - s);
            e.Store(target + i);
            total += e;
        }
        var sum = Vector512.Sum(total);
        for (; i < n; i++)
            sum += target[i] = MathF.Exp(source[i] - shift);
        return sum;
    }

    /// <summary>Logits become probabilities, to the same bits whatever the width of the processor's vectors: TensorPrimitives adds in an
    /// order that depends on it.</summary>
    public static void SoftMax(Span<float> row)
    {
        fixed (float* x = row)
            Scale(x, 1f / ExpShifted(x, x, Max(x, row.Length), row.Length), row.Length);
    }

    public static void Scale(float* a, float factor, int n)
    {
        var f = Vector512.Create(factor);
        var i = 0;
        for (; i <= n - Lanes; i += Lanes)
            (f * Vector512.Load(a + i)).Store(a + i);
        for (; i < n; i++)
            a[i] *= factor;
    }

    /// <summary>1 / (1 + exp(−x)).</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<float> Sigmoid(Vector512<float> x) => Vector512<float>.One / (Vector512<float>.One + VectorMath.Exp(-x));

    public static float Sigmoid(float x) => 1f / (1f + MathF.Exp(-x));

    /// <summary>Sixteen numbers of 16 bits, each in the lower half of a word.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<uint> Words(ushort* source) => Vector512.WidenLower(Vector512.Create(Vector256.Load(source), default));

    /// <summary>target[i, j] = source[j, i] for eight by eight elements.</summary>
    public static void Transpose8(float* source, long sourceStride, float* target, long targetStride) =>
        Transpose8((byte*)source, sourceStride * sizeof(float), target, targetStride);

    /// <summary>The same for any elements of 32 bits, between rows that begin so many bytes apart.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Transpose8(byte* source, long bytes, float* target, long targetStride)
    {
        TransposeFourColumns(source, bytes, target, targetStride);
        TransposeFourColumns(source + 4 * sizeof(float), bytes, target + 4 * targetStride, targetStride);
    }

    // Rows i and i + 4 are loaded into one vector. Then neighbours change places, and then pairs.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void TransposeFourColumns(byte* source, long bytes, float* target, long stride)
    {
        if (AdvSimd.Arm64.IsSupported)
        {
            TransposeFourOnArm(source, bytes, target, stride);
            TransposeFourOnArm(source + 4 * bytes, bytes, target + 4, stride);
            return;
        }
        if (!Avx.IsSupported)
        {
            for (var i = 0; i < Width; i++)
                for (var j = 0; j < 4; j++)
                    ((uint*)target)[j * stride + i] = ((uint*)(source + i * bytes))[j];
            return;
        }
        Vector256<float> r0 = Halves(source, 4 * bytes), r1 = Halves(source + bytes, 4 * bytes);
        Vector256<float> r2 = Halves(source + 2 * bytes, 4 * bytes), r3 = Halves(source + 3 * bytes, 4 * bytes);
        Vector256<float> a0 = Avx.UnpackLow(r0, r1), a1 = Avx.UnpackHigh(r0, r1), a2 = Avx.UnpackLow(r2, r3), a3 = Avx.UnpackHigh(r2, r3);
        Avx.Shuffle(a0, a2, 0x44).Store(target);
        Avx.Shuffle(a0, a2, 0xEE).Store(target + stride);
        Avx.Shuffle(a1, a3, 0x44).Store(target + 2 * stride);
        Avx.Shuffle(a1, a3, 0xEE).Store(target + 3 * stride);
    }

    // Four by four elements: rows 0 and 2 are interleaved, and so are rows 1 and 3, and then the two results.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void TransposeFourOnArm(byte* source, long bytes, float* target, long stride)
    {
        var r0 = Vector128.Load((float*)source);
        var r1 = Vector128.Load((float*)(source + bytes));
        var r2 = Vector128.Load((float*)(source + 2 * bytes));
        var r3 = Vector128.Load((float*)(source + 3 * bytes));
        var even = AdvSimd.Arm64.ZipLow(r0, r2);
        var odd = AdvSimd.Arm64.ZipLow(r1, r3);
        AdvSimd.Arm64.ZipLow(even, odd).Store(target);
        AdvSimd.Arm64.ZipHigh(even, odd).Store(target + stride);
        even = AdvSimd.Arm64.ZipHigh(r0, r2);
        odd = AdvSimd.Arm64.ZipHigh(r1, r3);
        AdvSimd.Arm64.ZipLow(even, odd).Store(target + 2 * stride);
        AdvSimd.Arm64.ZipHigh(even, odd).Store(target + 3 * stride);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Halves(byte* lower, long bytesToUpper) =>
        Vector256.Create(Vector128.Load((float*)lower), Vector128.Load((float*)(lower + bytesToUpper)));

    /// <summary>Asks for the cache line of an address, on processors that can be asked. It need not be readable.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Prefetch(void* address)
    {
        if (Sse.IsSupported)
            Sse.Prefetch1(address);
    }
}
