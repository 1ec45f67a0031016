package faults

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// rollingRestartFaults returns one fault per broker. Each broker stops after the previous one has
// restarted and the configured pause has passed. If the cluster has an operator, package catchup
// adds the faults later.
func (st *Stage) rollingRestartFaults(f *scenario.Fault, brokers []kafka.BrokerID) (all []BrokerFault) {
	if st.Spec.IsOperatorRestart(f) {
		return nil
	}
	c := &st.Cluster
	at := sim.Time(f.At)
	previous := kafka.NoBroker
	for _, b := range brokers {
		step := st.RestartStep(f, b, at)
		step.previousBroker = previous
		previous = b
		all = st.appendFaultWithLogRecovery(all, step)
		at = at.Add(step.Downtime + c.Broker(b).Hardware.CleanLoad.Median + f.Pause)
	}
	return all
}

// handoverTime returns when a broker that is asked to stop at the given time stops serving. While a network
// partition keeps it from the active controller, it waits for the permission to shut down.
func (st *Stage) handoverTime(all []BrokerFault, broker kafka.BrokerID, at sim.Time) sim.Time {
	if !st.Spec.Clusters[st.Cluster.ClusterOf(broker)].Config.ControlledShutdown {
		return at
	}
	return min(st.contactAfterPartition(all, broker, at), at.Add(batch.ControlledShutdownTimeout))
}

// registrationTime returns when a broker that has started at the given time can register, or Never if a network
// partition outlasts initial.broker.registration.timeout.ms.
func (st *Stage) registrationTime(all []BrokerFault, broker kafka.BrokerID, at sim.Time) sim.Time {
	contact := st.contactAfterPartition(all, broker, at)
	if contact > at.Add(st.Spec.Clusters[st.Cluster.ClusterOf(broker)].Config.RegistrationTimeout) {
		return sim.Never
	}
	return contact
}

// contactAfterPartition returns when a broker next reaches an active controller, if the given time is in a network
// partition. Otherwise it returns that time.
func (st *Stage) contactAfterPartition(all []BrokerFault, broker kafka.BrokerID, at sim.Time) sim.Time {
	cluster := st.Cluster.ClusterOf(broker)
	isActive := func(p *NetworkPartition) bool { return p.ClusterIndex == cluster && p.Contains(at) }
	if !slices.ContainsFunc(st.networkPartitions, isActive) {
		return at
	}
	return st.NextControllerContact(st.SimulateQuorum(cluster, all), broker, at)
}

// RestartStep returns the fault with which the rolling restart f stops one broker. The configured
// downtime starts only after the process has exited.
func (st *Stage) RestartStep(f *scenario.Fault, broker kafka.BrokerID, at sim.Time) BrokerFault {
	return BrokerFault{
		At: at, Kind: scenario.BrokerStop, Downtime: ShutdownTime(&st.Cluster, broker) + f.Duration,
		Brokers: []kafka.BrokerID{broker}, ScenarioFault: f, IsOperatorStop: st.Spec.IsOperatorRestart(f),
	}
}

// ShutdownTime returns the time from the request to stop a broker until its process has exited.
// Exiting takes a fifth of the startup time (processExitLatency in models/batch).
func ShutdownTime(c *topology.Topology, broker kafka.BrokerID) time.Duration {
	return classify.ControllerHeartbeatWait + c.Broker(broker).Hardware.CleanLoad.Median/5
}

// appendRestartsUntil appends the steps of rolling restarts that begin by the given time. A rolling
// restart waits until the previous broker is running again, pauses, and then waits while the next broker
// is paused or not running (advanceBrokerRollingRestart in models/batch). A network partition can delay both
// brokers further.
func (st *Stage) appendRestartsUntil(all []BrokerFault, until sim.Time) []BrokerFault {
	for i, steps := range st.pendingRestarts {
		for ; len(steps) > 0; steps = steps[1:] {
			at := steps[0].At
			pause := steps[0].ScenarioFault.Pause
			if previous := steps[0].previousBroker; previous != kafka.NoBroker {
				at = st.registrationTime(all, previous,
					nextRunningTime(&st.Cluster, all, previous, at.Add(-pause))).Add(pause)
			}
			next := steps[0].Brokers[0]
			at = st.handoverTime(all, next, nextRunningTime(&st.Cluster, all, next, at))
			if at > until || at == sim.Never {
				break
			}
			delay := at.Sub(steps[0].At)
			for k := 0; delay > 0 && k < len(steps); k++ {
				steps[k].At = steps[k].At.Add(delay)
			}
			all = st.appendFaultWithLogRecovery(all, steps[0])
		}
		st.pendingRestarts[i] = steps
	}
	return all
}

// EarlyStopWarnings returns a warning for each rolling restart without an operator that stops a broker while an earlier
// one catches up in one of its partitions. It requires the catch-up times.
func (st *Stage) EarlyStopWarnings() (warnings []diag.Warning) {
	for i := range st.Spec.Faults {
		f := &st.Spec.Faults[i]
		if f.Kind == scenario.RollingRestart && !st.Spec.IsOperatorRestart(f) && st.hasEarlyStop(f) {
			warnings = append(warnings, st.Spec.EarlyStopWarnings(f)...)
		}
	}
	return warnings
}

func (st *Stage) hasEarlyStop(f *scenario.Fault) bool {
	steps := slices.DeleteFunc(slices.Clone(st.brokerFaults), func(b BrokerFault) bool {
		return b.ScenarioFault != f || len(b.Brokers) == 0
	})
	for i := range steps {
		earlier := &steps[i]
		runsAt := nextRunningTime(&st.Cluster, steps[i:i+1], earlier.Brokers[0], earlier.At)
		for _, c := range earlier.PartitionCatchUps {
			for k := i + 1; k < len(steps) && steps[k].At.Sub(runsAt) < c.Duration; k++ {
				if steps[k].AffectsAnyBroker(st.Cluster.Replicas(c.Partition)) {
					return true
				}
			}
		}
	}
	return false
}

// nextRunningTime returns the first time from at on at which a broker has started and is not paused.
func nextRunningTime(c *topology.Topology, all []BrokerFault, broker kafka.BrokerID, at sim.Time) sim.Time {
	for i := range all {
		b := &all[i]
		if b.Partition != nil || b.At > at || !slices.Contains(b.Brokers, broker) {
			continue
		}
		runsAt := b.LogRecoveryEnd()
		if !b.KeepsRunning() {
			runsAt = runsAt.Add(c.Broker(broker).Hardware.CleanLoad.Median)
		}
		at = max(at, runsAt)
	}
	return at
}
