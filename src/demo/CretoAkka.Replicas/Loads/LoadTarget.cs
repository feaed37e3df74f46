using System.Collections.Immutable;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Replicas.Loads;

/// <summary>The replica group under test, and what the clients have learned about it. Thread-safe.</summary>
internal sealed class LoadTarget : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { ConnectTimeout = TimeSpan.FromSeconds(1) })
    {
        Timeout = TimeSpan.FromSeconds(10),
        MaxResponseContentBufferSize = MessageLimits.Frame,
    };

    private readonly string?[] _replicaAt;
    private long _view;

    /// <summary>Reads the keys.</summary>
    /// <exception cref="KeyFileException">A key is missing, or there are too few keys or URLs.</exception>
    public LoadTarget(KeyDirectory keys, IReadOnlyList<Uri> urls)
    {
        var names = keys.Names().Where(name => name != ClientNames.Outside).ToImmutableArray();
        if (names.Length < ReplicaGroup.Least)
            throw new KeyFileException(FormattableString.Invariant(
                $"{keys.Path} has public keys of {names.Length} replicas; expected those of a group, ")
                + FormattableString.Invariant($"at least {ReplicaGroup.Least}."));
        Group = new ReplicaGroup(names);
        Urls = urls;
        _replicaAt = new string?[urls.Count];
        if (urls.Count <= Group.MaxFaulty)
        {
            var needed = Group.MaxFaulty + 1;
            throw new KeyFileException(FormattableString.Invariant(
                $"--url names {urls.Count} of {names.Length} replicas; expected at least f + 1 = {needed}."));
        }
        Keys = new FileKeys(keys, ClientNames.Outside, names);
    }

    public ReplicaGroup Group { get; }

    /// <summary>The replicas' public keys and the clients' key pair.</summary>
    public FileKeys Keys { get; }

    /// <summary>The replicas' HTTP addresses.</summary>
    public IReadOnlyList<Uri> Urls { get; }

    public HttpClient Http => _http;

    /// <summary>The index of the primary's URL, or 0 if it is not known.</summary>
    public int PrimaryAt =>
        Math.Max(0, Array.IndexOf(_replicaAt, Group.PrimaryOf(Interlocked.Read(ref _view))));

    /// <summary>Records which replica signed a reply from a URL, so that clients can find the primary.</summary>
    public void Met(int url, string replica) => Volatile.Write(ref _replicaAt[url], replica);

    /// <summary>Records the view of the last of f + 1 matching replies.</summary>
    public void Saw(long view) => Interlocked.Exchange(ref _view, view);

    public void Dispose()
    {
        _http.Dispose();
        Keys.Dispose();
    }
}
