package uploads

import (
	"sort"

	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A History records how far the uploads of tiered topics are behind during a run, beyond their
// usual delay. It is empty if they always keep up.
type History struct {
	samples     []sample
	loads       []load.Extra // difference between the actual uploads and the rate of new records
	unsentBytes float64      // see UnsentBytes
	bottleneck  string       // the reason why uploads are slower than writes, or ""
}

// A sample holds the upload backlog in bytes at one time. Both slices are nil without a backlog.
type sample struct {
	at                   sim.Time
	byPartition, byTopic []float64
}

// PartitionBacklog returns the bytes of a partition that wait for their upload at the given time.
func (h *History) PartitionBacklog(p int, at sim.Time) float64 {
	return h.interpolate(at, p, func(s *sample) []float64 { return s.byPartition })
}

// TopicBacklog is like PartitionBacklog, for all partitions of a topic.
func (h *History) TopicBacklog(topic int, at sim.Time) float64 {
	return h.interpolate(at, topic, func(s *sample) []float64 { return s.byTopic })
}

// PeakBacklog returns the most bytes that waited for their upload at one time, in all topics together.
func (h *History) PeakBacklog() (peak float64) {
	for _, s := range h.samples {
		peak = max(peak, stats.Sum(s.byTopic))
	}
	return peak
}

// UnsentBytes returns the bytes that were written to topics and deleted before the topics became tiered. It is
// negative if their logs held more than the run had written.
func (h *History) UnsentBytes() float64 { return h.unsentBytes }

// NextSampleTime returns the time of the first sample after at, or Never.
func (h *History) NextSampleTime(at sim.Time) sim.Time {
	if k := h.indexAfter(at); k < len(h.samples) {
		return h.samples[k].at
	}
	return sim.Never
}

// interpolate returns element i of one of the samples' slices at the given time.
func (h *History) interpolate(at sim.Time, i int, of func(*sample) []float64) float64 {
	value := func(k int) float64 {
		if all := of(&h.samples[k]); all != nil {
			return all[i]
		}
		return 0
	}
	switch k := h.indexAfter(at); k {
	case 0:
		return 0
	case len(h.samples):
		return value(k - 1)
	default:
		return value(k-1) +
			(value(k)-value(k-1))*float64(at-h.samples[k-1].at)/float64(h.samples[k].at-h.samples[k-1].at)
	}
}

func (h *History) indexAfter(at sim.Time) int {
	return sort.Search(len(h.samples), func(k int) bool { return h.samples[k].at > at })
}
