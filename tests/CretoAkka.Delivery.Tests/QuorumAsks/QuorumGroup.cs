using Akka.Actor;
using CretoAkka.Authentication;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>
/// Five members, a to e. Node a asks, and each of the others is 1 ms further away than the one before.
/// </summary>
public abstract class QuorumGroup : TwoNodes
{
    public const string Members = "creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1, d = 1, e = 1 } }";

    private readonly Dictionary<string, (byte[] PrivateKey, byte[] PublicKey)> _pairs = [];

    /// <summary>The members that got a request, in that order.</summary>
    protected List<string> Asked { get; } = [];

    /// <summary>What a member does instead of answering with 1.</summary>
    protected Dictionary<string, Action<IActorContext>> Behaviours { get; } = [];

    protected Dictionary<string, Ed25519PeerAuthenticator> Keys { get; } = [];

    protected static string Names(IReadOnlyDictionary<PeerId, int> replies) =>
        string.Concat(replies.Keys.Select(name => name.Value).Order(StringComparer.Ordinal));

    protected void UseKeys()
    {
        foreach (var name in "abcde")
            CreateKey($"{name}");
        Network.Authenticators = name => Keys[name] =
            new(_pairs[name].PrivateKey, _pairs.ToDictionary(pair => (PeerId)pair.Key, pair => pair.Value.PublicKey));
    }

    /// <summary>Gives the next process of a member a new key, and returns its public half.</summary>
    protected byte[] CreateKey(string name) => (_pairs[name] = Ed25519PeerAuthenticator.CreateKeyPair()).PublicKey;

    protected void StartGroup(string hocon = "", bool addsSelf = true)
    {
        foreach (var name in "abcde")
            StartMember($"{name}", hocon);
        if (addsSelf)
            A.Circuits.AddPeer("a", A.Replica);
        Pass(1);
    }

    protected void StartMember(string name, string hocon = "")
    {
        Network.Start(name, hocon: $"{Members}\n{hocon}", replica: _ => Act.On((_, context) =>
        {
            Asked.Add(name);
            Behaviours.GetValueOrDefault(name, Answer(1))(context);
        }));
        if (name != "a")
            Network.Wire("a", name).Latency = Network.Wire(name, "a").Latency = Ms(name[0] - 'a');
        Network.Introduce();
    }

    protected static Action<IActorContext> Answer(params object[] replies) =>
        context => Array.ForEach(replies, reply => context.Sender.Tell(reply, context.Self));

    protected static Action<IActorContext> AnswerAfter(int milliseconds) =>
        context => context.System.Scheduler.ScheduleTellOnce(milliseconds, context.Sender, 1, context.Self);

    protected Task<IReadOnlyDictionary<PeerId, int>> Begin(AskQuorumOptions<int>? options = null) =>
        A.Circuits.AskQuorum("request", options);

    /// <summary>Returns the members of the quorum, which must come within a time.</summary>
    protected string Quorum(AskQuorumOptions<int>? options = null, double seconds = 0.02) =>
        Names(End(Begin(options), seconds));

    protected NoQuorumException Failure(AskQuorumOptions<int>? options = null, double seconds = 0.02) =>
        Assert.Throws<NoQuorumException>(() => End(Begin(options), seconds));

    protected T End<T>(Task<T> call, double seconds = 0.02)
    {
        Pass(seconds);
        Assert.True(call.IsCompleted, "The call still waits.");
        return call.GetAwaiter().GetResult();
    }
}
