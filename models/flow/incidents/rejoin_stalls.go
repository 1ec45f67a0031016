package incidents

import (
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// applyRejoinStalls stalls the clients of leaders that wait for a restarted follower. The samples lack these stalls,
// because their logs are short.
func (st *Stage) applyRejoinStalls() {
	cause := breakdown.CauseOf(wait.ReplicaCatchUp)
	for _, x := range st.CatchUp.RejoinStalls() {
		topic, number := st.Cluster.TopicOf(x.Partition)
		stall := impact.TimeInterval{To: x.Length()}
		o := impact.Outcome{ConsumerGroupOutcomes: st.ReadStallsForAllGroups(topic, stall)}
		for _, i := range st.StreamIndexesByTopic[topic] {
			s := &st.Streams[i]
			share := s.RecordFractionOfPartition(number)
			if s.Config.Acks != scenario.AcksAll || share*s.RecordsBetween(x.From, x.To) < 1 {
				continue
			}
			o.ProduceStall = stall
			st.Effects.AddWriteStall(effects.StreamStall{
				Span: x.Span, StallsNewRecordsUntil: x.To, StreamIndex: i, RecordFraction: share,
				Kind: effects.WaitsInBuffer, Cause: cause, KeepsLeader: true, PartitionNumber: number,
				Requests: st.pendingRequestsOf(x.Partition, x.From, true, false),
			})
			st.Effects.RaiseLongestStall(s, st.Faults.LongestWaitBetweenCrashes(s, x.Span), cause)
		}
		if x.HoldsHighWatermark || o.ProduceStall == stall {
			st.addReadOutages(x.Partition, x.From, &o, cause, 0)
		}
	}
}
