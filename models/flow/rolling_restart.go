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
// restarted and the configured pause has passed.
func (sm *simulation) appendRollingRestart(all []brokerFault, f *scenario.Fault, brokers []kafka.BrokerID) []brokerFault {
	c, at := &sm.cluster, sim.Time(f.At)
	for _, b := range brokers {
		// Add the time that the process needs to exit, because the configured downtime starts only
		// afterwards. Exiting takes a fifth of the startup time (processExitLatency in
		// models/batch).
		start := c.brokers[b-1].Hardware.CleanLoad.Median
		downtime := controllerHeartbeatWait + start/5 + f.Duration
		all = sm.appendFaultWithLogRecovery(all, brokerFault{at: at, kind: scenario.BrokerStop, downtime: downtime, brokers: []kafka.BrokerID{b}, scenarioFault: f})
		at = at.Add(downtime + start + controllerHeartbeatWait + f.Pause)
	}
	return all
}
