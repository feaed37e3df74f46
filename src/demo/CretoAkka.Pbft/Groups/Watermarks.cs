using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Groups;

/// <summary>
/// The effective window and checkpoint interval. They depend only on the settings and the group size, so they are the
/// same at every replica. Immutable.
/// </summary>
/// <param name="group">The replica group.</param>
/// <param name="settings">The configured values.</param>
public sealed class Watermarks(ReplicaGroup group, ReplicaSettings settings)
{
    // Generous sizes for a VIEW-CHANGE without its certificates, and for a certificate without its signatures.
    private const int Head = 512;
    private const int ProofHead = 64;
    private const int VoucherBytes = MessageLimits.Signature + 3;

    /// <summary>
    /// L: sequence number n is accepted if h &lt; n &lt;= h + L. Capped so that a VIEW-CHANGE with a certificate for
    /// every slot fits in a frame.
    /// </summary>
    public int Window { get; } = Math.Min(settings.Window, Fitting(group));

    /// <summary>K: a checkpoint is taken at every multiple of K.</summary>
    public int Interval => Math.Min(settings.CheckpointInterval, Window / 2);

    /// <summary>Whether a checkpoint is taken after this sequence number.</summary>
    public bool IsCheckpoint(long sequence) => sequence > 0 && sequence % Interval == 0;

    /// <summary>Whether this sequence number is valid for a stable checkpoint: 0 or a multiple of K.</summary>
    public bool IsStableAt(long sequence) => sequence == 0 || IsCheckpoint(sequence);

    private static int Fitting(ReplicaGroup group)
    {
        var room = MessageLimits.Frame - Head - ProofHead - (group.Quorum * VoucherBytes);
        return room / (ProofHead + ((group.Quorum - 1) * VoucherBytes));
    }
}
