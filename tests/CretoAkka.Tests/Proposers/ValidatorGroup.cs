using Akka.Actor;
using CretoAkka.Authentication;
using Recipes;

namespace CretoAkka.Tests.Proposers;

/// <summary>Four validators on a seeded virtual network, with a delay of 10 ms between any two.</summary>
internal sealed class ValidatorGroup : IDisposable
{
    public static readonly string[] Names = ["a", "b", "c", "d"];

    private readonly Skipping _skipping;
    private readonly (string Name, string Victim)? _liar;
    private readonly TimeSpan _blockInterval;
    private readonly SortedDictionary<long, RoundStarted> _decided = [];
    private readonly List<(string By, RoundStarted Round)> _skips = [];

    public ValidatorGroup(
        Skipping skipping, (string Name, string Victim)? liar = null, string detours = "on", bool isFast = false)
    {
        (_skipping, _liar, _blockInterval) = (skipping, liar, Ms(isFast ? 10 : 200));
        var keys = Names.ToDictionary(name => (PeerId)name, _ => Ed25519PeerAuthenticator.CreateKeyPair());
        var publicKeys = keys.ToDictionary(key => key.Key, key => key.Value.PublicKey);
        Network = new()
        {
            Seed = 1,
            Hocon = $$"""creto { quorum.members { a = 1, b = 1, c = 1, d = 1 }, session.detours = {{detours}} }""",
            Authenticators = name => new Ed25519PeerAuthenticator(keys[name].PrivateKey, publicKeys),
        };
        foreach (var (from, to) in Names.SelectMany(from => Names.Select(to => (from, to))))
            Network.Wire(from, to).Latency = Ms(10);
        Array.ForEach(Names, Start);
        Network.Pass(Seconds(3));
    }

    public VirtualNetwork Network { get; }

    public void Dispose() => Network.Dispose();

    public void Start(string name)
    {
        var node = Network.Start(name, replica: PropsOf);
        if (!_skipping.HasFlag(Skipping.Advice))
            return;
        node.Circuits.RegisterMessage<Vote>();
        foreach (var peer in Names.Where(peer => peer != name))
            node.Circuits.AddPeer(peer, VirtualNode.AddressOf(peer));
    }

    public void Cut(string first, string second) =>
        Network.Wire(first, second).IsCut = Network.Wire(second, first).IsCut = true;

    /// <summary>Lets time pass, and returns what the group has done meanwhile.</summary>
    public Period Run(double seconds, Action? each = null)
    {
        var (decided, skips) = (_decided.Count, _skips.Count);
        Network.Pass(Seconds(seconds), each);
        return new([.. _decided.Values.Skip(decided)], _skips[skips..]);
    }

    private Props PropsOf(VirtualNode node)
    {
        var usesCircuits = _skipping.HasFlag(Skipping.Advice);
        var setup = new ValidatorSetup(
            node.Name,
            Names,
            usesCircuits
                ? (to, vote) => node.Circuits.Send(to, vote)
                : (to, vote) => node.Send(to, vote, node.Replica),
            round => _decided.TryAdd(round.Height, round),
            round => _skips.Add((node.Name, round)))
        {
            Circuits = usesCircuits ? node.Circuits : null,
            BlockInterval = _blockInterval,
            SkipsLateVoters = _skipping.HasFlag(Skipping.OwnRule),
            Victim = _liar?.Name == node.Name ? _liar?.Victim : null,
        };
        return Props.Create(() => new Validator(setup));
    }

    /// <param name="Blocks">The rounds in which blocks were decided.</param>
    /// <param name="Skips">The rounds whose proposer a node has skipped.</param>
    internal sealed record Period(List<RoundStarted> Blocks, List<(string By, RoundStarted Round)> Skips)
    {
        /// <summary>Returns how often a member had the first turn of a height, and how often its block won.</summary>
        public (int Had, int Won) TurnsOf(string member)
        {
            var turns = Blocks.FindAll(block => Names[block.Height % Names.Length] == member);
            return (turns.Count, turns.Count(block => block.Round == 0));
        }
    }
}

/// <summary>How a group passes over a proposer before its timer ends. Without advice, it sends plain Tells.</summary>
[Flags]
internal enum Skipping
{
    None = 0,
    OwnRule = 1,
    Advice = 2,
}
