using CretoAkka.Configuration;
using CretoAkka.Dashboard.Feeds;

namespace CretoAkka.Dashboard;

/// <summary>Options of the live page. An option that is not set gets its value from the host's services.</summary>
public sealed class CircuitDashboardOptions
{
    /// <summary>
    /// Returns the circuits to show, or null while the node is down. For null, the page shows the node as down. The
    /// function is called often and from several threads. Default: the host's <see cref="PeerCircuits"/> service, or
    /// the circuits of its <c>ActorSystem</c>.
    /// </summary>
    public Func<PeerCircuits?>? Circuits { get; set; }

    /// <summary>The node name to show while the node is down. Default: the name that the node last had.</summary>
    public string? Node { get; set; }

    /// <summary>
    /// The settings of the page, such as whether it may run commands and which nodes it shows. Default:
    /// <see cref="CretoSettings.Dashboard"/> of the circuits.
    /// </summary>
    public DashboardSettings? Settings { get; set; }

    /// <summary>
    /// Additional commands that the application offers on the page, or null for no commands. They are shown and run
    /// only if <see cref="DashboardSettings.AllowControl"/> is true.
    /// </summary>
    public DashboardPanel? Panel { get; set; }

    /// <summary>The path at which the page is mapped.</summary>
    internal string PagePath { get; init; } = "/";

    /// <summary>The readiness of the host, or null if the host has no health checks.</summary>
    internal Readiness? Readiness { get; init; }
}

/// <summary>A group of buttons that run commands of the application. Immutable.</summary>
/// <param name="Title">The title above the buttons.</param>
/// <param name="Acts">The buttons, in display order. Buttons with the same target are grouped.</param>
public sealed record DashboardPanel(string Title, IReadOnlyList<DashboardAct> Acts);

/// <summary>A button that runs a command of the application.</summary>
/// <param name="Target">The name of what the command acts on, such as the name of a node.</param>
/// <param name="Name">The name of the command, in one or two words.</param>
/// <param name="Run">
/// Runs the command and returns its result as a sentence for the operator. To refuse the command, throw an
/// <see cref="InvalidOperationException"/> whose message gives the reason.
/// </param>
public sealed record DashboardAct(string Target, string Name, Func<CancellationToken, Task<string>> Run);
