package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// controllerHeartbeatWait approximates how long a broker waits for the controller's permission to shut down,
// and again to be unfenced after it starts. Each wait is one broker.heartbeat.interval.ms (kafka.md
// I).
const controllerHeartbeatWait = 2 * time.Second

// appendRollingRestart appends one fault per broker. Each broker stops after the previous one has
// restarted and the configured pause has passed. If the cluster has an operator, that adds the
// faults later (operator.go).
func (sm *simulation) appendRollingRestart(all []brokerFault, f *scenario.Fault, brokers []kafka.BrokerID) []brokerFault {
	if sm.spec.IsOperatorRestart(f) {
		return all
	}
	c, at := &sm.cluster, sim.Time(f.At)
	for _, b := range brokers {
		step := c.restartStep(f, b, at)
		all = sm.appendFaultWithLogRecovery(all, step)
		at = at.Add(step.downtime + c.brokers[b-1].Hardware.CleanLoad.Median + controllerHeartbeatWait + f.Pause)
	}
	return all
}

// restartStep returns the fault with which the rolling restart f stops one broker. The configured
// downtime starts only after the process has exited.
func (c *cluster) restartStep(f *scenario.Fault, broker kafka.BrokerID, at sim.Time) brokerFault {
	return brokerFault{at: at, kind: scenario.BrokerStop, downtime: c.shutdownTime(broker) + f.Duration, brokers: []kafka.BrokerID{broker}, scenarioFault: f}
}

// shutdownTime returns the time from the request to stop a broker until its process has exited.
// Exiting takes a fifth of the startup time (processExitLatency in models/batch).
func (c *cluster) shutdownTime(broker kafka.BrokerID) time.Duration {
	return controllerHeartbeatWait + c.brokers[broker-1].Hardware.CleanLoad.Median/5
}
