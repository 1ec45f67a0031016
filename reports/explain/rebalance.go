package explain

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// cooperativeDuplicatesCause describes why a cooperative rebalance causes duplicates and an eager
// one does not.
const cooperativeDuplicatesCause = "cooperative consumers keep processing during a rebalance, after their last commit"

func cooperativeRule() Rule {
	return Rule{
		"An eager consumer commits and stops before it rejoins the group. A cooperative consumer commits, rejoins and keeps processing until it learns which partitions it loses. " +
			"It cannot commit during the rebalance, so the new owner repeats those records unless the application commits in onPartitionsRevoked.",
		"clients/.../consumer/internals/ConsumerCoordinator.java, onJoinPrepare",
	}
}

// suggestEagerRebalancing suggests the eager protocol, which stops processing while partitions
// move, or committing when partitions are revoked.
func suggestEagerRebalancing(s *fixContext) []Fix {
	return []Fix{{
		Description: "eager rebalancing for " + s.group.Name + ": consumers commit and stop before their partitions move",
		TradeOff:    "all partitions pause during each rebalance", Overrides: s.groupOverrides("protocol", "eager"),
	}, {
		Description: "an application that commits its offsets in onPartitionsRevoked",
		TradeOff:    "a synchronous commit in each rebalance",
	}}
}

// blameRedelivery determines why a partition was read again from an earlier offset between two
// reads of the same record.
func (t *explainer) blameRedelivery(firstRead, reread *eventlog.ProcessedRecord, g *scenario.Group) {
	name, group := t.Partitions[reread.Partition].Name, t.Members[reread.Member].Group
	moved := slices.ContainsFunc(t.OwnershipChanges, func(o eventlog.OwnershipChange) bool {
		return o.Owns && o.Member == reread.Member && o.Partition == reread.Partition && o.At > firstRead.At && o.At <= reread.At
	})
	const resumedClause = "which resumed at the last committed offset"
	switch {
	case t.memberDowntime(firstRead.Member, firstRead.At, reread.At) > 0:
		t.explanation.RootCause = fmt.Sprintf("%s died or was paused before it had committed, and a rebalance gave %s to a consumer %s", t.MemberName(firstRead.Member), name, resumedClause)
	case moved || firstRead.Member != reread.Member:
		t.explanation.RootCause = fmt.Sprintf("a rebalance of %s reassigned %s to a consumer %s", g.Name, name, resumedClause)
		if g.Protocol == scenario.Cooperative && g.Client == scenario.Java && firstRead.Member != reread.Member && t.isRebalancing(group, firstRead) {
			t.explanation.RootCause += "; " + cooperativeDuplicatesCause
			t.explanation.Rules = append(t.explanation.Rules, cooperativeRule())
			t.addCommonFixes(g, suggestEagerRebalancing)
		}
	default:
		t.explanation.RootCause = formatUnknownCause(fmt.Sprintf("%s read %s again although it kept the partition", t.MemberName(reread.Member), name))
		for i := range t.PositionChanges {
			if x := &t.PositionChanges[i]; x.Member == reread.Member && x.Partition == reread.Partition && x.At > firstRead.At && x.At <= reread.At {
				t.explanation.RootCause = fmt.Sprintf("%s went back to offset %s of %s: %s", t.MemberName(x.Member), formatCount(x.Offset), name, describePositionSource(x.Source))
			}
		}
	}
}

// isRebalancing reports whether a group was in a rebalance when one of its members processed a record.
func (t *explainer) isRebalancing(group int32, read *eventlog.ProcessedRecord) (rebalancing bool) {
	for i := range t.Groups {
		if s := &t.Groups[i]; s.Group == group && s.At <= read.At {
			rebalancing = s.State != "Stable"
		}
	}
	return rebalancing
}
