package batch

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// TestPartitionHealsAfterControllerFailover cuts a leader off from its followers and the active
// controller, which then fails over. When the network heals, an AlterPartition request to the former
// controller is still blocked, but its channel has no reconnection time any more. The simulation once
// looped forever in that state.
func TestPartitionHealsAfterControllerFailover(t *testing.T) {
	const healsAt = 75 * time.Second
	s := testScenario{
		clusterYAML:   `kafka: "4.3", brokers: 3, controllers: 3, hardware: container, config: {replica.lag.time.max.ms: 2000}`,
		duration:      "90 s",
		producersYAML: "  - {name: p, topic: events, rate: 5/s, record_size: 100 B}\n",
		faultsYAML: `  - {at: 3 s, kind: partition, between: [[broker 1], [broker 2, broker 3, active controller]], duration: 72 s}
  - {at: 45 s, kind: controller_crash, target: active controller, duration: 5 s}
`,
	}.newRunner(t)
	isInThatState := false
	o := s.runWithHook(0, func(w *world, e *sim.Event) {
		if e.At >= simTime(healsAt) {
			return
		}
		isInThatState = w.net.brokers[0].reconnectStartByChannel[alterPartitionChannel] == sim.Never &&
			slices.ContainsFunc(w.net.blockedMessages, func(id msgID) bool {
				m := &w.net.messages[id]
				return m.kind == msgControllerRequest && m.connectTimeout > 0 &&
					controllerChannelFor(m.requestSubtype) == alterPartitionChannel
			})
	})
	if !isInThatState {
		t.Error("no blocked AlterPartition request lacked a reconnection time when the network healed")
	}
	assertBetween(t, "acknowledged records lost", o.metricValue("records.lost.acked"), 0, 0)
}
