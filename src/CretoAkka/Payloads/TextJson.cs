using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace CretoAkka.Payloads;

/// <summary>Reads and writes a JSON string, also if the application has turned off JSON reflection.</summary>
internal static class TextJson
{
    // No source generator: the tests of planted bugs compile this library without one.
    private static readonly JsonTypeInfo<string> Text = JsonMetadataServices.CreateValueInfo<string>(
        new() { TypeInfoResolver = JsonTypeInfoResolver.Combine() }, JsonMetadataServices.StringConverter);

    public static byte[] Write(string text) => JsonSerializer.SerializeToUtf8Bytes(text, Text);

    public static string Read(ReadOnlySpan<byte> json) => JsonSerializer.Deserialize(json, Text) ?? "";
}
