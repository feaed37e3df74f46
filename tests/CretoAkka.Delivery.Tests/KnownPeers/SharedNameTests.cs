using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.KnownPeers;

/// <summary>Pods that all have the name web send requests to the node b, which has not added them.</summary>
[Trait("Rule", "peers")]
public sealed class SharedNameTests : TwoNodes
{
    private readonly List<VirtualNode> _pods = [];
    private readonly List<(string Request, string? Peer)> _requests = [];
    private readonly Dictionary<VirtualNode, List<object>> _sent = [];

    public SharedNameTests() => Network.Start("b", replica: _ => Act.On((message, context) =>
    {
        _requests.Add(((string)message, PeerCircuits.PeerOf(context.Sender)?.Value));
        context.Sender.Tell(message, context.Self);
    }));

    [Theory]
    [InlineData(3)]
    [InlineData(12)]
    public void Each_pod_gets_its_own_replies_once_although_acknowledgements_are_lost(int pods)
    {
        for (var i = 0; i < pods; i++)
            StartPod();
        var step = 0;

        Pass(2, () =>
        {
            _pods.ForEach(pod => Network.Wire("b", pod.Name).IsCut = ++step % 7 == 0);
            _pods.ForEach(Request);
        });
        _pods.ForEach(pod => Network.Wire("b", pod.Name).IsCut = false);
        Pass(10);

        Assert.All(_pods, pod => Assert.Equal(_sent[pod], pod.Received.Messages));
        Assert.Equal(pods, _requests.Select(request => request.Peer).Distinct().Count());
    }

    [Fact]
    public void A_silent_pod_keeps_its_name_and_is_served_when_it_goes_on()
    {
        StartPod();
        Pass(1, () => Request(_pods[0]));
        Pass(1);
        _pods[0].IsPaused = true;
        Pass(10);

        StartPod();
        Pass(1, () => Request(_pods[1]));
        _pods[0].IsPaused = false;
        Pass(5, () => _pods.ForEach(Request));
        Pass(10);

        Assert.All(_pods, pod => Assert.Equal(_sent[pod], pod.Received.Messages));
        Assert.All(_requests.Where(one => _sent[_pods[0]].Contains(one.Request)), one => Assert.Equal("web", one.Peer));
    }

    [Fact]
    public void A_pod_that_restarts_at_another_address_at_once_keeps_its_name()
    {
        for (var start = 0; start < 3; start++)
        {
            StartPod();
            Pass(1, () => Request(_pods[^1]));
            _pods[^1].Kill();
            Pass(0.1);
        }

        Assert.Equal(["web"], _requests.Select(request => request.Peer).Distinct());
        Assert.All(_pods, pod => Assert.NotEmpty(pod.Received.Messages));
    }

    private void StartPod()
    {
        _pods.Add(Network.Start($"pod-{_pods.Count}", hocon: "creto.node = web"));
        _pods[^1].Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        _sent[_pods[^1]] = [];
    }

    private void Request(VirtualNode pod)
    {
        _sent[pod].Add($"{pod.Name} {_sent[pod].Count}");
        pod.Circuits.GetActor("b").Tell(_sent[pod][^1], pod.Replica);
    }
}
