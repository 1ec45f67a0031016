package consumers

import (
	"maps"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/windows"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A recordHistogram counts records by the time at which they were written. A nil histogram ignores
// all records, so scenarios without windows pay nothing for it.
type recordHistogram struct {
	binWidth sim.Time
	bins     map[sim.Time]recordBin // keyed by the start of the bin
	total    float64
}

// A recordBin holds the records of one interval of a recordHistogram.
type recordBin struct {
	records float64
	// streamTime is the highest event time that had been processed with these records. It is kept
	// exactly, because rounding it to the end of the bin could close a window that is still open.
	streamTime sim.Time
}

// newRecordHistogram returns an empty histogram, or nil if the scenario has no windows.
func newRecordHistogram(spec *scenario.Spec) *recordHistogram {
	const maxBins, minBinWidth = 1 << 16, 100 * time.Millisecond
	if !spec.HasWindows() {
		return nil
	}
	return &recordHistogram{binWidth: sim.Time(max(minBinWidth, spec.Duration/maxBins)), bins: map[sim.Time]recordBin{}}
}

// add counts records that were written evenly between two times.
func (h *recordHistogram) add(from, to sim.Time, records float64) { h.addBehind(from, to, records, 0) }

// addBehind is like add for records that newer ones have overtaken, up to the given stream time.
func (h *recordHistogram) addBehind(from, to sim.Time, records float64, streamTime sim.Time) {
	if h == nil || records <= backlog.Epsilon {
		return
	}
	from = max(0, from)
	to = max(to, from+1)
	h.total += records
	for bin := from - from%h.binWidth; bin < to; bin += h.binWidth {
		b, end := h.bins[bin], min(to, bin+h.binWidth)
		h.bins[bin] = recordBin{
			b.records + records*float64(end-max(from, bin))/float64(to-from), max(b.streamTime, streamTime, end-1),
		}
	}
}

// disturbances converts the histogram, multiplied by scale. UnabortedRecordsBetween returns the number of
// records of which it counts a part. Records are lost or replayed partition by partition, so
// adjacent bins affect the same sessions. During a replay, the stream time of the store stays where it
// was, which is at the end of the replayed records.
func (h *recordHistogram) disturbances(
	kind windows.DisturbanceKind, scale float64, recordsBetween func(from, to sim.Time) float64,
) (all []windows.Disturbance) {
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
		all = append(all, windows.Disturbance{
			Kind: kind, From: bin, To: bin +
				h.binWidth, SessionShare: share, RecordShare: 1, StreamTime: FixedStreamTime(streamTime),
		})
	}
	return all
}

func FixedStreamTime(at sim.Time) func(sim.Time, *rng.Stream) sim.Time {
	return func(sim.Time, *rng.Stream) sim.Time { return at }
}

// A laggingReplay relates the records that a lagging member processed after its last commit to their
// event times. A backlog holds these records with the times at which they were processed.
type laggingReplay struct{ processed, written timespan.Span }

// noteLaggingReplay finds the event times of the records that a lagging member processed in a period
// and did not commit. They directly precede the partition's oldest unprocessed record.
func (g *Group) noteLaggingReplay(x *GroupPartition, processed timespan.Span, records float64) {
	if g.Metrics.replayedRecords == nil || processed.To <= processed.From {
		return
	}
	to, rate := processed.To, 0.0
	for _, l := range x.backlog {
		if l.Count > backlog.Epsilon && (l.From != processed.From || l.To != processed.To) {
			to = min(to, l.From)
		}
	}
	for k := range g.Streams {
		if s := &g.Streams[k]; s.GroupTopicIndex == x.TopicIndex {
			rate += float64(s.CurrentFractionOfPartition(x.PartitionNumber) * s.UnabortedRateAt(max(0, to-1)))
		}
	}
	if rate > 0 {
		x.laggingReplay = laggingReplay{
			processed, timespan.Span{From: to.Add(-timespan.Scale(time.Second, min(records/rate, to.Sub(0).Seconds()))), To: to},
		}
	}
}

// noteReplay notes the event times of records that the group processes again. streamTime is that of
// their output partition if the group merges partitions, and otherwise 0.
func (g *Group) noteReplay(l *backlog.Range, records float64, streamTime sim.Time) {
	from, to := l.From, l.To
	if l.Partition != backlog.AllPartitions {
		if r := g.Partitions[l.Partition].laggingReplay; r.processed.From <= from && to <= r.processed.To &&
			r.processed.From < r.processed.To {
			convert := func(at sim.Time) sim.Time {
				return r.written.From.Add(timespan.Scale(r.written.To.Sub(r.written.From),
					float64(at-r.processed.From)/float64(r.processed.To-r.processed.From)))
			}
			from, to = convert(from), convert(to)
		}
	}
	g.Metrics.replayedRecords.addBehind(from, to, records, streamTime)
}

// dropRecords is attributeRecordsToStreams for records that the group skips or that retention
// deletes. It also notes when they were written.
func (g *Group) dropRecords(l *backlog.Range, m *Member, topic int, add func(e *UnprocessedRecords, amount float64)) {
	if g.Metrics.droppedRecords != nil && !l.Redelivered {
		g.Metrics.droppedRecords.add(l.From, l.To, l.Count)
	}
	g.attributeRecordsToStreams(l, m, topic, add)
}

// DisturbRecords returns a disturbance of a share of the records of all sessions.
func DisturbRecords(kind windows.DisturbanceKind, span timespan.Span, share float64) windows.Disturbance {
	return windows.Disturbance{Kind: kind, From: span.From, To: span.To, SessionShare: 1, RecordShare: min(1, share)}
}
