using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

public sealed class UnreadableAskTests : TwoNodes
{
    [Fact]
    public async Task An_Ask_that_the_peer_cannot_read_fails_at_once_with_the_reason()
    {
        Start();
        A.Circuits.RegisterMessage<Read<int>>();

        var ask = A.Circuits.GetActor("b").Ask<string>(new Read<int>(1), Seconds(30));
        Pass(0.1);

        var refusal = await Assert.ThrowsAsync<MessageRefusedException>(() => ask);
        Assert.Contains("b does not know", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_Ask_with_a_list_that_the_peer_cannot_read_fails_with_the_type_as_written_in_code()
    {
        Start();
        A.Circuits.RegisterMessage<Read<int>>();

        var ask = A.Circuits.GetActor("b").Ask<string>(new List<Read<int>> { new(1) }, Seconds(30));
        Pass(0.1);

        var refusal = await Assert.ThrowsAsync<MessageRefusedException>(() => ask);
        Assert.Contains($"List<{GetType().FullName}.Read<int>>", refusal.Message, StringComparison.Ordinal);
    }

    private sealed record Read<T>(T Key);
}
