using System.Collections.Immutable;
using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Values;

namespace CretoAkka.Configuration.Keys;

/// <summary>The keys of <c>creto</c>, as the records of the settings declare them.</summary>
/// <remarks>To add a key, follow "Add a setting" in docs/contributing.md.</remarks>
internal static class CretoKeys
{
    public const string Root = "creto";
    public const string Node = "node";
    public const string Circuits = "circuit-breaker";
    public const string Peers = "peers";
    public const string PeerSections = $"{Circuits}.{Peers}";
    public const string Members = "quorum.members";
    public const string Address = $"{Circuits}.address";
    public const string HasSession = $"{Circuits}.session";
    public const string Token = "dashboard.token";

    /// <summary>The allowed weight of a member.</summary>
    public static readonly ValueKind Weight = new WholeNumber<long>(1, long.MaxValue);

    public static readonly SettingsBinder NodeBinder = new(typeof(CretoSettings), "");

    public static readonly SettingsBinder PeerBinder = new(typeof(PeerSettings), $"{Circuits}.");

    /// <summary>
    /// The keys of the node, relative to <c>creto</c>. Only a single peer has an address, and the default of its key
    /// <c>session</c> stands in the section of sessions.
    /// </summary>
    public static readonly SettingKeyTable OfNode = new(
        [
            .. from key in NodeBinder.Keys
               where key.Id != Address
               select key.Id == HasSession ? key with { Path = "session.enabled" } : key,
        ],
        PeerSections, Members, InstancesReader.Section);

    /// <summary>The keys that a peer's own section may have, relative to that section.</summary>
    public static readonly SettingKeyTable OfPeer =
        new([.. PeerBinder.Keys.Select(key => key with { Path = key.Id[(Circuits.Length + 1)..] })]);

    /// <summary>Returns the key of a peer or a member in a section of names.</summary>
    public static string PathOf(string section, PeerId name) => $"{section}.{HoconText.Segment(name.Value)}";
}

/// <summary>One configuration key, and the values that it accepts.</summary>
/// <param name="Id">The path that the records give the key, relative to <c>creto</c>.</param>
/// <param name="Kind">The values that it accepts.</param>
internal sealed record SettingKey(string Id, ValueKind Kind)
{
    /// <summary>The path as it is written, relative to the section of its table.</summary>
    public string Path { get; init; } = Id;

    /// <summary>The values that it accepts in settings that were built in code.</summary>
    public ValueKind KindInCode { get; init; } = Kind;

    /// <summary>Returns a value for an error message, or the mask if it is secret.</summary>
    public ConfigurationNode Shown(ConfigurationNode node) =>
        Kind is Secret ? new TextNode(Secret.Mask, node.Origin) : node;
}

/// <summary>The keys that a section may have, and its inner sections. Immutable.</summary>
internal sealed class SettingKeyTable
{
    private readonly Dictionary<string, SettingKey> _keys;
    private readonly SortedSet<string> _sections;

    /// <param name="keys">The keys.</param>
    /// <param name="ofNames">The inner sections whose keys are names that the user chooses, such as peers.</param>
    public SettingKeyTable(ImmutableArray<SettingKey> keys, params ImmutableArray<string> ofNames)
    {
        (All, OfNames) = (keys, ofNames);
        _keys = keys.ToDictionary(key => key.Path, StringComparer.Ordinal);
        _sections = new(_keys.Keys.SelectMany(Above).Concat(ofNames), StringComparer.Ordinal);
    }

    public ImmutableArray<SettingKey> All { get; }

    public ImmutableArray<string> OfNames { get; }

    public SettingKey? Find(string path) => _keys.GetValueOrDefault(path);

    public bool IsSection(string path) => _sections.Contains(path);

    public string? Suggest(string path) => KeySuggestion.For(path, _keys.Keys.Concat(_sections));

    /// <summary>
    /// Returns the value of an unknown key for an error message. It is masked if the key may be a misspelt secret.
    /// </summary>
    public ConfigurationNode Shown(string path, ConfigurationNode node) =>
        Find(NearestKey.Of(path, _keys.Keys.Concat(_sections)))?.Shown(node) ?? node;

    private static IEnumerable<string> Above(string path) =>
        path.Index().Where(letter => letter.Item == '.').Select(dot => path[..dot.Index]);
}
