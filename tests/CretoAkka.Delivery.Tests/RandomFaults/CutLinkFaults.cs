namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>
/// Cuts the link between a and b permanently, in one direction or both, sometimes after it has flapped. Then one of the
/// two relay nodes dies, hangs or turns Byzantine. A Byzantine relay never recovers.
/// </summary>
internal sealed class CutLinkFaults(Group group, Random random) : IFaults
{
    private const int FirstCut = 30;
    private const int LastCut = 200;

    private readonly (string From, string To)[] _cut = random.Next(3) switch
    {
        0 => [("a", "b")],
        1 => [("b", "a")],
        _ => [("a", "b"), ("b", "a")],
    };

    private readonly int _flapEvery = random.Next(2) == 0 ? int.MaxValue : random.Next(3, 60);
    private readonly int _carrierFailsAt = random.Next(50, 180);
    private bool _isCut;

    public int Count { get; private set; }

    public string? Killed { get; private set; }

    public void Step(int tick)
    {
        if (tick is FirstCut or LastCut)
            Cut(true);
        else if (tick is > FirstCut and < LastCut && tick % _flapEvery == 0)
            Cut(!_isCut);
        if (tick == _carrierFailsAt)
            Break(group["a"].GetPeers().Single(peer => peer.Peer == "b").Via?.Value ?? "c");
    }

    private void Cut(bool isCut)
    {
        (_isCut, Count) = (isCut, Count + (isCut && !_isCut ? 1 : 0));
        foreach (var (from, to) in _cut)
            group.Cut(from, to, isCut);
    }

    private void Break(string carrier)
    {
        Count++;
        var (node, kind) = (group.Network.Nodes[carrier], random.Next(group.Scenario.OwnConnections ? 5 : 2));
        if (kind >= 2)
        {
            group.Pipe(carrier, "a").Lie = group.Pipe(carrier, "b").Lie =
                frame => IsHop(frame) ? Lie(frame, kind) : frame;
            return;
        }
        (node.IsPaused, Killed) = (true, kind == 0 ? carrier : null);
        group.After(TimeSpan.FromMilliseconds(random.Next(500, 6000)), () =>
        {
            node.IsPaused = false;
            if (Killed is not null)
                group.Restart(carrier);
        });
    }

    // A frame begins with its manifest, after one byte for the manifest's length.
    private static bool IsHop(byte[] frame) => frame[1] == 'D';

    private byte[]? Lie(byte[] hop, int kind)
    {
        if (hop.Length < 400)
            return hop; // A ping, an acknowledgement, or another small frame.
        if (kind == 2 || !group.Scenario.HasKeys)
            return kind == 3 && random.Next(2) == 0 ? hop : null;
        hop[^30] ^= (byte)random.Next(kind == 3 ? 0 : 1, 2);
        return hop;
    }
}
