namespace CretoAkka.Sockets;

/// <summary>A value that follows its source, and keeps its last good state while the source is unusable.</summary>
/// <remarks>
/// The source is read for each use. File watchers and modification times miss a link that is swapped. Thread-safe.
/// </remarks>
/// <typeparam name="T">The type of the value.</typeparam>
internal sealed class Renewable<T>
{
    private readonly Lock _lock = new();
    private readonly Func<Snapshot<T>> _read;
    private readonly Action<Exception> _onFailure;
    private byte[] _content;
    private T _value;
    private string? _failure;

    /// <summary>Reads the first value, and throws if that fails.</summary>
    /// <param name="read">Reads the source.</param>
    /// <param name="onFailure">Called once for each later failure.</param>
    public Renewable(Func<Snapshot<T>> read, Action<Exception> onFailure)
    {
        var first = read();
        (_read, _onFailure, _content, _value) = (read, onFailure, first.Content, first.Parse());
    }

    /// <summary>Gets the current value and its successor, and throws to refuse the successor for now.</summary>
    public Action<T, T>? CheckRenewal { get; set; }

    public T Get()
    {
        lock (_lock)
        {
            try
            {
                var (content, parse) = _read();
                if (!content.AsSpan().SequenceEqual(_content))
                {
                    var next = parse();
                    CheckRenewal?.Invoke(_value, next);
                    (_value, _content) = (next, content);
                }
                _failure = null;
            }
            catch (Exception e)
            {
                if (e.Message != _failure)
                    _onFailure(e);
                _failure = e.Message;
            }
            return _value;
        }
    }
}

/// <summary>The content of a source at one moment, and the costly step that makes a value of it.</summary>
internal readonly record struct Snapshot<T>(byte[] Content, Func<T> Parse);
