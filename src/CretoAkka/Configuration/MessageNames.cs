using System.Reflection;
using CretoAkka.Configuration.Keys;
using CretoAkka.Payloads;

namespace CretoAkka.Configuration;

/// <summary>
/// Finds the assemblies and types that <c>creto.session.messages</c> names. Never called with names from peers.
/// </summary>
internal static class MessageNames
{
    /// <summary>
    /// Returns the messages that a node knows at its start: the records of the application, the types registered in
    /// code, and those named in the settings.
    /// </summary>
    /// <exception cref="CretoConfigurationException">A name matches no assembly or type.</exception>
    public static MessageTable TableOf(MessageTable registered, Assembly? application, SessionSettings settings)
    {
        var table = application is null ? registered : registered.With(application);
        return table.With(NamedIn(settings, application));
    }

    /// <summary>Returns the types that the settings name.</summary>
    /// <exception cref="CretoConfigurationException">A name matches no assembly or type.</exception>
    public static MessageTable NamedIn(SessionSettings settings, Assembly? application)
    {
        var table = MessageTable.Empty;
        foreach (var name in settings.Messages)
        {
            if (Load(name) is { } assembly)
                table = table.With(assembly);
            else if (Find(name, application) is { } type)
                table = table.With(type);
            else
                throw new CretoConfigurationException(ConfigurationProblem.OfValue(
                    ConfigurationOrigin.Unknown, $"{CretoKeys.Root}.session.messages", name,
                    "the name of an assembly of this program, or the full name of a type whose assembly has the"
                    + " first part of that name"));
        }
        return table;
    }

    // A type's namespace usually equals the name of its assembly, or begins with that name.
    private static Type? Find(string name, Assembly? application)
    {
        for (var dot = name.LastIndexOf('.', StringComparison.Ordinal);
            dot > 0;
            dot = name.LastIndexOf('.', dot - 1, StringComparison.Ordinal))
        {
            if (Load(name[..dot])?.GetType(name) is { } type)
                return type;
        }
        return application?.GetType(name);
    }

    private static Assembly? Load(string name)
    {
        try
        {
            return Assembly.Load(new AssemblyName(name));
        }
        catch (Exception e) when (e is IOException or BadImageFormatException)
        {
            return null;
        }
    }
}
