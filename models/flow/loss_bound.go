package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// addLossBound adds the maximum number of acknowledged records that an incident can lose in a class
// of partitions. It also marks the streams whose acknowledged records are safe.
func (d *simulation) addLossBound(x *incident, class *partitionClass) {
	topic := &d.spec.Topics[class.topic]
	cluster := &d.spec.Clusters[topic.Cluster]
	load, _ := d.endTimes()
	class.ackedSafe = make([]bool, len(d.streams))
	hits := x.partitionHits(&d.cluster, class.partitions[0])
	for i := range d.streams {
		s := &d.streams[i]
		if s.topic != class.topic {
			continue
		}
		class.ackedSafe[i] = true
		share := 0.0
		for _, p := range class.partitions {
			_, number := d.cluster.topicOf(p)
			share += s.partitionShare(number)
		}
		for _, h := range hits {
			if h.PreservesAcked(s.config.Acks, topic, cluster) {
				continue
			}
			class.ackedSafe[i] = false
			for _, w := range h.RiskWindows(topic.ReplicationFactor, &cluster.Config) {
				past := min(d.priorUptime, max(0, -w.From)) // time before the run began, counted at the rate at the time of the fault
				if from, to := sim.Time(max(0, w.From)), min(load, sim.Time(w.To)); from < to {
					d.losses[s.producer].atRisk += share * (s.records(from, to) + s.rate(x.brokerFaults[0].at)*past.Seconds())
				}
			}
		}
	}
}

// partitionHits returns the faults of the incident that affect a partition, in the form that
// package guarantee uses.
func (x *incident) partitionHits(c *cluster, partition int32) []guarantee.ReplicaFault {
	var all []guarantee.ReplicaFault
	for i := range x.brokerFaults {
		b := &x.brokerFaults[i]
		stops := func(r kafka.BrokerID) bool { return slices.Contains(b.brokers, r) }
		left := slices.DeleteFunc(slices.Clone(c.replicas[partition]), stops)
		all = append(all, guarantee.ReplicaFault{
			Kind: b.kind, At: b.at.Sub(0), RestartAt: b.restartAt().Sub(0), InSyncAt: b.inSyncAt().Add(minRejoinTime).Sub(0), StoppedReplicas: len(c.replicas[partition]) - len(left),
			MayHitLeader: i > 0 || stops(c.leaderAt(partition, b.at)), DestroysData: b.kind.Traits().DestroysData,
		})
	}
	return guarantee.MergeOverlapping(slices.DeleteFunc(all, func(h guarantee.ReplicaFault) bool { return h.StoppedReplicas == 0 }))
}
