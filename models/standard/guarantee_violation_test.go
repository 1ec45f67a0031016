package standard

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestLossIsViolationOnlyIfGuaranteed checks that lost records are reported as a violation if the
// settings rule out loss under the scenario's faults, and not otherwise.
func TestLossIsViolationOnlyIfGuaranteed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		acks    scenario.Acks
		crashes int
		lost    float64
		want    bool
	}{
		{scenario.AcksAll, 1, 3, true},
		{scenario.AcksAll, 1, 0, false},
		{scenario.AcksLeader, 1, 3, false},
		{scenario.AcksAll, 2, 3, true},
		{scenario.AcksAll, 3, 3, false},
	} {
		spec := &scenario.Spec{
			Clusters:  []scenario.Cluster{{Brokers: make([]scenario.Broker, 3)}},
			Topics:    []scenario.Topic{{ReplicationFactor: 3}},
			Producers: []scenario.Producer{{Name: "p", Config: scenario.ProducerConfig{Acks: c.acks}}},
		}
		for range c.crashes {
			spec.Faults = append(spec.Faults, scenario.Fault{
				Kind: scenario.BrokerCrash, At: time.Second, Duration: time.Minute,
			})
		}
		set := &result.Set{Metrics: []result.Metric{{Name: "records.lost.acked{producer=p}", Mean: c.lost}}}
		if got := DescribeGuaranteeViolation(spec, set); (got != "") != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
