// Package eventtime records the event times of the records that a group drops or processes twice, and converts
// them into the disturbances of models/aggregation. It reads only its arguments, and a Histogram owns its bins.
package eventtime

import (
	"maps"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Histogram counts records by the time at which they were written. A nil histogram ignores
// all records, so scenarios without windows pay nothing for it.
type Histogram struct {
	binWidth sim.Time
	bins     map[sim.Time]recordBin // keyed by the start of the bin
	total    float64
}

// A recordBin holds the records of one interval of a Histogram.
type recordBin struct {
	records float64
	// streamTime is the highest event time that had been processed with these records. It is kept
	// exactly, because rounding it to the end of the bin could close a window that is still open.
	streamTime sim.Time
}

// NewHistogram returns an empty histogram, or nil if the scenario has no windows.
func NewHistogram(spec *scenario.Spec) *Histogram {
	const maxBins, minBinWidth = 1 << 16, 100 * time.Millisecond
	if !spec.HasWindows() {
		return nil
	}
	return &Histogram{binWidth: sim.Time(max(minBinWidth, spec.Duration/maxBins)), bins: map[sim.Time]recordBin{}}
}

// Add counts records that were written evenly between two times.
func (h *Histogram) Add(from, to sim.Time, records float64) { h.AddBehind(from, to, records, 0) }

// AddBehind is like Add for records that newer ones have overtaken, up to the given stream time.
func (h *Histogram) AddBehind(from, to sim.Time, records float64, streamTime sim.Time) {
	if h == nil || records <= backlog.Epsilon {
		return
	}
	from = max(0, from)
	to = max(to, from+1)
	h.total += records
	for bin := from - from%h.binWidth; bin < to; bin += h.binWidth {
		b := h.bins[bin]
		end := min(to, bin+h.binWidth)
		h.bins[bin] = recordBin{
			b.records + records*float64(end-max(from, bin))/float64(to-from), max(b.streamTime, streamTime, end-1),
		}
	}
}

// Disturbances returns the given number of records as disturbances, distributed over time like those of the
// histogram. recordsBetween returns the input of which they are a part, and end is the end of the run.
func (h *Histogram) Disturbances(
	kind aggregation.DisturbanceKind, records float64, end sim.Time, recordsBetween func(from, to sim.Time) float64,
) []aggregation.Disturbance {
	switch {
	case records <= backlog.Epsilon:
		return nil
	case h.total == 0: // Records whose processing fails are spread over the whole run.
		share := records / max(records, recordsBetween(0, end))
		return []aggregation.Disturbance{DisturbRecords(kind, timespan.Span{To: end}, share)}
	}
	return h.convertBins(kind, records/h.total, recordsBetween)
}

// convertBins converts the bins, multiplied by scale. Records are lost or replayed partition by partition, so
// adjacent bins affect the same sessions. During a replay, the stream time of the store stays where it
// was, which is at the end of the replayed records.
func (h *Histogram) convertBins(
	kind aggregation.DisturbanceKind, scale float64, recordsBetween func(from, to sim.Time) float64,
) (all []aggregation.Disturbance) {
	const similarShares = 1.1 // adjacent bins are merged if their shares differ by less than this factor
	streamTime := sim.Time(0) // of the last of the adjacent bins that the current bin belongs to
	for _, bin := range slices.Backward(slices.Sorted(maps.Keys(h.bins))) {
		input := recordsBetween(bin, bin+h.binWidth)
		if input <= backlog.Epsilon {
			continue
		}
		share := min(1, scale*h.bins[bin].records/input)
		if n := len(all); n == 0 || all[n-1].From != bin+h.binWidth {
			streamTime = h.bins[bin].streamTime
		} else if d := &all[n-1]; max(share, d.SessionShare) < similarShares*min(share, d.SessionShare) {
			d.From = bin
			d.SessionShare += (share - d.SessionShare) * float64(h.binWidth) / float64(d.To-d.From)
			continue
		}
		all = append(all, aggregation.Disturbance{
			Kind: kind, From: bin, To: bin + h.binWidth, SessionShare: share, RecordShare: 1,
			StreamTime: FixedStreamTime(streamTime),
		})
	}
	return all
}

// FixedStreamTime returns a StreamTime for a disturbance whose records all arrive at the same stream time.
func FixedStreamTime(at sim.Time) func(sim.Time, *rng.Stream) sim.Time {
	return func(sim.Time, *rng.Stream) sim.Time { return at }
}

// DisturbRecords returns a disturbance of a share of the records of all sessions.
func DisturbRecords(kind aggregation.DisturbanceKind, span timespan.Span, share float64) aggregation.Disturbance {
	return aggregation.Disturbance{
		Kind:         kind,
		From:         span.From,
		To:           span.To,
		SessionShare: 1,
		RecordShare:  min(1, share),
	}
}
