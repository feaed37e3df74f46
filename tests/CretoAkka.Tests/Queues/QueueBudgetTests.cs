using CretoAkka.Configuration;
using CretoAkka.Queues;

namespace CretoAkka.Tests.Queues;

[Trait("Decision", "D15")]
public sealed class QueueBudgetTests
{
    [Theory]
    [InlineData(true, 768, false)]
    [InlineData(true, 768, true)]
    [InlineData(false, 128, false)]
    [InlineData(false, 128, true)]
    public void A_message_counts_more_overhead_toward_the_automatic_total_than_toward_a_chosen_one(bool isAutomatic, int overhead, bool isCutOff)
    {
        var limits = CretoConfiguration.Reference.ToSettings().Fallback;
        limits = isAutomatic ? limits : limits with { MaxTotalBytes = 1 << 20 };
        var account = new QueueAccount(new(limits));
        if (isCutOff)
            account.Switch([]);
        var fitting = (int)(limits.MaxTotalBytes / overhead);

        account.Update(fitting * 128L, reserved: 0, fitting);
        Assert.False(account.IsExceeded);

        account.Update((fitting + 2) * 128L, reserved: 0, fitting + 2);
        Assert.True(account.IsExceeded);
    }
}
