package faults

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A BrokerState describes a broker's availability for its partitions.
type BrokerState uint8

// The states of a broker, from the most to the least available.
const (
	BrokerInSync     BrokerState = iota
	brokerCatchingUp             // the broker is fetching the data that it missed and cannot lead yet
	BrokerDown
)

// BrokerStatesAt returns the state of each broker at the given time, indexed by broker ID.
func (st *Stage) BrokerStatesAt(at sim.Time) []BrokerState {
	all := make([]BrokerState, st.Cluster.BrokerCount()+1)
	for i := range st.brokerFaults {
		b := &st.brokerFaults[i]
		if at < b.At || at >= b.InSyncAt() {
			continue
		}
		state := brokerCatchingUp
		if at < b.LogRecoveryEnd() {
			state = BrokerDown
		}
		for _, x := range b.Brokers {
			all[x] = max(all[x], state)
		}
	}
	return all
}

// AcceptsWrites reports whether a partition with inSync in-sync replicas accepts writes from at
// least one of its producers.
func (st *Stage) AcceptsWrites(p int32, inSync int) bool {
	topic, _ := st.Cluster.TopicOf(p)
	return inSync >= st.Spec.Topics[topic].EffectiveMinISR() ||
		(inSync > 0 && slices.ContainsFunc(st.StreamIndexesByTopic[topic], func(i int) bool {
			return st.Streams[i].Config.Acks != scenario.AcksAll
		}))
}

// IsWritable reports whether a partition has enough replicas for at least one of its producers,
// given the crashes in diskFull.
func (st *Stage) IsWritable(p int32, diskFull []BrokerFault, at sim.Time) bool {
	left := len(slices.DeleteFunc(slices.Clone(st.Cluster.Replicas(p)), func(b kafka.BrokerID) bool {
		return IsDown(diskFull, b, at)
	}))
	return st.AcceptsWrites(p, left)
}

// IsPermanentlyDown reports whether a broker has gone down permanently before the given time.
func (st *Stage) IsPermanentlyDown(broker kafka.BrokerID, before sim.Time) bool {
	return slices.ContainsFunc(st.brokerFaults, func(b BrokerFault) bool {
		return b.Downtime == scenario.Forever && b.At < before && slices.Contains(b.Brokers, broker)
	})
}

// FencedPeriod returns the period in which the brokers of a fault are fenced.
func (st *Stage) FencedPeriod(b *BrokerFault) timespan.Span {
	x := timespan.Span{From: b.At, To: b.LogRecoveryEnd()}
	if b.Kind != scenario.BrokerStop {
		cluster := st.Cluster.ClusterOf(b.Brokers[0])
		x.From = st.nextQuorumTime(cluster, b.At.Add(st.Spec.Clusters[cluster].Config.SessionTimeout))
	}
	if !b.KeepsRunning() && x.To != sim.Never {
		x.To = x.To.Add(st.Cluster.Broker(b.Brokers[0]).Hardware.CleanLoad.Median)
	}
	x.To = st.QuorumOf(st.Cluster.ClusterOf(b.Brokers[0])).NextActiveTime(x.To)
	return x
}

// IsDown reports whether a broker is down at the given time.
func IsDown(all []BrokerFault, broker kafka.BrokerID, at sim.Time) bool {
	return ActiveFaultIndex(all, broker, at) >= 0
}

// ActiveFaultIndex returns the index of the fault that keeps a broker down at the given time, or
// -1. A broker that is only cut off is not down.
func ActiveFaultIndex(all []BrokerFault, broker kafka.BrokerID, at sim.Time) int {
	for i := range all {
		if all[i].keepsBrokersDown(at) && slices.Contains(all[i].Brokers, broker) {
			return i
		}
	}
	return -1
}

func (b *BrokerFault) keepsBrokersDown(at sim.Time) bool {
	return b.At <= at && at < b.RestartAt() && b.Partition == nil
}

// CountDownBrokers returns how many brokers of a cluster are down at the given time.
func CountDownBrokers(c *topology.Topology, cluster int, all []BrokerFault, at sim.Time) (count int) {
	for i := range all {
		if !all[i].keepsBrokersDown(at) {
			continue
		}
		for _, b := range all[i].Brokers {
			if c.ClusterOf(b) == cluster && ActiveFaultIndex(all[:i], b, at) < 0 {
				count++
			}
		}
	}
	return count
}

// FirstLiveReplica returns the first replica of a partition that is neither down nor recovering at
// the given time, or NoBroker.
func FirstLiveReplica(c *topology.Topology, p int32, all []BrokerFault, at sim.Time) kafka.BrokerID {
	for _, b := range c.Replicas(p) {
		if !slices.ContainsFunc(all, func(x BrokerFault) bool {
			return x.At <= at && at < x.LogRecoveryEnd() && slices.Contains(x.Brokers, b)
		}) {
			return b
		}
	}
	return kafka.NoBroker
}
