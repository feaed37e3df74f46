using System.Security.Cryptography;

namespace CretoAkka.Pbft.Messages;

/// <summary>
/// Requests that share one sequence number, in execution order. The empty batch is the null request, a no-op with which
/// a new view fills gaps. Immutable; compared by content.
/// </summary>
public sealed class Batch : IEquatable<Batch>
{
    /// <summary>The null request.</summary>
    public static readonly Batch Null = new([]);

    /// <summary>A batch of these requests.</summary>
    /// <param name="requests">
    /// The signed requests: at most <see cref="MessageLimits.BatchRequests"/>, with a total size of at most
    /// <see cref="MessageLimits.BatchBytes"/>.
    /// </param>
    public Batch(ValueList<SignedMessage> requests)
    {
        Requests = requests;
        Digest = ComputeDigest(requests);
        Bytes = requests.Sum(request => request.Encoded.Length);
    }

    /// <summary>The requests.</summary>
    public ValueList<SignedMessage> Requests { get; }

    /// <summary>
    /// The digest of the concatenated signed requests. Each is length-prefixed, so different batches never have the
    /// same bytes.
    /// </summary>
    public Digest Digest { get; }

    /// <summary>The size of the requests together, in bytes.</summary>
    public int Bytes { get; }

    /// <inheritdoc/>
    public bool Equals(Batch? other) => other is not null && Digest == other.Digest;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Batch);

    /// <inheritdoc/>
    public override int GetHashCode() => Digest.GetHashCode();

    internal void Write(ByteWriter writer)
    {
        if (Bytes > MessageLimits.BatchBytes)
            throw new ArgumentException($"a batch has at most {MessageLimits.BatchBytes} bytes", nameof(writer));
        writer.Count(Requests.Count, MessageLimits.BatchRequests);
        foreach (var request in Requests)
            writer.Signed(request, MessageKind.Request);
    }

    internal static Batch Read(ref ByteReader reader)
    {
        var start = reader.Position;
        var requests = new SignedMessage[reader.Count(MessageLimits.BatchRequests)];
        for (var i = 0; i < requests.Length && !reader.Failed; i++)
            requests[i] = reader.Signed(MessageKind.Request);
        if (reader.Position - start > MessageLimits.BatchBytes + sizeof(ushort))
            reader.Fail(DecodeError.OutOfBounds);
        return reader.Failed ? Null : new([.. requests]);
    }

    private static Digest ComputeDigest(ValueList<SignedMessage> requests)
    {
        if (requests.Count == 1)
            return Messages.Digest.Of(requests[0].Encoded.Span); // Same digest, without an incremental hash.
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var request in requests)
            hash.AppendData(request.Encoded.Span);
        Span<byte> digest = stackalloc byte[Messages.Digest.Size];
        hash.GetHashAndReset(digest);
        return Messages.Digest.FromBytes(digest);
    }
}
