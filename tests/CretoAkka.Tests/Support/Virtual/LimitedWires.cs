using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Support.Virtual;

internal static class LimitedWires
{
    /// <summary>Gives a wire a bandwidth, so that each message waits behind the payloads before it.</summary>
    public static void Limit(this VirtualNetwork network, string from, string to, double bytesPerSecond)
    {
        var (wire, freeAt) = (network.Wire(from, to), TimeSpan.Zero);
        wire.Delay = message =>
        {
            var bytes = (message as Frame)?.Payloads.Sum(payload => payload.Bytes) ?? 0;
            freeAt = (freeAt > network.Now ? freeAt : network.Now) + TimeSpan.FromSeconds(bytes / bytesPerSecond);
            return freeAt - network.Now + wire.Latency;
        };
    }
}
