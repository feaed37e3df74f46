using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using CretoAkka.Calls;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

[Trait("Rule", "permits")]
public sealed class LateResultTests : CallingNode
{
    private int _disposals;

    public LateResultTests() => Start(nodes: "a");

    [Theory]
    [InlineData("connection", null, 1)]
    [InlineData("transaction", null, 1)]
    [InlineData("response", null, 1)]
    [InlineData("other", null, 0)]
    [InlineData("asynchronous", null, 0)]
    [InlineData("other", true, 1)]
    [InlineData("asynchronous", true, 1)]
    [InlineData("connection", false, 0)]
    public void A_late_result_is_disposed_if_its_type_or_the_option_says_so(string type, bool? option, int disposals)
    {
        object result = type switch
        {
            "connection" => new Connection(Count),
            "transaction" => new Transaction(Count),
            "response" => new HttpResponseMessage { Content = new Content(Count) },
            "other" => new Content(Count),
            _ => new Lease(Count),
        };

        Assert.IsType<CircuitTimeoutException>(Return(result, after: 11, new() { DisposesLateResult = option }));

        Assert.Equal(disposals, _disposals);
    }

    [Fact]
    public void A_late_reader_is_closed()
    {
        using var table = new DataTable();
        var reader = table.CreateDataReader();

        Return(reader, after: 11);

        Assert.True(reader.IsClosed);
    }

    [Fact]
    public void A_result_that_its_caller_gets_is_never_disposed()
    {
        Assert.Null(Return(new Connection(Count), after: 9, new() { DisposesLateResult = true }));
        Assert.Equal(0, _disposals);
    }

    [Fact]
    public void A_result_whose_classifier_throws_is_disposed()
    {
        var options = new CallOptions { ClassifyResult = _ => throw new FormatException() };

        Assert.IsType<FormatException>(Return(new Connection(Count), after: 1, options));
        Assert.Equal(1, _disposals);
    }

    [Fact]
    public async Task An_operation_that_blocks_past_its_timeout_times_out_even_if_Dispose_throws()
    {
        var call = await A.Circuits.TryExecuteAsync("b", _ =>
        {
            Pass(11);
            return Task.FromResult(new Transaction(() => throw new IOException($"disposal {++_disposals}")));
        });

        Assert.IsType<CircuitTimeoutException>(call.Error);
        Assert.Equal(1, _disposals);
    }

    [Fact]
    public async Task A_connection_that_races_with_a_cancellation_is_either_returned_or_disposed()
    {
        const int Races = 2000;
        var returned = 0;
        for (var i = 0; i < Races; i++)
        {
            using var caller = new CancellationTokenSource();
            var pool = new TaskCompletionSource<Connection>();
            var call = A.Circuits.TryExecuteAsync("b", _ => pool.Task, caller.Token);
            await Task.WhenAll(Task.Run(caller.Cancel), Task.Run(() => pool.SetResult(new(Count))));
            returned += (await call).Succeeded ? 1 : 0;
        }

        Assert.Equal(Races, returned + _disposals);
    }

    private void Count() => Interlocked.Increment(ref _disposals);

    private Exception? Return(object result, double after, CallOptions? options = null)
    {
        var answer = new TaskCompletionSource<object>();
        A.Time.CreateTimer(_ => answer.SetResult(result), null, Seconds(after), Timeout.InfiniteTimeSpan);
        var call = A.Circuits.ExecuteAsync("b", _ => answer.Task, options: options);
        Pass(after + 1);
        return call.AsTask().Exception?.InnerException;
    }

    private sealed class Lease(Action release) : IAsyncDisposable
    {
        public ValueTask DisposeAsync()
        {
            release();
            return default;
        }
    }

    private sealed class Content(Action release) : StringContent("")
    {
        protected override void Dispose(bool disposing)
        {
            release();
            base.Dispose(disposing);
        }
    }

    private sealed class Transaction(Action release) : DbTransaction
    {
        public override IsolationLevel IsolationLevel => default;

        protected override DbConnection? DbConnection => null;

        public override void Commit() => throw new NotSupportedException();

        public override void Rollback() => release();

        protected override void Dispose(bool disposing)
        {
            Rollback();
            base.Dispose(disposing);
        }
    }

    private sealed class Connection : DbConnection
    {
        public Connection(Action release) => Disposed += (_, _) => release();

        [AllowNull]
        public override string ConnectionString { get; set; } = "";

        public override string Database => "";

        public override string DataSource => "";

        public override string ServerVersion => "";

        public override ConnectionState State => ConnectionState.Open;

        public override void Open() => throw new NotSupportedException();

        public override void Close() => Dispose();

        public override void ChangeDatabase(string databaseName) => throw new NotSupportedException();

        protected override DbCommand CreateDbCommand() => throw new NotSupportedException();

        protected override DbTransaction BeginDbTransaction(IsolationLevel isolationLevel) =>
            throw new NotSupportedException();
    }
}
