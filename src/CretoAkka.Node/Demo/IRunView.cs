namespace CretoAkka.Node.Demo;

/// <summary>Displays the progress of a run. Thread-safe.</summary>
internal interface IRunView
{
    /// <summary>Reports a step of the tour or the run.</summary>
    void Step(string line);

    /// <summary>Reports a circuit or quorum event.</summary>
    void Changed(string observer, object happened);

    /// <summary>Stops the output, because any later events are caused by the shutdown of the nodes.</summary>
    void End();

    /// <summary>Shows snapshots until it is cancelled.</summary>
    Task ShowAsync(Func<Task<RunSnapshot>> snapshot, CancellationToken cancellation);
}
