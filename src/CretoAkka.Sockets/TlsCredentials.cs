using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Remote.Transport.DotNetty;

namespace CretoAkka.Sockets;

/// <summary>The node's certificate and the authorities that it trusts, as they are now. Thread-safe.</summary>
internal sealed class TlsCredentials
{
    private const string ServerUsage = "1.3.6.1.5.5.7.3.1";
    private const string ClientUsage = "1.3.6.1.5.5.7.3.2";

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    private readonly TransportLog _log;
    private readonly bool _isMutual;
    private readonly bool _checksChain;
    private readonly Renewable<SslStreamCertificateContext> _certificate;
    private readonly Renewable<X509Certificate2Collection>? _authorities;
    private (X509Certificate2? Own, bool HasExpired, string? Fault) _lastCheck;

    /// <summary>Loads both.</summary>
    /// <exception cref="ConfigurationException">A source is unusable, or mutual TLS has no authority.</exception>
    public TlsCredentials(TlsSettings settings, TransportLog log)
    {
        (_log, _isMutual, _checksChain) = (log, settings.IsMutual, settings.ChecksChain);
        if (settings.AuthorityFile is { } path)
            _authorities = Follow(
                () => ReadAuthorities(path),
                TransportSettings.Expected(TlsSettings.AuthorityKey, path, "a PEM file of authorities"));
        _certificate = settings.Setup is { } setup
            ? Follow(() => ReadCertificate(setup), "The DotNettySslSetup needs a certificate with its private key.")
            : Follow(new CertificateFile(settings.Section));
        _certificate.CheckRenewal = settings.ChecksChain ? CheckRenewal : null;
        if (settings is { AuthorityFile: null, IsMutual: true, ChecksChain: true })
            throw new ConfigurationException(
                "Mutual TLS would admit a certificate from any public authority. Put the authority of your nodes into "
                + $"a PEM file, and name that file in {TransportSettings.Section}.{TlsSettings.AuthorityKey}.");
        if (settings.Setup is not null && TransportSettings.Text(settings.Section, CertificateFile.PathKey) is not null)
            log.SettingIsIgnored($"ssl.{CertificateFile.PathKey}", "a DotNettySslSetup overrides it");
    }

    public SslStreamCertificateContext GetCertificate() => _certificate.Get();

    /// <summary>Returns the policy by which a peer's chain of certificates is built.</summary>
    public X509ChainPolicy CreatePolicy()
    {
        // A download would let any peer block a thread, and make this node request an address of the peer's choice.
        var policy = new X509ChainPolicy
        {
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
            TrustMode = _authorities is null ? X509ChainTrustMode.System : X509ChainTrustMode.CustomRootTrust,
        };
        policy.CustomTrustStore.AddRange(_authorities?.Get() ?? []);
        return policy;
    }

    /// <summary>Reports a failed renewal or an expiry when it happens. The next connection may be weeks away.</summary>
    public async Task WatchAsync(TimeProvider time, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(CheckInterval, time);
        do
            CheckOwnCertificate(time.GetUtcNow());
        while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false));
    }

    /// <summary>Reads the sources, and warns once if peers would refuse this node. For one caller at a time.</summary>
    public void CheckOwnCertificate(DateTimeOffset now)
    {
        _authorities?.Get();
        var certificate = GetCertificate();
        var own = certificate.TargetCertificate;
        var hasExpired = own.NotAfter.ToUniversalTime() < now.UtcDateTime;
        var fault = _checksChain && !hasExpired ? FindFault(certificate, now) : null;
        if (_lastCheck == (own, hasExpired, fault))
            return;
        _lastCheck = (own, hasExpired, fault);
        if (hasExpired)
            _log.CertificateHasExpired(own);
        else if (fault is not null)
            _log.ChainIsRefused(own, fault);
    }

    // A setup's source can return another certificate each time. It has no chain, so the authorities supply one.
    private Snapshot<SslStreamCertificateContext> ReadCertificate(DotNettySslSetup setup)
    {
        if (setup.Certificate is not { HasPrivateKey: true } own)
            throw new CryptographicException("It has none.");
        var issuers = _authorities?.Get() ?? [];
        return new(
            [.. issuers.Prepend(own).SelectMany(certificate => certificate.RawData)],
            () => CertificateFile.WithChain(new X509Certificate2(own), issuers));
    }

    private static Snapshot<X509Certificate2Collection> ReadAuthorities(string path)
    {
        var file = File.ReadAllBytes(path);
        return new(file, () => Pem.Certificates(Pem.TextOf(file)) is var all && all.Any(CanEndChain)
            ? all
            : throw new CryptographicException("The file has no certificate of an authority, so it admits no peer."));
    }

    private static bool CanEndChain(X509Certificate2 certificate) =>
        certificate.Subject == certificate.Issuer || ChainCheck.IsAuthority(certificate);

    // A file that is cut off between two certificates is well-formed, so only this check finds it.
    private void CheckRenewal(SslStreamCertificateContext current, SslStreamCertificateContext next)
    {
        if (FindFault(next) is not null && FindFault(current) is null)
            throw new CryptographicException(
                "This node itself would refuse the new certificate. Check its dates, usages, chain and authority.");
    }

    // Checks this node's chain as a peer with the same authorities would. The default time is that of a handshake.
    private string? FindFault(SslStreamCertificateContext certificate, DateTimeOffset? now = null)
    {
        using var chain = new X509Chain { ChainPolicy = CreatePolicy() };
        chain.ChainPolicy.ExtraStore.AddRange(certificate.IntermediateCertificates.ToArray());
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerUsage));
        if (_isMutual)
            chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ClientUsage));
        if (now is { } time)
            chain.ChainPolicy.VerificationTime = time.LocalDateTime;
        try
        {
            return !chain.Build(certificate.TargetCertificate) && ChainCheck.FindFault(chain) is { } fault
                ? fault + ChainCheck.DescribeWrongDates(chain)
                : null;
        }
        catch (CryptographicException e)
        {
            return $"is invalid ({e.Message})"; // An exception would end the watch in silence.
        }
    }

    private Renewable<SslStreamCertificateContext> Follow(CertificateFile file) => Follow(
        file.Read,
        TransportSettings.Expected(
            $"ssl.{CertificateFile.PathKey}", file.Path,
            "a PKCS #12 file with a private key, or a PEM file whose key is in ssl.certificate.key-path"));

    private Renewable<T> Follow<T>(Func<Snapshot<T>> read, string expectation)
    {
        try
        {
            return new(read, failure => _log.RenewalFailed(Describe(failure)));
        }
        catch (Exception e)
        {
            // Callers recognize a problem with certificates by the inner exception, also if a file is missing.
            throw new ConfigurationException(Describe(e), new CryptographicException(Describe(e), e));
        }

        string Describe(Exception failure) => $"{expectation} {failure.GetBaseException().Message}";
    }
}
