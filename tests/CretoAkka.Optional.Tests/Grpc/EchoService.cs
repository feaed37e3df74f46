using Grpc.Core;

namespace CretoAkka.Grpc.Tests;

/// <summary>
/// Answers each word with itself. A word that is the name of a status ends the call with that status.
/// </summary>
internal sealed class EchoService : Echo.EchoBase
{
    /// <summary>An answer is sent only when this task has completed.</summary>
    public Task Ready { get; set; } = Task.CompletedTask;

    /// <summary>The headers of the latest call that was answered.</summary>
    public Metadata? Headers { get; private set; }

    public override async Task<Word> Once(Word request, ServerCallContext context)
    {
        await Ready.WaitAsync(context.CancellationToken);
        Headers = context.RequestHeaders;
        context.ResponseTrailers.Add("echo", request.Text);
        return Enum.TryParse<StatusCode>(request.Text, out var status)
            ? throw new RpcException(new(status, "as asked"))
            : request;
    }

    public override async Task Watch(
        Word request, IServerStreamWriter<Word> responseStream, ServerCallContext context) =>
        await responseStream.WriteAsync(await Once(request, context));

    public override async Task<Word> Upload(IAsyncStreamReader<Word> requestStream, ServerCallContext context) =>
        await Once(await requestStream.ReadAllAsync().LastAsync(), context);

    public override async Task Chat(
        IAsyncStreamReader<Word> requestStream, IServerStreamWriter<Word> responseStream, ServerCallContext context)
    {
        await foreach (var word in requestStream.ReadAllAsync())
            await responseStream.WriteAsync(await Once(word, context));
    }
}
