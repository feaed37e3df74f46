using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Reflection;
using CretoAkka.Calls;

namespace CretoAkka.Http.Bodies;

/// <summary>Measures how long a request waits for its own body. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The request owns its content, and disposes of it.")]
internal sealed class Upload : IBodyObserver
{
    private static readonly Assembly[] Framework = [typeof(IHttpClientFactory).Assembly, typeof(Upload).Assembly];

    private readonly Lock _lock = new();
    private readonly ClientCalls _calls;
    private readonly HttpContent _original;
    private readonly HttpContent _observed;
    private TimeSpan _startedAt;
    private TimeSpan _waited;
    private TimeSpan? _waitsSince;

    private Upload(HttpContent original, ClientCalls calls)
    {
        (_original, _calls) = (original, calls);
        _observed = new ObservedContent(original, this) { BuffersSource = true };
        if (IsOneWay(original.GetType()))
            _observed = new OneWayContent(_observed, this);
    }

    /// <summary>Whether this attempt has waited longer for the request's body than for the peer.</summary>
    public bool HasTakenMostTime
    {
        get
        {
            lock (_lock)
                return 2 * WaitedUntil(_calls.Now) > _calls.Now - _startedAt;
        }
    }

    /// <summary>Whether the request's body has thrown an exception of its own.</summary>
    public bool HasSourceFailed { get; private set; }

    /// <summary>Returns the measurement for a request, or null if its body cannot keep it waiting.</summary>
    /// <param name="content">The body of the request.</param>
    /// <param name="calls">Has the clock.</param>
    /// <param name="next">The handler that gets the request next.</param>
    public static Upload? Of(HttpContent? content, ClientCalls calls, HttpMessageHandler? next) => content switch
    {
        null or ByteArrayContent or ReadOnlyMemoryContent => null,
        OneWayContent earlier => earlier.Upload,
        _ when ContentTypes.Has(content, ContentTypes.Grpc) => null,
        _ => IsStreamContent(content) || IsFramework(next) ? new(content, calls) : null,
    };

    /// <summary>Begins an attempt, and gives the request the content that is measured.</summary>
    public void Begin(HttpRequestMessage request)
    {
        lock (_lock)
            (_startedAt, _waited, _waitsSince, HasSourceFailed) = (_calls.Now, TimeSpan.Zero, null, false);
        request.Content = _observed;
    }

    /// <summary>Gives the request its own content back.</summary>
    /// <remarks>A plain stream stays replaced, because a later handler may have buffered it for a retry.</remarks>
    public void End(HttpRequestMessage request)
    {
        if (request.Content == _observed && !IsStreamContent(_original))
            request.Content = _original;
    }

    /// <inheritdoc/>
    public void OnWaiting(bool isWaiting)
    {
        lock (_lock)
        {
            var now = _calls.Now;
            (_waited, _waitsSince) = (WaitedUntil(now), isWaiting ? now : null);
        }
    }

    /// <inheritdoc/>
    public void OnAbandoned(Exception? cancellation) => OnWaiting(isWaiting: false);

    /// <inheritdoc/>
    public void OnEnd(Exception? error)
    {
        lock (_lock)
        {
            HasSourceFailed |= _waitsSince is not null && error is not null;
            OnWaiting(isWaiting: false);
        }
    }

    private static bool IsStreamContent(HttpContent content) => content.GetType() == typeof(StreamContent);

    private static bool IsOneWay(Type content) => content != typeof(HttpContent)
        && (content.Assembly == typeof(HttpContent).Assembly || IsOneWay(content.BaseType!));

    // A handler of the application might look for the type of the content, such as a form to which it adds a field.
    private static bool IsFramework(HttpMessageHandler? handler) => handler is DelegatingHandler outer
        ? Framework.Contains(outer.GetType().Assembly) && IsFramework(outer.InnerHandler)
        : handler is SocketsHttpHandler or HttpClientHandler;

    private TimeSpan WaitedUntil(TimeSpan now) => _waited + (now - _waitsSince).GetValueOrDefault();

    // HTTP/2 returns a response before the request's body is complete, unless the content has one of .NET's own types.
    private sealed class OneWayContent : StreamContent
    {
        private readonly HttpContent _inner;

        public OneWayContent(HttpContent inner, Upload upload)
            : base(Stream.Null)
        {
            (_inner, Upload) = (inner, upload);
            ObservedContent.CopyHeaders(inner, this);
        }

        public Upload Upload { get; }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            _inner.CopyToAsync(stream, context);

        protected override Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
            _inner.CopyToAsync(stream, context, cancellationToken);

        protected override void SerializeToStream(
            Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
            _inner.CopyTo(stream, context, cancellationToken);

        protected override Task<Stream> CreateContentReadStreamAsync() => _inner.ReadAsStreamAsync();

        protected override Stream CreateContentReadStream(CancellationToken cancellationToken) =>
            _inner.ReadAsStream(cancellationToken);

        protected override bool TryComputeLength(out long length)
        {
            length = _inner.Headers.ContentLength ?? -1;
            return length >= 0;
        }

        protected override void Dispose(bool disposing)
        {
            _inner.Dispose();
            base.Dispose(disposing);
        }
    }
}
