using CretoAkka.Configuration;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;
using CsCheck;

namespace CretoAkka.Tests.Sessions;

/// <summary>Compares two links with a reference model, under random histories.</summary>
[Trait("Rule", "queues")]
[Trait("Category", "CpuBound")]
public class LinkModel
{
    private static readonly CretoSettings Settings = TestSettings.Of(VirtualNetworkTest.Peer);

    [Fact]
    public void Under_any_faults_each_message_ends_once_and_reaches_a_process_at_most_once() =>
        Gen.Select(LinkHistory.Everything, Gen.Int).Seeded().Sample((history, seed) =>
        {
            using var ledger = new LinkLedger(Settings);
            ledger.Play(history, seed);
            ledger.CheckReceived();
        }, iter: 25, threads: 1, print: t => LinkHistory.Print(t.Item1));

    [Fact]
    [Trait("Category", "Long")]
    public void Ordered_wires_deliver_every_message_in_order_through_hangs_pauses_and_trips() =>
        LinkHistory.InOrder.Seeded().Sample(history =>
        {
            using var ledger = new LinkLedger(Settings);
            ledger.Play(history, 0);
            ledger.CheckReceived();
            ledger.CheckOrder();
        }, iter: 25, threads: 1, print: LinkHistory.Print);
}
