using System.Buffers.Binary;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace CretoAkka.Experiments.Traffic;

/// <summary>A message of an experiment: a header, padded to the size of a vote.</summary>
/// <param name="Bytes">The encoded message. Must not be modified afterwards.</param>
internal sealed record Vote(byte[] Bytes)
{
    /// <summary>The size of every vote, in bytes.</summary>
    public const int Size = 1024;

    /// <summary>The key of a critical message, which supersedes nothing.</summary>
    public const int CriticalKey = -1;

    /// <summary>The key of a ping, which its target sends back.</summary>
    public const int PingKey = -2;

    private const int VersionAt = sizeof(int);
    private const int StampAt = VersionAt + sizeof(long);

    /// <summary>Encodes a vote.</summary>
    /// <param name="key">The key that is voted on, or CriticalKey or PingKey.</param>
    /// <param name="version">The version of the vote for its key. Higher is newer.</param>
    /// <param name="stamp">When it was sent, on the machine's clock: see <see cref="MachineClock"/>.</param>
    public Vote(int key, long version, TimeSpan stamp) : this(new byte[Size])
    {
        BinaryPrimitives.WriteInt32LittleEndian(Bytes, key);
        BinaryPrimitives.WriteInt64LittleEndian(Bytes.AsSpan(VersionAt), version);
        BinaryPrimitives.WriteInt64LittleEndian(Bytes.AsSpan(StampAt), stamp.Ticks);
    }

    /// <summary>The key that is voted on.</summary>
    public int Key => BinaryPrimitives.ReadInt32LittleEndian(Bytes);

    /// <summary>The version of the vote for its key. Higher is newer.</summary>
    public long Version => BinaryPrimitives.ReadInt64LittleEndian(Bytes.AsSpan(VersionAt));

    /// <summary>When it was sent.</summary>
    public TimeSpan Stamp => TimeSpan.FromTicks(BinaryPrimitives.ReadInt64LittleEndian(Bytes.AsSpan(StampAt)));
}

/// <summary>
/// Passes a <see cref="Vote"/>'s bytes through unchanged, so that serialization favours no sending method.
/// </summary>
internal sealed class VoteSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const string VoteManifest = "1";

    /// <inheritdoc/>
    public override int Identifier => 4712;

    /// <inheritdoc/>
    public override string Manifest(object o) => o is Vote ? VoteManifest : throw Unknown(o.GetType().Name);

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => obj is Vote vote ? vote.Bytes : throw Unknown(obj.GetType().Name);

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest) =>
        manifest == VoteManifest && bytes.Length == Vote.Size ? new Vote(bytes) : throw Unknown(manifest);

    private static SerializationException Unknown(string what) => new($"no vote of an experiment: {what}");
}

/// <summary>Generates one sender's votes, cycling through 64 keys, with a periodic critical message.</summary>
internal sealed class VoteStream
{
    /// <summary>Messages per second to each peer.</summary>
    public const double Rate = 830;

    /// <summary>The number of distinct vote keys.</summary>
    public const int Keys = 64;

    /// <summary>Every nth message is critical, which gives two per second.</summary>
    public const int CriticalEvery = 415;

    /// <summary>Messages so far.</summary>
    public long Count { get; private set; }

    /// <summary>How many messages should have been sent after <paramref name="elapsed"/>.</summary>
    public static long DueAfter(TimeSpan elapsed) => (long)(elapsed.TotalSeconds * Rate);

    public Vote Next(TimeSpan now)
    {
        var number = ++Count;
        var critical = number / CriticalEvery;
        return number % CriticalEvery == 0
            ? new Vote(Vote.CriticalKey, critical, now)
            : new Vote((int)((number - critical - 1) % Keys), (number - critical - 1) / Keys, now);
    }
}
