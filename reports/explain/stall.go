package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// explainStall explains the longest period in which a partition acknowledged nothing although
// records were waiting. It returns false if no stall was long enough to report.
func (ex *explainer) explainStall() bool {
	p := int32(-1)
	longest := time.Duration(0)
	for i := range ex.LongestStallByPartition {
		if d := ex.LongestStallByPartition[i].To - ex.LongestStallByPartition[i].From; d > longest && !ex.Partitions[i].IsInternalTopic {
			p, longest = int32(i), d
		}
	}
	if p < 0 || longest < MinReportedDelay {
		return false
	}
	s := ex.LongestStallByPartition[p]
	ex.explanation.stallOrLagDuration = longest
	name := ex.Partitions[p].Name
	ex.explanation.Title = fmt.Sprintf("Writes to %s stalled for %s (from %s to %s), the longest stall of this %s.",
		name, format.Duration(longest), format.DurationInSeconds(s.From, 3), format.DurationInSeconds(s.To, 3), ex.runNoun())
	id, waitingCount := ex.recordsWaitingAtStallEnd(p, s)
	ex.addStallStartStep(p, s)
	if id >= 0 {
		r := &ex.Records[id]
		which := "the oldest of " + format.Count(waitingCount, "record") + " that wait"
		if waitingCount == 1 {
			which = "the only record that waits"
		}
		ex.addTimelineStep(r.At, "the application produces %s. It is %s until the stall ends", ex.recordName(id), which)
		ex.addSendSteps(r.Batch, s.To)
		ex.addAppendSteps(ex.batchAppendsUntil(r.Batch, s.To), r.IndexInBatch)
	}
	ex.addClusterSteps(p, s.From-ex.timelineLookbackDuration(p, s.From), s.To, -1)
	ex.addStallEndStep(p, s)
	if id >= 0 {
		ex.explanation.FailureMode = ex.blameBatchDelay(ex.Records[id].Batch, s.From, s.To)
	} else {
		ex.explanation.FailureMode = ex.blameProduceStall(p, ex.anyProducerOf(p), s.From, s.To)
	}
	return true
}

// batchAppendsUntil returns the appends of a batch up to the given time.
func (ex *explainer) batchAppendsUntil(batch int32, until time.Duration) []eventlog.LeaderAppend {
	all := ex.leaderAppendsOfBatch(batch)
	for i := range all {
		if all[i].At > until {
			return all[:i]
		}
	}
	return all
}

// anyProducerOf returns a producer of the partition's topic, or else the scenario's first producer.
func (ex *explainer) anyProducerOf(p int32) *scenario.Producer {
	for i := range ex.Spec.Producers {
		if int32(ex.Spec.Producers[i].Topic) == ex.Partitions[p].Topic {
			return &ex.Spec.Producers[i]
		}
	}
	return &ex.Spec.Producers[0]
}

// recordsWaitingAtStallEnd returns the oldest record that was still waiting at the end of a stall, or -1, and
// the number of such records.
func (ex *explainer) recordsWaitingAtStallEnd(p int32, s eventlog.ProduceStall) (oldest int32, n int) {
	ended := map[int32]time.Duration{}
	for i := range ex.BatchCompletions {
		ended[ex.BatchCompletions[i].Batch] = ex.BatchCompletions[i].At
	}
	oldest = -1
	for i := range ex.Records {
		r := &ex.Records[i]
		if r.At >= s.To {
			break
		}
		if r.Batch < 0 || ex.Batches[r.Batch].Partition != p {
			continue
		}
		if end, ok := ended[r.Batch]; ok && end < s.To {
			continue
		}
		if oldest < 0 {
			oldest = int32(i)
		}
		n++
	}
	return oldest, n
}

// addStallStartStep adds the event that marks the start of a stall.
func (ex *explainer) addStallStartStep(p int32, s eventlog.ProduceStall) {
	for i := range ex.BatchCompletions {
		if e := &ex.BatchCompletions[i]; e.At == s.From && e.Outcome == eventlog.Acked && ex.Batches[e.Batch].Partition == p {
			ex.addTimelineStep(s.From, "the last acknowledgement of %s before the stall", ex.Partitions[p].Name)
			return
		}
	}
	if s.From == ex.Spec.Warmup && !ex.IsSample {
		ex.addTimelineStep(s.From, "the warm-up ends, and the stall begins to count")
		return
	}
	ex.addTimelineStep(s.From, "a record is waiting for %s, and the stall begins", ex.Partitions[p].Name)
}

// addStallEndStep adds the event that ended a stall.
func (ex *explainer) addStallEndStep(p int32, s eventlog.ProduceStall) {
	failed := false
	for i := range ex.BatchCompletions {
		e := &ex.BatchCompletions[i]
		if e.At != s.To || ex.Batches[e.Batch].Partition != p {
			continue
		}
		if e.Outcome == eventlog.Acked {
			ex.addTimelineStep(s.To, "writes to %s are acknowledged again, and the stall ends", ex.Partitions[p].Name)
			return
		}
		failed = true
	}
	if failed {
		ex.addTimelineStep(s.To, "the last waiting record fails, which ends the stall")
		return
	}
	ex.addTimelineStep(s.To, "the %s ends while writes are still stalled", ex.runNoun())
}
