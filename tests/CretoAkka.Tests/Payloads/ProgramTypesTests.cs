using CretoAkka.Payloads;

namespace CretoAkka.Tests.Payloads;

public sealed class ProgramTypesTests
{
    [Theory]
    [InlineData("System.Formats.Tar.TarEntry")]
    [InlineData("System.Collections.Generic.List`1[System.Net.Mail.MailAddress]")]
    public void A_type_is_found_although_no_code_names_its_assembly(string name) =>
        Assert.Equal(name, ProgramTypes.Find(name)?.ToString());

    [Fact]
    public void An_unknown_name_gives_no_type() => Assert.Null(ProgramTypes.Find("No.Such.Type"));
}
