using System.Text.Json;

namespace CretoAkka.Payloads;

/// <summary>
/// Recognizes the messages whose JSON a node of 1.1.0 or 1.2.0 cannot read whole. With <c>trusted-peers = on</c> such a
/// node expects them in Akka's form.
/// </summary>
/// <remarks>
/// Writing both forms at least doubles a message's size. Only Akka's form is sent if the two do not fit into a message,
/// or if the application has replaced Akka's default serializer.
/// </remarks>
internal static class ExtendedShapes
{
    private const int MaxEntries = 1024;

    // The shortest entry has six characters: "1":1 and a comma.
    private const int MinEntryLength = 6;

    /// <summary>Returns whether a type is a collection that is extended at any size.</summary>
    public static bool ContainsCollection(Type type) => MemberTypes.KeyOf(type) is { } key
        && (MemberTypes.IsSorted(type) || (MemberTypes.IsSet(type) && key != typeof(string) && key != typeof(PeerId)));

    /// <summary>Returns whether the JSON of a message is extended.</summary>
    public static bool Contains(ReadOnlySpan<byte> written, MessageShape shape, MessageJson json)
    {
        if (shape.IsExtended)
            return true;
        if (!shape.MayBeExtended && written.Length < MaxEntries * MinEntryLength)
            return false;
        Span<int> entries = stackalloc int[MessageJson.MaxDepth + 2];
        var reader = new Utf8JsonReader(written, new JsonReaderOptions { MaxDepth = MessageJson.MaxDepth });
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.StartObject)
                entries[reader.CurrentDepth + 1] = 0;
            if (reader.TokenType != JsonTokenType.PropertyName)
                continue;
            if (++entries[reader.CurrentDepth] > MaxEntries
                || (shape.MayBeExtended && IsExtendedSubtype(reader.GetString()!, json)))
                return true;
        }
        return false;
    }

    private static bool IsExtendedSubtype(string name, MessageJson json) =>
        json.Table.Find(name) is { } type && json.Inspect(type).IsExtended;
}
