namespace CretoAkka.Http.Tests;

/// <summary>Checks that get no answer, and which of them their timeout cancels.</summary>
[Trait("Decision", "D25")]
public sealed class CheckOvertimeTests : HttpTest
{
    private readonly CheckOvertime _overtime;

    public CheckOvertimeTests() => _overtime = new(Virtual.Time);

    [Fact]
    public void The_second_check_in_a_row_that_times_out_runs_on_alone_for_five_seconds()
    {
        CancellationToken[] checks = [TimeOut(), TimeOut(), TimeOut()];
        Assert.Equal([true, false, true], checks.Select(check => check.IsCancellationRequested));

        Pass(5.1);

        Assert.True(checks[1].IsCancellationRequested);
    }

    [Fact]
    public async Task A_check_that_ends_in_time_begins_a_new_row()
    {
        TimeOut();
        await _overtime.RunAsync(_ => Task.CompletedTask, CancellationToken.None);

        Assert.True(TimeOut().IsCancellationRequested);
    }

    [Fact]
    public void A_request_begins_a_new_row()
    {
        TimeOut();
        _overtime.OnRequest();

        Assert.True(TimeOut().IsCancellationRequested);
    }

    [Fact]
    public void A_request_ends_the_overtime()
    {
        TimeOut();
        var check = TimeOut();

        _overtime.OnRequest();

        Assert.True(check.IsCancellationRequested);
    }

    [Fact]
    public void A_check_during_which_a_request_was_sent_gets_no_overtime()
    {
        TimeOut();

        Assert.True(TimeOut(meanwhile: _overtime.OnRequest).IsCancellationRequested);
    }

    private CancellationToken TimeOut(Action? meanwhile = null)
    {
        using var timeout = new CancellationTokenSource();
        var check = CancellationToken.None;
        _ = _overtime.RunAsync(token => (check = token, new TaskCompletionSource().Task).Item2, timeout.Token);
        meanwhile?.Invoke();
        timeout.Cancel();
        return check;
    }
}
