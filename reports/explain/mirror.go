package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// describeForwardingStop describes why a forwarding group stopped for good, or returns "" if it did
// not. sawOversizedRecord is true if one of its members read a record that is too large to forward.
func describeForwardingStop(spec *scenario.Spec, g *scenario.Group, sawOversizedRecord bool) string {
	record, _ := spec.UnforwardableRecordSize(g)
	switch {
	case record > 0:
		return fmt.Sprintf("%s stopped at its first record, as it can never write %s to topic %s", g.Name, formatBytes(int64(record)), spec.Topics[*g.Forward].Name)
	case sawOversizedRecord:
		return fmt.Sprintf("%s stopped at a record that is too large for topic %s or its own producer", g.Name, spec.Topics[*g.Forward].Name)
	}
	return ""
}

// hasOversizedForward reports whether any record was too large for a forwarding group's producer or
// for its destination topic.
func (t *explainer) hasOversizedForward(g *scenario.Group) bool {
	belongsToGroup := func(producer int32) bool {
		return g.Forward != nil && t.Spec.Producers[t.Producers[producer].SpecIndex].Name == g.Name
	}
	return slices.ContainsFunc(t.Drops, func(d eventlog.Drop) bool { return d.Reason == eventlog.TooLarge && belongsToGroup(d.Producer) }) ||
		slices.ContainsFunc(t.ProduceResponses, func(a eventlog.ProduceResponse) bool {
			b := &t.Batches[a.Batch]
			return a.Error == "MESSAGE_TOO_LARGE" && b.Count == 1 && belongsToGroup(b.Producer)
		})
}

// blameForwarding attributes a wait to a forwarding group that stopped reading because it could not
// write. It returns "" if the group could write, or if another cause, whose duration is longest,
// delayed it more.
func (t *explainer) blameForwarding(w *recordWait, g *scenario.Group, longest time.Duration) (class string) {
	if why := describeForwardingStop(t.Spec, g, t.hasOversizedForward(g)); why != "" {
		t.explanation.RootCause = why
		return "never written"
	}
	blockedPartition := int32(0)
	for p := range t.Partitions {
		if g.Forward == nil || int(t.Partitions[p].Topic) != *g.Forward {
			continue
		}
		b := t.measureStallCauses(int32(p), w.from, w.to)
		if outage := max(b.leaderless, b.leaderCrashed, b.leaderPaused, b.leaderUnreachable, b.belowMinISR, b.followerStall()); outage > longest {
			longest, class, blockedPartition = outage, "not written", int32(p)
			t.explanation.RootCause = fmt.Sprintf("%s took no writes for %s, and %s reads nothing while the buffer of its producer is full", t.Partitions[p].Name, formatDuration(outage), g.Name)
		}
	}
	if class != "" {
		t.addClusterSteps(blockedPartition, w.from-t.lookbackDuration(blockedPartition, w.from), w.to, -1)
	}
	return class
}
