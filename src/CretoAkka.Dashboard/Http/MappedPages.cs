using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Routing;

namespace CretoAkka.Dashboard.Http;

/// <summary>The live pages that one host has mapped so far.</summary>
/// <remarks>Not thread-safe: a host maps its routes one by one.</remarks>
internal sealed class MappedPages
{
    private static readonly ConditionalWeakTable<IServiceProvider, MappedPages> Hosts = [];

    private readonly HashSet<(IEndpointRouteBuilder Routes, string Path)> _pages = [];

    /// <summary>Adds a page, and returns how many pages the host had before.</summary>
    /// <exception cref="InvalidOperationException">
    /// The page's path, or the path of its API, is already in use.
    /// </exception>
    public static int Add(IEndpointRouteBuilder routes, string path)
    {
        var pages = Hosts.GetOrCreateValue(routes.ServiceProvider)._pages;
        if (path == "/" && pages.Any(page => page.Routes == routes))
            throw new InvalidOperationException(
                "The live page of circuits at '/' must be mapped before all others: its API is /api/circuits, and "
                + "that path belongs to the first page.");
        if (!pages.Add((routes, path.ToUpperInvariant()))) // Routing ignores the case of letters.
            throw new InvalidOperationException(
                $"A live page of circuits is already mapped to '{path}': give each MapCircuitDashboard its own path.");
        return pages.Count - 1;
    }
}
