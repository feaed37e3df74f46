using System.Diagnostics;

namespace CretoAkka.Diagnostics;

/// <summary>The current activity of a flow, saved so that it can be made current again.</summary>
internal readonly struct AmbientActivity(Activity? activity, ExecutionContext? flow)
{
    public Activity? Activity => activity;

    public static AmbientActivity Capture() => new(Activity.Current, ExecutionContext.Capture());

    /// <remarks>.NET refuses to make a stopped activity current. Only its execution context brings it back.</remarks>
    public void Restore()
    {
        if (activity is not { IsStopped: true })
            Activity.Current = activity;
        if (Activity.Current == activity)
            return;
        if (flow is null)
            Activity.Current = null;
        else
            ExecutionContext.Restore(flow);
    }
}
