using System.Diagnostics;

namespace CretoAkka.Diagnostics;

/// <summary>The current activity of a flow, saved so that it can be made current again.</summary>
internal sealed record AmbientActivity(Activity Activity, ExecutionContext? Flow)
{
    /// <summary>Saves the current activity. Returns null if there is none.</summary>
    public static AmbientActivity? Capture() =>
        Activity.Current is { } current ? new(current, ExecutionContext.Capture()) : null;

    /// <remarks>.NET refuses to make a stopped activity current. Only its execution context brings it back.</remarks>
    public static void Restore(AmbientActivity? saved)
    {
        if (saved is not { Activity.IsStopped: true })
            Activity.Current = saved?.Activity;
        if (saved is null || Activity.Current == saved.Activity)
            return;
        if (saved.Flow is null)
            Activity.Current = null;
        else
            ExecutionContext.Restore(saved.Flow);
    }
}
