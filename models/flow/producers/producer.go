package producers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Producer simulates one producer's clients for one cluster. All of its instances behave
// identically.
type Producer struct {
	setup.Client
	ForwardedSources []*recordstream.Stream // the records that a forwarding group consumes and rewrites; nil for a regular producer
	CrashEffects     *CrashEffects          // nil if no instance crashes
	oversizedStreams []*recordstream.Stream // the record streams in which some records are too large
	limitedClients   []*Producer            // the merged clients for other clusters that had a backlog
	WriteStalls      []WriteStall
	recordCounts     tally.RecordCounts
	outcomesByTopic  []sendqueue.TopicOutcome // indexed like spec.TopicIndexes; nil until a topic has an outcome
	Latency          stats.Sketch
	DelayedRecords   float64         // number of delayed records that the latency sketch already includes
	DropPeriods      []timespan.Span // periods in which the producer drops new records
}

// A WriteStall is a period in which a share of a producer's records is not acknowledged.
type WriteStall struct {
	timespan.Span
	StallsNewRecordsUntil sim.Time // time until which newly produced records join the stall
	RecordFraction        float64  // fraction of the producer's records that stall
	Kind                  effects.StallKind
	Topics                TopicMix
	Batches               StalledBatches
}

// OfferedRecords returns how many records the producer offers between two times.
func (ps *Producer) OfferedRecords(from, to sim.Time) float64 {
	if ps.ForwardedSources != nil {
		sum := 0.0
		for _, s := range ps.ForwardedSources {
			sum += s.RecordsBetween(from, to)
		}
		return sum
	}
	return ps.RateCurve.Integral(to) - ps.RateCurve.Integral(from)
}

// AddStall records a stall. Stalls of different partitions with identical times are merged.
func (ps *Producer) AddStall(x WriteStall) {
	if x.To <= x.From || x.RecordFraction <= 0 {
		return
	}
	for i := range ps.WriteStalls {
		if ps.WriteStalls[i].HasSameTimesAs(&x) {
			ps.WriteStalls[i].merge(&x)
			return
		}
	}
	ps.WriteStalls = append(ps.WriteStalls, x)
}

// HasSameTimesAs reports whether two stalls delay their records in the same way.
func (x WriteStall) HasSameTimesAs(other *WriteStall) bool {
	return x.Span == other.Span && x.StallsNewRecordsUntil == other.StallsNewRecordsUntil && x.Kind == other.Kind
}

// OverlappingStalls groups the stalls that overlap in time and therefore fill the same buffer.
func (ps *Producer) OverlappingStalls() (groups [][]WriteStall) {
	left := slices.Clone(ps.WriteStalls)
	for len(left) > 0 {
		at := left[0]
		group, rest := []WriteStall{at}, left[:0]
		for _, x := range left[1:] {
			if x.From < at.To && at.From < x.To {
				group = append(group, x)
			} else {
				rest = append(rest, x)
			}
		}
		groups, left = append(groups, group), rest
	}
	return groups
}

// computeStalledRecordOutcomes computes the outcome of stalled records. Records are dropped while the buffer is
// full and expire after the delivery timeout. Records that still wait at the end of the run count
// as in flight. Records of the warm-up have no latency (countAckedBatch in models/batch).
func (ps *Producer) computeStalledRecordOutcomes(warmupEnd, loadEnd, last sim.Time) {
	for _, stalls := range ps.OverlappingStalls() {
		drops, lost, left := dropPeriodsOf(ps.FullBuffers(stalls, loadEnd)), 0.0, 0.0
		ps.DropPeriods = append(ps.DropPeriods, drops...)
		for _, x := range stalls {
			endless := x.To > last
			if x = x.clampTo(loadEnd); endless {
				x.To = last
			}
			n, expired := x.RecordFraction*ps.OfferedRecords(x.From, x.StallsNewRecordsUntil), ps.expiredRecords(&x, drops)
			lost += expired
			ps.attributeToTopics(&x, sendqueue.TopicOutcome{Expired: expired})
			measuredFrom := max(x.From, min(warmupEnd, x.StallsNewRecordsUntil))
			unmeasured := float64(x.RecordFraction * ps.OfferedRecords(x.From, measuredFrom))
			ps.DelayedRecords += n - unmeasured
			if endless {
				pending := max(0, n-ps.droppedDuring(&x)-expired)
				left += pending
				ps.attributeToTopics(&x, sendqueue.TopicOutcome{Pending: pending})
				continue
			}
			if ps.CrashEffects.hasCrashAt(x.To) { // The records are never acknowledged, so they have no latency.
				continue
			}
			longest := x.To.Sub(measuredFrom)
			if x.Kind == effects.WaitsInBuffer { // Older records have expired.
				longest = min(longest, ps.Spec.Config.DeliveryTimeout)
			}
			ps.addStallLatency(&x, min(longest, x.To.Sub(x.StallsNewRecordsUntil)), longest, n, expired, unmeasured)
		}
		ps.recordCounts.LostExpired, ps.recordCounts.InFlightAtEnd = ps.recordCounts.LostExpired+rounding.ToInt(lost),
			ps.recordCounts.InFlightAtEnd+rounding.ToInt(left)
	}
}

// droppedDuring returns how many of a stall's records are dropped because the buffer is full.
func (ps *Producer) droppedDuring(x *WriteStall) (records float64) {
	for _, full := range timespan.Intersect([]timespan.Span{
		{From: x.From, To: x.StallsNewRecordsUntil},
	}, timespan.Union(ps.DropPeriods)) {
		records += float64(x.RecordFraction * ps.OfferedRecords(full.From, full.To))
	}
	return records
}

// clampTo returns the part of the stall before end.
func (x WriteStall) clampTo(end sim.Time) WriteStall {
	x.From, x.To, x.StallsNewRecordsUntil = min(x.From, end), min(x.To, end), min(x.StallsNewRecordsUntil, end)
	return x
}

// PeakPartitionRate returns the peak records per second of a topic, divided by its number of
// partitions. It leaves out the much higher rates at which producers drain a backlog, because
// baselines describe a steady load.
func (st *Stage) PeakPartitionRate(topic int) unit.Rate {
	sum := 0.0
	for _, i := range st.StreamIndexesByTopic[topic] {
		s := &st.Streams[i]
		peak := s.PeakRate(0, s.RateCurve().End())
		if b := st.producers[s.ProducerIndex].Backlog; b != nil {
			peak = min(peak, s.FractionOfProducerRate*float64(b.OfferedRate.MaxRate(0, b.OfferedRate.End())))
		}
		sum += peak
	}
	return unit.Rate(sum / float64(st.Spec.Topics[topic].Partitions))
}

// UnacceptedRecords returns how many of the records offered so far quotas and write limits have held back.
func (ps *Producer) UnacceptedRecords(now sim.Time) (records float64) {
	for _, c := range append([]*Producer{ps}, ps.limitedClients...) {
		if c.Backlog != nil {
			records += c.Backlog.OfferedRate.Integral(now) - c.RateCurve.Integral(now)
		}
	}
	return records
}

// StalledRecords returns how many records wait for stalled partitions now, and how many have failed since
// before, if the buffer had no limit.
func (ps *Producer) StalledRecords(before, now sim.Time) (waiting, failed float64) {
	for _, x := range ps.WriteStalls {
		if now < x.From || before >= x.To {
			continue
		}
		timeout := [...]sim.Time{
			effects.WaitsInBuffer: sim.Time(
				ps.Spec.Config.DeliveryTimeout), effects.WaitsForCommit: sim.Never, effects.FailsInTransaction: 0,
		}[x.Kind]
		joinedBy := func(at sim.Time) float64 {
			return float64(x.RecordFraction * ps.OfferedRecords(x.From, max(x.From, min(at, x.StallsNewRecordsUntil))))
		}
		if failed += joinedBy(min(now, x.To)-timeout) - joinedBy(before-timeout); now < x.To {
			waiting += joinedBy(now) - joinedBy(now-timeout)
		}
	}
	return waiting, failed
}

func (ps *Producer) UnacknowledgedRecords(now sim.Time) float64 {
	sum := ps.CrashEffects.StalledRecordsLostBy(now) + ps.RejectedRecords(now)
	for _, c := range ps.limitedClients {
		sum += c.Backlog.OfferedRate.Integral(now) - c.RateCurve.Integral(now)
	}
	for _, h := range ps.DropPeriods {
		if h.From < now {
			sum += ps.OfferedRecords(h.From, min(h.To, now))
		}
	}
	drops := timespan.Union(ps.DropPeriods)
	for _, x := range ps.WriteStalls {
		if now >= x.To {
			sum += ps.expiredRecords(&x, drops)
			continue
		}
		for _, admitted := range timespan.Subtract([]timespan.Span{{From: x.From, To: min(now, x.StallsNewRecordsUntil)}}, drops) {
			sum += float64(x.RecordFraction * ps.OfferedRecords(admitted.From, admitted.To))
		}
	}
	return sum
}

// setProducerRateInRun replaces the rate of a producer's clients and record streams in this run.
func (st *Stage) setProducerRateInRun(producer int, curve *workload.Curve) {
	for i := range st.producers {
		st.producers[i].SetRateOf(producer, curve)
	}
	setup.SetStreamRates(st.Streams, producer, curve)
}
