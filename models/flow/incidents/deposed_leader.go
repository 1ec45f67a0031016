package incidents

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/faults"
)

// recordLeadersBefore stores the leaders at the start of a network partition, unless they are stored.
func (st *Stage) recordLeadersBefore(p *faults.NetworkPartition) {
	if d := &p.Deposed; d.LeaderBefore == nil {
		d.IsDeposed = make([]bool, st.Cluster.PartitionCount())
		for i := range int32(len(d.IsDeposed)) {
			d.LeaderBefore = append(d.LeaderBefore, st.Cluster.LeaderAt(i, p.From))
		}
	}
}

// recordDeposedLeaders marks the partitions of a sampled topic whose leader was fenced and replaced.
func recordDeposedLeaders(p *faults.NetworkPartition, t *topicSample) {
	for i := range t.outcomes {
		if o := &t.outcomes[i]; o.CleanElections+o.UncleanElections == 0 {
			continue
		}
		for _, x := range t.classes[i].partitions {
			if slices.Contains(p.FencedBrokers, p.Deposed.LeaderBefore[x]) {
				p.Deposed.IsDeposed[x] = true
			}
		}
	}
}
