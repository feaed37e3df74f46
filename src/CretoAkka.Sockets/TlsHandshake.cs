using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Event;

namespace CretoAkka.Sockets;

/// <summary>Secures connections with TLS, and checks the peer's certificate. Thread-safe.</summary>
internal sealed class TlsHandshake(TlsSettings settings, TlsCredentials credentials, ILoggingAdapter log)
{
    /// <summary>Runs the handshake, and returns the encrypted stream.</summary>
    /// <param name="network">The connection.</param>
    /// <param name="dialled">The address that this node has dialled, or null if the peer has dialled.</param>
    /// <param name="deadline">Aborts the handshake.</param>
    /// <exception cref="AuthenticationException">The handshake failed. The message names the cause.</exception>
    /// <exception cref="EndOfStreamException">The caller has left without sending a byte, as a probe does.</exception>
    public async Task<Stream> RunAsync(NetworkStream network, Address? dialled, CancellationToken deadline)
    {
        string? refusal = null;
        var stream = new SslStream(
            network, leaveInnerStreamOpen: false, settings.IsMutual || dialled is not null ? Accepts : null);
        try
        {
            if (dialled is not null)
                await stream.AuthenticateAsClientAsync(ClientOptions(dialled.Host), deadline).ConfigureAwait(false);
            else if (await SendsAnythingAsync(network.Socket, deadline).ConfigureAwait(false))
                await stream.AuthenticateAsServerAsync(ServerOptions(), deadline).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            var cause = e is OperationCanceledException
                ? "it did not finish within connection-timeout"
                : e.GetBaseException().Message;
            throw new AuthenticationException(refusal ?? cause, e);
        }
        if (stream.IsAuthenticated)
            return stream;
        await stream.DisposeAsync().ConfigureAwait(false);
        throw new EndOfStreamException();

        bool Accepts(object sender, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
        {
            var peer = dialled?.ToString() ?? $"{network.Socket.RemoteEndPoint}";
            refusal = Refusal(shown as X509Certificate2, chain, errors, peer);
            return refusal is null;
        }
    }

    private static async Task<bool> SendsAnythingAsync(Socket caller, CancellationToken deadline)
    {
        try
        {
            return await caller.ReceiveAsync(new byte[1], SocketFlags.Peek, deadline).ConfigureAwait(false) > 0;
        }
        catch (SocketException)
        {
            return false; // Many probes end with a reset.
        }
    }

    // Sessions are never resumed, so that each connection shows its whole chain of certificates.
    private SslServerAuthenticationOptions ServerOptions() => new()
    {
        ServerCertificateContext = credentials.GetCertificate(),
        ClientCertificateRequired = settings.IsMutual,
        CertificateChainPolicy = credentials.CreatePolicy(),
        AllowTlsResume = false,
        AllowRenegotiation = false,
    };

    private SslClientAuthenticationOptions ClientOptions(string? host) => new()
    {
        TargetHost = host,
        ClientCertificateContext = settings.IsMutual ? credentials.GetCertificate() : null,
        CertificateChainPolicy = credentials.CreatePolicy(),
        AllowTlsResume = false,
        AllowRenegotiation = false,
    };

    // Returns why the peer is refused, or null if it is accepted.
    private string? Refusal(X509Certificate2? shown, X509Chain? chain, SslPolicyErrors errors, string peer)
    {
        if (shown is null)
            return "the peer has shown no certificate";
        if (settings.ChecksChain && (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) != SslPolicyErrors.None)
        {
            if ((chain is null ? "is invalid" : ChainCheck.FindFault(chain)) is { } fault)
                return $"the peer's certificate {fault}";
            errors &= ~SslPolicyErrors.RemoteCertificateChainErrors; // Otherwise a validator would refuse the chain.
        }
        if (settings.Validator?.Invoke(shown, chain, peer, errors, log) == false)
            return "the application's validator has refused the peer's certificate";
        return settings.ChecksHost && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? "the peer's certificate is for another host"
            : null;
    }
}
