using Akka.Event;
using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration;

/// <summary>
/// Polls the contents of files, and calls a function once they have changed and then stopped changing. Thread-safe.
/// </summary>
/// <remarks>
/// File system events are not used, because they miss a changed symbolic link or a replaced folder, and do not work on
/// many network file systems.
/// </remarks>
internal sealed class FileWatch : IDisposable
{
    private const int ChecksPerRetry = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly ILoggingAdapter _log;
    private readonly Action _onChange;
    private readonly ITimer _timer;
    private volatile SourceFile[] _files = [];
    private volatile string _refused = "";

    // Only the timer callback uses these fields. It never overlaps itself: the timer restarts after each check.
    private SourceFile[] _seen = [];
    private int _steadyChecks;

    /// <summary>Creates a watch without files.</summary>
    /// <param name="log">Receives the reasons why changes are refused.</param>
    /// <param name="onChange">
    /// Called when the files may have changed. The callback may run on any thread, without an actual change, and once
    /// more after <see cref="Dispose"/>. It must not throw an exception.
    /// </param>
    /// <param name="time">Provides the timer.</param>
    public FileWatch(ILoggingAdapter log, Action onChange, TimeProvider time)
    {
        (_log, _onChange) = (log, onChange);
        _timer = time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Watches these files, and no others.</summary>
    /// <param name="files">The files of a configuration that was just read.</param>
    /// <exception cref="CretoConfigurationException">
    /// One of the files has become empty. The watched files stay as they were.
    /// </exception>
    public void Watch(IReadOnlyCollection<SourceFile> files)
    {
        SourceFile.RefuseEmptied(_files, files);
        if (Interlocked.Exchange(ref _files, [.. files]).Length == 0 && files.Count > 0)
            _timer.Change(Interval, Timeout.InfiniteTimeSpan);
    }

    /// <summary>
    /// Logs that changed settings were refused, once for each change. From then on, the change callback runs every
    /// second until the settings are accepted. Waiting for a watched file to change would not be enough: the fix may be
    /// made in a newly included file, which is not watched yet.
    /// </summary>
    /// <param name="problems">The problems, or an empty string if the settings were accepted.</param>
    public void Refuse(string problems)
    {
        if (problems.Length == 0)
        {
            _refused = "";
            return;
        }
        var files = _files;
        var now = Array.ConvertAll(files, file => file.ReadAgain());
        var changed = now.Except(files).ToList();
        if (changed.Count > 0 && changed.TrueForAll(file => file.IsEmpty))
            AwaitContent($"{changed[0].Path} {SourceFile.Emptied}");
        // Compare the file contents too, because two different changes may be refused for the same reason.
        else if (IsNewRefusal(string.Join('\n', now.Select(file => file.Text).Prepend(problems))))
            _log.Error("The changed settings are refused, and the settings in force stay: {Problems}", problems);
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    // This is not an error: the file may be half written.
    private void AwaitContent(string reason)
    {
        if (IsNewRefusal(reason))
            _log.Warning("The settings in force stay: {Reason}", reason);
    }

    private bool IsNewRefusal(string refusal) => Interlocked.Exchange(ref _refused, refusal) != refusal;

    // Editors write a file in several steps, so a change counts only when the next check reads the same content.
    private void Check()
    {
        SourceFile[] now = [.. _files.Select(file => file.ReadAgain())];
        _steadyChecks = now.SequenceEqual(_seen) ? _steadyChecks + 1 : 0;
        _seen = now;
        if (_steadyChecks == 1 || (_refused.Length > 0 && _steadyChecks % ChecksPerRetry == 1))
            _onChange();
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);
    }
}
