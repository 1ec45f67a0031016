package years

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TestStakesAreThoseOfThePartitionsHit: a broker that leads one of three partitions has a third of the load at
// stake, with acks=all none of it; two that hold all copies of one partition have what it took since the first one
// went and what no disk had yet.
func TestStakesAreThoseOfThePartitionsHit(t *testing.T) {
	t.Parallel()
	const load = 100.0
	for _, c := range []struct {
		name    string
		acks    scenario.Acks
		brokers []kafka.BrokerID // each a minute after the one before
		want    stake
	}{
		{"a leader", scenario.AcksLeader, []kafka.BrokerID{1}, stake{led: load}},
		{"a leader that waits for others", scenario.AcksAll, []kafka.BrokerID{1}, stake{}},
		{"all copies", scenario.AcksAll, []kafka.BrokerID{1, 2}, stake{gone: load * (time.Minute + written).Seconds()}},
		{"nobody", scenario.AcksLeader, nil, stake{}},
	} {
		s := setup{
			spec:       &scenario.Spec{Producers: []scenario.Producer{{Config: scenario.ProducerConfig{Acks: c.acks}}}, Groups: make([]scenario.Group, 1)},
			placements: [][][]int{{{1, 2}, {2, 3}, {3, 1}}},
			peaks:      []float64{load, load, load},
		}
		x := incident{}
		for i, b := range c.brokers {
			x.outages = append(x.outages, flow.Outage{Brokers: []kafka.BrokerID{b}, From: sim.Time(time.Duration(i) * time.Minute), To: sim.Time(time.Hour)})
		}
		if got := s.stakeOf(&x); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
	}
}
