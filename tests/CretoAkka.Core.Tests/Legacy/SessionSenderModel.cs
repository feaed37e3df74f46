using CretoAkka.Core.Sessions;
using CsCheck;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>
/// The reference model logs everything that was sent, and rereads the whole log for each acknowledgement.
/// </summary>
[Trait("Decision", "D18")]
public class SessionSenderModel
{
    private static readonly TimeSpan T = TimeSpan.FromMilliseconds(30);

    private static readonly SessionPolicy Policy =
        SessionPolicy.Default with { WindowMessages = 12, WindowBytes = 60, MaxMissingRanges = 3 };

    private static readonly Gen<(int Kind, int A, int B, int Wait)[]> Histories =
        Gen.Select(Gen.Int[0, 19], Gen.Int[0, 63], Gen.Int[0, 63], Gen.Int[0, 12]).Array[0, 150];

    // Each entry is the sequence number of a message, or the negated number of a marker.
    private readonly List<long> _diary = [];
    private readonly SortedDictionary<long, (int Bytes, int Retries, bool Lost)> _outstanding = [];
    private readonly SortedDictionary<long, (TimeSpan Deadline, bool Expired, int Missing)> _markers = [];
    private readonly SessionSender<long> _sender = new(Policy, 1);
    private TimeSpan _now;
    private long _sent, _marked;

    [Fact]
    public void The_sender_agrees_with_its_reference_model() => Histories.Seeded().Sample(history =>
    {
        var model = new SessionSenderModel();
        foreach (var (kind, a, b, wait) in history)
        {
            model._now += TimeSpan.FromMilliseconds(wait);
            model.Do(kind, a, b);
            model.AssertSame();
        }
    }, iter: RandomRuns.Of(5_000));

    private void Do(int kind, int a, int b)
    {
        switch (kind)
        {
            case < 9: Send(a % 21); break;
            case < 12: Mark(); break;
            case < 13: AssertExpired(_sender.Expire(_now)); break;
            case < 17: Take(a, b); break;
            case < 19: Resend(a); break;
            default: GiveUp(a); break;
        }
    }

    private void Send(int bytes)
    {
        var room = _outstanding.Count < 12 && _sent + 1 < Lowest() + 24
            && (_outstanding.Count == 0 || _outstanding.Values.Sum(o => o.Bytes) + bytes <= 60);
        FastAssert.Equal(room, _sender.HasRoom(bytes));
        if (!room)
            return;
        FastAssert.Equal(++_sent, _sender.Add(_sent, bytes));
        _outstanding.Add(_sent, (bytes, 0, false));
        _diary.Add(_sent);
    }

    private void Mark()
    {
        FastAssert.Equal(++_marked, _sender.Mark(_now, T));
        _markers.Add(_marked, (_now + T, false, 0));
        _diary.Add(-_marked);
    }

    // Each set bit marks a sequence number as missing, counting down from the highest. Adjacent bits form a range, and
    // only the first three ranges are reported.
    private void Take(int bits, int back)
    {
        var (highest, marker) = (Math.Max(_sent - back % 8, 0), Math.Max(_marked - back / 8 % 4, 0));
        var missing = new List<NumberRange>();
        for (var n = Math.Max(highest - 5, 1); n <= highest && missing.Count <= 3; n++)
        {
            if ((bits >> (int)(highest - n) & 1) == 0)
                continue;
            if (missing is [.., var last] && last.Last == n - 1)
                missing[^1] = last with { Last = n };
            else
                missing.Add(new NumberRange(n, n));
        }
        var told = missing.Take(3).ToList();
        Compare(highest, marker, told, _sender.Take(new Acknowledgement(1, 1, marker, highest, [.. told], []), _now));
    }

    private void Compare(long highest, long marker, List<NumberRange> missing, AckResult<long> result)
    {
        AssertExpired(result.Expired);
        var cut = missing.Count == 3;
        bool IsMissing(long n) => missing.Exists(r => r.First <= n && n <= r.Last);

        var delivered = _outstanding.Keys.Where(n => n <= highest && !IsMissing(n)).ToList();
        FastAssert.Equal(delivered, result.Delivered);
        delivered.ForEach(n => _outstanding.Remove(n));

        var lost = _outstanding
            .Where(o => !o.Value.Lost && (IsMissing(o.Key) || (o.Key > highest && !cut)))
            .Where(o => MarkerAfter(o.Key) <= marker)
            .Select(o => o.Key).ToList();
        FastAssert.Equal(lost.Select(n => new LostMessage<long>(n, n, _outstanding[n].Retries)), result.Lost);
        lost.ForEach(Lose);

        // A marker fails above 10% loss. An acknowledgement with three ranges counts as truncated, and is judged only
        // by the span that it reports.
        var shown = missing.Sum(r => r.Count) * 10 > highest - missing.FirstOrDefault().First + 1;
        var settled = _markers.Where(m => m.Key <= marker).ToList();
        FastAssert.Equal(settled.Select(m => (m.Key, m.Value.Expired ? MarkerOutcome.Late
            : (cut ? shown : m.Value.Missing * 10 > SendsBefore(m.Key)) ? MarkerOutcome.Loss : MarkerOutcome.Success)),
            result.Settled.Select(s => (s.Number, s.Outcome)));
        settled.ForEach(m => _markers.Remove(m.Key));
    }

    private void Lose(long number)
    {
        _outstanding[number] = _outstanding[number] with { Lost = true };
        var marker = MarkerAfter(number);
        if (_markers.TryGetValue(marker, out var known))
            _markers[marker] = known with { Missing = known.Missing + 1 };
    }

    private void Resend(int pick)
    {
        var number = Math.Max(_sent - pick % 16, 0);
        var due = _outstanding.TryGetValue(number, out var message) && message.Lost;
        FastAssert.Equal(due, _sender.Resend(number));
        if (!due)
            return;
        _outstanding[number] = message with { Retries = message.Retries + 1, Lost = false };
        _diary.Add(number);
    }

    private void GiveUp(int pick) =>
        FastAssert.Equal(_outstanding.Remove(_sent - pick % 16), _sender.GiveUp(_sent - pick % 16));

    private void AssertExpired(IReadOnlyList<ExpiredMarker> expired)
    {
        var due = _markers.Where(m => !m.Value.Expired && m.Value.Deadline <= _now).Select(m => m.Key).ToList();
        FastAssert.Equal(due, expired.Select(e => e.Number));
        due.ForEach(m => _markers[m] = _markers[m] with { Expired = true });
    }

    private long MarkerAfter(long number)
    {
        var next = _diary.Skip(_diary.LastIndexOf(number)).FirstOrDefault(line => line < 0);
        return next == 0 ? long.MaxValue : -next;
    }

    private int SendsBefore(long marker)
    {
        var at = _diary.IndexOf(-marker);
        return at - 1 - (at == 0 ? -1 : _diary.FindLastIndex(at - 1, line => line < 0));
    }

    private long Lowest() => _outstanding.Count == 0 ? _sent + 1 : _outstanding.Keys.First();

    private void AssertSame()
    {
        var waiting = _markers.Values.Where(m => !m.Expired).Select(m => (TimeSpan?)m.Deadline).ToList();
        FastAssert.Equal((waiting.Count, waiting.Min()), (_sender.Markers, _sender.NextDeadline));
        FastAssert.Equal(
            (_outstanding.Count, _outstanding.Values.Sum(o => o.Bytes), Lowest(), _sent),
            (_sender.OutstandingMessages, _sender.OutstandingBytes, _sender.Lowest, _sender.Highest));
    }
}
