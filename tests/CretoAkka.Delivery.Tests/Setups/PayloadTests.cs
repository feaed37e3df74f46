using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Setups;

public sealed class PayloadTests : TwoNodes
{
    [Fact]
    public void A_field_that_a_method_sets_gets_one_warning_while_it_is_still_empty_and_is_then_refused()
    {
        StartWith<Tally>();
        var tally = new Tally();

        A.Circuits.Send("b", tally);
        A.Circuits.Send("b", tally);
        Drain(1);
        Assert.Matches(@"^A message will be refused .* '_votes' .*JsonInclude.*JsonIgnore", Assert.Single(A.Warnings));
        tally.Add();
        A.Circuits.Send("b", tally);
        Drain(1);

        Assert.Equal(2, B.Received.Messages.Count);
        Assert.Contains("'_votes'", A.Warnings[1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_block_of_13_MiB_arrives_inside_a_success()
    {
        StartWith<Entry>();

        A.Circuits.Send("b", new Akka.Actor.Status.Success(new Entry(new byte[13 << 20])));
        Drain();

        var success = Assert.IsType<Akka.Actor.Status.Success>(Assert.Single(B.Received.Messages));
        Assert.Equal(13 << 20, Assert.IsType<Entry>(success.Status).Data.Length);
    }

    private void StartWith<T>()
        where T : notnull
    {
        Start();
        A.Circuits.RegisterMessage<T>();
        B.Circuits.RegisterMessage<T>();
    }

    public sealed record Entry(byte[] Data);

    public sealed record Tally
    {
        private int _votes;

        public int Votes => _votes;

        public void Add() => _votes++;
    }
}
