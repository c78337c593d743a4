using System.Net;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Connections;

namespace SelfJudge.Abstractions;

/// <summary>
/// The secret that one user's silos and clients share, in a file that only this user can read. On each connection, the caller and the silo
/// both prove that they have it before any call. The secret itself is never sent, so an attacker gains nothing by listening on the port of
/// a silo that has exited.
/// </summary>
public sealed class UserSecret : Credentials
{
    private const int Size = 32;

    // Beyond its owner nobody reads or writes it.
    private const UnixFileMode Owners = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // A connection that has not authenticated is closed after this time.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private static readonly byte[] Refusal = new byte[Size];

    private static readonly string UsersFile = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData,
        Environment.SpecialFolderOption.DoNotVerify), "selfjudge", "secret");

    private readonly byte[] _secret;
    private readonly string _file;

    private UserSecret(byte[] secret, string file) => (_secret, _file) = (secret, file);

    /// <summary>Loads this user's secret, and creates it if there is none yet.</summary>
    /// <exception cref="IOException">The secret cannot be stored, or other users can access it.</exception>
    public static UserSecret Open() => Open(UsersFile);

    /// <summary>Loads or creates this user's secret. If it cannot be stored, returns a random one that only this process knows.</summary>
    /// <exception cref="IOException">Other users can access the secret.</exception>
    public static UserSecret OpenOrMake() =>
        File.Exists(UsersFile) || Make(UsersFile) is null ? Open() : new UserSecret(RandomNumberGenerator.GetBytes(Size), UsersFile);

    internal static UserSecret Open(string file)
    {
        if (!File.Exists(file) && Make(file) is { } problem)
            throw new IOException($"the secret of your silos cannot be kept in {file}: {problem}; name a folder of yours by XDG_DATA_HOME");
        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(file) & ~Owners) != 0)
            throw new IOException($"{file} is the secret of your silos, but other users can access it: delete it, and a new one is made");
        byte[] secret;
        try
        {
            secret = File.ReadAllBytes(file);
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException($"{file} is the secret of somebody else's silos: {e.Message}", e);
        }
        return secret.Length == Size ? new UserSecret(secret, file)
            : throw new IOException($"{file} is the secret of your silos, and is damaged: delete it, and a new one is made");
    }

    /// <summary>Derives a key for one purpose. The key reveals nothing about this secret.</summary>
    public byte[] Derive(string purpose) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, _secret, Size, info: Encoding.UTF8.GetBytes(purpose));

    public override string Called => "this user's secret";

    // Any process of this user may also start a silo.
    public override void Demand(IConnectionBuilder connections, bool ofSilos, Action<EndPoint?> refused) =>
        connections.Use(next => async connection =>
        {
            if (await Admit(connection.Transport.Input.AsStream(leaveOpen: true), connection.Transport.Output.AsStream(leaveOpen: true),
                connection.LocalEndPoint, connection.ConnectionClosed))
                await next(connection);
            else
                refused(connection.RemoteEndPoint);
        });

    public override void Show(IConnectionBuilder connections) => connections.Use(next => async connection =>
    {
        await Introduce(connection.Transport.Input.AsStream(leaveOpen: true), connection.Transport.Output.AsStream(leaveOpen: true),
            connection.RemoteEndPoint, connection.ConnectionClosed);
        await next(connection);
    });

    private protected override async Task Try(Stream connection, EndPoint silo, Func<Stream, Task> talk, CancellationToken cancellation)
    {
        await Introduce(connection, connection, silo, cancellation);
        await talk(connection);
    }

    // Each side sends a number that is used once; then the caller proves that he has the secret, and then the silo.
    private async Task Introduce(Stream input, Stream output, EndPoint? silo, CancellationToken cancellation)
    {
        var mine = RandomNumberGenerator.GetBytes(Size);
        try
        {
            await Send(output, mine, cancellation);
            var theirs = await Receive(input, cancellation);
            await Send(output, Proof("caller", mine, theirs, silo), cancellation);
            if (CryptographicOperations.FixedTimeEquals(await Receive(input, cancellation), Proof("silo", mine, theirs, silo)))
                return;
        }
        catch (IOException e)
        {
            throw new AuthenticationException($"whoever listens at {silo} does not accept a user's secret; a silo that other machines can "
                + $"reach needs a certificate (--tls-cert), and the first release of 0.1.0 does not understand this version, "
                + $"{SelfJudgeCluster.Version}: {e.Message}", e);
        }
        throw new AuthenticationException(
            $"the silo at {silo} is another user's: it does not have the secret that you have in {_file}");
    }

    private async Task<bool> Admit(Stream input, Stream output, EndPoint? silo, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(Patience);
        var mine = RandomNumberGenerator.GetBytes(Size);
        try
        {
            await Send(output, mine, patience.Token);
            var theirs = await Receive(input, patience.Token);
            var isRight = CryptographicOperations.FixedTimeEquals(await Receive(input, patience.Token),
                Proof("caller", theirs, mine, silo));
            await Send(output, isRight ? Proof("silo", theirs, mine, silo) : Refusal, patience.Token);
            // What is on its way goes with the connection: the caller hangs up when he has heard it.
            if (!isRight)
                await input.ReadAtLeastAsync(new byte[1], 1, throwOnEndOfStream: false, patience.Token);
            return isRight;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return false;
        }
    }

    // The silo's address is in it, so that what is said to one silo cannot be passed on to another.
    private byte[] Proof(string side, byte[] callers, byte[] silos, EndPoint? silo) =>
        HMACSHA256.HashData(_secret, (byte[])[.. callers, .. silos, .. Encoding.UTF8.GetBytes($"{side} {silo}")]);

    private static async Task Send(Stream output, byte[] bytes, CancellationToken cancellation)
    {
        await output.WriteAsync(bytes, cancellation);
        await output.FlushAsync(cancellation);
    }

    private static async Task<byte[]> Receive(Stream input, CancellationToken cancellation)
    {
        var bytes = new byte[Size];
        await input.ReadExactlyAsync(bytes, cancellation);
        return bytes;
    }

    // What keeps it from being made; null where it is there.
    private static string? Make(string file)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = Owners;
        var unnamed = $"{file}.{Guid.NewGuid():N}";
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            using (var stream = new FileStream(unnamed, options))
                stream.Write(RandomNumberGenerator.GetBytes(Size));
            File.Move(unnamed, file);
            return null;
        }
        // Another process of this user has made one at the same moment.
        catch (IOException) when (File.Exists(file))
        {
            File.Delete(unnamed);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }
}
