package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// handed is the poll in which a member was handed a record that it has processed.
func (t *teller) handed(read *eventlog.Read) *eventlog.Poll {
	var poll *eventlog.Poll
	for i := range t.Polls {
		if x := &t.Polls[i]; x.Member == read.Member && x.Partition == read.Partition && x.At <= read.At && read.Offset >= x.From && read.Offset < x.To {
			poll = x
		}
	}
	return poll
}

// tookFor is how long an application worked on a poll.
func (t *teller) tookFor(poll *eventlog.Poll) time.Duration {
	for i := range t.PollEnds {
		if e := &t.PollEnds[i]; e.Member == poll.Member && e.At > poll.At {
			return e.At - poll.At
		}
	}
	return t.End - poll.At
}

// overdue is the poll after which a member's application had not polled again within
// max.poll.interval.ms, so that a record was processed once more: the one that it was handed
// in, or one soon after, before its offset was committed. Else it is nil.
func (t *teller) overdue(read, again *eventlog.Read, c *scenario.ConsumerConfig) *eventlog.Poll {
	first := t.handed(read)
	if first == nil || c.MaxPollInterval == scenario.Forever {
		return nil
	}
	for i := range t.Polls {
		if x := &t.Polls[i]; x.Member == read.Member && x.At >= first.At && x.At+c.MaxPollInterval < again.At && t.tookFor(x) > c.MaxPollInterval {
			return x
		}
	}
	return nil
}

// polledTooLate tells the rule of a poll that was overdue, and what keeps one in time.
func (t *teller) polledTooLate(poll *eventlog.Poll, spec *scenario.Group) {
	took := t.tookFor(poll)
	n := t.polledAt(poll)
	limit := spec.Config.MaxPollInterval
	t.rule("A consumer that does not poll again within max.poll.interval.ms ("+span(limit)+") leaves its group, however regular its heartbeats are. "+
		"Its partitions go to others, its commit is refused, and what it has processed is delivered once more.",
		"clients/.../consumer/internals/AbstractCoordinator.java, HeartbeatThread")
	const room = 2 // processing times vary
	t.cure(fmt.Sprintf("a longer max.poll.interval.ms than %s: this poll of %s took %s", span(limit), many(n, "record"), span(took)),
		"a member that hangs keeps its partitions for as long, and a rebalance waits for a busy one for as long",
		groupSetting(spec, "max.poll.interval.ms", (room*took).Round(time.Second)))
	if fit := int64(float64(n) * limit.Seconds() / took.Seconds() / room); fit > 0 {
		t.cure(fmt.Sprintf("a smaller max.poll.records than %s: fewer are done in time", count(n)), "more polls and commits for as many records",
			groupSetting(spec, "max.poll.records", fit))
	}
}

// polledAt is how many records a member was handed at once, of all partitions.
func (t *teller) polledAt(poll *eventlog.Poll) int64 {
	n := int64(0)
	for i := range t.Polls {
		if x := &t.Polls[i]; x.Member == poll.Member && x.At == poll.At {
			n += x.To - x.From
		}
	}
	return n
}
