using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Tests.Gates;

[Trait("Decision", "D25")]
public sealed class ProbeChoiceTests
{
    [Theory]
    [InlineData(true, true, false, OutcomeSource.Session, "Ping")]
    [InlineData(true, true, true, OutcomeSource.Session, "Ping")]
    [InlineData(true, true, false, null, "Ping")]
    [InlineData(true, true, false, OutcomeSource.Calls, "Ping, Call, MessageOfCall")]
    [InlineData(true, false, true, OutcomeSource.Session, "HealthCheck")]
    [InlineData(true, false, true, OutcomeSource.Calls, "HealthCheck, Call, MessageOfCall")]
    [InlineData(true, false, false, null, "Call, Message")]
    [InlineData(true, false, false, OutcomeSource.Calls, "Call, Message, MessageOfCall")]
    [InlineData(false, true, true, OutcomeSource.Session, "HealthCheck")]
    [InlineData(false, true, true, OutcomeSource.Calls, "HealthCheck, Call, MessageOfCall")]
    [InlineData(false, true, false, OutcomeSource.Session, "Call")]
    [InlineData(false, false, false, null, "Call")]
    [InlineData(false, true, false, OutcomeSource.Calls, "Call, MessageOfCall")]
    public void A_peer_is_probed_in_the_cheapest_way_and_also_by_calls_if_calls_have_failed(
        bool takesMessages, bool hasSession, bool hasWorkingCheck, OutcomeSource? openedBy, string probes) =>
        Assert.Equal(probes, ProbeChoice.For(takesMessages, hasSession, hasWorkingCheck, openedBy).ToString());
}
