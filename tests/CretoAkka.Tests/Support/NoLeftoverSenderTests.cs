using Akka.Actor;
using Akka.TestKit.Xunit2;

namespace CretoAkka.Tests.Support;

public sealed class NoLeftoverSenderTests : IDisposable
{
    private readonly TestKit _earlier = new();

    [Fact]
    public void A_test_does_not_send_in_the_name_of_a_test_kit_that_ran_on_its_thread() =>
        Assert.Null(ActorCell.GetCurrentSelfOrNoSender());

    public void Dispose() => _earlier.Dispose();
}
