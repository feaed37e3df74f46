using Akka.Actor;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Tests.AkkaInternals;

public sealed class PrivateMembersTests
{
    [Theory]
    [InlineData("_renamed", typeof(int))]
    [InlineData("get_CurrentEnvelopeId", typeof(long))]
    public void A_member_that_Akka_has_renamed_or_retyped_is_named_with_the_version_of_Akka(string name, Type type)
    {
        var refusal =
            Assert.Throws<NotSupportedException>(() => PrivateMembers.Check([new(typeof(ActorCell), name, type)]));

        Assert.Contains("Akka.NET version 1.5.", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"ActorCell.{name}", refusal.Message, StringComparison.Ordinal);
    }
}
