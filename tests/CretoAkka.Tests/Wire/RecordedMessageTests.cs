using CretoAkka.Wire;

namespace CretoAkka.Tests.Wire;

/// <summary>Recorded messages, one for each combination of fields that occurred between nodes.</summary>
/// <remarks>Each line has a manifest, the bytes, and the <see cref="WireText"/> that its receiver read.</remarks>
[Trait("Rule", "failure-detection")]
public sealed class RecordedMessageTests
{
    private static readonly CretoSerializer Serializer = new(null);

    private static readonly (string Manifest, byte[] Bytes, string Text)[] Recorded =
    [
        .. from line in File.ReadLines(Path.Combine(WorkingCopy.Root, "tests/CretoAkka.Tests/Wire/recorded.tsv"))
           let fields = line.Split('\t')
           select (fields[0], Convert.FromBase64String(fields[1]), fields[2]),
    ];

    [Fact]
    public void Every_kind_of_message_is_recorded() => Assert.Equal(
        ["A", "AC", "D", "DC", "F", "FC", "H", "P", "PC", "R", "S", "W"],
        Recorded.Select(message => message.Manifest).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void A_recorded_message_is_read_as_its_receiver_read_it() => Assert.All(Recorded, message =>
    {
        Assert.Equal(message.Text, WireText.Of(Serializer.FromBinary(message.Bytes, message.Manifest)));
        Assert.Equal(message.Text, WireText.Of(CretoSerializer.ReadBorrowed(message.Bytes, message.Manifest)));
    });

    [Fact]
    public void A_recorded_message_is_written_as_its_sender_wrote_it() => Assert.All(Recorded, message =>
    {
        var read = Serializer.FromBinary(message.Bytes, message.Manifest);

        Assert.Equal(message.Manifest, Serializer.Manifest(read));
        Assert.Equal(message.Bytes, Serializer.ToBinary(read));
    });
}
