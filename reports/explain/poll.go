package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// findPollThatDelivered returns the poll that delivered a processed record to its consumer, or nil.
func (ex *explainer) findPollThatDelivered(read *eventlog.ProcessedRecord) *eventlog.Poll {
	var poll *eventlog.Poll
	for i := range ex.Polls {
		if x := &ex.Polls[i]; x.Member == read.Member && x.Partition == read.Partition && x.At <= read.At && read.Offset >= x.FromOffset && read.Offset < x.ToOffset {
			poll = x
		}
	}
	return poll
}

// pollProcessingTime returns how long the application took to process the records of a poll.
func (ex *explainer) pollProcessingTime(poll *eventlog.Poll) time.Duration {
	for i := range ex.PollProcessingEnds {
		if e := &ex.PollProcessingEnds[i]; e.Member == poll.Member && e.At > poll.At {
			return e.At - poll.At
		}
	}
	return ex.EndTime - poll.At
}

// findOverduePoll returns the poll whose processing exceeded max.poll.interval.ms and caused a
// record to be processed twice, or nil. It is the poll that delivered the record, or a later one
// before the record's offset was committed.
func (ex *explainer) findOverduePoll(read, reread *eventlog.ProcessedRecord, c *scenario.ConsumerConfig) *eventlog.Poll {
	first := ex.findPollThatDelivered(read)
	if first == nil || c.MaxPollInterval == scenario.Forever {
		return nil
	}
	for i := range ex.Polls {
		if x := &ex.Polls[i]; x.Member == read.Member && x.At >= first.At && x.At+c.MaxPollInterval < reread.At && ex.pollProcessingTime(x) > c.MaxPollInterval {
			return x
		}
	}
	return nil
}

// blameOverduePoll adds the rule and the fixes for a poll that exceeded max.poll.interval.ms.
func (ex *explainer) blameOverduePoll(poll *eventlog.Poll, spec *scenario.Group) {
	took := ex.pollProcessingTime(poll)
	n := ex.polledRecordCount(poll)
	limit := spec.Config.MaxPollInterval
	ex.addKafkaRule("A consumer that does not poll again within max.poll.interval.ms ("+format.Duration(limit)+") leaves its group, even if its heartbeats are on time. Its partitions are reassigned, its commit fails, and the records are delivered again.",
		"clients/.../consumer/internals/AbstractCoordinator.java, HeartbeatThread")
	const safetyFactor = 2 // margin for the suggested poll settings, because processing times vary
	ex.addFix(fmt.Sprintf("raise max.poll.interval.ms from %s: this poll of %s took %s", format.Duration(limit), format.Count(n, "record"), format.RoundedDuration(took)),
		"a hung consumer keeps its partitions longer, and rebalances wait longer for busy consumers",
		consumerConfigOverride(spec, "max.poll.interval.ms", (safetyFactor*took).Round(time.Second)))
	if fit := int64(float64(n) * limit.Seconds() / took.Seconds() / safetyFactor); fit > 0 {
		ex.addFix(fmt.Sprintf("lower %s from %s: smaller polls finish in time", consumerSettingName(spec, "max.poll.records"), format.Int(n)), "more polls and commits",
			consumerConfigOverride(spec, "max.poll.records", fit))
	}
}

// polledRecordCount returns how many records a poll returned, over all partitions.
func (ex *explainer) polledRecordCount(poll *eventlog.Poll) int64 {
	n := int64(0)
	for i := range ex.Polls {
		if x := &ex.Polls[i]; x.Member == poll.Member && x.At == poll.At {
			n += x.ToOffset - x.FromOffset
		}
	}
	return n
}
