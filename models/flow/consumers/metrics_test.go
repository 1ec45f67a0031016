package consumers

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/sim"
)

// Flushes that follow each other within a round trip for a whole measurement interval are certain to meet
// the measurement. Simultaneous ones have no chance beyond that of the first.
func TestConsecutiveFlushesMeetTheLagMeasurement(t *testing.T) {
	t.Parallel()
	// order: the cases are independent
	for gap, want := range map[time.Duration]time.Duration{0: 0, time.Millisecond: time.Minute} {
		g := simulateGroup(flowtest.ParseSpec(t, flowtest.OneHourScenario))
		g.oneWayNetworkDelay = time.Millisecond
		g.deliver(backlog.Range{Count: 1, From: g.now.Add(-time.Minute), To: g.now})
		var starts []sim.Time
		for i := range 51 {
			starts = append(starts, g.now.Add(time.Duration(i)*gap))
		}
		g.metrics.recordAgeOfFurtherFlushes(g, starts)
		if g.metrics.previousStepLag.OldestRecordAge != want {
			t.Errorf("flushes %v apart: measured the age %v, want %v",
				gap, g.metrics.previousStepLag.OldestRecordAge, want)
		}
	}
}
