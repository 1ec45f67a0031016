package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A reassignment is the move of one partition to a new set of replicas.
type reassignment struct {
	partition              int32
	from, to               []kafka.BrokerID
	startedAt, completedAt sim.Time // completedAt is Never if unfinished when the load ends
	copiedFraction         float64  // share of the log on the new replicas at completion or at the end of the load
}

// seekPlacement applies or reverts reassignments so that the placement is that of the given time.
func (c *cluster) seekPlacement(now sim.Time) {
	before := c.appliedReassignments
	for ; c.appliedReassignments < len(c.reassignments) && c.reassignments[c.appliedReassignments].completedAt <= now; c.appliedReassignments++ {
		c.replicas[c.reassignments[c.appliedReassignments].partition] = c.reassignments[c.appliedReassignments].to
	}
	for ; c.appliedReassignments > 0 && c.reassignments[c.appliedReassignments-1].completedAt > now; c.appliedReassignments-- {
		c.replicas[c.reassignments[c.appliedReassignments-1].partition] = c.reassignments[c.appliedReassignments-1].from
	}
	if c.appliedReassignments != before {
		c.indexHostedPartitions()
	}
}

// indexHostedPartitions rebuilds the list of partitions on each broker.
func (c *cluster) indexHostedPartitions() {
	c.hostedPartitions = make([][]int32, len(c.brokers))
	for p, replicas := range c.replicas {
		for _, b := range replicas {
			c.hostedPartitions[b-1] = append(c.hostedPartitions[b-1], int32(p))
		}
	}
}

// appendReplacement appends the fault for a broker that is replaced with an empty machine. If the
// broker is already down, the replacement ends that outage; otherwise the broker shuts down
// cleanly. The fault counts as a disk loss if the other replicas might not have all the data.
func appendReplacement(spec *scenario.Spec, all []brokerFault, f *scenario.Fault, broker kafka.BrokerID) []brokerFault {
	at := sim.Time(f.At)
	b := brokerFault{at: at, kind: scenario.BrokerStop, downtime: max(f.Move.Away, time.Second), brokers: []kafka.BrokerID{broker}, fault: f, replacement: f}
	if i := activeFaultIndex(all, broker, at); i >= 0 {
		old := all[i]
		b.at, b.kind, b.downtime, b.voters = old.at, old.kind, b.downtime+at.Sub(old.at), old.voters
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
func (d *simulation) completeReassignments() error {
	for pending := d.cluster.reassignments; len(pending) > 0 && pending[0].completedAt != sim.Never; {
		first := pending[0]
		topic, _ := d.cluster.topicOf(first.partition)
		class := partitionClass{topic: topic, class: impact.PlacementClass(append([]byte{1}, make([]byte, len(first.to)-1)...))}
		for ; len(pending) > 0 && pending[0].completedAt == first.completedAt; pending = pending[1:] {
			s := &pending[0]
			if of, _ := d.cluster.topicOf(s.partition); of != topic {
				break
			}
			d.topics[topic].ISRShrinks++
			d.topics[topic].ISRExpands += int64(len(s.addedBrokers()))
			if s.from[0] != s.to[0] {
				class.partitions = append(class.partitions, s.partition)
			}
		}
		if len(class.partitions) == 0 {
			continue
		}
		if err := d.changeLeaders(first.completedAt, &class); err != nil {
			return err
		}
	}
	return nil
}

// addedBrokers returns the brokers that receive a new replica.
func (s *reassignment) addedBrokers() []kafka.BrokerID {
	return slices.DeleteFunc(slices.Clone(s.to), func(b kafka.BrokerID) bool { return slices.Contains(s.from, b) })
}

func (d *simulation) changeLeaders(at sim.Time, class *partitionClass) error {
	d.cluster.seekPlacement(at - 1)
	t := &d.spec.Topics[class.topic]
	x := incident{[]brokerFault{{at: at, kind: scenario.BrokerStop, downtime: minRejoinTime, brokers: d.cluster.replicas[class.partitions[0]][:1], fault: &scenario.Fault{Topic: -1}}}}
	d.addLossBound(&x, class)
	o, draw := impact.Outcome{CleanElections: 1}, d.pickSample()
	if t.ReplicationFactor > t.EffectiveMinISR() {
		request := impact.Incident{Topic: class.topic, Rate: d.meanPartitionRate(class.topic, at), Classes: []impact.PlacementClass{class.class}}
		request.Faults, request.Brokers = x.batchFaults([]int{1}, 0, 0)
		outcomes, err := d.sampler.Outcomes(d.ctx, request, draw)
		if err != nil {
			return err
		}
		stop := &outcomes[0]
		o.ProduceStall, o.Groups, o.LostAcked, o.Truncated, o.Phantom, o.Duplicated = stop.ProduceStall, stop.Groups, stop.LostAcked, stop.Truncated, stop.Phantom, stop.Duplicated
		o.LostAcksZero = stop.LostAcksZero
	}
	d.applyOutcome(at, class, &o, 0, draw)
	return nil
}
