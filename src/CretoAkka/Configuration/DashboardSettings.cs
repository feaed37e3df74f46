using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using CretoAkka.Configuration.Values;
using CretoAkka.Core;

namespace CretoAkka.Configuration;

/// <summary>Settings of the dashboard. Section <c>creto.dashboard</c>. Immutable.</summary>
public sealed record DashboardSettings
{
    /// <summary>The default: the dashboard shows only this node, and allows no changes.</summary>
    public static readonly DashboardSettings ReadOnly = new() { AllowControl = false, Token = "", Nodes = [] };

    private readonly TextList _nodes;

    /// <summary>
    /// Whether a client with the <see cref="Token"/> may force, reset and release circuits over HTTP. Key
    /// <c>allow-control</c>.
    /// </summary>
    [Setting("allow-control")]
    public required bool AllowControl { get; init; }

    /// <summary>
    /// The token that a control request must carry, and that also reads the dashboard: 16 to 256 visible ASCII
    /// characters. It may be empty if <see cref="AllowControl"/> is false. Logs, reports and <c>ToString</c> never show
    /// the token. Key <c>token</c>.
    /// </summary>
    [Setting("token", Kind = typeof(Secret))]
    public required string Token { get; init; }

    /// <summary>
    /// The HTTP addresses of the nodes that the dashboard shows, including this node, such as <c>http://host:port</c>.
    /// At most 64. Key <c>nodes</c>.
    /// </summary>
    [Setting("nodes", Kind = typeof(NodeAddresses))]
    public required ImmutableArray<string> Nodes { get => _nodes.Items; init => _nodes = new(value); }

    /// <summary>
    /// The location of your team's copy of the runbook. The dashboard and the command-line tool link to it for each
    /// problem that they report. Key <c>runbook</c>.
    /// </summary>
    [Setting("runbook", max: 1024)]
    public string Runbook { get; init; } = "docs/runbook.md";

    /// <summary>The <see cref="Nodes"/> as a browser writes them: in lower case, and without a default port.</summary>
    internal IEnumerable<string> Origins => Nodes.Select(node => new Uri(node).GetLeftPart(UriPartial.Authority));

    // ToString must not print the token, which is a secret.
    private bool PrintMembers(StringBuilder text)
    {
        text.Append(
            CultureInfo.InvariantCulture,
            $"AllowControl = {AllowControl}, Nodes = [{string.Join(", ", Nodes.IsDefault ? [] : Nodes)}], ")
            .Append(CultureInfo.InvariantCulture, $"Runbook = {Runbook}");
        return true;
    }
}
