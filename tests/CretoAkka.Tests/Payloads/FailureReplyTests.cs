using Akka.Actor;
using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

/// <summary>The cause of a <see cref="Status.Failure"/> is serialized as text.</summary>
[Trait("Rule", "failure-detection")]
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

    [Fact]
    public void A_failure_arrives_with_its_inner_exceptions()
    {
        var inner = new AggregateException(new IOException("full"));
        var cause = new InvalidOperationException("See the inner one.", inner);

        Assert.Equal(
            "InvalidOperationException: See the inner one. ---> IOException: full",
            Pass(new Status.Failure(cause)).Cause.Message);
    }

    [Fact]
    public void Many_long_inner_exceptions_do_not_make_a_failure_large()
    {
        var cause = Enumerable.Range(0, 10_000)
            .Aggregate(new IOException("root"), (inner, _) => new IOException(new string('x', 5000), inner));

        Assert.InRange(Pass(new Status.Failure(cause)).Cause.Message.Length, 10_000, 15_000);
    }
}
