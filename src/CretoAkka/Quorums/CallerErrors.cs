using Akka.Event;
using CretoAkka.Core;

namespace CretoAkka.Quorums;

/// <summary>Logs the exceptions of the functions in a call's options, once for each type. Thread-safe.</summary>
internal sealed class CallerErrors(ILoggingAdapter log)
{
    private readonly Once _once = new();

    public void Report(string function, PeerId member, Exception error)
    {
        if (_once.IsFirst((function, error.GetType())))
            log.Warning(
                error,
                "{Function} of an AskQuorum threw a {Type} for the answer of {Peer}. The call goes on without the "
                + "function's result. Catch such exceptions in the function",
                function, error.GetType().Name, member);
    }
}
