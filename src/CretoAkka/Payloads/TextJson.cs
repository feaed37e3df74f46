using System.Text.Json;
using System.Text.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>Reads and writes a JSON string, also if the application has turned off JSON reflection.</summary>
[JsonSerializable(typeof(string))]
internal sealed partial class TextJson : JsonSerializerContext
{
    public static byte[] Write(string text) => JsonSerializer.SerializeToUtf8Bytes(text, Default.String);

    public static string Read(ReadOnlySpan<byte> json) => JsonSerializer.Deserialize(json, Default.String) ?? "";
}
