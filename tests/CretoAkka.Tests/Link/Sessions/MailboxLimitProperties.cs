using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Queues;

namespace CretoAkka.Tests.Sessions;

[Trait("Rule", "mailboxes")]
public sealed class MailboxLimitProperties
{
    // One peer's messages of one class may take 56 % of this, and a run sends a little less.
    private const long Memory = 4_000_000;
    private const long BytesOfAClass = 2_200_000;

    private static readonly string[] Mailboxes = ["default-mailbox", "mailbox.creto-fair"];
    private static readonly MessageClass[] Classes = [MessageClass.Critical, MessageClass.Normal, MessageClass.Bulk];

    public static TheoryData<int> OtherSeeds => [.. Enumerable.Range(3, 7)];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Below_its_limit_a_node_delivers_the_same_messages_at_the_same_times_as_one_without_a_limit(int seed) =>
        Assert.Equal(Run(seed, long.MaxValue / 4), Run(seed, Memory));

    [Theory]
    [MemberData(nameof(OtherSeeds))]
    [Trait("Category", "Long")]
    [Trait("Category", "CpuBound")]
    public void The_same_holds_for_other_seeds(int seed) =>
        Below_its_limit_a_node_delivers_the_same_messages_at_the_same_times_as_one_without_a_limit(seed);

    [Fact]
    public void Above_its_limit_it_does_not() => Assert.NotEqual(Run(1, long.MaxValue / 4), Run(1, Memory / 8));

    // Returns how many messages were accepted at each time, and when each was handled.
    private static List<(string What, TimeSpan At)> Run(int seed, long memory)
    {
        using var network = new VirtualNetwork { Seed = seed };
        var (random, events) = (new Random(seed), new List<(string, TimeSpan)>());
        var settings = CretoSettings.Reference;
        network.Start(
            "t", settings with { Fallback = settings.Fallback with { MemoryBytes = memory } },
            replica: node => Props.Create(() => new Worker(network, node.Time, events))
                .WithMailbox($"akka.actor.{Mailboxes[seed % Mailboxes.Length]}"));
        PeerCircuits[] senders = [network.Start("a").Circuits, network.Start("b").Circuits];
        network.Introduce();
        network.Pass(Seconds(1));
        var (bytes, sent) = (new long[senders.Length, Classes.Length], 0);
        network.Pass(Seconds(2), () =>
        {
            var (from, of) = (random.Next(senders.Length), random.Next(Classes.Length));
            for (var burst = random.Next(8); burst > 0; burst--)
            {
                byte[] job = [.. BitConverter.GetBytes(sent), .. new byte[random.Next(60_000)]];
                if ((bytes[from, of] += job.Length + 200) > BytesOfAClass)
                    break;
                senders[from].Send("t", job, new MessageTraits { Class = Classes[of] });
                sent++;
            }
            events.Add(($"{senders.Sum(sender => sender.GetMessages("t").Ledger.Delivered)} accepted", network.Now));
        });
        var all = events.Count(entry => entry.Item1.EndsWith("accepted", StringComparison.Ordinal)) + sent;
        network.PassUntil(() => events.Count == all, Seconds(60));
        return events;
    }

    private sealed class Worker : ReceiveActor
    {
        public Worker(VirtualNetwork network, TimeProvider time, List<(string, TimeSpan)> events) =>
            ReceiveAsync<byte[]>(job =>
            {
                events.Add(($"job {BitConverter.ToInt32(job)}", network.Now));
                var worked = new TaskCompletionSource();
                time.CreateTimer(_ => worked.SetResult(), null, Ms(20), Timeout.InfiniteTimeSpan);
                return worked.Task;
            });
    }
}
