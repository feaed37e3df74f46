using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Dispatch;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// Runs a mailbox for one message, so that the test kit can choose which actor handles the next. No setting does that:
/// with a throughput of 1 Akka handles two messages, and its deadline depends on the real time.
/// </summary>
/// <remarks>Only the test kit uses this class, so <see cref="PrivateMembers"/> does not check its accessors.</remarks>
internal static class MailboxStep
{
    /// <summary>Does what <see cref="Mailbox.Run"/> does, for at most one message. Runs any other work whole.</summary>
    public static void Run(IRunnable work)
    {
        if (work is not Mailbox mailbox || IsClosed(mailbox))
        {
            work.Run();
            return;
        }
        try
        {
            CellOf(mailbox).UseThreadContext(() =>
            {
                ProcessAllSystemMessages(mailbox);
                ProcessMailbox(mailbox, left: 0, deadlineTicks: 0);
            });
        }
        finally
        {
            SetAsIdle(mailbox);
            RegisterForExecution(mailbox.Dispatcher, mailbox, hasMessageHint: false, hasSystemMessageHint: false);
        }
    }

    /// <summary>Returns the actor of a mailbox, even if its parent does not list it yet.</summary>
    public static IActorRef? OwnerOf(IRunnable work) => work is Mailbox mailbox ? CellOf(mailbox)?.Self : null;

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Actor")]
    private static extern ActorCell CellOf(Mailbox mailbox);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern bool IsClosed(Mailbox mailbox);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern void ProcessAllSystemMessages(Mailbox mailbox);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern void ProcessMailbox(Mailbox mailbox, int left, long deadlineTicks);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern bool SetAsIdle(Mailbox mailbox);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern bool RegisterForExecution(
        MessageDispatcher dispatcher, Mailbox mailbox, bool hasMessageHint, bool hasSystemMessageHint);
}
