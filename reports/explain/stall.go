package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// explainStall explains the longest period in which a partition acknowledged nothing although
// records were waiting. It returns false if no stall was long enough to report.
func (t *explainer) explainStall() bool {
	p := int32(-1)
	longest := time.Duration(0)
	for i := range t.Stalls {
		if d := t.Stalls[i].To - t.Stalls[i].From; d > longest && !t.Partitions[i].Internal {
			p, longest = int32(i), d
		}
	}
	if p < 0 || longest < MinReportedDelay {
		return false
	}
	s := t.Stalls[p]
	t.explanation.delay = longest
	name := t.Partitions[p].Name
	t.explanation.Title = fmt.Sprintf("%s acknowledged nothing for %s (from %s to %s) although records waited: the longest stall of this run.",
		name, formatDuration(longest), formatSeconds(s.From), formatSeconds(s.To))
	id, waitingCount := t.waitingRecords(p, s)
	t.addStallStartStep(p, s)
	if id >= 0 {
		r := &t.Records[id]
		which := "the oldest of the " + pluralize(waitingCount, "record") + " that wait at the end"
		if waitingCount == 1 {
			which = "the one record that waits at the end"
		}
		t.addStep(r.At, "%s is generated: %s", which, t.recordName(id))
		t.addSendSteps(r.Batch, s.To)
		t.addAppendSteps(t.appendsUntil(r.Batch, s.To), r.Index)
	}
	t.addClusterSteps(p, s.From-t.lookbackDuration(p, s.From), s.To, -1)
	t.addStallEndStep(p, s)
	if id >= 0 {
		t.explanation.Class = t.blameBatchDelay(t.Records[id].Batch, s.From, s.To)
	} else {
		t.explanation.Class = t.blameProduceStall(p, t.anyProducerOf(p), s.From, s.To)
	}
	return true
}

// appendsUntil returns the appends of a batch up to the given time.
func (t *explainer) appendsUntil(batch int32, until time.Duration) []eventlog.Append {
	all := t.appendsOf(batch)
	for i := range all {
		if all[i].At > until {
			return all[:i]
		}
	}
	return all
}

// anyProducerOf returns a producer of the partition's topic, or else the scenario's first producer.
func (t *explainer) anyProducerOf(p int32) *scenario.Producer {
	for i := range t.Spec.Producers {
		if int32(t.Spec.Producers[i].Topic) == t.Partitions[p].Topic {
			return &t.Spec.Producers[i]
		}
	}
	return &t.Spec.Producers[0]
}

// waitingRecords returns the oldest record that was still waiting at the end of a stall, or -1, and
// the number of such records.
func (t *explainer) waitingRecords(p int32, s eventlog.Stall) (oldest int32, n int) {
	ended := map[int32]time.Duration{}
	for i := range t.BatchCompletions {
		ended[t.BatchCompletions[i].Batch] = t.BatchCompletions[i].At
	}
	oldest = -1
	for i := range t.Records {
		r := &t.Records[i]
		if r.At >= s.To {
			break
		}
		if r.Batch < 0 || t.Batches[r.Batch].Partition != p {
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
func (t *explainer) addStallStartStep(p int32, s eventlog.Stall) {
	for i := range t.BatchCompletions {
		if e := &t.BatchCompletions[i]; e.At == s.From && e.Outcome == eventlog.Acked && t.Batches[e.Batch].Partition == p {
			t.addStep(s.From, "the last acknowledgement of %s before the stall", t.Partitions[p].Name)
			return
		}
	}
	if s.From == t.Spec.Warmup {
		t.addStep(s.From, "the warm-up ends, and the stall begins to count")
		return
	}
	t.addStep(s.From, "a record waits for %s, and nothing is acknowledged from here on", t.Partitions[p].Name)
}

// addStallEndStep adds the event that ended a stall.
func (t *explainer) addStallEndStep(p int32, s eventlog.Stall) {
	failed := false
	for i := range t.BatchCompletions {
		e := &t.BatchCompletions[i]
		if e.At != s.To || t.Batches[e.Batch].Partition != p {
			continue
		}
		if e.Outcome == eventlog.Acked {
			t.addStep(s.To, "%s is acknowledged again, and the stall is over", t.Partitions[p].Name)
			return
		}
		failed = true
	}
	if failed {
		t.addStep(s.To, "the last record that waited is given up: nobody waits any more")
		return
	}
	t.addStep(s.To, "the run ends, and nothing was acknowledged until then")
}
