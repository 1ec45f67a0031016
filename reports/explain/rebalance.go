package explain

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// cooperativeGap is why a cooperative rebalance causes duplicates and an eager one does not.
const cooperativeGap = "cooperative consumers keep processing during a rebalance, after their last commit"

func cooperativeRule() Rule {
	return Rule{
		"An eager consumer commits and stops before it rejoins the group. A cooperative consumer commits, rejoins and keeps processing until it learns which partitions it loses. " +
			"It cannot commit during the rebalance, so the new owner repeats those records unless the application commits in onPartitionsRevoked.",
		"clients/.../consumer/internals/ConsumerCoordinator.java, onJoinPrepare",
	}
}

// eagerRebalancing makes a cooperative group stop processing while its partitions move.
func eagerRebalancing(s *scene) []Cure {
	return []Cure{{
		Setting: "eager rebalancing for " + s.group.Name + ": consumers commit and stop before their partitions move",
		Price:   "all partitions pause during each rebalance", Set: s.inGroup("protocol", "eager"),
	}, {
		Setting: "an application that commits its offsets in onPartitionsRevoked",
		Price:   "a synchronous commit in each rebalance",
	}}
}

// blameRedelivery says why a partition was read again from an earlier offset, between two reads of one record.
func (t *teller) blameRedelivery(before, again *eventlog.Read, g *scenario.Group) {
	name, group := t.Partitions[again.Partition].Name, t.Members[again.Member].Group
	moved := slices.ContainsFunc(t.Ownerships, func(o eventlog.Ownership) bool {
		return o.Owns && o.Member == again.Member && o.Partition == again.Partition && o.At > before.At && o.At <= again.At
	})
	const resumed = "which resumed at the last committed offset"
	switch {
	case t.memberAway(before.Member, before.At, again.At) > 0:
		t.told.Why = fmt.Sprintf("%s died or was paused before it had committed, and a rebalance gave %s to a consumer %s", t.MemberName(before.Member), name, resumed)
	case moved || before.Member != again.Member:
		t.told.Why = fmt.Sprintf("a rebalance of %s reassigned %s to a consumer %s", g.Name, name, resumed)
		if g.Protocol == scenario.Cooperative && g.Client == scenario.Java && before.Member != again.Member && t.isRebalancing(group, before) {
			t.told.Why += "; " + cooperativeGap
			t.told.Rules = append(t.told.Rules, cooperativeRule())
			t.usual(g, eagerRebalancing)
		}
	default:
		t.told.Why = unknownCause(fmt.Sprintf("%s read %s again although it kept the partition", t.MemberName(again.Member), name))
		for i := range t.Positions {
			if x := &t.Positions[i]; x.Member == again.Member && x.Partition == again.Partition && x.At > before.At && x.At <= again.At {
				t.told.Why = fmt.Sprintf("%s went back to offset %s of %s: %s", t.MemberName(x.Member), count(x.Offset), name, positionWords(x.Why))
			}
		}
	}
}

// isRebalancing reports whether a group was in a rebalance when one of its members processed a record.
func (t *teller) isRebalancing(group int32, read *eventlog.Read) (is bool) {
	for i := range t.Groups {
		if s := &t.Groups[i]; s.Group == group && s.At <= read.At {
			is = s.State != "Stable"
		}
	}
	return is
}
