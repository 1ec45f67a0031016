package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// neverWritten says why a group that copies what it reads stopped; "": it did not. met is whether one of its members
// has met a record that it can never write.
func neverWritten(spec *scenario.Spec, g *scenario.Group, met bool) string {
	record, _ := spec.StopsAt(g)
	switch {
	case record > 0:
		return fmt.Sprintf("%s stopped at its first record, as it can never write %s to topic %s", g.Name, bytes(int64(record)), spec.Topics[*g.Forward].Name)
	case met:
		return fmt.Sprintf("%s stopped at a record that is too large for topic %s or its own producer", g.Name, spec.Topics[*g.Forward].Name)
	}
	return ""
}

// refusesCopy says whether a record is too large for a group's producer, or for the topic that it copies into.
func (t *teller) refusesCopy(g *scenario.Group) bool {
	its := func(producer int32) bool {
		return g.Forward != nil && t.Spec.Producers[t.Producers[producer].Spec].Name == g.Name
	}
	return slices.ContainsFunc(t.Drops, func(d eventlog.Drop) bool { return d.Why == eventlog.TooLarge && its(d.Producer) }) ||
		slices.ContainsFunc(t.Answers, func(a eventlog.Answer) bool {
			b := &t.Batches[a.Batch]
			return a.Error == "MESSAGE_TOO_LARGE" && b.Count == 1 && its(b.Producer)
		})
}

// blameCopy finds whether a group read nothing as it could not write; "": it could, or something else held it up for
// longer.
func (t *teller) blameCopy(w *wait, g *scenario.Group, longest time.Duration) (class string) {
	if why := neverWritten(t.Spec, g, t.refusesCopy(g)); why != "" {
		t.told.Why = why
		return "never written"
	}
	held := int32(0)
	for p := range t.Partitions {
		if g.Forward == nil || int(t.Partitions[p].Topic) != *g.Forward {
			continue
		}
		b := t.weigh(int32(p), w.from, w.to)
		if away := max(b.leaderless, b.crashed, b.froze, b.cut, b.refused, b.follower()); away > longest {
			longest, class, held = away, "not written", int32(p)
			t.told.Why = fmt.Sprintf("%s took no writes for %s, and %s reads nothing while the buffer of its producer is full", t.Partitions[p].Name, span(away), g.Name)
		}
	}
	if class != "" {
		t.cluster(held, w.from-t.lookBack(held, w.from), w.to, -1)
	}
	return class
}
