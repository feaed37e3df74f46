using System.Collections.Concurrent;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>One instance of circuits that the page can show, with the feed of its state.</summary>
/// <param name="Source">Finds the circuits and reads their state.</param>
/// <param name="Feed">Streams the state of the circuits to the connected clients.</param>
internal sealed record CircuitView(CircuitSource Source, CircuitFeed Feed);

/// <summary>
/// Holds a view of the circuits that the page shows by default, and of each named instance in the same actor system.
/// Thread-safe.
/// </summary>
internal sealed class CircuitViews : IDisposable
{
    private readonly ConcurrentDictionary<string, CircuitView> _others = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private readonly ClientLimit _clientLimit = new(ClientLimit.MaxPerNode);
    private readonly CircuitDashboardOptions _options;
    private readonly Timelines _timelines;
    private readonly SystemWatch _watch;
    private bool _disposed; // Guarded by _lock.

    public CircuitViews(CircuitDashboardOptions options, Func<PeerCircuits?> circuits, TimeProvider time)
    {
        _options = options;
        _timelines = new Timelines(time);
        _watch = new SystemWatch(_timelines);
        Main = View(options, () => TrackMainInstance(circuits()), _timelines.Main);
    }

    /// <summary>The view for requests that name no instance.</summary>
    public CircuitView Main { get; }

    /// <summary>Returns the view of an instance, or null if there is no such instance.</summary>
    /// <param name="instance">
    /// The name of the instance. Null selects the circuits that the page shows by default.
    /// </param>
    public CircuitView? Of(string? instance)
    {
        if (instance is null)
            return Main;
        var main = Main.Source.Find();
        if (_timelines.IsMain(instance))
            return Main;
        if (_others.TryGetValue(instance, out var view))
            return view;
        return main is not null && PeerCircuits.Find(main.ActorSystem, instance) is not null
            ? CreateView(instance)
            : null;
    }

    public void Dispose()
    {
        lock (_lock)
            _disposed = true;
        Main.Feed.Dispose();
        foreach (var view in _others.Values)
            view.Feed.Dispose();
        _watch.Dispose();
    }

    private CircuitView? CreateView(string instance)
    {
        // The commands of the application concern the whole node, so only the main page shows them.
        var options = new CircuitDashboardOptions
        {
            Node = _options.Node, Settings = _options.Settings, PagePath = _options.PagePath,
            Readiness = _options.Readiness,
        };
        lock (_lock)
        {
            return _disposed ? null : _others.GetOrAdd(instance, name => View(
                options,
                () => Main.Source.Find() is { } main ? PeerCircuits.Find(main.ActorSystem, name) : null,
                _timelines.Of(name)));
        }
    }

    private CircuitView View(CircuitDashboardOptions options, Func<PeerCircuits?> circuits, Timeline timeline)
    {
        var source = new CircuitSource(options, circuits, timeline, _watch);
        return new CircuitView(source, new CircuitFeed(source, _clientLimit));
    }

    private PeerCircuits? TrackMainInstance(PeerCircuits? circuits)
    {
        if (circuits is not null)
            _timelines.SetMainInstance(circuits.Instance);
        return circuits;
    }
}
