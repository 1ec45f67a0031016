package flow

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// appendRollingRestart appends one fault per broker. Each broker stops after the previous one has
// restarted and the configured pause has passed. If the cluster has an operator, that adds the
// faults later (operator.go).
func (sm *simulation) appendRollingRestart(all []brokerFault, f *scenario.Fault, brokers []kafka.BrokerID) []brokerFault {
	if sm.spec.IsOperatorRestart(f) {
		return all
	}
	c, at, previous := &sm.cluster, sim.Time(f.At), kafka.NoBroker
	for _, b := range brokers {
		step := restartStep(c, f, b, at)
		step.previousBroker, previous = previous, b
		all = sm.appendFaultWithLogRecovery(all, step)
		at = at.Add(step.downtime + c.Broker(b).Hardware.CleanLoad.Median + f.Pause)
	}
	return all
}

// handoverTime returns when a broker that is asked to stop at the given time stops serving. While a network
// partition keeps it from the active controller, it waits for the permission to shut down.
func (sm *simulation) handoverTime(all []brokerFault, broker kafka.BrokerID, at sim.Time) sim.Time {
	if !sm.spec.Clusters[sm.cluster.ClusterOf(broker)].Config.ControlledShutdown {
		return at
	}
	return min(sm.contactAfterPartition(all, broker, at), at.Add(batch.ControlledShutdownTimeout))
}

// registrationTime returns when a broker that has started at the given time can register, or Never if a network
// partition outlasts initial.broker.registration.timeout.ms.
func (sm *simulation) registrationTime(all []brokerFault, broker kafka.BrokerID, at sim.Time) sim.Time {
	contact := sm.contactAfterPartition(all, broker, at)
	if contact > at.Add(sm.spec.Clusters[sm.cluster.ClusterOf(broker)].Config.RegistrationTimeout) {
		return sim.Never
	}
	return contact
}

// contactAfterPartition returns when a broker next reaches an active controller, if the given time is in a network
// partition. Otherwise it returns that time.
func (sm *simulation) contactAfterPartition(all []brokerFault, broker kafka.BrokerID, at sim.Time) sim.Time {
	cluster := sm.cluster.ClusterOf(broker)
	isActive := func(p *networkPartition) bool { return p.clusterIndex == cluster && p.Contains(at) }
	if !slices.ContainsFunc(sm.networkPartitions, isActive) {
		return at
	}
	return sm.nextControllerContact(sm.simulateQuorum(cluster, all), broker, at)
}

// hasRequestInPurgatory reports whether a produce request waits at the leader of a partition that
// falls below min.insync.replicas during a period. That is certain if a follower fails. A follower that
// shuts down cleanly fetches until it leaves the ISR, so a request waits only if it arrives within the
// last replication round trip. Arrivals are taken to be a Poisson process.
func (sm *simulation) hasRequestInPurgatory(p int32, during timespan.Span) bool {
	if slices.ContainsFunc(sm.brokerFaults, func(b brokerFault) bool {
		return b.kind != scenario.BrokerStop && b.at <= during.To && during.From < b.inSyncAt()
	}) {
		return true
	}
	topic, number := sm.cluster.TopicOf(p)
	roundTrip := 2 * sm.networkDelayByCluster[sm.spec.Topics[topic].Cluster]
	arrivals := float64(sm.meanPartitionRate(topic, during.From)) * roundTrip.Seconds()
	random := rng.New(sm.seed, fmt.Sprint("partition/", sm.spec.Topics[topic].Name, "-", number, "/", int64(during.From)), "requests in purgatory")
	return random.Float64() >= math.Exp(-arrivals)
}

// restartStep returns the fault with which the rolling restart f stops one broker. The configured
// downtime starts only after the process has exited.
func restartStep(c *topology.Topology, f *scenario.Fault, broker kafka.BrokerID, at sim.Time) brokerFault {
	return brokerFault{at: at, kind: scenario.BrokerStop, downtime: shutdownTime(c, broker) + f.Duration, brokers: []kafka.BrokerID{broker}, scenarioFault: f}
}

// shutdownTime returns the time from the request to stop a broker until its process has exited.
// Exiting takes a fifth of the startup time (processExitLatency in models/batch).
func shutdownTime(c *topology.Topology, broker kafka.BrokerID) time.Duration {
	return classify.ControllerHeartbeatWait + c.Broker(broker).Hardware.CleanLoad.Median/5
}
