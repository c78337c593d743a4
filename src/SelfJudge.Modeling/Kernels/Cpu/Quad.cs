using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.Arm;

namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>
/// Sixteen floats in four registers of 128 bits, with the results of a <see cref="Vector512{T}"/>. The compiler can
/// split that type in four by itself, but in a method as large as a tile it leaves the parts on the stack.
/// </summary>
[method: MethodImpl(MethodImplOptions.AggressiveInlining)]
internal unsafe struct Quad(Vector128<float> a, Vector128<float> b, Vector128<float> c, Vector128<float> d)
{
    private Vector128<float> _a = a, _b = b, _c = c, _d = d;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Quad Load(float* x) =>
        new(Vector128.Load(x), Vector128.Load(x + 4), Vector128.Load(x + 8), Vector128.Load(x + 12));

    /// <summary>Widens the bfloat16 in the lower half of each word.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Quad LoadLower(uint* words) => new(
        (Vector128.Load(words) << 16).AsSingle(),
        (Vector128.Load(words + 4) << 16).AsSingle(),
        (Vector128.Load(words + 8) << 16).AsSingle(),
        (Vector128.Load(words + 12) << 16).AsSingle());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Quad operator &(Quad x, Vector128<float> y) => new(x._a & y, x._b & y, x._c & y, x._d & y);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Quad operator *(Quad x, float y) => new(x._a * y, x._b * y, x._c * y, x._d * y);

    /// <summary>Adds factor·x, rounding once.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(float factor, Quad x)
    {
        if (AdvSimd.Arm64.IsSupported)
        {
            // Arm multiplies by one element of a register, which saves the broadcast.
            var element = Vector64.CreateScalarUnsafe(factor);
            _a = AdvSimd.Arm64.FusedMultiplyAddByScalar(_a, x._a, element);
            _b = AdvSimd.Arm64.FusedMultiplyAddByScalar(_b, x._b, element);
            _c = AdvSimd.Arm64.FusedMultiplyAddByScalar(_c, x._c, element);
            _d = AdvSimd.Arm64.FusedMultiplyAddByScalar(_d, x._d, element);
            return;
        }
        var all = Vector128.Create(factor);
        _a = Vector128.FusedMultiplyAdd(all, x._a, _a);
        _b = Vector128.FusedMultiplyAdd(all, x._b, _b);
        _c = Vector128.FusedMultiplyAdd(all, x._c, _c);
        _d = Vector128.FusedMultiplyAdd(all, x._d, _d);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly void Store(float* x)
    {
        _a.Store(x);
        _b.Store(x + 4);
        _c.Store(x + 8);
        _d.Store(x + 12);
    }
}
