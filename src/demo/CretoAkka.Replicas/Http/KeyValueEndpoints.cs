using System.Text;
using System.Text.Unicode;
using CretoAkka.Pbft.Store;
using CretoAkka.Replicas.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace CretoAkka.Replicas.Http;

/// <summary><c>PUT /kv/{key}</c> and <c>GET /kv/{key}</c>: answered once f + 1 replicas agree.</summary>
internal static class KeyValueEndpoints
{
    public static void Map(IEndpointRouteBuilder routes, ReplicaNode node)
    {
        routes.MapPut("/kv/{key}", context => RunAsync(context, key => PutAsync(context, node, key)));
        routes.MapGet("/kv/{key}", context => RunAsync(context, key => GetAsync(context, node, key)));
    }

    private static async Task RunAsync(HttpContext context, Func<string, Task> operation)
    {
        var key = (string)context.GetRouteValue("key")!;
        if (Encoding.UTF8.GetByteCount(key) > KeyValueLimits.Key)
        {
            await SayAsync(context, StatusCodes.Status414UriTooLong, $"a key has at most {KeyValueLimits.Key} bytes.");
            return;
        }
        try
        {
            await operation(key);
        }
        catch (TimeoutException e)
        {
            await SayAsync(context, StatusCodes.Status503ServiceUnavailable, e.Message);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected.
        }
    }

    private static async Task PutAsync(HttpContext context, ReplicaNode node, string key)
    {
        if (await ReadAsync(context) is not { } value)
        {
            await SayAsync(
                context, StatusCodes.Status413PayloadTooLarge, $"a value has at most {KeyValueLimits.Value} bytes.");
            return;
        }
        await node.PutAsync(key, value, context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    private static async Task GetAsync(HttpContext context, ReplicaNode node, string key)
    {
        if (await node.GetAsync(key, context.RequestAborted) is not { } value)
        {
            await SayAsync(context, StatusCodes.Status404NotFound, "the key has no value.");
            return;
        }
        // Browsers must not interpret a client-supplied value as a web page.
        context.Response.Headers.XContentTypeOptions = "nosniff";
        context.Response.ContentType = Utf8.IsValid(value) ? "text/plain; charset=utf-8" : "application/octet-stream";
        context.Response.ContentLength = value.Length;
        await context.Response.Body.WriteAsync(value, context.RequestAborted);
    }

    /// <summary>Reads the body. Returns null if it exceeds the size limit for values.</summary>
    private static async Task<byte[]?> ReadAsync(HttpContext context)
    {
        if (context.Request.ContentLength > KeyValueLimits.Value)
            return null;
        var buffer = new byte[KeyValueLimits.Value + 1];
        var length = await context.Request.Body.ReadAtLeastAsync(
            buffer, buffer.Length, throwOnEndOfStream: false, context.RequestAborted);
        return length > KeyValueLimits.Value ? null : buffer[..length];
    }

    private static Task SayAsync(HttpContext context, int status, string sentence)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(sentence + "\n", context.RequestAborted);
    }
}
