using System.Collections.Immutable;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Links.Inbound;

/// <summary>A frame as it has arrived. A peer can forge every field.</summary>
/// <param name="Position">The frame's stream, and its place in that stream.</param>
/// <param name="Marker">The number of the frame's marker, or 0.</param>
/// <param name="IsFollowed">Whether another frame follows at once, so that one acknowledgement may cover both.</param>
/// <param name="Parts">The messages, or one chunk.</param>
internal readonly record struct InboundFrame<TPart>(
    StreamPosition Position, long Marker, bool IsFollowed, ImmutableArray<TPart> Parts)
{
    /// <summary>Whether the frame names a known stream, and has only one part if that is a chunk.</summary>
    public bool IsWellFormed => Position.Class is >= MessageClass.Critical and <= MessageClass.Bulk
        && (Position.Chunk is null || Parts.Length == 1);
}

/// <summary>A serialized message in a frame, or a chunk of one.</summary>
internal interface IFramePart<out TSelf>
{
    /// <summary>The sequence number.</summary>
    long Number { get; }

    /// <summary>The size that counts toward windows.</summary>
    int Bytes { get; }

    /// <summary>The bytes from which chunks are joined.</summary>
    ReadOnlyMemory<byte> Data { get; }

    /// <summary>Returns a message of the same type with other bytes, which nothing else keeps.</summary>
    TSelf WithData(ReadOnlyMemory<byte> data);
}

/// <summary>Where and when the messages of one frame arrive.</summary>
/// <param name="Actor">The target actor that the frame names. Null if the peer can reach none there.</param>
/// <param name="IsAwaited">Whether messages should wait for that actor, because the node may be starting.</param>
/// <param name="Timeout">How long a message may wait for its target actor, for memory, or for a confirmation.</param>
/// <param name="Now">The current time.</param>
internal readonly record struct Arrival(ITargetActor? Actor, bool IsAwaited, TimeSpan Timeout, TimeSpan Now);
