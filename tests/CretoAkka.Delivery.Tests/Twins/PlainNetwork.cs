using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Delivery.Tests.RandomFaults;

namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>Nodes that use Akka's remote references on DotNetty, and never start their circuits.</summary>
internal sealed class PlainNetwork(Layout layout)
    : Network(CretoConfiguration.Reference.WithValue("akka.remote.dot-netty.tcp.transport-class", DotNetty), layout)
{
    private const string DotNetty = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote";

    private static readonly TimeSpan Attempt = TimeSpan.FromSeconds(5);

    public override char NodeOf(IActorRef sender, char receiver) => sender.Path.Address.System[0];

    // On a busy machine, the first connection can time out. Akka.Remote then drops the lookup.
    protected override async Task<IActorRef> ConnectAsync(char from, ActorName to, string address)
    {
        Task<IActorRef> found = null!;
        await Await.ThatAsync(TryResolveAsync, $"{from} finds {to}", Deadline);
        return await found;

        async Task<bool> TryResolveAsync()
        {
            found = SystemOf(from).ActorSelection(address).ResolveOne(Attempt);
            await ((Task)found).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return found.IsCompletedSuccessfully;
        }
    }
}
