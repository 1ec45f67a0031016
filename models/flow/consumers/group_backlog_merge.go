package consumers

import (
	"github.com/kafkasim/kafkasim/models/flow/backlog"
)

// A backlog gains a range in each step in which the arrival rate changes, and a rebalance copies
// these ranges to every partition that it moves. Each step scans all ranges, so a group that is
// stuck for hours would take quadratic time unless its old ranges are merged.
const stepsBetweenMerges = 64

// mergeOldBacklog shortens the long backlogs of a group once every stepsBetweenMerges calls.
func (g *Group) mergeOldBacklog() {
	if g.stepCount++; g.stepCount%stepsBetweenMerges != 0 {
		return
	}
	for _, i := range g.LaggingMembers {
		for _, q := range []*backlog.Queue{&g.Members[i].brokerBacklog, &g.Members[i].fetchBuffer} {
			q.MergeOld(g.Now)
		}
	}
	for _, p := range g.BlockedPartitions {
		g.Partitions[p].backlog = backlog.MergeOld(g.Partitions[p].backlog, g.Now)
	}
}
