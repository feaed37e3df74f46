using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;

namespace CretoAkka.Sockets;

/// <summary>Secures connections with TLS, and checks the peer's certificate by DotNetty's rules. Thread-safe.</summary>
/// <param name="ssl">The section <c>ssl</c>.</param>
/// <param name="certificate">The certificate of this node.</param>
internal sealed class TlsHandshake(Config ssl, SslStreamCertificateContext certificate)
{
    private readonly bool _isMutual = ssl.GetBoolean("require-mutual-authentication", true);
    private readonly bool _checksChain = !ssl.GetBoolean("suppress-validation");
    private readonly bool _checksHost = ssl.GetBoolean("validate-certificate-hostname");

    /// <summary>Runs the handshake, and returns the encrypted stream.</summary>
    /// <param name="network">The connection.</param>
    /// <param name="dialledHost">The host that this node has dialled, or null if the peer has dialled.</param>
    /// <param name="deadline">Aborts the handshake.</param>
    /// <exception cref="AuthenticationException">The handshake failed. The message names the cause.</exception>
    public async Task<Stream> RunAsync(Stream network, string? dialledHost, CancellationToken deadline)
    {
        string? refusal = null;
        var needsCertificate = _isMutual || dialledHost is not null;
        var stream = new SslStream(
            network,
            leaveInnerStreamOpen: false,
            needsCertificate ? (_, shown, chain, errors) => (refusal = Refusal(shown, chain, errors)) is null : null);
        try
        {
            await (dialledHost is null
                ? stream.AuthenticateAsServerAsync(ServerOptions(), deadline)
                : stream.AuthenticateAsClientAsync(ClientOptions(dialledHost), deadline)).ConfigureAwait(false);
            return stream;
        }
        catch (Exception e)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            var cause = e is OperationCanceledException
                ? "it did not finish within connection-timeout"
                : e.GetBaseException().Message;
            throw new AuthenticationException(refusal ?? cause, e);
        }
    }

    // A download would let any peer block a thread, and make this node request an address of the peer's choice.
    private static X509ChainPolicy OfflinePolicy() =>
        new() { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };

    private static string Describe(X509ChainStatus status) => status.Status switch
    {
        X509ChainStatusFlags.NotTimeValid => "has expired or is not valid yet",
        X509ChainStatusFlags.UntrustedRoot or X509ChainStatusFlags.PartialChain => "is not from a trusted authority",
        X509ChainStatusFlags.NotValidForUsage => "is not valid for both client and server authentication",
        var other => $"is invalid ({other})",
    };

    // Sessions are never resumed, so that each connection shows its whole chain of certificates.
    private SslServerAuthenticationOptions ServerOptions() => new()
    {
        ServerCertificateContext = certificate,
        ClientCertificateRequired = _isMutual,
        CertificateChainPolicy = OfflinePolicy(),
        AllowTlsResume = false,
        AllowRenegotiation = false,
    };

    private SslClientAuthenticationOptions ClientOptions(string host) => new()
    {
        TargetHost = host,
        ClientCertificateContext = _isMutual ? certificate : null,
        CertificateChainPolicy = OfflinePolicy(),
        AllowTlsResume = false,
        AllowRenegotiation = false,
    };

    // Returns why the peer is refused, or null if it is accepted.
    private string? Refusal(X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
    {
        if (shown is null)
            return "the peer has shown no certificate";
        if (_checksChain && (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) != SslPolicyErrors.None)
        {
            var faults = (chain?.ChainStatus ?? []).Select(Describe).DefaultIfEmpty("is invalid");
            return $"the peer's certificate {string.Join(", and ", faults)}";
        }
        return _checksHost && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? "the peer's certificate is for another host"
            : null;
    }
}
