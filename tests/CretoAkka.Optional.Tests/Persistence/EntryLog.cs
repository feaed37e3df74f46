using Akka.Actor;
using Akka.Persistence;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Persistence.Tests;

// The example of docs/messages.md.
internal sealed record Entry(Guid Id, string Text);

internal sealed class EntryLog : ReceivePersistentActor
{
    private readonly HashSet<Guid> _stored = [];

    public EntryLog()
    {
        Recover<Entry>(entry => _stored.Add(entry.Id));
        Command<Delivery>(delivery =>
        {
            if (delivery.Payload is Entry entry && _stored.Add(entry.Id))
                Persist(entry, _ => Confirm(delivery));
            else
                Confirm(delivery);
        });
    }

    public override string PersistenceId => "entries";

    private void Confirm(Delivery delivery) => Sender.Tell(new Processed(delivery.Peer, delivery.Number));
}
