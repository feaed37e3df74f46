using System.Collections;
using System.Runtime.Serialization;
using CretoAkka.Authentication;
using CretoAkka.Core.Queues;
using CretoAkka.Tests.Support.Virtual;
using CretoAkka.Wire;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using static CretoAkka.Sessions.SessionProtocol;
using Proto = CretoAkka.Wire.Proto;

namespace CretoAkka.Tests.Wire;

/// <summary>
/// Well-formed messages of every kind whose fields are missing or extreme. They are mutated copies of real traffic, so
/// they belong to a session, and have a valid MAC if the session has keys.
/// </summary>
[Trait("Rule", "failure-detection")]
public sealed class ExtremeFieldsProperties : AuthenticNetworkTest
{
    private const int CopiesOfEach = 8;

    private readonly Dictionary<string, int> _changed = [];

    [Fact]
    public void A_relay_without_a_payload_is_reported_once_and_later_messages_arrive()
    {
        var (a, b, c) = Mesh(withKeys: false);
        var relay = new Proto.Relay { Version = 1, Author = "a", Id = 7, Addressee = "b" }.ToByteArray();
        Network.Wire("a", "c").Carries = message => message is Frame { Payloads: [var first] } frame
            ? [frame with { Payloads = [new(first.Number, CretoSerializer.Number, "R", relay)] }]
            : [message];

        a.Circuits.Send("c", "is replaced");
        Network.Pass(Ms(2000));
        c.Circuits.Send(B, "later");
        Network.Pass(Ms(100));

        Assert.Empty(b.Errors.Concat(c.Errors));
        Assert.Single(b.Warnings);
        Assert.Equal(["later"], b.Received.Messages);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, true)]
    [Trait("Category", "Long")]
    public void No_missing_or_extreme_field_causes_an_exception_or_floods_the_log(int seed, bool withKeys)
    {
        var (a, b, c) = Mesh(withKeys);
        var random = new Random(seed);
        foreach (var to in new[] { "b", "c" })
            Network.Wire("a", to).Carries = message => [.. Copies(message, random), message];

        for (var round = 0; round < 6; round++)
            Talk(a, b, c, round);

        VirtualNode[] nodes = [a, b, c];
        Assert.Empty(nodes.SelectMany(node => node.Errors));
        Assert.Superset(
            new HashSet<string>(["Hello", "Welcome", "Frame", "Acknowledgement", "UnknownSession", "Relay"]),
            _changed.Keys.ToHashSet());
        Assert.Equal(withKeys, _changed.ContainsKey("PrimaryReport"));
        Assert.InRange(_changed.Values.Sum(), 1000, int.MaxValue);
        Assert.All(nodes, node => Assert.True(node.Warnings.Count <= 60, string.Join('\n', node.Warnings)));
    }

    private (VirtualNode A, VirtualNode B, VirtualNode C) Mesh(bool withKeys)
    {
        if (!withKeys)
            Network.Authenticators = static _ => null;
        var settings = With(session => session);
        var nodes = (Network.Start("a", settings), Network.Start("b", settings), Network.Start("c", settings));
        Network.Introduce();
        Network.Pass(Ms(1500));
        return nodes;
    }

    // Makes node a send every kind of message. A peer that is removed and added again needs a new session, and a frame
    // of an unknown session is answered too.
    private void Talk(VirtualNode a, VirtualNode b, VirtualNode c, int round)
    {
        var unknown = Last<Frame>("c") with { Nonce = (ulong)round };
        Network.Send("c", "a", unknown, Akka.Actor.ActorRefs.Nobody);
        a.Circuits.RemovePeer("c");
        a.Circuits.AddPeer("c", VirtualNode.AddressOf("c"));
        a.Circuits.Send("c", new byte[50_000], new() { Class = MessageClass.Bulk });
        a.Circuits.Send("c", new byte[100_000]);
        a.Circuits.SetMembership(round + 1, [A, B, "c", "d"]);
        a.Circuits.SetPrimary(B, round);
        for (var i = 0; i < 3; i++)
            a.Circuits.RecordFailure(B);
        Network.Pass(Ms(300), () =>
        {
            a.Circuits.Relay(B, "vote");
            c.Circuits.Send(A, "answer");
        });
        Network.Pass(Ms(1200));
        b.Circuits.ReleaseQuarantine(A); // With keys, a node that contradicts itself is quarantined.
        c.Circuits.ReleaseQuarantine(A);
    }

    private IEnumerable<object> Copies(object message, Random random)
    {
        var (bytes, manifest) = (Serializer.ToBinary(message), Serializer.Manifest(message));
        var key = message.GetType().GetProperty(nameof(Frame.Key))?.GetValue(message) as SessionKey;
        for (var i = 0; i < CopiesOfEach; i++)
        {
            var copy = DescriptorOf(message).Parser.ParseFrom(bytes.AsSpan(..^(key is null ? 0 : Mac.Trailer)));
            Change(copy, random);
            byte[] written = [.. copy.ToByteArray(), .. new byte[key is null ? 0 : Mac.Trailer]];
            if (key is not null)
                Mac.Sign(written, key);
            if (TryRead(written, manifest) is { } read)
                yield return read;
        }
    }

    private static MessageDescriptor DescriptorOf(object message) => message is Acknowledged
        ? Proto.Acknowledgement.Descriptor
        : message is UnknownSession ? Proto.UnknownSession.Descriptor
        : Proto.CretoReflection.Descriptor.FindTypeByName<MessageDescriptor>(message.GetType().Name);

    private static object? TryRead(byte[] bytes, string manifest)
    {
        try
        {
            return Serializer.FromBinary(bytes, manifest) is not Unknown and var read ? read : null;
        }
        catch (SerializationException)
        {
            return null; // The refusal that a transport expects.
        }
    }

    // Most fields stay as they are, or the message would seldom get past the first check.
    private void Change(IMessage message, Random random)
    {
        _changed[message.Descriptor.Name] = _changed.GetValueOrDefault(message.Descriptor.Name) + 1;
        var fields = message.Descriptor.Fields.InFieldNumberOrder();
        foreach (var field in fields.Where(_ => random.Next(fields.Count) < 2))
        {
            if (random.Next(3) == 0)
                field.Accessor.Clear(message);
            else if (field.IsRepeated)
                ((IList)field.Accessor.GetValue(message)).Add(Extreme(field, random));
            else
                field.Accessor.SetValue(message, Extreme(field, random));
        }
        foreach (var inner in fields.SelectMany(field => Inside(message, field)).Where(_ => random.Next(2) == 0))
        {
            if (inner is Proto.Payload payload)
                ChangePayload(payload, random);
            else
                Change(inner, random);
        }
    }

    private static IEnumerable<IMessage> Inside(IMessage message, FieldDescriptor field) =>
        (field.Accessor.GetValue(message) is var value && value is IList list ? list : new[] { value })
            .OfType<IMessage>();

    private void ChangePayload(Proto.Payload payload, Random random)
    {
        if (payload is not { Serializer: CretoSerializer.Number, Manifest: "R" } || random.Next(4) == 0)
        {
            Change(payload, random);
            return;
        }
        var relay = Proto.Relay.Parser.ParseFrom(payload.Data);
        Change(relay, random);
        payload.Data = relay.ToByteString();
    }

    private object Extreme(FieldDescriptor field, Random random)
    {
        T OneOf<T>(params T[] values) => values[random.Next(values.Length)];
        switch (field.FieldType)
        {
            case FieldType.Message:
                var inner = field.MessageType.Parser.ParseFrom(ByteString.Empty);
                Change(inner, random);
                return inner;
            case FieldType.String:
                return OneOf("b", "c", "\0\n{0}", "/user/creto", "/user/nobody", new string('n', 5000));
            case FieldType.Bytes:
                return ByteString.CopyFrom(new byte[OneOf(1, 32, 64, 65_536)]);
            case FieldType.Bool:
                return true;
            case FieldType.Int32 or FieldType.SInt32 or FieldType.SFixed32:
                return OneOf(int.MinValue, -1, 1, 65_536, int.MaxValue);
            case FieldType.UInt32 or FieldType.Fixed32:
                return OneOf(1u, 4u, 1u << 31, uint.MaxValue);
            case FieldType.UInt64 or FieldType.Fixed64:
                return OneOf(1ul, ulong.MaxValue);
            default:
                return OneOf(long.MinValue, -1, 1, 1L << 62, long.MaxValue - 1, long.MaxValue);
        }
    }
}
