package results

import (
	"maps"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// activity returns the rebalances, unclean elections and peaks of under-replication of a long run.
func (st *Stage) activity() (a result.Activity) {
	if st.Spec.Duration < result.MinLongRun {
		return a
	}
	for _, g := range st.Consumers.Outcomes() {
		for _, at := range g.RebalanceTimes() {
			a.Rebalances.Add(st.TimeGrid, at.Sub(0), 1)
		}
	}
	for _, e := range st.Effects.UncleanElections() {
		a.UncleanElections.Add(st.TimeGrid, e.At.Sub(0), e.Count)
	}
	a.UnderReplicated = st.underReplicatedPeaks()
	return a
}

func (st *Stage) underReplicatedPeaks() (peaks result.GridCounts) {
	changes := map[sim.Time]int{}
	for _, x := range st.Effects.UnhealthyPeriods() {
		if x.SeriesIndex == tally.UnderReplicatedSeriesIndex {
			changes[x.From] += x.PartitionCount
			changes[x.To] -= x.PartitionCount
		}
	}
	count := 0
	for _, at := range slices.Sorted(maps.Keys(changes)) {
		count += changes[at]
		if changes[at] > 0 {
			peaks.Raise(st.TimeGrid, at.Sub(0), count)
		}
	}
	return peaks
}
