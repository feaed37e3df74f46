using System.Buffers.Binary;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace CretoAkka.Experiments.Traffic;

/// <summary>One message of an experiment: what it is at the front, and bytes that make it as long as a vote.</summary>
/// <param name="Bytes">Never changed after this.</param>
internal sealed record Vote(byte[] Bytes)
{
    /// <summary>Bytes of every vote.</summary>
    public const int Size = 1024;

    /// <summary>The key of a critical message, which supersedes nothing.</summary>
    public const int CriticalKey = -1;

    /// <summary>The key of a ping, which its target sends back.</summary>
    public const int PingKey = -2;

    private const int VersionAt = sizeof(int);
    private const int StampAt = VersionAt + sizeof(long);

    /// <summary>Makes one.</summary>
    /// <param name="key">What it votes on, or one of the two keys above.</param>
    /// <param name="version">Which vote on that; higher is newer.</param>
    /// <param name="stamp">When it was sent, on the machine's clock: see <see cref="MachineClock"/>.</param>
    public Vote(int key, long version, TimeSpan stamp) : this(new byte[Size])
    {
        BinaryPrimitives.WriteInt32LittleEndian(Bytes, key);
        BinaryPrimitives.WriteInt64LittleEndian(Bytes.AsSpan(VersionAt), version);
        BinaryPrimitives.WriteInt64LittleEndian(Bytes.AsSpan(StampAt), stamp.Ticks);
    }

    /// <summary>What it votes on.</summary>
    public int Key => BinaryPrimitives.ReadInt32LittleEndian(Bytes);

    /// <summary>Which vote on that.</summary>
    public long Version => BinaryPrimitives.ReadInt64LittleEndian(Bytes.AsSpan(VersionAt));

    /// <summary>When it was sent.</summary>
    public TimeSpan Stamp => TimeSpan.FromTicks(BinaryPrimitives.ReadInt64LittleEndian(Bytes.AsSpan(StampAt)));
}

/// <summary>Hands a <see cref="Vote"/>'s bytes over as they are: no way is to win by its serializer.</summary>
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

/// <summary>The votes of one sender, in order: 64 keys by turns, and now and then a critical message.</summary>
internal sealed class VoteStream
{
    /// <summary>Messages a second to each peer.</summary>
    public const double Rate = 830;

    /// <summary>Keys of votes.</summary>
    public const int Keys = 64;

    /// <summary>One message of so many is critical: two a second.</summary>
    public const int CriticalEvery = 415;

    /// <summary>Messages so far.</summary>
    public long Count { get; private set; }

    /// <summary>How many messages should have been sent after <paramref name="elapsed"/>.</summary>
    public static long DueAfter(TimeSpan elapsed) => (long)(elapsed.TotalSeconds * Rate);

    /// <summary>The next one.</summary>
    public Vote Next(TimeSpan now)
    {
        var number = ++Count;
        var critical = number / CriticalEvery;
        return number % CriticalEvery == 0
            ? new Vote(Vote.CriticalKey, critical, now)
            : new Vote((int)((number - critical - 1) % Keys), (number - critical - 1) / Keys, now);
    }
}
