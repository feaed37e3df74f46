using Akka.Actor.Setup;
using Akka.Hosting;
using CretoAkka.Configuration;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting.Layers;

/// <summary>
/// Collects the files, the configuration and the options that a host sets for its circuits. Configuration overrides
/// files, and options override both, regardless of the order of the calls. The object is stored in the builder's
/// setups, so that all extension methods on that builder share it.
/// </summary>
internal sealed class HostedSettings : Setup
{
    private readonly AkkaConfigurationBuilder _builder;
    private readonly List<Func<CretoConfiguration, CretoConfiguration>> _files = [];
    private readonly List<Func<CretoConfiguration, CretoConfiguration>> _sections = [];
    private readonly List<Func<CretoConfiguration, CretoConfiguration>> _options = [];
    private readonly List<string> _paths = [];
    private readonly List<SectionSource> _sources = [];

    private HostedSettings(AkkaConfigurationBuilder builder) => _builder = builder;

    /// <summary>Whether the circuits start with the actor system.</summary>
    public bool StartsCircuits { get; set; }

    /// <summary>Returns the <c>HostedSettings</c> stored in the builder, and creates them on the first call.</summary>
    public static HostedSettings Of(AkkaConfigurationBuilder builder)
    {
        if (builder.Setups.OfType<HostedSettings>().SingleOrDefault() is { } known)
            return known;
        var settings = new HostedSettings(builder);
        builder.AddSetup(settings);
        builder.AddStartup((system, _) => SettingsWatch.Start(system, settings._paths, settings._sources));
        return settings;
    }

    public void Add(string path)
    {
        _paths.Add(path);
        Add(_files, below => below.WithFile(path));
    }

    public void Add(string root, IConfiguration section)
    {
        var source = new SectionSource(section);
        _sources.Add(source);
        Add(_sections, below => SectionLayer.Over(below, root, source.Read(), Over(below, _options)));
    }

    public void Add(string root, CretoOptions options) =>
        Add(_options, below => OptionsLayer.Over(below, root, options));

    // The ConfigurationLayers setup cannot be combined with complete settings built in code. Register the setup only
    // when the first layer is added, so that a host without layers can still pass such settings.
    private void Add(
        List<Func<CretoConfiguration, CretoConfiguration>> layers, Func<CretoConfiguration, CretoConfiguration> layer)
    {
        if (_files.Count + _sections.Count + _options.Count == 0)
            _builder.AddSetup(ConfigurationLayers.None.With(below => Over(below, [.. _files, .. _sections, .. _options])));
        layers.Add(layer);
    }

    private static CretoConfiguration Over(
        CretoConfiguration below, IEnumerable<Func<CretoConfiguration, CretoConfiguration>> layers) =>
        layers.Aggregate(below, static (whole, layer) => layer(whole));
}
