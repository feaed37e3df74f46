using CretoAkka.Core.Mailboxes;
using CsCheck;

namespace CretoAkka.Core.Tests.Mailboxes;

/// <summary>
/// Drives a queue beside a model: one list in the order of arrival, in which each message notes how long it has waited
/// for its own queue.
/// </summary>
[Trait("Rule", "mailboxes")]
public sealed class FairQueueProperties
{
    private const string Local = "local";
    private const string Stop = "stop";

    private static readonly Gen<Act> Acts = Gen.Select(
        AnyOf("take", "take", "take", "take", "a", "b", "c", "client-1", "client-2", Local, Stop, "stash"),
        AnyOf(1, 1, 2, 5, 30),
        AnyOf(0, 1, 10, 30, 50, 700),
        (name, times, cost) => new Act(name, times, cost));

    [Fact]
    public void Messages_leave_once_and_in_order_except_that_they_pass_a_backlog_and_share_the_time_with_it() =>
        Acts.Array[0, 80].Seeded().Sample(acts =>
        {
            var model = new Model();
            foreach (var act in acts.Append(new("take", 80 * 30, 0)))
                model.Play(act);
            Assert.True(model.IsEmpty);
        }, iter: RandomRuns.Of(3000));

    private static Gen<T> AnyOf<T>(params T[] items) => Gen.Int[0, items.Length - 1].Select(i => items[i]);

    private sealed record Act(string Name, int Times, int Cost);

    private sealed class Message(string sender, int cost)
    {
        public string Sender => sender;

        public string Queue => sender.StartsWith("client", StringComparison.Ordinal) ? "clients"
            : sender == Stop ? Local
            : sender;

        public int Cost => cost;

        public double OwnWait { get; set; }

        public bool IsBacklog => Queue != Local && OwnWait > 200;
    }

    private sealed class Model
    {
        private readonly FairQueue<Message> _queue = new();
        private readonly List<Message> _waiting = [];
        private readonly Stack<Message> _stashed = [];

        // The time that each backlog has got, minus that of the line, while the two have competed without a break.
        private readonly Dictionary<string, double> _lead = [];
        private (string Queue, int Cost)? _running;
        private TimeSpan _now;

        public bool IsEmpty => _waiting.Count + _stashed.Count == 0;

        public void Play(Act act)
        {
            for (var i = 0; i < act.Times && !(act.Name == "take" && IsEmpty && _running is null); i++)
            {
                if (act.Name == "take")
                    Take();
                else
                    Add(new(act.Name, act.Cost));
            }
            Assert.Equal(_waiting.Count + _stashed.Count, _queue.Count);
            Assert.Equal(_waiting.Count(message => message.Sender == "a"), _queue.CountOf("a").Waiting);
        }

        private void Add(Message message)
        {
            if (message.Sender == "stash")
            {
                _stashed.Push(message);
                _queue.EnqueueFirst(message);
                return;
            }
            _waiting.Add(message);
            if (message.Queue == Local)
                _queue.EnqueueLocal(message, passesNothing: message.Sender == Stop);
            else
                _queue.Enqueue(message, message.Sender, isClient: message.Queue == "clients");
        }

        private void Take()
        {
            if (_running is var (queue, cost))
            {
                _now += TimeSpan.FromMilliseconds(cost);
                _waiting.FindAll(m => m.Queue == queue).ForEach(m => m.OwnWait += Math.Clamp(cost, 0.0001, 50));
            }
            _running = null;
            Assert.Equal(!IsEmpty, _queue.TryDequeue(_now, out var taken));
            if (IsEmpty)
                return;
            _running = (taken.Queue, taken.Cost);
            if (_stashed.TryPop(out var stashed))
            {
                Assert.Same(stashed, taken);
                _lead.Clear();
                return;
            }
            CheckOrder(taken);
            CheckShares(taken);
            _waiting.Remove(taken);
        }

        private void CheckOrder(Message taken)
        {
            var passed = _waiting[.._waiting.IndexOf(taken)];
            Assert.DoesNotContain(passed, earlier => earlier.Queue == taken.Queue || taken.Sender == Stop);
            Assert.All(passed.DistinctBy(earlier => earlier.Queue), first => Assert.True(first.IsBacklog));
        }

        private void CheckShares(Message taken)
        {
            var firsts = _waiting.DistinctBy(message => message.Queue).ToList();
            var line = firsts.FindIndex(first => !first.IsBacklog);
            var rivals = line < 0 || firsts[line].Sender == Stop ? [] : firsts[..line].ConvertAll(first => first.Queue);
            foreach (var queue in _lead.Keys.Except(rivals).ToList())
                _lead.Remove(queue);
            foreach (var queue in rivals)
            {
                var sign = taken.Queue == queue ? 1 : taken.IsBacklog ? 0 : -1;
                _lead[queue] = _lead.GetValueOrDefault(queue) + (sign * Math.Min(taken.Cost, 50));
                Assert.InRange(_lead[queue], -101, 101); // One message of each side.
            }
        }
    }
}
