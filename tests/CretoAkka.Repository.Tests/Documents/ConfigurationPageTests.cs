namespace CretoAkka.Repository.Tests.Documents;

public sealed class ConfigurationPageTests
{
    [Fact]
    public void The_page_of_settings_is_what_the_configuration_files_make_it()
    {
        var expected = ConfigurationPage.Of(WorkingCopy.Read("hocon/reference.conf"));
        GeneratedFile.Expect("docs/configuration.md", expected);
    }
}
