using System.Net;
using CretoAkka.Calls;
using CretoAkka.Gates;

namespace CretoAkka.Http.Bodies;

/// <summary>Counts the body of a good response as a failure of the peer if it is cut off. Thread-safe.</summary>
/// <remarks>
/// A body holds no permit, because its caller may never read it. So a request succeeds with its headers, unless the
/// peer's latest body was cut off. The body then decides, or good headers would end every run of failures.
/// </remarks>
internal sealed class Download(CircuitGate gate, bool hasLength, Func<Exception, Outcome?>? classify) : IBodyObserver
{
    // A body that lasts longer is a stream or a large download, and healthy servers and proxies cut those off too.
    private static readonly TimeSpan StreamAfter = TimeSpan.FromSeconds(1);

    private readonly ClientStream _outcome = new(gate);
    private readonly TimeSpan _isStreamAt = gate.Now + StreamAfter;
    private readonly bool _decides = gate.Calls.IsLatestBodyCutOff;
    private volatile bool _isWaiting;
    private bool _hasEnded;

    private bool IsStream => gate.Now >= _isStreamAt;

    /// <summary>Begins to watch the body of a good response, and returns how its headers count.</summary>
    public static Outcome Watch(
        HttpRequestMessage request, HttpResponseMessage response, CircuitGate? gate,
        Func<Exception, Outcome?>? classify)
    {
        var hasLength = response.Content.Headers.NonValidated.TryGetValues("Content-Length", out var length);
        if (gate is null || length.ToString() == "0" || !MayBeCutOff(request, response))
            return Outcome.Success;
        var download = new Download(gate, hasLength, classify);
        response.Content = new ObservedContent(response.Content, download);
        return download._decides ? Outcome.Neutral : Outcome.Success;
    }

    /// <inheritdoc/>
    public void OnWaiting(bool isWaiting)
    {
        _isWaiting = isWaiting;
        if (isWaiting && !_hasEnded && IsStream)
            End(Outcome.Success);
    }

    /// <inheritdoc/>
    public void OnEnd(Exception? error)
    {
        // Without a length, a body that is quiet for long may be a stream that waits for its next event.
        if (error is null || (!hasLength && IsStream))
            End(Outcome.Success);
        else if (!_hasEnded)
            End(_isWaiting && IsCutOff(error) ? classify?.Invoke(error) ?? Outcome.Failure : Outcome.Neutral, error);
    }

    private static bool MayBeCutOff(HttpRequestMessage request, HttpResponseMessage response) =>
        response is { Content: not ByteArrayContent, StatusCode: not HttpStatusCode.SwitchingProtocols }
        && request.Method != HttpMethod.Head && request.Method != HttpMethod.Connect
        && !ContentTypes.Has(response.Content, ContentTypes.EventStream)
        && !ContentTypes.Has(response.Content, ContentTypes.Grpc);

    private static bool IsCutOff(Exception error) =>
        error is IOException or HttpRequestException { InnerException: IOException }
        && !HttpRejections.IsRejected(error);

    private void End(Outcome outcome, Exception? error = null)
    {
        if (Interlocked.Exchange(ref _hasEnded, true) || outcome == Outcome.Neutral)
            return;
        var isCutOff = outcome == Outcome.Failure;
        if (isCutOff || _decides || gate.Calls.IsLatestBodyCutOff)
        {
            gate.Calls.IsLatestBodyCutOff = isCutOff;
            _outcome.Report(outcome, isUnanswered: true, error);
        }
    }
}
