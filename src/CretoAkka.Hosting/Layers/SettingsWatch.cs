using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Event;
using CretoAkka.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace CretoAkka.Hosting.Layers;

/// <summary>
/// Watches the files and the configuration of a host, and applies their changes to the running circuits.
/// </summary>
internal sealed class SettingsWatch : IDisposable
{
    private readonly ActorSystem _system;
    private readonly Lock _reloading = new();
    private readonly FileWatch _watch;
    private readonly List<HostedFile> _files;
    private readonly List<IDisposable> _tokens;
    private readonly List<SectionSource> _sources;
    private bool _isDisposed;

    private SettingsWatch(ActorSystem system, IEnumerable<string> paths, List<SectionSource> sources)
    {
        (_system, _sources) = (system, sources);
        var root = DependencyResolver.For(system).Resolver.GetService<IConfiguration>();
        if (root is not null && MisnamedSection.Find(sources.Select(one => one.Section), root) is var (empty, filled))
            system.Log.Warning(
                "The circuits got the section {Section}, which is empty, and ignore the section {Other}. Use one name "
                + "in the configuration and in GetSection",
                empty, filled);
        _files = [.. paths.Select(path => new HostedFile(path))];
        _watch = new FileWatch(system.Log, Reload, TimeProvider.System);
        lock (_reloading) // The file watch may call Reload before this constructor has finished.
        {
            ReadFiles();
            AcceptSections();
        }
        _tokens = [.. sources.Select(source => ChangeToken.OnChange(source.Section.GetReloadToken, Reload))];
    }

    /// <summary>Starts watching, until the actor system terminates.</summary>
    public static void Start(ActorSystem system, IEnumerable<string> paths, List<SectionSource> sources) =>
        system.RegisterOnTermination(new SettingsWatch(system, paths, sources).Dispose);

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_reloading)
            _isDisposed = true;
        // Dispose outside the lock: disposing a token waits for its callback, and the callback may be waiting for the
        // lock.
        foreach (var watched in _tokens.Append(_watch))
            watched.Dispose();
    }

    // This method must not throw, because timers and configuration sources call it.
    private void Reload()
    {
        lock (_reloading)
        {
            if (_isDisposed || _system.WhenTerminated.IsCompleted)
                return;
            var refusals = new List<string>();
            Try(ReadFiles, "", refusals);
            if (refusals.Count == 0)
            {
                // Each instance is reloaded separately, so a mistake in one instance's settings does not block the
                // other instances.
                foreach (var circuits in PeerCircuits.FindAll(_system))
                    Try(() => circuits.ReloadSettings(), circuits.Instance, refusals);
            }
            if (refusals.Count == 0)
                AcceptSections();
            _watch.Refuse(string.Join('\n', refusals));
        }
    }

    private void AcceptSections()
    {
        foreach (var provider in _sources.SelectMany(source => source.Accept()))
            _system.Log.Warning(
                "{Source} has become empty, damaged or missing, so its settings stay in force until this node "
                + "restarts. To remove them now, leave the section in that file, without its keys",
                provider.ToString());
    }

    private static void Try(Action action, string instance, List<string> refusals)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            refusals.Add(instance.Length == 0 ? e.Message : $"instance {instance}: {e.Message}");
        }
    }

    private void ReadFiles()
    {
        var read = _files.ConvertAll(file => (File: file, Configuration: HostedFile.Load(file.Path)));
        _watch.Watch([.. read.SelectMany(each => each.Configuration.Files)]); // The includes may have changed.
        foreach (var (file, configuration) in read)
        {
            if (file.HasChangedOutside(configuration))
                _system.Log.Warning(
                    "{File} has changes outside the section creto. They apply when this node restarts", file.Path);
        }
    }
}

/// <summary>
/// A HOCON file of a host, with the files that it includes. Not thread-safe.
/// </summary>
internal sealed class HostedFile(string path)
{
    private string? _rest;

    /// <summary>The path as the host gave it.</summary>
    public string Path => path;

    /// <summary>Reads a file, with the reference configuration as its fallback.</summary>
    /// <exception cref="CretoConfigurationException">
    /// The file cannot be read, is not valid HOCON, or has a value that Akka cannot use.
    /// </exception>
    public static CretoConfiguration Load(string path)
    {
        var configuration = CretoConfiguration.Reference.WithFile(path);
        configuration.CheckAkka();
        return configuration;
    }

    /// <summary>
    /// Returns whether anything outside the <c>creto</c> section has changed since the previous call.
    /// </summary>
    /// <param name="configuration">The file as it was just read.</param>
    public bool HasChangedOutside(CretoConfiguration configuration)
    {
        var before = _rest;
        _rest = configuration.ToOwnConfig(without: "creto").ToString();
        return before is not null && before != _rest;
    }
}
