package limitations

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// hourWithFault returns oneHourScenario with a fault and one changed value.
func hourWithFault(t *testing.T, fault, path, value string) *scenario.Spec {
	t.Helper()
	text := oneHourScenario + "faults: [{at: 1 min, duration: 1 min, kind: " + fault + "}]"
	spec, problems := parse.Scenario(
		"hour.yaml",
		[]byte(text),
		parse.Options{Overrides: []scenario.Override{{Path: path, Value: value}}},
	)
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

func TestPausedLeaderWithoutFollowersLosesNothing(t *testing.T) {
	t.Parallel()
	spec := hourWithFault(t, "broker_pause, target: broker 1", "producers.p.client", "aiokafka")
	for i := range spec.Topics {
		spec.Topics[i].ReplicationFactor = 1
	}
	for _, o := range Omissions(spec, false) {
		if slices.Contains(o.Metrics, metricname.RecordsLostAcked) {
			t.Errorf("the loss is withheld: %s", o.Reason)
		}
	}
}
