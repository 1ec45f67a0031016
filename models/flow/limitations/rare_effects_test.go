package limitations

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// hourWithFault returns oneHourScenario with a fault and one changed value.
func hourWithFault(t *testing.T, fault, path, value string) *scenario.Spec {
	t.Helper()
	text := oneHourScenario + "faults: [{at: 1 min, duration: 1 min, kind: " + fault + "}]"
	spec, problems := scenarios.Parse("hour.yaml", []byte(text), []scenario.Override{{Path: path, Value: value}})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func TestSamplesOfAPauseDoNotRuleOutLossWithAcks1(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		fault, client string
		isWithheld    bool
	}{{"broker_pause", "aiokafka", true}, {"broker_pause", "kafkajs", false}, {"broker_stop", "aiokafka", false}} {
		spec := hourWithFault(t, c.fault+", target: broker 1", "producers.p.client", c.client)
		got := slices.ContainsFunc(Omissions(spec, false), func(o result.Omission) bool {
			return o.AppliesOnlyToZero && slices.Contains(o.Metrics, metricname.RecordsLostAcked)
		})
		if got != c.isWithheld {
			t.Errorf("%s with %s: a loss of 0 is withheld: %t", c.fault, c.client, got)
		}
	}
}

func TestPausesAndHangsRequireAMargin(t *testing.T) {
	t.Parallel()
	const pause, hang = "broker_pause, target: broker 1", "consumer_hang, target: member 1 of g"
	const client, cost = "producers.p.client", "consumers.g.processing.time"
	for _, c := range []struct {
		fault, path, value, metric string
		factor                     float64
	}{
		{pause, client, "sarama", metricname.ProduceStall, 2},
		{pause, client, "aiokafka", metricname.ProduceStall, 2},
		{pause, client, "java", metricname.ProduceStall, 0},
		{"broker_crash, target: broker 1", client, "sarama", metricname.ProduceStall, 0},
		{hang, cost, "0.1 ms", metricname.LagTime, 0},
		{hang, cost, "1 ms", metricname.LagTime, 1.5}, // The consumers are 30 % utilized.
		{hang, cost, "3 ms", metricname.LagTime, 2},
	} {
		got := 0.0
		for _, a := range Approximations(hourWithFault(t, c.fault, c.path, c.value), &Facts{
			PeakInputRateByGroup: []float64{1200},
		}) {
			if a.Bias == result.TooLow && slices.Contains(a.Metrics, c.metric) {
				got = max(got, a.Factor)
			}
		}
		if got != c.factor {
			t.Errorf("%s with %s: %s can be too low by a factor of %g, want %g",
				c.fault, c.value, c.metric, got, c.factor)
		}
	}
}
