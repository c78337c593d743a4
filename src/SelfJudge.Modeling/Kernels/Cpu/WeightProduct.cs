namespace SelfJudge.Modeling.Kernels.Cpu;

/// <summary>Y = X·Wᵀ, plus a matrix where one is given, in whichever form W is held.</summary>
/// <param name="Rounds">Whether X is rounded for a matrix of bfloat16 (<see cref="RoundedProduct"/>).</param>
internal readonly record struct WeightProduct(MatrixView X, WeightMatrix Matrix, MatrixView Y, MatrixView Add, bool Rounds)
{
    /// <summary>Whether X is rounded to eight bits for a matrix that is quantized or has such a copy.</summary>
    public bool InEightBits { get; init; }

    private QuantizedWeights? Quantized => (Matrix.Quantized ?? (InEightBits ? Matrix.EightBits : null)) as QuantizedWeights;

    private PackedMatrix? Packed => (Matrix.Quantized as PackedWeights)?.Matrix ?? Matrix.Prepared as PackedMatrix;

    /// <summary>How many matrices of panels W consists of; 0 where it is neither packed nor quantized.</summary>
    public int Parts => Quantized is { } quantized ? quantized.Parts.Count : Packed is null ? 0 : 1;

    /// <summary>The columns of Y that one of the parts gives.</summary>
    public int ColumnsOf(int part) =>
        Quantized is { } quantized ? quantized.Parts[part].Outputs : Packed!.Columns;

    /// <summary>Computes it, together with the other workers if this thread is in a <see cref="ProductTeam"/>.</summary>
    /// <exception cref="ArgumentException">The shapes do not fit together.</exception>
    public void Compute()
    {
        if (Parts == 0)
        {
            var weight = MatrixView.Of(Matrix.Weight).Transposed;
            if (Rounds && weight.IsNarrow)
                RoundedProduct.Multiply(X, weight, Y, Add);
            else
                MatrixProduct.Multiply(X, weight, Y, 1f, Add);
            return;
        }
        var inputs = Quantized is { } quantized ? quantized.Parts[0].Inputs : Packed!.Depth;
        MatrixProduct.Check(X, inputs, (int)Matrix.Outputs, Y, Add);
        if (ProductTeam.TryCompute(this))
            return;
        for (int part = 0, first = 0; part < Parts; first += ColumnsOf(part++))
            if (KernelTeam.IsAtHand)
                Divide(Part(0, X.Rows, first, ColumnsOf(part)), part);
            else
                Part(0, X.Rows, first, ColumnsOf(part)).Compute(part, ..);
    }

    /// <summary>Computes some panels of a part, of which Y and Add have the columns and no others.</summary>
    public void Compute(int part, Range panels)
    {
        if (InEightBits && Quantized?.Parts[part] is { IsLinear: true } codes)
            EightBitProduct.Multiply(X, codes, Y, Add, panels);
        else if (Quantized is { } quantized)
            MatrixProduct.Multiply(X, quantized.Parts[part], Y, Add, panels);
        else if (Rounds && Matrix.Prepared is PackedMatrix { IsOfFloat32: false } narrow)
            RoundedProduct.Multiply(X, narrow, Y, Add, panels);
        else
            MatrixProduct.Multiply(X, Packed!, Y, 1f, Add, panels);
    }

    /// <summary>The same for some rows of X and a block of Y.</summary>
    public WeightProduct Part(int row, int rows, int column, int columns) => this with
    {
        X = X.Part(row, 0, rows, X.Columns),
        Y = Y.Part(row, column, rows, columns),
        Add = Add.Part(row, column, rows, columns),
    };

    // By panels, so that each is dequantized once.
    private static void Divide(WeightProduct product, int part) =>
        KernelTeam.ForRows(PackedMatrix.PanelsOf(product.Y.Columns), (long)product.X.Columns * PackedMatrix.PanelColumns, (first, end) =>
            product.Part(0, product.X.Rows, first * PackedMatrix.PanelColumns,
                MatrixProduct.PanelsOf(product.Y.Columns, first..end).Columns).Compute(part, first..end));
}
