package producers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// FailOverToStandbys redirects producers to their standby topics while their primary clusters
// acknowledge nothing.
func (st *Stage) FailOverToStandbys() {
	loadEnd, _ := st.LoadAndRunEnd()
	for i := range st.Spec.Producers {
		standby := st.Spec.Producers[i].Standby
		if standby == nil {
			continue
		}
		standbyPeriods := st.producers[i].standbyPeriods(standby, loadEnd)
		if len(standbyPeriods) == 0 {
			continue
		}
		for k := range st.Streams {
			if s := &st.Streams[k]; s.ProducerIndex == i && s.ForwardingGroupIndex == setup.NoIndex &&
				s.SourceStreamIndex != k && s.TopicIndex == standby.Topic {
				primary := &st.Streams[s.SourceStreamIndex]
				moved := timespan.Intersect(primary.ActivePeriods, standbyPeriods)
				s.ActivePeriods, primary.ActivePeriods = timespan.Union(slices.Concat(s.ActivePeriods, moved)),
					timespan.Subtract(primary.ActivePeriods, moved)
			}
		}
	}
}

// ComputeStalledRecordOutcomes computes whether stalled records are eventually acknowledged, dropped or expired.
func (st *Stage) ComputeStalledRecordOutcomes() {
	st.AssignStallsToProducers()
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
			s.DropPeriods = st.producers[s.ProducerClientIndex].DropPeriods
		}
	}
	producerCount := len(st.Spec.Producers)
	for i := range st.producers[producerCount:] {
		st.producers[st.producers[producerCount+i].ProducerIndex].merge(&st.producers[producerCount+i])
	}
	st.producers = st.producers[:producerCount]
	st.countOversizedRecords()
}

// AssignStallsToProducers gives each write stall to the producer client whose records are stalled.
func (st *Stage) AssignStallsToProducers() {
	for i := range st.producers {
		st.producers[i].WriteStalls = nil
	}
	for _, x := range st.Effects.WriteStalls() {
		s := &st.Streams[x.StreamIndex]
		w := &st.producers[s.ProducerClientIndex]
		batches := st.stalledBatchesOf(&x)
		if !s.IsRerouted {
			w.AddStall(WriteStall{
				x.Span, x.StallsNewRecordsUntil, s.FractionOfProducerRate * x.RecordFraction, x.Kind, topicMixOf(st.Scenario,
					s), batches,
			})
			continue
		}
		// Stall only the records sent while the producer was routed to this topic.
		for _, y := range timespan.Intersect([]timespan.Span{{From: x.From, To: x.StallsNewRecordsUntil}}, s.ActivePeriods) {
			w.AddStall(WriteStall{
				timespan.Span{
					From: y.From, To: x.To,
				}, y.To, s.FractionOfProducerRate * x.RecordFraction, x.Kind, topicMixOf(st.Scenario, s), batches,
			})
		}
	}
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
		x.Topics = x.Topics.clone()
		ps.WriteStalls = append(ps.WriteStalls, x)
	}
	ps.DropPeriods = append(ps.DropPeriods, other.DropPeriods...)
}
