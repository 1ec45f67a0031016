package limitations

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// TestApproximationsNameTheAffectedMetrics checks that each metric is approximate with a fault, and not without it.
func TestApproximationsNameTheAffectedMetrics(t *testing.T) {
	t.Parallel()
	const (
		keyed       = "{name: p, topic: t, rate: 10/s, record_size: 1 KB, keys: {count: 1000}}"
		other       = "{name: q, topic: t, rate: 10/s, record_size: 1 KB, keys: {count: 1000}}"
		synchronous = "{name: p, topic: t, arrivals: after_ack, record_size: 1 KB}"
	)
	for _, c := range []struct {
		producers, fault string
		metrics          []string
	}{
		{keyed + ", " + other, "partition, between: [[producer p], [broker 1]]", []string{metricname.ProduceAvailability}},
		{
			synchronous, "broker_crash, target: broker 1",
			[]string{metricname.RecordsDuplicatedProduced, metricname.RecordsDuplicatedConsumed},
		},
	} {
		spec := flowtest.ParseSpec(t, oneHourScenario, "producers", "["+c.producers+"]",
			"faults", "[{at: 1 min, duration: 10 s, kind: "+c.fault+"}]")
		facts := &Facts{PeakInputRateByGroup: []float64{20}}
		withFault := Approximations(spec, facts)
		spec.Faults = nil
		withoutFault := Approximations(spec, facts)
		for _, metric := range c.metrics {
			names := func(a result.Approximation) bool { return slices.Contains(a.Metrics, metric) }
			if with, without := slices.ContainsFunc(withFault, names), slices.ContainsFunc(withoutFault, names); !with || without {
				t.Errorf("%s is approximate with %s: %t; without it: %t", metric, c.fault, with, without)
			}
		}
	}
}
