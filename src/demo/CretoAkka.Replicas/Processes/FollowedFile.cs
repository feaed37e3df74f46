using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration.Hocon;
using Akka.Event;
using CretoAkka.Configuration;

namespace CretoAkka.Replicas.Processes;

/// <summary>
/// Applies changes in a replica's configuration file to its running circuits, either all or none. Logs what changed, or
/// why the file was rejected. Sections other than <c>creto</c> take effect at the next start.
/// </summary>
internal sealed class FollowedFile : IDisposable
{
    private const string Followed = "creto";

    private readonly FileInfo _file;
    private readonly PeerCircuits _circuits;
    private readonly ILoggingAdapter _log;
    private readonly FileWatch _watch;
    private readonly Lock _reading = new();
    private CretoSettings _settings;
    private ImmutableDictionary<string, string> _others;
    private bool _isDisposed;

    private FollowedFile(FileInfo file, CretoConfiguration configuration, ActorSystem system)
    {
        _file = file;
        _circuits = PeerCircuits.Get(system);
        _log = system.Log;
        (_settings, _others) = (configuration.ToSettings(), OthersOf(configuration));
        _watch = new FileWatch(_log, Read, TimeProvider.System);
    }

    /// <summary>Starts to watch the file, with the files that it includes.</summary>
    /// <param name="file">The file.</param>
    /// <param name="configuration">What was read from it when the replica started.</param>
    /// <param name="system">The actor system of the replica.</param>
    public static FollowedFile Start(FileInfo file, CretoConfiguration configuration, ActorSystem system)
    {
        var followed = new FollowedFile(file, configuration, system);
        followed._watch.Watch(configuration.Files);
        followed.Read(); // It may have changed since the replica started.
        return followed;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_reading)
            _isDisposed = true;
        _watch.Dispose();
    }

    // Called by a timer, which cannot handle an exception.
    private void Read()
    {
        lock (_reading)
        {
            if (_isDisposed)
                return;
            try
            {
                var configuration = ProcessConfiguration.Load(_file);
                _watch.Watch(configuration.Files);
                // Reject the whole file if the replica could not restart with it.
                var replica = ProcessSettings.From(configuration.ToConfig(), _file.ToString());
                Apply(configuration, replica.Members.Keys);
                _watch.Refuse("");
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                _watch.Refuse(e.Message);
            }
        }
    }

    private void Apply(CretoConfiguration configuration, IEnumerable<string> members)
    {
        var settings = configuration.ToSettings();
        // Keep an operator's runtime changes, unless the settings in the file have changed too.
        if (settings != _settings)
            _circuits.UpdateSettings(WithAll(members, settings));
        _settings = settings;

        var others = OthersOf(configuration);
        var changed = others.Except(_others).Concat(_others.Except(others)).Select(pair => pair.Key)
            .ToImmutableSortedSet(StringComparer.Ordinal);
        if (!changed.IsEmpty)
            _log.Warning(
                "{File} has changed in {Keys}: this replica reads that when it starts again",
                _file, string.Join(", ", changed));
        _others = others;
    }

    // The circuits remove a peer when its section is deleted, if the file declared the peer before the replica added
    // it. Group members must remain peers, so they get the default settings instead.
    private CretoSettings WithAll(IEnumerable<string> members, CretoSettings settings) => settings with
    {
        Peers = settings.Peers.AddRange(members
            .Select(member => (PeerId)member)
            .Where(peer => _circuits.Settings.Peers.ContainsKey(peer) && !settings.Peers.ContainsKey(peer))
            .Select(peer => KeyValuePair.Create(peer, settings.Default))),
    };

    private static ImmutableDictionary<string, string> OthersOf(CretoConfiguration configuration) =>
        Values("", configuration.ToOwnConfig(without: Followed).Root).ToImmutableDictionary();

    private static IEnumerable<KeyValuePair<string, string>> Values(string path, HoconValue value) => value.IsObject()
        ? value.GetObject().Items.SelectMany(item =>
            Values(path.Length == 0 ? item.Key : $"{path}.{item.Key}", item.Value))
        : [new(path, value.ToString())];
}
