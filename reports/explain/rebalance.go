package explain

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// cooperativeDuplicatesCause describes why a cooperative rebalance causes duplicates and an eager
// one does not.
const cooperativeDuplicatesCause = "Cooperative consumers keep processing during a rebalance, after their last commit"

func cooperativeRebalanceRule() KafkaRule {
	return KafkaRule{
		"An eager consumer commits and stops before it rejoins the group. A cooperative consumer commits, rejoins and keeps processing until it learns which partitions it loses. " +
			"It cannot commit during the rebalance, so the new owner repeats those records unless the application commits in onPartitionsRevoked.",
		"clients/.../consumer/internals/ConsumerCoordinator.java, onJoinPrepare",
	}
}

// suggestEagerRebalancing suggests the eager protocol, which stops processing while partitions
// move, or committing when partitions are revoked.
func suggestEagerRebalancing(fc *fixContext) []Fix {
	return []Fix{{
		Description: "use eager rebalancing for " + fc.group.Name + ": consumers commit and stop before their partitions move",
		TradeOff:    "all partitions pause during each rebalance", Overrides: fc.groupOverrides("protocol", "eager"),
	}, {
		Description: "commit offsets in onPartitionsRevoked",
		TradeOff:    "a synchronous commit in each rebalance",
	}}
}

// blameRedelivery determines why a consumer group received the same record a second time, and sets
// the explanation's root cause. firstRead and reread are the two times that the record was
// processed.
func (ex *explainer) blameRedelivery(firstRead, reread *eventlog.ProcessedRecord, g *scenario.Group) {
	name, group := ex.Partitions[reread.Partition].Name, ex.Members[reread.Member].Group
	moved := slices.ContainsFunc(ex.AssignmentChanges, func(o eventlog.AssignmentChange) bool {
		return o.IsAssigned && o.Member == reread.Member && o.Partition == reread.Partition && o.At > firstRead.At && o.At <= reread.At
	})
	const resumedClause = "resumed at the last committed offset"
	switch {
	case ex.memberDowntime(firstRead.Member, firstRead.At, reread.At) > 0:
		ex.explanation.RootCause = fmt.Sprintf("%s failed before it had committed its offsets. The next consumer of %s %s", ex.MemberName(firstRead.Member), name, resumedClause)
	case moved || firstRead.Member != reread.Member:
		ex.explanation.RootCause = fmt.Sprintf("a rebalance of %s reassigned %s, and its new consumer %s", g.Name, name, resumedClause)
		if g.Protocol == scenario.Cooperative && g.Client == scenario.Java && firstRead.Member != reread.Member && ex.isRebalancing(group, firstRead) {
			ex.explanation.RootCause += ". " + cooperativeDuplicatesCause
			ex.explanation.Rules = append(ex.explanation.Rules, cooperativeRebalanceRule())
			ex.addCommonFixes(g, suggestEagerRebalancing)
		}
	default:
		ex.explanation.RootCause = formatUnknownCause(fmt.Sprintf("%s read %s again although it kept the partition", ex.MemberName(reread.Member), name))
		for i := range ex.ConsumerPositionChanges {
			if x := &ex.ConsumerPositionChanges[i]; x.Member == reread.Member && x.Partition == reread.Partition && x.At > firstRead.At && x.At <= reread.At {
				ex.explanation.RootCause = fmt.Sprintf("%s went back to offset %s of %s: %s", ex.MemberName(x.Member), format.Int(x.Offset), name, describePositionSource(x.Source))
			}
		}
	}
}

// isRebalancing reports whether a group was in a rebalance when one of its members processed a record.
func (ex *explainer) isRebalancing(group int32, read *eventlog.ProcessedRecord) (rebalancing bool) {
	for i := range ex.GroupStateChanges {
		if s := &ex.GroupStateChanges[i]; s.Group == group && s.At <= read.At {
			rebalancing = s.State != "Stable"
		}
	}
	return rebalancing
}
