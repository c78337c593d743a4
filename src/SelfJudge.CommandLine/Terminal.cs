using System.Text;

namespace SelfJudge.CommandLine;

/// <summary>
/// The process's standard output and error. Text for people is always escaped by <see cref="VisibleText"/>. Data is written unchanged,
/// unless it goes to a terminal.
/// </summary>
public static class Terminal
{
    private static readonly TerminalWriter Raw = new(Console.Out, !Console.IsOutputRedirected, isVisible: false);

    private static volatile bool _isGone;

    /// <summary>The writer for data that another program may read. In a file or pipe it is unchanged and UTF-8, regardless of the
    /// locale.</summary>
    public static TextWriter Data { get; } = Console.IsOutputRedirected
        ? new StreamWriter(Console.OpenStandardOutput(), new UTF8Encoding(encoderShouldEmitUTF8Identifier: false))
        {
            AutoFlush = true,
            NewLine = "\n"
        }
        : new TerminalWriter(Console.Out, isTerminal: true, isVisible: true);

    /// <summary>The unescaped writer, for callers that emit terminal control sequences and escape all other text themselves.</summary>
    public static TextWriter Controls => Raw;

    /// <summary>Escapes control characters in everything that <see cref="Console"/> prints. Call it before printing anything.</summary>
    public static void Guard()
    {
        _ = Data;
        Console.SetOut(new TerminalWriter(Console.Out, !Console.IsOutputRedirected, isVisible: true));
        Console.SetError(new TerminalWriter(Console.Error, !Console.IsErrorRedirected, isVisible: true));
    }

    /// <summary>The terminal is no more: what is meant for it goes nowhere from now on, and is no error.</summary>
    internal static void HangUp() => _isGone = true;

    /// <summary>A live display hides the cursor while it draws.</summary>
    internal static void ShowCursor()
    {
        if (!Console.IsOutputRedirected)
            Raw.Write("\e[?25h");
    }

    private sealed class TerminalWriter : TextWriter
    {
        private readonly TextWriter _inner;
        private readonly bool _isTerminal, _isVisible;

        public TerminalWriter(TextWriter inner, bool isTerminal, bool isVisible)
        {
            _inner = inner;
            _isTerminal = isTerminal;
            _isVisible = isVisible;
            CoreNewLine = ['\n'];
        }

        public override Encoding Encoding => _inner.Encoding;

        public override void Write(char value) => Write(value.ToString());

        public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

        public override void Write(ReadOnlySpan<char> buffer) => Write(buffer.ToString());

        // A line goes out in one piece, so that those of several threads do not mix.
        public override void WriteLine(string? value) => Write(value + '\n');

        public override void Write(string? value)
        {
            if (value is null || _isTerminal && _isGone)
                return;
            try
            {
                // Libraries end their lines as the system does, and Windows' carriage return would be spelled out.
                _inner.Write(_isVisible ? VisibleText.Of(value.Replace(Environment.NewLine, "\n")) : value);
            }
            catch (IOException) when (_isTerminal)
            {
                _isGone = true; // It went before the signal that says so came.
            }
        }

        public override void Flush()
        {
            if (!(_isTerminal && _isGone))
                _inner.Flush();
        }
    }
}
