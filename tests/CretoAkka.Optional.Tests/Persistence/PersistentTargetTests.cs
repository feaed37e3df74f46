using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using CretoAkka.Configuration;

namespace CretoAkka.Persistence.Tests;

[Trait("Rule", "confirmations")]
public sealed class PersistentTargetTests
{
    private const int Interrupted = 10;

    private static readonly ConcurrentQueue<object> Written = [];

    [Fact]
    public void The_persistent_actor_of_the_manual_is_the_one_that_is_tested() => Assert.Contains(
        WorkingCopy.Read("tests/CretoAkka.Optional.Tests/Persistence/EntryLog.cs").Split("messages.md.")[1],
        WorkingCopy.Read("docs/messages.md"),
        StringComparison.Ordinal);

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_persistent_target_that_restarts_during_a_write_stores_each_entry_once()
    {
        var group = CretoConfiguration.Reference.WithText($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.persistence.journal.inmem.class = "{{typeof(InterruptedJournal).AssemblyQualifiedName}}"
            creto.session { ack = processed, messages = ["{{typeof(Entry).Assembly.GetName().Name}}"] }
            creto.circuit-breaker.peers.a.address = "akka.tcp://a@127.0.0.1:{{NodeFiles.FreePort()}}/user/log"
            creto.circuit-breaker.peers.b.address = "akka.tcp://b@127.0.0.1:{{NodeFiles.FreePort()}}/user/log"
            """, "test");
        using ActorSystem first = StartReceiver(group), sender = group.CreateNode("a");
        var circuits = PeerCircuits.Get(sender);
        var entries = Enumerable.Range(0, 1500).Select(i => new Entry(Guid.NewGuid(), $"{i}")).ToList();
        entries.ForEach(entry => circuits.Send("b", entry));
        await Await.ThatAsync(() => Written.Count == Interrupted, "the journal hangs");

        await first.Terminate();
        using var second = StartReceiver(group);

        await Await.ThatAsync(() => circuits.GetMessages("b").Ledger.Delivered == entries.Count, "all are confirmed");
        Assert.Equal(entries, Written.Cast<Entry>());
    }

    private static ActorSystem StartReceiver(CretoConfiguration group)
    {
        var system = group.CreateNode("b");
        system.ActorOf(Props.Create(() => new EntryLog()), "log");
        return system;
    }

    /// <summary>Stores every entry, but never reports one of these writes.</summary>
    public sealed class InterruptedJournal : SharedMemoryJournal
    {
        protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
            IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
        {
            var write = messages.Single();
            var result = await base.WriteMessagesAsync([write], cancellationToken);
            Written.Enqueue(((IEnumerable<IPersistentRepresentation>)write.Payload).Single().Payload);
            if (write.HighestSequenceNr == Interrupted)
                await new TaskCompletionSource().Task;
            return result;
        }
    }
}
