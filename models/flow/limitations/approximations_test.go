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
		{
			keyed + ", " + other,
			"partition, between: [[producer p], [broker 1]]",
			[]string{metricname.ProduceAvailability},
		},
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
			with := slices.ContainsFunc(withFault, names)
			without := slices.ContainsFunc(withoutFault, names)
			if !with || without {
				t.Errorf("%s is approximate with %s: %t; without it: %t", metric, c.fault, with, without)
			}
		}
	}
}

// TestLargeDifferencesHaveFactors covers two situations in which the batch model's figure was several times higher.
func TestLargeDifferencesHaveFactors(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		metric, fault string
		settings      []string
	}{
		{metricname.LagTime, "network_delay, delay: 100 ms", []string{"consumers.g.client", "librdkafka"}},
		{metricname.ProduceStall, "broker_pause", []string{
			"producers", "[{name: p, topic: t, rate: 80/s, record_size: 500 B, client: franz-go, config: {acks: 1}}]",
		}},
	} {
		hasFactor := func(settings ...string) bool {
			fault := "[{at: 1 min, duration: 20 s, target: broker 1, kind: " + c.fault + "}]"
			spec := flowtest.ParseSpec(t, oneHourScenario, append(settings, "faults", fault)...)
			all := Approximations(spec, &Facts{PeakInputRateByGroup: []float64{80}})
			return slices.ContainsFunc(all, func(a result.Approximation) bool {
				return a.Factor >= 7 && slices.Contains(a.Metrics, c.metric)
			})
		}
		if with, without := hasFactor(c.settings...), hasFactor(); !with || without {
			t.Errorf("%s has a factor with %q: %t; with Java clients: %t", c.metric, c.settings, with, without)
		}
	}
}
