using System.Buffers;
using CretoAkka.Pbft.Messages;
using CretoAkka.Replicas.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace CretoAkka.Replicas.Http;

/// <summary>
/// <c>POST /requests</c>: accepts a request that the client signed, and returns this replica's signed reply. The client
/// needs f + 1 matching replies. With <c>?submit=false</c> the endpoint only waits for the reply; a client that submits
/// to the primary uses this for the backups.
/// </summary>
internal static class RequestEndpoint
{
    public const string Path = "/requests";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    public static void Map(IEndpointRouteBuilder routes, ReplicaNode node) =>
        routes.MapPost(Path, context => AnswerAsync(context, node));

    private static async Task AnswerAsync(HttpContext context, ReplicaNode node)
    {
        var signed = await ReadAsync(context);
        if (signed?.Message is not Request request || !node.Spec.Desk.Knows(request.Sender)
            || !signed.IsValid(node.Spec.Keys))
        {
            await SayAsync(context, StatusCodes.Status403Forbidden, "the request is not signed by a known client.");
            return;
        }
        var reply = node.Spec.Desk.ReplyAsync(request.Sender, request.Timestamp);
        // If the outcome is already known, do not submit the request, so that repeats put no load on the replica.
        if (!reply.IsCompleted && context.Request.Query["submit"] != "false")
            node.System?.Submit(signed);
        try
        {
            await ReplyAsync(context, await reply.WaitAsync(Patience, context.RequestAborted));
        }
        catch (TimeoutException)
        {
            await SayAsync(context, StatusCodes.Status504GatewayTimeout, "not executed yet.");
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected.
        }
    }

    private static Task ReplyAsync(HttpContext context, SignedMessage? reply)
    {
        if (reply is null)
            return SayAsync(context, StatusCodes.Status409Conflict, 
                "the replicas have executed a request of this client with a later time stamp, so this one is too old. "
                + "If the client's clock was set back, it must pass that time first.");
        context.Response.ContentType = "application/octet-stream";
        context.Response.ContentLength = reply.Encoded.Length;
        return context.Response.Body.WriteAsync(reply.Encoded.Span.ToArray(), context.RequestAborted).AsTask();
    }

    private static async Task<SignedMessage?> ReadAsync(HttpContext context)
    {
        const int most = MessageLimits.Frame + 1;
        var buffer = ArrayPool<byte>.Shared.Rent(most); // Pooled: nearly all requests are far below the limit.
        try
        {
            var length = await context.Request.Body.ReadAtLeastAsync(
                buffer.AsMemory(0, most), most, throwOnEndOfStream: false, context.RequestAborted);
            return SignedMessage.TryDecode(buffer.AsSpan(0, length), out var message, out _) ? message : null;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private static Task SayAsync(HttpContext context, int status, string sentence)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(sentence + "\n", context.RequestAborted);
    }
}
