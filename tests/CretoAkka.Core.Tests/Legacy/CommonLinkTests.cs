using CretoAkka.Core.Tests.Links;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>Runs the tests that hold for every wire version against a peer of wire version 3.</summary>
public static class CommonLinkTests
{
    public sealed class FullFrame() : FullFrameTests(new UnorderedPeer());

    public sealed class GrowingFrame() : GrowingFrameTests(new UnorderedPeer());

    public sealed class Trace() : LinkTraceTests(new UnorderedPeer());

    public sealed class LongestInterval() : LongestIntervalTests(new UnorderedPeer());

    public sealed class OtherMembers() : OtherMembersTests(new UnorderedPeer());

    public sealed class Outbound() : OutboundLinkTests(new UnorderedPeer());

    public sealed class Penalty() : PenaltyTests(new UnorderedPeer());

    public sealed class Reconnection() : ReconnectionTests(new UnorderedPeer());

    public sealed class SmallWindow() : SmallWindowTests(new UnorderedPeer());
}
