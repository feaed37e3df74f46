using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration.Keys;

/// <summary>
/// Checks that this node is a member. This check needs the actor system, because a node without a configured name uses
/// the name of its actor system.
/// </summary>
internal static class MembersCheck
{
    /// <summary>Refuses a membership that does not include this node, unless it is a learner.</summary>
    /// <param name="settings">The settings of the node.</param>
    /// <param name="node">The name of the node.</param>
    /// <param name="origin">The origin of the settings.</param>
    /// <exception cref="CretoConfigurationException">
    /// Members are declared, and this node is not one of them.
    /// </exception>
    public static void Check(CretoSettings settings, string node, ConfigurationOrigin origin)
    {
        var members = settings.Quorum.Members;
        if (members.IsEmpty || members.ContainsKey(node) || settings.Quorum.Learner)
            return;
        var key = $"{CretoKeys.Root}.{CretoKeys.Members}";
        var names = members.Keys.Select(member => member.Value).Order(StringComparer.Ordinal);
        var why = settings.Node.Length > 0
            ? $"which is {CretoKeys.Root}.{CretoKeys.Node}"
            : $"the actor system's name, because {CretoKeys.Root}.{CretoKeys.Node} is empty";
        throw new CretoConfigurationException(ConfigurationProblem.OfValue(
            origin, key, string.Join(", ", names),
            $"this node among them, {HoconText.Value(node)}, {why}{SettingRules.OrLearner}"));
    }
}
