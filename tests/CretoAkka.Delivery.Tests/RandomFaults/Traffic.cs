using CretoAkka.Core.Queues;

namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>Sends random messages, each once.</summary>
internal sealed class Traffic(Group group, Random random)
{
    private const string Lane = "slot";

    private long _instance;

    /// <summary>Sends a few messages, a burst or a large one, or advances a watermark.</summary>
    public void Step()
    {
        var (from, to) = random.GetItems([.. group.Links], 1)[0];
        if (group.Network.Nodes[from].IsPaused)
            return;
        switch (random.Next(100))
        {
            case < 2:
                Burst(from, to);
                if (random.Next(2) == 0 && !group.Network.Nodes[to].IsPaused)
                    Burst(to, from);
                break;
            case < 4:
                Send(from, to, random.Next(100_000, 4_000_000), Traits(Class()));
                break;
            case < 7:
                group[from].AdvanceWatermark(Lane, _instance - random.Next(10));
                break;
            default:
                for (var i = random.Next(1, 6); i > 0; i--)
                    Send(from, to, (int)Math.Pow(10, 1 + (4 * random.NextDouble())), Traits(Class()));
                break;
        }
    }

    /// <summary>Sends one message of each class over each link.</summary>
    public List<Message> SendOneOfEach() =>
    [
        .. from link in @group.Links
        from of in Enum.GetValues<MessageClass>()
        select Send(link.From, link.To, 1000, new() { Class = of }, isPlain: true),
    ];

    // A closed connection has a grace period of only five seconds. So a gentle run over the application's own
    // connections stays below the queue limit of a cut-off peer.
    private void Burst(string from, string to)
    {
        var isCareful = group.Scenario is { IsGentle: true, OwnConnections: true }
            && group[from].GetMessages(to).Queued > 0;
        var (count, of, maxBytes) = (isCareful ? 50 : random.Next(3000), Class(), random.Next(8) == 0 ? 6000 : 300);
        for (var i = 0; i < count; i++)
            Send(from, to, random.Next(10, maxBytes), random.Next(20) == 0 ? Traits(of) : new() { Class = of });
    }

    private MessageClass Class() => random.Next(6) switch
    {
        0 => MessageClass.Critical,
        1 => MessageClass.Bulk,
        _ => MessageClass.Normal,
    };

    private MessageTraits Traits(MessageClass of) => random.Next(10) switch
    {
        0 => new() { Class = of, SupersedeKey = $"key {random.Next(4)}", Version = ++_instance },
        1 => new() { Class = of, Lane = Lane, Instance = ++_instance - random.Next(5) },
        2 => new() { Class = of, SupersedeKey = $"vote {++_instance}", Lane = Lane, Instance = _instance },
        3 => new() { Class = of, Expiry = TimeSpan.FromMilliseconds(random.Next(10, 4000)) },
        _ => new() { Class = of },
    };

    private Message Send(string from, string to, int bytes, MessageTraits traits, bool isPlain = false)
    {
        var isRelayed = !isPlain && group.Scenario.Relays && bytes < 1000 && random.Next(50) == 0;
        var isIgnored = !isPlain && group.Scenario is { Confirms: true, IsGentle: false } && random.Next(2000) == 0;
        var isForLog = group.Scenario.Layout != Layout.OneActor && !isRelayed && random.Next(2) == 0;
        var message = group.Journal.Add(
            from, to, isForLog ? Group.LogName : Group.TargetName, bytes, traits, isRelayed, isIgnored, random);
        if (isRelayed)
            group[from].Relay(to, message.Bytes, traits);
        else if (isForLog && group.Scenario.Layout == Layout.ByPath)
            group[from].GetActor(to, $"/user/{Group.LogName}")
                .Tell(new Circuits.CircuitProtocol.Send(to, message.Bytes, traits), null);
        else
            group[from].Send(isForLog ? group.PeersAt(to)[^1] : to, message.Bytes, traits);
        return message;
    }
}
