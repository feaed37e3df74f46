using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Dispatch;

namespace CretoAkka.Testing;

/// <summary>Lets the kit run the mailboxes of an actor system. The system also needs <see cref="Hocon"/>.</summary>
/// <param name="execute">Called on any thread with the name of a dispatcher, and a mailbox that has work.</param>
internal sealed class MailboxExecutor(Action<string, IRunnable> execute) : Setup
{
    /// <summary>The settings that install the executor. A dispatcher that names no executor inherits it.</summary>
    public const string Hocon = """
        akka.actor.default-dispatcher.executor = "CretoAkka.Testing.MailboxExecutor+Configurator, CretoAkka.Testing"
        akka.actor.internal-dispatcher.executor = "CretoAkka.Testing.MailboxExecutor+Configurator, CretoAkka.Testing"
        """;

    private Service For(string dispatcher) => new(dispatcher, execute);

    /// <summary>Akka creates this class from the type name in <see cref="Hocon"/>.</summary>
    internal sealed class Configurator(Config config, IDispatcherPrerequisites prerequisites)
        : ExecutorServiceConfigurator(config, prerequisites)
    {
        public override ExecutorService Produce(string id) =>
            Prerequisites.Settings.Setup.Get<MailboxExecutor>().Value.For(id);
    }

    private sealed class Service(string id, Action<string, IRunnable> execute) : ExecutorService(id)
    {
        public override void Execute(IRunnable run) => execute(Id, run);

        public override void Shutdown()
        {
            // The executor owns no threads.
        }
    }
}
