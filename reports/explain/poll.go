package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// findPollOf returns the poll that delivered a processed record to its consumer, or nil.
func (t *explainer) findPollOf(read *eventlog.ProcessedRecord) *eventlog.Poll {
	var poll *eventlog.Poll
	for i := range t.Polls {
		if x := &t.Polls[i]; x.Member == read.Member && x.Partition == read.Partition && x.At <= read.At && read.Offset >= x.From && read.Offset < x.To {
			poll = x
		}
	}
	return poll
}

// pollDuration returns how long the application took to process the records of a poll.
func (t *explainer) pollDuration(poll *eventlog.Poll) time.Duration {
	for i := range t.PollEnds {
		if e := &t.PollEnds[i]; e.Member == poll.Member && e.At > poll.At {
			return e.At - poll.At
		}
	}
	return t.End - poll.At
}

// findOverduePoll returns the poll whose processing exceeded max.poll.interval.ms and caused a
// record to be processed twice, or nil. It is the poll that delivered the record, or a later one
// before the record's offset was committed.
func (t *explainer) findOverduePoll(read, reread *eventlog.ProcessedRecord, c *scenario.ConsumerConfig) *eventlog.Poll {
	first := t.findPollOf(read)
	if first == nil || c.MaxPollInterval == scenario.Forever {
		return nil
	}
	for i := range t.Polls {
		if x := &t.Polls[i]; x.Member == read.Member && x.At >= first.At && x.At+c.MaxPollInterval < reread.At && t.pollDuration(x) > c.MaxPollInterval {
			return x
		}
	}
	return nil
}

// blameOverduePoll adds the rule and the fixes for a poll that exceeded max.poll.interval.ms.
func (t *explainer) blameOverduePoll(poll *eventlog.Poll, spec *scenario.Group) {
	took := t.pollDuration(poll)
	n := t.polledRecordCount(poll)
	limit := spec.Config.MaxPollInterval
	t.addRule("A consumer that does not poll again within max.poll.interval.ms ("+formatDuration(limit)+") leaves its group, however regular its heartbeats are. "+
		"Its partitions go to others, its commit is refused, and what it has processed is delivered once more.",
		"clients/.../consumer/internals/AbstractCoordinator.java, HeartbeatThread")
	const safetyFactor = 2 // processing times vary
	t.addFix(fmt.Sprintf("a longer max.poll.interval.ms than %s: this poll of %s took %s", formatDuration(limit), pluralize(n, "record"), formatDuration(took)),
		"a member that hangs keeps its partitions for as long, and a rebalance waits for a busy one for as long",
		groupSetting(spec, "max.poll.interval.ms", (safetyFactor*took).Round(time.Second)))
	if fit := int64(float64(n) * limit.Seconds() / took.Seconds() / safetyFactor); fit > 0 {
		t.addFix(fmt.Sprintf("a smaller max.poll.records than %s: fewer are done in time", formatCount(n)), "more polls and commits for as many records",
			groupSetting(spec, "max.poll.records", fit))
	}
}

// polledRecordCount returns how many records a poll returned, over all partitions.
func (t *explainer) polledRecordCount(poll *eventlog.Poll) int64 {
	n := int64(0)
	for i := range t.Polls {
		if x := &t.Polls[i]; x.Member == poll.Member && x.At == poll.At {
			n += x.To - x.From
		}
	}
	return n
}
