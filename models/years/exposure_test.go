package years

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TestExposureCoversAffectedPartitions checks that a broker which leads one of three partitions
// exposes a third of the load, or nothing with acks=all. Two brokers that hold all replicas of a
// partition expose the records written since the first one failed, plus those not yet flushed.
func TestExposureCoversAffectedPartitions(t *testing.T) {
	t.Parallel()
	const load = 100.0
	for _, c := range []struct {
		name    string
		acks    scenario.Acks
		brokers []kafka.BrokerID // these fail one minute apart
		want    exposure
	}{
		{"a leader", scenario.AcksLeader, []kafka.BrokerID{1}, exposure{leaderRate: load}},
		{"a leader that waits for others", scenario.AcksAll, []kafka.BrokerID{1}, exposure{}},
		{"all copies", scenario.AcksAll, []kafka.BrokerID{1, 2}, exposure{recordsOnLostSets: load * (time.Minute + maxUnflushedTime).Seconds()}},
		{"nobody", scenario.AcksLeader, nil, exposure{}},
	} {
		s := setup{
			spec:       &scenario.Spec{Producers: []scenario.Producer{{Config: scenario.ProducerConfig{Acks: c.acks}}}, Groups: make([]scenario.Group, 1)},
			placements: [][][]int{{{1, 2}, {2, 3}, {3, 1}}},
			peakRates:  []float64{load, load, load},
		}
		x := incident{}
		for i, b := range c.brokers {
			x.outages = append(x.outages, flow.Outage{Brokers: []kafka.BrokerID{b}, From: sim.Time(time.Duration(i) * time.Minute), To: sim.Time(time.Hour)})
		}
		if got := s.exposureOf(&x); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}
