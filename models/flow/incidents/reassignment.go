package incidents

import (
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// completeReassignments counts the ISR changes and leader changes at the end of each reassignment.
// A leader change has the impact of a controlled shutdown, provided that the partition would stay
// writable without the old leader.
func (st *Stage) completeReassignments() error {
	for pending := st.Cluster.Reassignments(); len(pending) > 0 && pending[0].CompletedAt != sim.Never; {
		first := pending[0]
		topic, _ := st.Cluster.TopicOf(first.Partition)
		class := partitionClass{
			topicIndex: topic,
			placement:  impact.PlacementClass(append([]byte{1}, make([]byte, len(first.NewReplicas)-1)...)),
		}
		for ; len(pending) > 0 && pending[0].CompletedAt == first.CompletedAt; pending = pending[1:] {
			s := &pending[0]
			if of, _ := st.Cluster.TopicOf(s.Partition); of != topic {
				break
			}
			st.Effects.CountReplicaChanges(topic, effects.ReplicaChanges{
				ISRShrinks: 1, ISRExpands: int64(len(s.AddedBrokers())),
			})
			if s.OldReplicas[0] != s.NewReplicas[0] {
				class.partitions = append(class.partitions, s.Partition)
			}
		}
		if len(class.partitions) == 0 {
			continue
		}
		if err := st.changeLeaders(first.CompletedAt, &class); err != nil {
			return err
		}
	}
	return nil
}

// changeLeaders applies the impact of a leader change to partitions whose reassignment completes.
func (st *Stage) changeLeaders(at sim.Time, class *partitionClass) error {
	st.Cluster.SetPlacementToTime(at - 1)
	t := &st.Spec.Topics[class.topicIndex]
	x := incident{brokerFaults: []faults.BrokerFault{{
		At: at, Kind: scenario.BrokerStop, Downtime: faults.MinRejoinTime,
		Brokers: st.Cluster.Replicas(class.partitions[0])[:1], ScenarioFault: &scenario.Fault{Topic: -1},
	}}}
	st.markSafeStreams(&x, class)
	o := impact.Outcome{CleanElections: 1}
	draw := st.pickIncidentSampleIndex(&x, class.partitions[0])
	if t.ReplicationFactor > t.EffectiveMinISR() {
		request := impact.Incident{
			TopicIndex: class.topicIndex, RatePerPartition: st.MeanPartitionRate(class.topicIndex, at),
			PlacementClasses: []impact.PlacementClass{class.placement},
		}
		request.Faults, request.AffectedBrokerCount = x.batchModelFaults([]int{1}, 0, 0)
		outcomes, err := st.Sampler.Outcomes(st.Ctx, request, draw)
		if err != nil {
			return err
		}
		stop := &outcomes[0]
		o.ProduceStall = stop.ProduceStall
		o.StallPhases = stop.StallPhases
		o.ConsumerGroupOutcomes = stop.ConsumerGroupOutcomes
		o.LostAckedRecords = stop.LostAckedRecords
		o.TruncatedRecords = stop.TruncatedRecords
		o.PhantomRecords = stop.PhantomRecords
		o.DuplicatedRecords = stop.DuplicatedRecords
		o.LostAcksZeroRecords = stop.LostAcksZeroRecords
		o.Ways = stop.Ways
	}
	st.applyIncidentOutcome(at, class, &o, 0, draw)
	return nil
}
