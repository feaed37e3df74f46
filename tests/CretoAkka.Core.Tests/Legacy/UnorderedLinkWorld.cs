using CretoAkka.Core.Sessions;
using CretoAkka.Core.Tests.Links;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>A link of wire version 3, whose acknowledgements a test writes by hand.</summary>
public abstract class UnorderedLinkWorld(int windowMessages = 2048, int windowBytes = 128 * 1024)
    : LinkWorld(new UnorderedPeer(), windowMessages, windowBytes)
{
    /// <summary>The highest sequence number that was sent.</summary>
    protected long Highest => Frames.SelectMany(frame => frame.Messages).Select(m => m.Number).DefaultIfEmpty().Max();

    /// <summary>
    /// Acknowledges the last marker, and all sequence numbers up to the highest except the missing ones.
    /// </summary>
    protected AckVerdict Acknowledge(long highest, long process = Process, params ReadOnlySpan<NumberRange> missing) =>
        Take(new(Link.Nonce, process, Frames.Max(frame => frame.Marker), highest, [.. missing], []));
}
