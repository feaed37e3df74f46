using Akka.Actor;
using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

/// <summary>The cause of a <see cref="Status.Failure"/> is serialized as text.</summary>
[Trait("Decision", "D18")]
public sealed class FailureReplyTests : CodecTest
{
    [Fact]
    public void The_failure_of_a_task_arrives_as_its_only_inner_exception()
    {
        var failure = new Status.Failure(new AggregateException(new IOException("disk full")));

        Assert.Equal("IOException: disk full", Pass(failure).Cause.Message);
    }

    [Fact]
    public void A_failure_without_an_exception_arrives_with_one() =>
        Assert.IsType<PeerFailureException>(Pass(new Status.Failure(null)).Cause);
}
