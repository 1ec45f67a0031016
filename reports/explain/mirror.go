package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// describeForwardingStop describes why a consumer group that forwards records to another topic
// stopped permanently, or returns "" if it did not stop. sawOversizedRecord is true if one of its
// members read a record that is too large to forward.
func describeForwardingStop(spec *scenario.Spec, g *scenario.Group, sawOversizedRecord bool) string {
	record, _ := spec.UnforwardableRecordSize(g)
	switch {
	case record > 0:
		return fmt.Sprintf("%s stopped at its first record, because %s is too large to write to topic %s", g.Name, formatBytes(int64(record)), spec.Topics[*g.Forward].Name)
	case sawOversizedRecord:
		return fmt.Sprintf("%s stopped at a record that is too large for topic %s or its own producer", g.Name, spec.Topics[*g.Forward].Name)
	}
	return ""
}

// hasRecordTooLargeToForward reports whether any record was too large for a forwarding group's producer or
// for its destination topic.
func (ex *explainer) hasRecordTooLargeToForward(g *scenario.Group) bool {
	belongsToGroup := func(producer int32) bool {
		return g.Forward != nil && ex.Spec.Producers[ex.Producers[producer].ScenarioProducerIndex].Name == g.Name
	}
	return slices.ContainsFunc(ex.DroppedRecords, func(d eventlog.DroppedRecord) bool {
		return d.Reason == eventlog.RecordTooLarge && belongsToGroup(d.Producer)
	}) ||
		slices.ContainsFunc(ex.ProduceResponses, func(a eventlog.ProduceResponse) bool {
			b := &ex.Batches[a.Batch]
			return a.Error == "MESSAGE_TOO_LARGE" && b.RecordCount == 1 && belongsToGroup(b.Producer)
		})
}

// blameBlockedForwarding attributes lag to a consumer group that stopped reading because it could
// not forward records to its output topic. longestOtherCause is how long the main competing cause
// of the lag lasted. It returns the failure mode, or "" if the group was blocked for no longer than
// that.
func (ex *explainer) blameBlockedForwarding(w *recordWait, g *scenario.Group, longestOtherCause time.Duration) (failureMode string) {
	if why := describeForwardingStop(ex.Spec, g, ex.hasRecordTooLargeToForward(g)); why != "" {
		ex.explanation.RootCause = why
		return "never written"
	}
	blockedPartition := int32(0)
	for p := range ex.Partitions {
		if g.Forward == nil || int(ex.Partitions[p].Topic) != *g.Forward {
			continue
		}
		b := ex.measureStallCauses(int32(p), w.from, w.to)
		if outage := max(b.timeLeaderless, b.timeLeaderCrashed, b.timeLeaderPaused, b.timeLeaderUnreachable, b.timeBelowMinISR, b.timeFollowerStalled()); outage > longestOtherCause {
			longestOtherCause, failureMode, blockedPartition = outage, "not written", int32(p)
			ex.explanation.RootCause = fmt.Sprintf("%s accepted no writes for %s, and %s stops reading while its producer's buffer is full", ex.Partitions[p].Name, format.RoundedDuration(outage), g.Name)
		}
	}
	if failureMode != "" {
		ex.addClusterSteps(blockedPartition, w.from-ex.timelineLookbackDuration(blockedPartition, w.from), w.to, -1)
	}
	return failureMode
}
