using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>The size of the window, on a link with a given speed and round trip. Time moves by milliseconds.</summary>
[Trait("Decision", "D15")]
public sealed class AdaptiveWindowTests
{
    private const int Least = 64_000;
    private const int Most = 1_000_000;
    private const int Message = 1_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly SessionPolicy Policy = new() { WindowBytes = Least, WindowMaxBytes = Most };

    private readonly SessionSender<int> _sender = new(Policy, nonce: 1);
    private readonly Queue<(double At, long Highest, long Marker)> _answers = [];
    private double _linkFreeAt;
    private long _marker;
    private int _ms;

    private TimeSpan Now => TimeSpan.FromMilliseconds(_ms);

    private int Window => _sender.RoomBytes + _sender.OutstandingBytes;

    [Theory]
    [InlineData(100, 1, Least)]
    [InlineData(2_000, 1, 200_000)]
    [InlineData(2_000, 40, 200_000)]
    [InlineData(2_000, 200, 800_000)]
    [InlineData(20_000, 10, Most)]
    public void The_window_grows_to_what_the_link_carries_in_100_ms_or_two_round_trips(
        int bytesPerMs, int roundTripMs, int window)
    {
        Run(ms: 10_000, bytesPerMs, roundTripMs);
        var before = _sender.Lowest;
        Run(ms: 2_000, bytesPerMs, roundTripMs);

        Assert.InRange((_sender.Lowest - before) * Message / 2_000.0, 0.99 * bytesPerMs, 1.01 * bytesPerMs);
        Assert.InRange(Window, 0.98 * window, 1.02 * window);
    }

    [Fact]
    public void A_link_that_becomes_slow_gets_a_small_window_again()
    {
        Run(ms: 1_000, bytesPerMs: 20_000, roundTripMs: 1);
        Assert.Equal(Most, Window);
        Run(ms: 300, bytesPerMs: 500, roundTripMs: 1);
        Assert.Equal(Least, Window);
    }

    [Fact]
    public void A_peer_that_hangs_is_sent_only_as_much_as_it_acknowledged_in_100_ms()
    {
        Run(ms: 1_000, bytesPerMs: 20_000, roundTripMs: 1, messagesPerMs: 1);
        Run(ms: 3_000, bytesPerMs: 20_000, roundTripMs: 60_000, messagesPerMs: 1);

        Assert.Equal(100 * Message, _sender.OutstandingBytes);
    }

    [Fact]
    public void A_longer_round_trip_is_learned_as_soon_as_little_is_unacknowledged()
    {
        Run(ms: 1_000, bytesPerMs: 2_000, roundTripMs: 1);
        Run(ms: 1_000, bytesPerMs: 2_000, roundTripMs: 200, messagesPerMs: 0);
        Run(ms: 5_000, bytesPerMs: 2_000, roundTripMs: 200);

        Assert.InRange(Window, 790_000, 810_000);
    }

    [Theory]
    [InlineData(Least / 4, 1_000, true)]
    [InlineData((Least / 4) + 1, 1_000, false)]
    [InlineData(0, 6_000, false)]
    public void Only_a_timely_marker_behind_few_bytes_lengthens_the_period(int ahead, int latencyMs, bool isLonger)
    {
        _sender.Add(0, ahead);
        _sender.Mark(Now, Patience);
        _ms = latencyMs;
        for (var i = 0; i < 3; i++, _ms += 200)
            _sender.Take(new(1, 1, 1, _sender.Add(0, 40_000), [], []), Now);

        Assert.Equal(isLonger ? ahead + 120_000 : Least, Window);
    }

    [Fact]
    public void A_shorter_round_trip_is_learned_under_load()
    {
        Run(ms: 5_000, bytesPerMs: 2_000, roundTripMs: 200);
        Run(ms: 1_000, bytesPerMs: 20_000, roundTripMs: 1, messagesPerMs: 20);
        Run(ms: 2_000, bytesPerMs: 2_000, roundTripMs: 1);

        Assert.InRange(Window, 195_000, 205_000);
    }

    [Fact]
    public void A_period_ends_after_exactly_100_ms()
    {
        for (_ms = 50; _ms <= 300; _ms += 50)
            _sender.Take(new(1, 1, 0, _sender.Add(0, _ms <= 200 ? 50_000 : 0), [], []), Now);

        Assert.Equal(Least, Window);
    }

    [Fact]
    public void A_repeated_acknowledgement_does_not_enlarge_the_window()
    {
        _sender.Add(0, 30_000);
        for (var i = 0; i < 10; i++)
            _sender.Take(new(1, 1, 0, 1, [], []), Now);

        Assert.Equal(Least, Window);
    }

    private void Run(int ms, double bytesPerMs, int roundTripMs, int messagesPerMs = int.MaxValue)
    {
        for (var end = _ms + ms; _ms < end; _ms++)
        {
            while (_answers.TryPeek(out var answer) && answer.At <= _ms)
                _sender.Take(new(1, 1, answer.Marker, _answers.Dequeue().Highest, [], []), Now);
            if (_ms % 80 == 0)
            {
                _marker = _sender.Mark(Now, Patience);
                Carry(0);
            }
            for (var sent = 0; sent < messagesPerMs && _sender.HasRoom(Message); sent++)
            {
                _sender.Add(0, Message);
                Carry(Message);
            }
        }

        void Carry(int bytes)
        {
            _linkFreeAt = Math.Max(_linkFreeAt, _ms) + (bytes / bytesPerMs);
            _answers.Enqueue((_linkFreeAt + roundTripMs, _sender.Highest, _marker));
        }
    }
}
