package faults

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// CanConsumersBeCutOff reports whether a topic is consumed by a group that uses a link, or by one that
// permanently loses its cluster.
func (st *Stage) CanConsumersBeCutOff(topic int) bool {
	for g := range st.GroupsConsuming(topic, 0) {
		if st.Spec.CrossesLink(&st.Spec.Groups[g]) || len(st.PeriodsWithoutFetches(g)) > 0 {
			return true
		}
	}
	return false
}

// PeriodsWithoutFetches returns the periods in which a group's backlog waits for the cluster that it
// reads. For a group that uses a link, these are all outages of that cluster. A group without a link
// stops only if the cluster never returns.
func (st *Stage) PeriodsWithoutFetches(group int) []timespan.Span {
	switch g := &st.Spec.Groups[group]; {
	case st.Spec.CrossesLink(g):
		return st.periodsWithoutSource(group)
	case st.Spec.IsMirror(g):
		return slices.DeleteFunc(st.periodsWithoutSource(group), func(x timespan.Span) bool {
			return x.To != sim.Never
		})
	}
	if at := st.PermanentOutageStart(st.Spec.Groups[group].Cluster); at != sim.Never {
		return []timespan.Span{{From: at, To: sim.Never}}
	}
	return nil
}

// PermanentOutageStart returns when the last broker of a cluster goes down permanently, or Never.
func (st *Stage) PermanentOutageStart(cluster int) (start sim.Time) {
	for _, broker := range st.Cluster.BrokersOf(cluster) {
		downAt := sim.Never
		for i := range st.brokerFaults {
			if b := &st.brokerFaults[i]; b.Partition == nil && b.Downtime == scenario.Forever &&
				slices.Contains(b.Brokers, broker) {
				downAt = min(downAt, b.At)
			}
		}
		start = max(start, downAt)
	}
	return start
}

// periodsWithoutSource returns the periods in which a group reaches no broker of the cluster that it
// reads, so that it cannot fetch its backlog either.
func (st *Stage) periodsWithoutSource(group int) (periods []timespan.Span) {
	cluster := st.Spec.Groups[group].Cluster
	brokers := st.Cluster.BrokersOf(cluster)
	for i := range st.brokerFaults {
		if b := &st.brokerFaults[i]; b.Partition == nil && slices.Equal(b.Brokers, brokers) {
			periods = append(periods, timespan.Span{From: b.At, To: b.At.Add(b.Downtime)})
		}
	}
	for _, p := range st.networkPartitions {
		sides, _ := p.SidesOfStream(&recordstream.Stream{ForwardingGroupIndex: group})
		if p.ClusterIndex == cluster && !slices.ContainsFunc(brokers, func(b kafka.BrokerID) bool {
			return !sides.IsCutOffFrom(p.BrokerSides[b])
		}) {
			periods = append(periods, p.Span)
		}
	}
	return timespan.Union(periods)
}

// WipeTimes returns when a cluster loses all its data: the disks of one broker are lost while all others are down
// without theirs. Unlike a destroyed cluster, it may return empty.
func (st *Stage) WipeTimes(cluster int) (times []sim.Time) {
	brokers := st.Cluster.BrokersOf(cluster)
	keepsDisks := func(broker kafka.BrokerID, at sim.Time) bool {
		return !slices.ContainsFunc(st.brokerFaults, func(b BrokerFault) bool {
			return b.Kind == scenario.DiskLoss && b.At <= at && at.Sub(b.At) < b.Downtime &&
				slices.Contains(b.Brokers, broker)
		})
	}
	for i := range st.brokerFaults {
		b := &st.brokerFaults[i]
		if b.Kind == scenario.DiskLoss && len(b.Brokers) > 0 && slices.Contains(brokers, b.Brokers[0]) &&
			!slices.Contains(times, b.At) &&
			!slices.ContainsFunc(brokers, func(broker kafka.BrokerID) bool { return keepsDisks(broker, b.At) }) {
			times = append(times, b.At)
		}
	}
	return times
}

// IsClusterDestroyed reports whether every broker of a cluster has permanently lost its data by the
// given time.
func (st *Stage) IsClusterDestroyed(cluster int, at sim.Time) bool {
	return !slices.ContainsFunc(st.Cluster.BrokersOf(cluster), func(broker kafka.BrokerID) bool {
		return !slices.ContainsFunc(st.brokerFaults, func(b BrokerFault) bool {
			return b.At <= at && b.Kind.DestroysPermanently(b.Downtime) && slices.Contains(b.Brokers, broker)
		})
	})
}
