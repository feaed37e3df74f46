using CretoAkka.Core;

namespace CretoAkka.Configuration;

/// <summary>
/// Where quarantines and open circuits are stored, so that they survive a restart. Requires the package
/// CretoAkka.Persistence. Section <c>creto.memory</c>. Immutable.
/// </summary>
/// <remarks>
/// <para>
/// If the store does not answer in time, the circuits start without it, and the stored state is applied once it is
/// loaded. A damaged snapshot is kept under the persistence id <c>&lt;node&gt;/creto-memory/damaged</c>, and the newest
/// good one is restored. A snapshot of a later version is left untouched, and nothing is stored. A failed save is tried
/// again after 0.5 s, then at doubling intervals of up to 30 s, and at a coordinated shutdown.
/// </para>
/// </remarks>
public sealed record MemorySettings
{
    /// <summary>Nothing is stored.</summary>
    public static readonly MemorySettings Off = new();

    /// <summary>
    /// The directory in which snapshots of the circuits' state are stored. If both this setting and
    /// <see cref="SnapshotStore"/> are empty, nothing is stored. Key <c>directory</c>.
    /// </summary>
    [Setting("directory", max: 4096)]
    public string Directory { get; init; } = "";

    /// <summary>
    /// The configuration path of an Akka.Persistence snapshot store to use instead of <see cref="Directory"/>. Empty
    /// for none. Key <c>snapshot-store</c>.
    /// </summary>
    [Setting("snapshot-store", max: 256)]
    public string SnapshotStore { get; init; } = "";

    /// <summary>
    /// How long the circuits wait for the stored state when they start, measured on the system clock. Key
    /// <c>restore-timeout</c>.
    /// </summary>
    [Setting("restore-timeout")]
    public TimeSpan RestoreTimeout { get; init; } = TimeSpan.FromSeconds(5);

    internal bool IsOn => Directory.Length + SnapshotStore.Length > 0;
}
