package cleaners

import (
	"math"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/sim"
)

// CompactedLogs holds the history of a run's compacted partitions.
//
// The log cleaners of the busiest brokers are simulated, with the replicas that they have at the
// start. Reassignments scale their load. A partition on none of these brokers takes
// the history of a similar partition of its topic.
type CompactedLogs struct {
	byPartition     []*compaction.Log // nil for a partition that is not cleaned
	Utilization     float64           // of the busiest broker's cleaner threads
	recordsByStream []compaction.Inflow
}

// CleanedLogs returns the log of each partition that is cleaned, or nil if no topic is. It simulates the
// cleaners on first use.
func (st *Stage) CleanedLogs() []*compaction.Log {
	if st.KeysByTopic == nil {
		return nil
	}
	if st.compacted == nil {
		st.compacted = st.newCleanerSetup().simulate()
	}
	return st.compacted.byPartition
}

// CleanedLog returns the log of one partition, or nil if its topic is not cleaned.
func (st *Stage) CleanedLog(topic, number int) *compaction.Log {
	if !st.IsCleaned(topic) {
		return nil
	}
	return st.CleanedLogs()[st.Cluster.FirstPartition(topic)+number]
}

// DiscardIfOutdated drops the cleaners' history if the load of a compacted topic has changed
// since it was simulated, as after a failover or behind a forwarding group that lags.
func (st *Stage) DiscardIfOutdated() {
	const tolerance = 0.02
	for i := 0; st.compacted != nil && i < len(st.Streams); i++ {
		s, assumed := &st.Streams[i], st.compacted.recordsByStream[i].Total()
		if st.IsCleaned(s.TopicIndex) && math.Abs(s.RecordsBetween(0, sim.Time(st.Spec.Duration))-assumed) > tolerance*assumed {
			st.compacted = nil
		}
	}
}

// ApplyReassignments simulates the cleaners again once the times of the reassignments are known.
func (st *Stage) ApplyReassignments() {
	if st.KeysByTopic != nil && len(st.Cluster.Reassignments()) > 0 {
		st.compacted = st.newCleanerSetup().simulate()
	}
}

// withCompactedSizes replaces the sizes of the cleaned partitions, and returns the slice.
func (st *Stage) withCompactedSizes(sizes []float64, sizeOf func(l *compaction.Log) float64) []float64 {
	if st.KeysByTopic == nil {
		return sizes
	}
	known := map[*compaction.Log]float64{}
	for p, l := range st.CleanedLogs() {
		if l == nil {
			continue
		}
		if sizes[p] = known[l]; sizes[p] == 0 {
			sizes[p] = sizeOf(l)
			known[l] = sizes[p]
		}
	}
	return sizes
}

// WithCompactedLogSizes replaces the sizes of the cleaned partitions by those at the given time.
func (st *Stage) WithCompactedLogSizes(sizes []float64, at sim.Time) []float64 {
	return st.withCompactedSizes(sizes, func(l *compaction.Log) float64 { return l.Size(at.Seconds()) })
}

// WithCompactedDiskSizes replaces the sizes of the cleaned partitions by their peak disk usage since
// the previous disk sample.
func (st *Stage) WithCompactedDiskSizes(sizes []float64, at sim.Time) []float64 {
	from := at.Add(-st.Spec.Duration / setup.LoadSamplesPerRun)
	return st.withCompactedSizes(sizes, func(l *compaction.Log) float64 { return l.DiskUsage(from.Seconds(), at.Seconds()) })
}
