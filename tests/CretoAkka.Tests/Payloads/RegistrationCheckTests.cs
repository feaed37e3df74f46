using Akka.Actor;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Payloads;

/// <summary>A registered type that cannot be sent is reported before its first message.</summary>
[Trait("Rule", "failure-detection")]
public sealed class RegistrationCheckTests : VirtualNetworkTest
{
    [Fact]
    public void A_type_in_the_settings_that_cannot_be_sent_is_reported_once_at_the_start()
    {
        var a = Network.Start(
            "a", With(session => session with { Messages = [$"{typeof(Subscribe)}", $"{typeof(Entry)}"] }));
        var atStart = a.Warnings;
        a.Circuits.RegisterMessage<Subscribe>();
        Network.Pass(Ms(3000));

        Assert.StartsWith(
            $"1 of the registered types cannot be sent. {GetType()}.Subscribe cannot be sent, because the field 'Subscriber'",
            Assert.Single(atStart),
            StringComparison.Ordinal);
        Assert.Contains("set creto.session.trusted-peers = on", atStart[0], StringComparison.Ordinal);
        Assert.Equal(atStart, a.Warnings);
    }

    [Fact]
    public void Types_that_are_registered_later_are_judged_together()
    {
        var a = Network.Start("a", TestSettings.Of(Peer));
        a.Circuits.RegisterMessage<Append>();
        a.Circuits.RegisterMessage<Entry>();
        a.Circuits.RegisterMessage<Bound>();
        a.Circuits.RegisterMessage<Subscribe>();
        Network.Pass(Ms(3000));

        Assert.StartsWith(
            $"1 of the registered types cannot be sent. {GetType()}.Subscribe ",
            Assert.Single(a.Warnings),
            StringComparison.Ordinal);
    }

    private sealed record Subscribe(IActorRef Subscriber);

    private sealed record Append(Entry Entry);

    private sealed record Entry(int Term);

    private sealed record Bound(object Anything) : IWritten;
}
