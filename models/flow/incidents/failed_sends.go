package incidents

import (
	"math"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// failurePeriod returns when a stream sends the records that its producer gives up during an incident, and how it does.
// If the period overlaps a write stall, it begins with that stall.
func (st *Stage) failurePeriod(s *recordstream.Stream, at sim.Time, o *impact.Outcome) (timespan.Span, way.Way) {
	p := &st.Spec.Producers[s.ProducerIndex]
	failed := o.FailedSendsOf(s.ProducerIndex)
	if failed.Sent.To <= failed.Sent.From || s.ForwardingGroupIndex != setup.NoIndex ||
		!classify.SendsIndependently(p) {
		return timespan.Span{}, way.None
	}
	_, last := st.LoadAndRunEnd()
	from := failed.Sent.From
	length := min(failed.Sent.To-failed.Sent.From, last.Sub(0))
	for _, stall := range o.ProduceStalls() {
		if stall.From < from && from < stall.To {
			from = stall.From
		}
	}
	return timespan.Span{From: min(last, at.Add(from)), To: min(last, at.Add(from+length))}, failed.Way
}

// failureCutoff returns the time before which the producers of a topic give up all records of an incident, or 0.
func (st *Stage) failureCutoff(topic int, at sim.Time, o *impact.Outcome) (cutoff sim.Time) {
	for k, i := range st.StreamIndexesByTopic[topic] {
		if st.IsRelayed(&st.Streams[i]) {
			return 0
		}
		if period, _ := st.failurePeriod(&st.Streams[i], at, o); k == 0 || period.To < cutoff {
			cutoff = period.To
		}
	}
	return cutoff
}

// countFailingPartitions returns to how many partitions a stream's sends fail in the middle of a class's failure period.
func (st *Stage) countFailingPartitions(
	s *recordstream.Stream,
	at sim.Time,
	class *partitionClass,
	period timespan.Span,
) int {
	middle := period.From + (period.To-period.From)/2
	count := 0
	for _, sibling := range class.siblings {
		if failed, _ := st.failurePeriod(s, at, sibling.Outcome); failed.Contains(middle) {
			count += sibling.partitionCount
		}
	}
	return max(count, len(class.partitions))
}

// addFailedSends records the sends to a class of partitions that their producers give up.
func (st *Stage) addFailedSends(at sim.Time, class *partitionClass, o *impact.Outcome, reroute partitionRerouteTimes) {
	for _, p := range class.partitions {
		topic, number := st.Cluster.TopicOf(p)
		for _, i := range st.StreamIndexesByTopic[topic] {
			s := &st.Streams[i]
			period, how := st.failurePeriod(s, at, o)
			if period.To <= period.From {
				continue
			}
			spec := &st.Spec.Producers[s.ProducerIndex]
			fraction := s.RecordFractionOfPartition(number)
			picksAgain := spec.Keys.Count == 0 && !spec.Config.Idempotence &&
				clientrules.ProducerOf(spec.Client).RetriesEachSend
			if picksAgain && how == way.RetriesExhausted {
				// The sample has keys. Without them, a send fails only if each retry picks such a partition again.
				failing := fraction * float64(st.countFailingPartitions(s, at, class, period))
				fraction *= math.Pow(min(1, failing), float64(spec.Config.Retries))
			}
			stall := effects.StreamStall{
				Span:                  period,
				StallsNewRecordsUntil: max(period.From, min(period.To, reroute.rerouteTimeFor(spec))),
				StreamIndex:           i,
				RecordFraction:        fraction,
				Kind:                  effects.FailsInClient,
				FailureWay:            how,
				PartitionNumber:       number,
				Cause:                 class.stallCause,
			}
			if spec.HasOutbox { // The records wait in the store instead.
				stall.Kind = effects.WaitsForCommit
				stall.To = max(stall.To, at.Add(o.ProduceStall.To))
			}
			st.Effects.AddWriteStall(stall)
		}
	}
}
