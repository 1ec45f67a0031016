package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// appendBrokerReplacement appends the fault for a broker that is replaced with an empty machine. If the
// broker is already down, the replacement ends that outage; otherwise the broker shuts down
// cleanly. The fault counts as a disk loss if the other replicas might not have all the data.
func appendBrokerReplacement(spec *scenario.Spec, all []brokerFault, f *scenario.Fault, broker kafka.BrokerID) []brokerFault {
	at := sim.Time(f.At)
	b := brokerFault{at: at, kind: scenario.BrokerStop, downtime: max(f.Move.Away, time.Second), brokers: []kafka.BrokerID{broker}, scenarioFault: f, replacementFault: f}
	if i := activeFaultIndex(all, broker, at); i >= 0 {
		old := all[i]
		b.at, b.kind, b.downtime, b.failedControllerIDs = old.at, old.kind, b.downtime+at.Sub(old.at), old.failedControllerIDs
		if all[i].brokers = slices.DeleteFunc(slices.Clone(old.brokers), func(x kafka.BrokerID) bool { return x == broker }); len(all[i].brokers) == 0 {
			all = slices.Delete(all, i, i+1)
		}
	}
	hasUnreplicatedTopic := slices.ContainsFunc(spec.Topics, func(t scenario.Topic) bool { return t.ReplicationFactor == 1 })
	if hasUnreplicatedTopic || slices.ContainsFunc(all, func(x brokerFault) bool { return x.at <= at && at < x.restartAt() }) {
		b.kind = scenario.DiskLoss
	}
	return append(all, b)
}

// completeReassignments counts the ISR changes and leader changes at the end of each reassignment.
// A leader change has the impact of a controlled shutdown, provided that the partition would stay
// writable without the old leader.
func (sm *simulation) completeReassignments() error {
	for pending := sm.cluster.Reassignments(); len(pending) > 0 && pending[0].CompletedAt != sim.Never; {
		first := pending[0]
		topic, _ := sm.cluster.TopicOf(first.Partition)
		class := affectedPartitionSet{topicIndex: topic, placement: impact.PlacementClass(append([]byte{1}, make([]byte, len(first.NewReplicas)-1)...))}
		for ; len(pending) > 0 && pending[0].CompletedAt == first.CompletedAt; pending = pending[1:] {
			s := &pending[0]
			if of, _ := sm.cluster.TopicOf(s.Partition); of != topic {
				break
			}
			sm.topicResults[topic].ISRShrinks++
			sm.topicResults[topic].ISRExpands += int64(len(s.AddedBrokers()))
			if s.OldReplicas[0] != s.NewReplicas[0] {
				class.partitions = append(class.partitions, s.Partition)
			}
		}
		if len(class.partitions) == 0 {
			continue
		}
		if err := sm.changeLeaders(first.CompletedAt, &class); err != nil {
			return err
		}
	}
	return nil
}

func (sm *simulation) changeLeaders(at sim.Time, class *affectedPartitionSet) error {
	sm.cluster.SetPlacementToTime(at - 1)
	t := &sm.spec.Topics[class.topicIndex]
	x := incident{
		brokerFaults: []brokerFault{
			{
				at: at, kind: scenario.BrokerStop, downtime: minRejoinTime,
				brokers: sm.cluster.Replicas(class.partitions[0])[:1], scenarioFault: &scenario.Fault{Topic: -1},
			},
		},
	}
	sm.markSafeStreams(&x, class)
	o, draw := impact.Outcome{CleanElections: 1}, sm.pickIncidentSampleIndex()
	if t.ReplicationFactor > t.EffectiveMinISR() {
		request := impact.Incident{TopicIndex: class.topicIndex, RatePerPartition: sm.meanPartitionRate(class.topicIndex, at), PlacementClasses: []impact.PlacementClass{class.placement}}
		request.Faults, request.AffectedBrokerCount = x.batchModelFaults([]int{1}, 0, 0)
		outcomes, err := sm.sampler.Outcomes(sm.ctx, request, draw)
		if err != nil {
			return err
		}
		stop := &outcomes[0]
		o.ProduceStall, o.ConsumerGroupOutcomes, o.LostAckedRecords, o.TruncatedRecords, o.PhantomRecords, o.DuplicatedRecords = stop.ProduceStall, stop.ConsumerGroupOutcomes, stop.LostAckedRecords, stop.TruncatedRecords, stop.PhantomRecords, stop.DuplicatedRecords
		o.LostAcksZeroRecords = stop.LostAcksZeroRecords
	}
	sm.applyIncidentOutcome(at, class, &o, 0, draw)
	return nil
}
