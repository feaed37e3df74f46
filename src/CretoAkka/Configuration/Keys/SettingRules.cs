using CretoAkka.Configuration.Hocon;
using CretoAkka.Core.Latency;

namespace CretoAkka.Configuration.Keys;

/// <summary>Checks the rules between keys, such as that a minimum does not exceed its maximum.</summary>
/// <param name="members">The declared members.</param>
/// <param name="problems">Receives the errors.</param>
internal sealed class SettingRules(Dictionary<PeerId, long> members, ProblemList problems)
{
    public const string OrLearner = "; or creto.quorum.learner = on if this node has no vote";

    private const string Circuit = $"{CretoKeys.Circuits}.";
    private const string Adaptive = $"{Circuit}adaptive-timeout.";
    private const string BaseTimeout = $"{Adaptive}base-timeout";
    private const string QueueBytes = $"{Circuit}fallback.max-queue-bytes";
    private const string MaxWindow = "session.window.max-bytes";

    public void Check(SettingValues node, Dictionary<PeerId, SettingValues> peers)
    {
        foreach (var values in peers.Values.Prepend(node))
            CheckOrder(values);
        CheckAddresses(peers);
        if (node[$"{Circuit}max-peers"] is int maxPeers && peers.Count > maxPeers)
            Refuse($"{Circuit}max-peers", $"at least {peers.Count}, the number of peers that are configured");
        // A node without a name uses the name of its actor system, which MembersCheck checks later.
        if (node[CretoKeys.Node] is string { Length: > 0 } name && node["quorum.learner"] is false
            && members.Count > 0 && !members.ContainsKey(name))
            Refuse(CretoKeys.Node, $"the name of a member, one of creto.quorum.members{OrLearner}");
        if (node["dashboard.allow-control"] is true && node[CretoKeys.Token] is "")
            Refuse(CretoKeys.Token, $"a secret text, because creto.dashboard.allow-control is on");

        void Refuse(string id, FormattableString expected) =>
            problems.Add(node.ById[id].Refused(FormattableString.Invariant(expected)));
    }

    /// <summary>Checks the pairs of keys that must be in order. A pair is skipped if a value is missing.</summary>
    public void CheckOrder(SettingValues values)
    {
        Order($"{Adaptive}min-timeout", $"{Adaptive}max-timeout");
        Order($"{Adaptive}min-timeout", BaseTimeout);
        Order(BaseTimeout, $"{Adaptive}max-timeout");
        Order($"{Adaptive}min-samples", $"{Adaptive}max-samples");
        Order($"{Circuit}failure-rate.min-outcomes", $"{Circuit}failure-rate.window");
        Order($"{Circuit}slow-calls.min-outcomes", $"{Circuit}slow-calls.window");
        if (values[$"{Circuit}backoff.factor"] is > 1.0)
            Order($"{Circuit}timeout", $"{Circuit}backoff.max");
        // The acknowledgement timeout lies between these two values.
        if (values[CretoKeys.HasSession] is true && values[$"{Adaptive}enabled"] is true)
            Order("session.min-timeout", $"{Adaptive}max-timeout");
        // A file may state the usual 64 MiB beside a smaller total. The total then applies.
        if (values[QueueBytes] is not QueueSizes.DefaultBytes)
            Order(QueueBytes, $"{Circuit}fallback.max-total-bytes");
        // A profile may state the usual maximum. A larger window of the user's then stays as it is.
        if (values[MaxWindow] is not (0L or (long)SessionSettings.UsualMaxWindow))
            Order("session.window.bytes", MaxWindow);
        // An idle member is heard only once per keep-alive, so a shorter window would count it as silent.
        if (members.Count > 0)
            Order("session.keep-alive", "quorum.local-isolation-window");

        void Order(string low, string high) => CheckOrder(InForce(values, low), InForce(values, high));
    }

    private static SettingValue? InForce(SettingValues values, string id) => values.ById.GetValueOrDefault(id) switch
    {
        { Value: null } auto when id == BaseTimeout => auto with { Value = AdaptiveTimeoutPolicy.Default.BaseTimeout },
        var value => value,
    };

    // Blames the value that the user set, not the default that it conflicts with.
    private void CheckOrder(SettingValue? low, SettingValue? high)
    {
        if (low?.Value is not IComparable value || high?.Value is null || value.CompareTo(high.Value) <= 0)
            return;
        problems.Add(CretoConfiguration.IsReference(low.Origin) && !CretoConfiguration.IsReference(high.Origin)
            ? high.Refused($"at least {low.Text}, which is {low.FullKey} ({low.Origin})")
            : low.Refused($"at most {high.Text}, which is {high.FullKey} ({high.Origin})"));
    }

    // One actor would get the messages of several peers, and count for all of them. Host names ignore case.
    private void CheckAddresses(Dictionary<PeerId, SettingValues> peers)
    {
        var owners = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (peer, values) in peers.OrderBy(peer => peer.Key.Value, StringComparer.Ordinal))
        {
            if (values[CretoKeys.Address] is string address && !owners.TryAdd(address, peer.Value))
                problems.Add(values.ById[CretoKeys.Address].Refused(
                    $"an address of its own: {HoconText.Value(owners[address])} already has this one"));
        }
    }
}
