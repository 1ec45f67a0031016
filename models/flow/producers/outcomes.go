package producers

import (
	"github.com/kafkasim/kafkasim/models/flow/batching"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// computeOutcomes computes whether stalled records are eventually acknowledged, dropped or expired.
func (st *Stage) computeOutcomes() {
	for client, stalls := range st.stallsByClient() {
		st.producers[client].WriteStalls = stalls
	}
	st.recordReroutedStalls()
	loadEnd, last := st.LoadAndRunEnd()
	for i := range st.producers {
		endedByCrashes := st.producers[i].splitStallsAtCrashes()
		st.producers[i].computeStalledRecordOutcomes(sim.Time(st.Spec.Warmup), loadEnd, last)
		st.producers[i].countStalledCrashLosses(endedByCrashes)
		st.producers[i].recordCounts.LostToFullBuffer = st.droppedRecords(i)
		st.producers[i].addBacklogEffects()
	}
	for i := range st.Streams {
		if s := &st.Streams[i]; s.ProducerClientIndex == setup.NoIndex {
			s.CopyActiveAndDropPeriods(&st.Streams[s.SourceStreamIndex])
		} else {
			s.SetDropPeriods(st.producers[s.ProducerClientIndex].DropPeriods)
		}
	}
	producerCount := len(st.Spec.Producers)
	for i := range st.producers[producerCount:] {
		st.producers[st.producers[producerCount+i].ProducerIndex].merge(&st.producers[producerCount+i])
	}
	st.producers = st.producers[:producerCount]
	st.countOversizedRecords()
}

// computeStalledRecordOutcomes computes the outcome of stalled records. Records are dropped while the buffer is
// full and expire after the delivery timeout. Records that still wait at the end of the run count
// as in flight. Records of the warm-up have no latency (countAckedBatch in models/batch).
func (ps *Producer) computeStalledRecordOutcomes(warmupEnd, loadEnd, last sim.Time) {
	buf := ps.Buffer()
	for _, stalls := range buf.OverlappingStalls() {
		drops, lost, left := dropPeriodsOf(buf.FullPeriodsOf(stalls, loadEnd)), 0.0, 0.0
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
		ps.recordCounts.LostExpired += rounding.ToInt(lost)
		ps.recordCounts.InFlightAtEnd += rounding.ToInt(left)
	}
}

// expiredRecords returns how many records expire during a stall. Records offered in the given drop
// periods, which are sorted, never enter the buffer.
func (ps *Producer) expiredRecords(x *WriteStall, drops []timespan.Span) float64 {
	if x.Kind == effects.FailsInTransaction {
		return float64(x.RecordFraction*ps.OfferedRecords(x.From, x.StallsNewRecordsUntil)) - ps.droppedDuring(x)
	}
	limit := ps.Spec.Config.DeliveryTimeout
	if x.Kind == effects.WaitsForCommit || limit == scenario.Forever || x.To.Sub(x.From) <= limit {
		return 0
	}
	records, cutoff := 0.0, batching.ExpiryCutoff(ps.Spec, x.Span, x.batches.recordGap)
	for _, admitted := range timespan.Subtract([]timespan.Span{{From: x.From, To: min(x.StallsNewRecordsUntil, cutoff)}}, drops) {
		if len(drops) > 0 && admitted.From > drops[0].From { // These records wait for space before their timeout starts.
			admitted.To = min(admitted.To, cutoff.Add(-ps.Spec.Config.MaxBlock))
		}
		if admitted.To > admitted.From {
			records += ps.OfferedRecords(admitted.From, admitted.To)
		}
	}
	return x.RecordFraction * records
}

// droppedDuring returns how many of a stall's records are dropped because the buffer is full.
func (ps *Producer) droppedDuring(x *WriteStall) (records float64) {
	joining := timespan.Span{From: x.From, To: x.StallsNewRecordsUntil}
	for _, full := range timespan.Intersect([]timespan.Span{joining}, timespan.Union(ps.DropPeriods)) {
		records += float64(x.RecordFraction * ps.OfferedRecords(full.From, full.To))
	}
	return records
}

// addBacklogEffects adds the losses and latency caused by a backlog to those caused by incidents.
func (ps *Producer) addBacklogEffects() {
	h := ps.Backlog
	if h == nil {
		return
	}
	ps.recordCounts.LostToFullBuffer += int64(h.DroppedRecords)
	ps.recordCounts.LostExpired += int64(h.ExpiredRecords)
	ps.recordCounts.InFlightAtEnd += int64(h.QueuedRecords)
	ps.recordCounts.WrittenButReportedFailed += int64(h.PhantomRecords)
	for position, o := range h.OutcomesByTopic {
		ps.outcomesOfTopic(position).AddScaled(o, 1)
	}
	ps.Latency.Merge(&h.Latency)
	ps.DelayedRecords += h.DelayedRecords
}

// droppedRecords returns how many records a producer client drops because its buffer is full.
func (st *Stage) droppedRecords(client int) int64 {
	w, sum := &st.producers[client], int64(0)
	for _, h := range w.DropPeriods {
		n, moved := 0.0, false
		for i := range st.Streams {
			if s := &st.Streams[i]; s.ProducerClientIndex == client {
				n, moved = n+s.FractionOfProducerRate*s.OfferedRecords(h.From, h.To), moved || s.IsRerouted
			}
		}
		if !moved {
			n = w.OfferedRecords(h.From, h.To)
		}
		sum += rounding.ToInt(n)
	}
	return sum
}

// merge adds the results of other, which is the same producer's client for another cluster.
func (ps *Producer) merge(other *Producer) {
	ps.recordCounts.LostToFullBuffer += other.recordCounts.LostToFullBuffer
	ps.recordCounts.LostExpired += other.recordCounts.LostExpired
	ps.recordCounts.InFlightAtEnd += other.recordCounts.InFlightAtEnd
	ps.recordCounts.WrittenButReportedFailed += other.recordCounts.WrittenButReportedFailed
	for position, o := range other.outcomesByTopic {
		ps.outcomesOfTopic(position).AddScaled(o, 1)
	}
	if ps.CrashEffects != nil {
		ps.CrashEffects.stalledLosses = append(ps.CrashEffects.stalledLosses, other.CrashEffects.stalledLosses...)
	}
	if other.Backlog != nil {
		merged := sendqueue.Outcome{OfferedRate: ps.RateCurve}
		if ps.Backlog != nil {
			merged = *ps.Backlog
		}
		merged.ThrottledTime += other.Backlog.ThrottledTime
		ps.Backlog = &merged
		if ps.Spec.Arrivals != scenario.SendAfterAck { // It sends fewer records instead of leaving them unacknowledged.
			ps.limitedClients = append(ps.limitedClients, other)
		}
	}
	ps.Latency.Merge(&other.Latency)
	ps.DelayedRecords += other.DelayedRecords
	for _, x := range other.WriteStalls {
		x.topics = x.topics.clone()
		ps.WriteStalls = append(ps.WriteStalls, x)
	}
	ps.DropPeriods = append(ps.DropPeriods, other.DropPeriods...)
}
