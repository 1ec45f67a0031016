package cleaners

import (
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/sim"
)

// Logs holds the history of each partition's log, by global partition index. The entry of a partition that is
// not cleaned is nil. Similar partitions may share a log.
type Logs []*compaction.Log

// ReplaceSizes sets the entries of the cleaned partitions to their sizes in bytes at the given time.
func (logs Logs) ReplaceSizes(sizes []float64, at sim.Time) {
	logs.replace(sizes, func(l *compaction.Log) float64 { return l.Size(at.Seconds()) })
}

// ReplaceDiskUsage sets the entries of the cleaned partitions to the most bytes that they occupy between two times.
func (logs Logs) ReplaceDiskUsage(sizes []float64, from, to sim.Time) {
	logs.replace(sizes, func(l *compaction.Log) float64 { return l.DiskUsage(from.Seconds(), to.Seconds()) })
}

// replace calls sizeOf once for each shared log, because a size is expensive to compute.
func (logs Logs) replace(sizes []float64, sizeOf func(l *compaction.Log) float64) {
	if logs == nil {
		return
	}
	known := map[*compaction.Log]float64{}
	for p, l := range logs {
		if l == nil {
			continue
		}
		sizes[p] = known[l]
		if sizes[p] == 0 {
			sizes[p] = sizeOf(l)
			known[l] = sizes[p]
		}
	}
}
