package results

import (
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// fillCompaction adds the sizes of the compacted topics and the cleaners' work to the counts.
func (st *Stage) fillCompaction(counts *tally.Counts) {
	if !st.Spec.HasCompactedTopic() {
		return
	}
	counts.Cleaner.Known = true
	sizes := st.Disks.LogSizesIncludingPriorData(sim.Time(st.Spec.Duration))
	for t := range st.Spec.Topics {
		var sum tally.Compaction
		for n := 0; st.Spec.Topics[t].Config.IsCompacted() && n < st.Spec.Topics[t].Partitions; n++ {
			p := st.Cluster.FirstPartition(t) + n
			one := tally.Compaction{LogBytes: sizes[p]}
			if l := st.Cleaners.CleanedLog(t, n); l != nil {
				one.BacklogBytes = l.BacklogBytes
				one.Passes = l.Work.Passes
				one.ReadBytes = l.Work.ReadBytes
				one.WrittenBytes = l.Work.WrittenBytes
				counts.Cleaner.BusyFraction = st.Cleaners.Utilization()
			}
			for range st.Cluster.Replicas(int32(p)) {
				sum.Add(&one)
			}
		}
		counts.Topics[t].Compaction = sum
	}
}

// tieredCounts returns the metrics of tiered storage, or nil if no topic is tiered.
func (st *Stage) tieredCounts() *tally.TieredStorage {
	if !st.HasTieredStorage {
		return nil
	}
	c := st.Disks.TieredCounts()
	for _, g := range st.Consumers.Outcomes() {
		c.ReadBytes += g.RemoteReadBytes()
		c.ReadBytesByGroup = append(c.ReadBytesByGroup, g.RemoteReadBytes())
	}
	return c
}
