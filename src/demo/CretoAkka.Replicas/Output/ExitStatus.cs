namespace CretoAkka.Replicas.Output;

/// <summary>The exit codes of the commands, as documented in <c>docs/monitoring.md</c>.</summary>
internal static class ExitStatus
{
    /// <summary>The command completed, or a long-running command was stopped with Ctrl-C.</summary>
    public const int Done = 0;

    /// <summary>The command ran but failed, for example because a node refused it or a rule was violated.</summary>
    public const int Failed = 1;

    /// <summary>The command line or the settings are invalid. Nothing was started.</summary>
    public const int Misuse = 2;

    /// <summary>The help text for the exit codes.</summary>
    public const string Help =
        "Exit status: 0 done; 1 it ran, and the result is bad; 2 wrong command line or settings, nothing was started.";
}
