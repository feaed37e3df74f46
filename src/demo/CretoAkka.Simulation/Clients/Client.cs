using System.Globalization;
using System.Text;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Signing;
using CretoAkka.Pbft.Store;
using CretoAkka.Simulation.Checks;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Clients;

/// <summary>A client that reads and writes a few registers, one request at a time. No value is written twice.</summary>
internal sealed class Client(ISigner signer, Dice dice, ClientSettings settings)
{
    // Pads values to the configured size. No unpadded value ends with this character.
    private const char Padding = ' ';

    private string _key = "";
    private string? _written;
    private TimeSpan _invoked;

    /// <summary>The number of the last request.</summary>
    public long Timestamp { get; private set; }

    /// <summary>The pending request, or null if there is none.</summary>
    public SignedMessage? Request { get; private set; }

    /// <summary>When the last request was made.</summary>
    public TimeSpan Invoked => _invoked;

    public string Id => signer.Id;

    /// <summary>Creates the next request.</summary>
    public SignedMessage Ask(TimeSpan now)
    {
        Timestamp++;
        _key = string.Create(CultureInfo.InvariantCulture, $"k{dice.Below(settings.Keys)}");
        _written = dice.Chance(0.5) ? string.Create(CultureInfo.InvariantCulture, $"{Id}/{Timestamp}") : null;
        _invoked = now;
        KeyValueOperation operation = _written is null
            ? new KeyValueOperation.Get(_key)
            : new KeyValueOperation.Put(_key, Bytes.Of(Encoding.UTF8.GetBytes(Pad(_written))));
        return Request = SignedMessage.Sign(new Request(Id, Timestamp, operation.Encode()), signer);
    }

    /// <summary>Checks the result of the pending request, and returns the operation for the history.</summary>
    public Operation Answer(Bytes result, TimeSpan now)
    {
        Request = null;
        var answer = KeyValueResult.TryDecode(result.Span);
        ViolationException.Unless(
            answer?.Status == KeyValueStatus.Stored == _written is not null && answer is not null, "I3",
            $"{Id} received {answer?.Status} for its request {Timestamp}");
        var read = answer!.Value.Status == KeyValueStatus.Found
            ? Encoding.UTF8.GetString(answer.Value.Value.Span).TrimEnd(Padding)
            : null;
        ViolationException.Unless(
            read is null || Pad(read).Length == answer.Value.Value.Length, "I3",
            $"{Id} received only a part of {read}");
        return new(_key, _written is not null, _written ?? read, _invoked, now);
    }

    private string Pad(string value) => value.PadRight(settings.ValueBytes, Padding);

    /// <summary>Returns the pending operation, or null if there is none.</summary>
    public Operation? Unanswered() =>
        Request is null ? null : new Operation(_key, _written is not null, _written, _invoked, null);
}

/// <summary>Decides when a client sends its next request: soon while clients are busy, otherwise later.</summary>
internal sealed class ClientPace(ClientSettings settings, Dice dice)
{
    private int _next;

    /// <summary>
    /// Returns the time of the next request for a client that was answered at <paramref name="now"/>. The argument must
    /// not decrease between calls.
    /// </summary>
    public TimeSpan NextAsk(TimeSpan now)
    {
        var busy = settings.Busy;
        while (_next < busy.Count && busy[_next].To <= now)
            _next++;
        if (_next == busy.Count)
            return now + UpTo(settings.Rest);
        if (busy[_next].From <= now)
            return now + UpTo(settings.Think);
        var (rested, begins) = (now + UpTo(settings.Rest), busy[_next].From);
        return rested < begins ? rested : begins + UpTo(settings.Think);
    }

    private TimeSpan UpTo(TimeSpan average) => dice.Between(TimeSpan.Zero, average * 2);
}
