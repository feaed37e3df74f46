using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Tests.AkkaInternals;

public sealed class PriorityQueueReaderTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Waiting_and_unstashed_messages_are_listed_and_stay_in_the_mailbox(bool isStable)
    {
        BlockingMessageQueue queue = isStable
            ? new UnboundedStablePriorityMessageQueue(message => (int)message, initialCapacity: 1)
            : new UnboundedPriorityMessageQueue(message => (int)message, initialCapacity: 1);
        var reader = PriorityQueueReader.Of(queue)!;

        foreach (var message in (int[])[3, 1, 2])
            queue.Enqueue(ActorRefs.Nobody, new(message, ActorRefs.Nobody));
        queue.TryDequeue(out _);
        ((IDequeBasedMessageQueueSemantics)queue).EnqueueFirst(new(4, ActorRefs.Nobody));

        Assert.Equal([2, 3, 4], reader.Envelopes().Select(envelope => (int)envelope.Message).Order());
        Assert.Equal(3, reader.Count);
        Assert.True(queue.TryDequeue(out var next) && next.Message is 4);
    }

    [Fact]
    public void Other_queues_have_no_reader() => Assert.Null(PriorityQueueReader.Of(new UnboundedMessageQueue()));
}
