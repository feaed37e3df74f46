using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace CretoAkka.Sockets;

/// <summary>Judges a chain that .NET has refused, and lets each authority of <c>authority-file</c> end it.</summary>
/// <remarks>
/// .NET trusts only chains that end at a self-signed certificate. It still checks the signatures, usages and
/// constraints of an unfinished chain, so this check forgives only what lies above the authority. The authorities and
/// the time come from the chain's own policy, because the file may have changed since the chain was built.
/// </remarks>
internal static class ChainCheck
{
    /// <summary>Returns whether a certificate may sign others.</summary>
    public static bool IsAuthority(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(basic => basic.CertificateAuthority);

    /// <summary>Returns why the chain stays refused, or null if it is sound up to a trusted authority.</summary>
    public static string? FindFault(X509Chain refused)
    {
        var faults = new List<X509ChainStatusFlags>();
        foreach (var (depth, link) in refused.ChainElements.Index())
        {
            var found = link.ChainElementStatus.Select(status => status.Status);
            if (depth == 0 || !IsTrusted(link.Certificate, refused.ChainPolicy))
            {
                faults.AddRange(found);
                continue;
            }
            faults.AddRange(found.Where(fault => fault != X509ChainStatusFlags.PartialChain));

            // On Linux, .NET skips the dates of the last certificate of an unfinished chain.
            if (!IsInDate(link.Certificate, refused.ChainPolicy))
                faults.Add(X509ChainStatusFlags.NotTimeValid);
            faults.AddRange(FaultsOfNoLink(refused));
            return faults.Count == 0 ? null : Describe(faults);
        }
        return Describe(refused.ChainStatus.Select(status => status.Status));
    }

    /// <summary>Names the first certificate that is out of date, in brackets. Empty if there is none.</summary>
    public static string DescribeWrongDates(X509Chain chain) => chain.ChainElements
        .Select(link => link.Certificate)
        .Where(certificate => !IsInDate(certificate, chain.ChainPolicy))
        .Select(wrong => $" ({wrong.Subject} is valid from {Format(wrong.NotBefore)} to {Format(wrong.NotAfter)})")
        .FirstOrDefault("");

    private static string Format(DateTime time) => time.ToUniversalTime().ToString("u", CultureInfo.InvariantCulture);

    // Equals compares only the issuer's name and the serial number, which anybody can copy.
    private static bool IsTrusted(X509Certificate2 certificate, X509ChainPolicy policy) =>
        policy.CustomTrustStore.Any(trusted => trusted.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span))
        && IsAuthority(certificate);

    private static bool IsInDate(X509Certificate2 certificate, X509ChainPolicy policy)
    {
        var now = policy.VerificationTime.ToUniversalTime();
        return certificate.NotBefore.ToUniversalTime() <= now && now <= certificate.NotAfter.ToUniversalTime();
    }

    // A fault that the system reports only for the whole chain may lie below the authority.
    private static IEnumerable<X509ChainStatusFlags> FaultsOfNoLink(X509Chain chain) => chain.ChainStatus
        .Select(status => status.Status)
        .Except(chain.ChainElements.SelectMany(link => link.ChainElementStatus).Select(status => status.Status))
        .Where(fault => fault != X509ChainStatusFlags.PartialChain);

    private static string Describe(IEnumerable<X509ChainStatusFlags> faults) =>
        string.Join(", and ", faults.Select(Describe).Distinct(StringComparer.Ordinal).DefaultIfEmpty("is invalid"));

    private static string Describe(X509ChainStatusFlags fault) => fault switch
    {
        X509ChainStatusFlags.NotTimeValid => "has expired or is not valid yet",
        X509ChainStatusFlags.UntrustedRoot or X509ChainStatusFlags.PartialChain => "is not from a trusted authority",
        X509ChainStatusFlags.NotValidForUsage => "is not valid for both client and server authentication",
        _ => $"is invalid ({fault})",
    };
}
