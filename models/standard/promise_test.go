package standard

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
)

// TestABrokenPromiseIsNoticed: records that are lost although settings keep them whatever the
// scenario breaks say that something is wrong; those of settings that promise nothing do not.
func TestABrokenPromiseIsNoticed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		acks    scenarios.Acks
		crashes int
		lost    float64
		want    bool
	}{
		{scenarios.AcksAll, 1, 3, true},
		{scenarios.AcksAll, 1, 0, false},
		{scenarios.AcksLeader, 1, 3, false},
		{scenarios.AcksAll, 2, 3, true},
		{scenarios.AcksAll, 3, 3, false},
	} {
		spec := &scenarios.Spec{
			Clusters:  []scenarios.Cluster{{Brokers: make([]scenarios.Broker, 3)}},
			Topics:    []scenarios.Topic{{ReplicationFactor: 3}},
			Producers: []scenarios.Producer{{Name: "p", Config: scenarios.ProducerConfig{Acks: c.acks}}},
		}
		for range c.crashes {
			spec.Faults = append(spec.Faults, scenarios.Fault{Kind: scenarios.BrokerCrash, At: time.Second, Duration: time.Minute})
		}
		set := &result.Set{Metrics: []result.Metric{{Name: "records.lost.acked{producer=p}", Mean: c.lost}}}
		if got := BrokenPromise(spec, set); (got != "") != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
