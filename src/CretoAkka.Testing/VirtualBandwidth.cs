namespace CretoAkka.Testing;

/// <summary>
/// The bandwidth that all wires into or out of one node share. Get it from <see cref="VirtualNetwork.WiresTo"/> or
/// <see cref="VirtualNetwork.WiresFrom"/>.
/// </summary>
public sealed class VirtualBandwidth
{
    private TimeSpan _freeAt;

    internal VirtualBandwidth()
    {
    }

    /// <summary>How many bytes pass in a second. The wires take turns. Default: null, for no limit.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not positive.</exception>
    public long? BytesPerSecond
    {
        get;
        set => field = value <= 0
            ? throw new ArgumentOutOfRangeException(nameof(value), value, "It must be positive. Null means no limit.")
            : value;
    }

    /// <summary>Reserves the bandwidth for some bytes, and returns when they will have passed.</summary>
    internal TimeSpan Reserve(int bytes, TimeSpan start) => BytesPerSecond is { } rate
        ? _freeAt = (_freeAt > start ? _freeAt : start) + TimeSpan.FromSeconds((double)bytes / rate)
        : start;
}
