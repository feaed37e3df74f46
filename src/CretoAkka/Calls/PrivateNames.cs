namespace CretoAkka.Calls;

/// <summary>
/// The private names and texts of .NET and gRPC on which calls rely, because no public member or error code tells the
/// same. A test fails if one of them changes.
/// </summary>
internal static class PrivateNames
{
    // An exception that has passed one of these methods may come from the caller's own body.
    public const string SendsHttp1Body = "HttpConnection.SendRequestContentAsync";
    public const string SendsHttp2Body = "Http2Stream.SendRequestBodyAsync";
    public const string SendsHttp3Body = "Http3RequestStream.SendContentAsync";

    // The error's type would not do, because the body may be the response of another connection.
    public const string WritesToHttp2Connection = "Http2Stream.SendDataAsync";

    // These methods return only when they have read a whole JSON value.
    public const string DeserializesJson = "JsonTypeInfo`1.DeserializeAsync";
    public const string ParsesJson = "JsonDocument.ParseAsync";

    // A single header is above the client's limit.
    public const string HeaderDecodingError = "HPackDecodingException";

    // .NET gives the same error code to its own keep-alive ping that times out, but does not name it in that message.
    public const string ProtocolErrorText = "PROTOCOL_ERROR";

    public const string ReadsGrpcCredentials = "ReadCredential";

    // gRPC gives each local cancellation a cause, except for a disposal.
    public const string DisposedGrpcCallText = "gRPC call disposed.";

    public const string CallbacksOfToken = "_registrations";
    public const string FirstCallback = "Callbacks";
}
