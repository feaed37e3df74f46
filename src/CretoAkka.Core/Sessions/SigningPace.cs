namespace CretoAkka.Core.Sessions;

/// <summary>
/// Lets a slow signer rest between the hellos of one session, or between the answers to them. Not thread-safe.
/// </summary>
/// <remarks>
/// Hellos are repeated until one is answered in time. If each repetition got a signature, they would queue up at a slow
/// hardware module, and none would be in time. The time of a signature includes that queue, so the rest grows with it.
/// </remarks>
internal struct SigningPace
{
    private const int RestPerSignature = 3;

    // A key in memory is never this slow, so it signs every hello.
    private static readonly TimeSpan MinSlowSignature = TimeSpan.FromMilliseconds(50);

    // A pause of the whole process looks like a slow signature too.
    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(10);

    private (ulong Nonce, TimeSpan Until) _rest;

    /// <summary>Returns whether a hello of a session is left out, as if the network had lost it.</summary>
    public readonly bool Skips(ulong nonce, TimeSpan now) => nonce == _rest.Nonce && now < _rest.Until;

    public void OnSigned(ulong nonce, TimeSpan began, TimeSpan ended)
    {
        if (ended - began >= MinSlowSignature)
            _rest = (nonce, ended + Times.Min(RestPerSignature * (ended - began), MaxRest));
    }
}
