using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;

namespace CretoAkka.Delivery.Tests.Floods;

/// <summary>Tests in which the nodes a and b send to the node t, whose target takes time for each message.</summary>
public abstract class BusyTarget : IDisposable
{
    protected const string Default = "akka.actor.mailbox.unbounded-deque-based"; // As for any actor with a stash.
    protected const string Fair = "akka.actor.mailbox.creto-fair";
    protected const string TextsFirst = "texts-first";

    protected VirtualNetwork Network { get; } = new()
    {
        Seed = 1, Hocon = $"{TextsFirst}.mailbox-type = \"{typeof(TextsFirstMailbox).AssemblyQualifiedName}\"",
    };

    protected VirtualNode T => Network.Nodes["t"];

    /// <summary>The messages that the target has begun to handle.</summary>
    protected List<(object Message, TimeSpan At)> Handled { get; } = [];

    protected IEnumerable<string> Texts => Handled.Select(handled => handled.Message).OfType<string>();

    protected IEnumerable<int> Numbers => Handled.Select(handled => handled.Message).OfType<int>();

    public void Dispose()
    {
        Network.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Starts the nodes. The target handles a text at once, and any other message in the given time.</summary>
    protected void Start(string mailbox, double milliseconds = 1, string hocon = "")
    {
        var cost = TimeSpan.FromMilliseconds(milliseconds);
        Network.Start("t", hocon: hocon, replica: node =>
            Props.Create(() => new Worker(this, node.Time, cost)).WithMailbox(mailbox));
        Network.Start("a");
        Network.Start("b");
        Network.Introduce();
        Pass(1);
    }

    protected void Send(string from, int count, int first = 0)
    {
        for (var i = first; i < first + count; i++)
            Network.Nodes[from].Circuits.Send("t", i);
    }

    protected void Pass(double seconds, Action? each = null) => Network.Pass(Seconds(seconds), each);

    protected TimeSpan TimeOf(string text) => Handled.Single(handled => text.Equals(handled.Message)).At;

    /// <summary>Completes after some virtual time, on the thread that moves the clock.</summary>
    internal static Task After(TimeSpan span, TimeProvider time)
    {
        var done = new TaskCompletionSource();
        time.CreateTimer(_ => done.SetResult(), null, span, Timeout.InfiniteTimeSpan);
        return done.Task;
    }

    private sealed class Worker : ReceiveActor, IWithUnboundedStash
    {
        public Worker(BusyTarget test, TimeProvider time, TimeSpan cost)
        {
            Receive<string>(text => text == "throw", _ => throw new InvalidOperationException("Akka restarts me."));
            Receive<string>(text => text == "stash", _ => BecomeStacked(Stashing));
            Receive<string>(text => test.Handled.Add((text, test.Network.Now)));
            ReceiveAnyAsync(message =>
            {
                test.Handled.Add((message, test.Network.Now));
                return After(cost, time);
            });
        }

        public IStash Stash { get; set; } = null!;

        private void Stashing()
        {
            Receive<string>(text => text == "unstash", _ =>
            {
                UnbecomeStacked();
                Stash.UnstashAll();
            });
            ReceiveAny(_ => Stash.Stash());
        }
    }

    private sealed class TextsFirstMailbox(Settings settings, Config config)
        : UnboundedStablePriorityMailbox(settings, config)
    {
        protected override int PriorityGenerator(object message) => message is string ? 0 : 1;
    }
}
