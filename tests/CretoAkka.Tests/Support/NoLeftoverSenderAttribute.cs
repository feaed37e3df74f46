using System.Reflection;
using Akka.Actor.Internal;
using Akka.TestKit;
using CretoAkka.Tests.Support;
using Xunit.Sdk;

[assembly: NoLeftoverSender]

namespace CretoAkka.Tests.Support;

/// <summary>Keeps a test from sending in the name of an earlier test's actor.</summary>
/// <remarks>
/// A TestKit makes its test actor the implicit sender of its thread. If its test ends on another thread, that sender
/// stays behind, and the next test on the first thread would send other messages than it does alone.
/// </remarks>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class NoLeftoverSenderAttribute : BeforeAfterTestAttribute
{
    public override void Before(MethodInfo methodUnderTest)
    {
        if (!typeof(TestKitBase).IsAssignableFrom(methodUnderTest.ReflectedType))
            InternalCurrentActorCellKeeper.Current = null;
    }
}
