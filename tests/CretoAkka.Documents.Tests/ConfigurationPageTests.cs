namespace CretoAkka.Documents.Tests;

public sealed class ConfigurationPageTests
{
    [Fact]
    public void The_page_of_settings_is_what_the_configuration_files_make_it()
    {
        var expected = ConfigurationPage.Of(
            (WorkingCopy.Read("hocon/reference.conf"), ""),
            (WorkingCopy.Read("hocon/replica.conf"), "replica"),
            (WorkingCopy.Read("hocon/demo.conf"), "demo"));
        GeneratedFile.Expect("docs/configuration.md", expected);
    }

    private const string Reference = """
        # The file.

        a {

          # What it is.
          b {
            # How long.
            # Two lines.
            c = 1s
          }
          # Whether.
          d = off

          # Names:
          #
          #   "x" {
          #     f = 1 # a number
          #   }
          e {
          }
        }
        """;

    private const string Other = """
        a.d = on

        # Another file.
        g {
          # How many.
          h = 2
        }
        """;

    [Fact]
    public void A_key_stands_with_its_whole_path_its_comment_and_its_example() => Assert.EndsWith(
        """
        finds all of them beforehand.

        ## a

        - `a.d` = `off`: Whether.

        ## a.b

        What it is.

        - `a.b.c` = `1s`: How long. Two lines.

        ## a.e

        Names.

        ```hocon
        a.e {
          "x" {
            f = 1 # a number
          }
        }
        ```

        ## g

        Another file.

        - `g.h` = `2`: How many.

        """.ReplaceLineEndings("\n"),
        ConfigurationPage.Of((Reference, ""), (Other, "g")),
        StringComparison.Ordinal);
}
