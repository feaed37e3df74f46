using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Persistence;

/// <summary>
/// The stored state of a node's circuits, as JSON of format version 1. Every later release must read this format.
/// Fields may be added, but changing the meaning of a field requires a new format version. Immutable.
/// </summary>
internal sealed record StoredCircuits
{
    private const int Current = 1;

    // The resolver is named, because an application may have turned off the default one.
    private static readonly JsonSerializerOptions Format =
        new(JsonSerializerDefaults.Web) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    /// <summary>The version of the format.</summary>
    public required int Version { get; init; }

    /// <summary>When the snapshot was written.</summary>
    public required DateTimeOffset WrittenAt { get; init; }

    /// <summary>The peers that are proven faulty.</summary>
    public required ImmutableArray<string> Charged { get; init; }

    /// <summary>The circuits that opened automatically and have not closed yet.</summary>
    public required ImmutableArray<StoredCircuit> Open { get; init; }

    /// <summary>
    /// A fingerprint of the state, used to skip a save when nothing has changed. The ends of open periods are rounded
    /// down to 10 s.
    /// </summary>
    [JsonIgnore]
    public string Key => string.Join('\n', Charged) + "\n\n" + string.Join('\n', Open.Select(circuit =>
        string.Create(CultureInfo.InvariantCulture, $"{circuit.Peer} {circuit.Trips} {EndOf(circuit)}")));

    private long EndOf(StoredCircuit circuit) =>
        circuit.Left == 0 ? 0 : WrittenAt.AddSeconds(circuit.Left).ToUnixTimeSeconds() / 10;

    /// <summary>Captures the current state of a node.</summary>
    public static StoredCircuits Of(NodeMemory memory, DateTimeOffset now) => new()
    {
        Version = Current,
        WrittenAt = now,
        Charged = [.. memory.Charged],
        Open =
        [
            .. memory.Open.OrderBy(pair => pair.Key.Value, StringComparer.Ordinal)
                .Select(pair => StoredCircuit.Of(pair.Key, pair.Value)),
        ],
    };

    /// <summary>Serializes the state for the snapshot store.</summary>
    public byte[] Write() => Checksum.Append(JsonSerializer.SerializeToUtf8Bytes(this, Format));

    /// <summary>Deserializes a snapshot; returns null and the reason if it is unreadable.</summary>
    public static StoredCircuits? TryRead(object? snapshot, out SnapshotFlaw flaw)
    {
        flaw = new("it is cut off, or no snapshot of circuits");
        if (snapshot is not byte[] bytes)
            return null;
        try
        {
            flaw = new("its checksum is wrong");
            return Checksum.IsWrong(bytes) ? null : TryParse(bytes, out flaw);
        }
        catch (Exception e)
            when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            flaw = new($"its JSON is not valid: {e.Message}");
            return null;
        }
    }

    private static StoredCircuits? TryParse(byte[] bytes, out SnapshotFlaw flaw)
    {
        using var document = JsonDocument.Parse(bytes);
        var version = document.RootElement.GetProperty("version").GetInt32();
        if (version > Current)
        {
            flaw = new(
                FormattableString.Invariant($"it has format version {version}, but this program reads only {Current}"),
                IsLater: true);
            return null;
        }
        flaw = new("a value in it is impossible");
        return document.Deserialize<StoredCircuits>(Format) is { IsPossible: true } stored ? stored : null;
    }

    // A snapshot may have no checksum, so its values are also checked for plausibility.
    private bool IsPossible => !Charged.IsDefault && !Open.IsDefault
        && Charged.All(IsName)
        && Open.All(circuit => IsName(circuit?.Peer) && double.IsFinite(circuit!.Left))
        && Open.DistinctBy(circuit => circuit.Peer, StringComparer.Ordinal).Count() == Open.Length;

    private static bool IsName(string? peer) => peer is { Length: > 0 and <= PeerId.MaxLength };

    /// <summary>
    /// Returns the open circuits and the peers that are proven faulty. Each open period is shortened by the time that
    /// has passed since the snapshot was written.
    /// </summary>
    public (IReadOnlyDictionary<PeerId, RememberedCircuit> Open, IReadOnlyCollection<string> Charged) At(
        DateTimeOffset now)
    {
        var age = now > WrittenAt ? now - WrittenAt : TimeSpan.Zero; // The wall clock may have been set back.
        return (Open.ToDictionary(circuit => new PeerId(circuit.Peer), circuit => circuit.After(age)), Charged);
    }
}

/// <summary>Why a snapshot cannot be read.</summary>
/// <param name="Reason">Why the snapshot is unreadable, as a clause for a log message.</param>
/// <param name="IsLater">
/// True if the snapshot is intact but has a newer format version. False if it is damaged.
/// </param>
internal readonly record struct SnapshotFlaw(string Reason, bool IsLater = false);

/// <summary>The stored form of one open circuit.</summary>
/// <param name="Peer">The name of the peer.</param>
/// <param name="Left">The remaining open period, in seconds.</param>
/// <param name="Trips">The back-off exponent: the number of earlier trips that lengthen the next open period.</param>
/// <param name="Cause">Why the circuit opened. Stored as a string, because a later version may add causes.</param>
/// <param name="LastFailure">The kind of the last failure before the circuit opened, also stored as a string.</param>
/// <param name="IsSessionSilent">Whether a failure of the peer's session opened the circuit.</param>
/// <param name="AllowsEarlyProbes">Whether calls may probe early. Older snapshots lack it.</param>
internal sealed record StoredCircuit(
    string Peer, double Left, int Trips, string Cause, string LastFailure, bool IsSessionSilent,
    bool AllowsEarlyProbes = false)
{
    public static StoredCircuit Of(PeerId peer, RememberedCircuit circuit) => new(
        peer.Value, circuit.Left.TotalSeconds, circuit.BackoffExponent, $"{circuit.TripCause}",
        $"{circuit.LastFailure}", circuit.IsSessionSilent, circuit.AllowsEarlyProbes);

    public RememberedCircuit After(TimeSpan age)
    {
        var left = TimeSpan.FromSeconds(Math.Clamp(Left, 0, TimeSpan.FromDays(1).TotalSeconds)) - age;
        return new(
            left > TimeSpan.Zero ? left : TimeSpan.Zero,
            Math.Max(0, Trips),
            Enum.TryParse<TransitionCause>(Cause, out var cause) ? cause : TransitionCause.None,
            Enum.TryParse<FailureCause>(LastFailure, out var failure) ? failure : FailureCause.Unspecified,
            IsSessionSilent)
        {
            AllowsEarlyProbes = AllowsEarlyProbes,
        };
    }
}
