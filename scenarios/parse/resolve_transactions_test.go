package parse

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// scenarioWithGroupKeys returns a scenario with topics t and u, and a group that consumes t and has
// the given extra keys.
func scenarioWithGroupKeys(keys string) string {
	return scenarioWithCluster("{brokers: 3}") + "  - {name: u, partitions: 1, replication_factor: 1}\nproducers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]\n" +
		"consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}, " + keys + "}]\n"
}

// The delivery guarantee comes from the group's delivery key or from its processing.guarantee
// setting.
func TestResolvesDeliveryGuarantee(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]struct {
		delivery       scenario.Delivery
		commitInterval time.Duration // time between transaction commits
	}{
		"forward: u":                                                  {},
		"forward: u, delivery: at_least_once":                         {},
		"forward: u, delivery: at_most_once":                          {scenario.AtMostOnce, 0},
		"forward: u, delivery: exactly_once":                          {scenario.ExactlyOnce, 100 * time.Millisecond},
		"forward: u, config: {processing.guarantee: exactly_once_v2}": {scenario.ExactlyOnce, 100 * time.Millisecond},
		"forward: u, config: {processing.guarantee: exactly_once_v2, auto.commit.interval.ms: 2000}": {scenario.ExactlyOnce, 2 * time.Second},
		"forward: u, framework: spring, delivery: exactly_once":                                      {scenario.ExactlyOnce, 100 * time.Millisecond},
		"config: {processing.guarantee: exactly_once_v2}":                                            {}, // The guarantee is ignored, because the group forwards no records.
	} {
		g := &mustParse(t, scenarioWithGroupKeys(keys)).Groups[0]
		if g.Delivery != want.delivery || g.Writer != nil && g.Writer.CommitEvery != want.commitInterval {
			t.Errorf("%s: delivery %d, %+v", keys, g.Delivery, g.Writer)
		}
	}
}

// If processing.guarantee cannot be applied, the warning states what is simulated instead.
func TestWarnsAboutIgnoredProcessingGuarantee(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]string{
		"config: {processing.guarantee: exactly_once_v2}":                   "add forward: TOPIC",
		"forward: u, config: {processing.guarantee: exactly_once_v3}":       "exactly_once_v3 is invalid",
		`forward: u, config: {processing.guarantee: "\"exactly_once_v2\""}`: "at_least_once is simulated",
		"forward: u, config: {processing.guarantee: exactly_once_v2}":       "",
		"forward: u, config: {processing.guarantee: at_least_once}":         "",
	} {
		messages := ""
		for _, w := range mustParse(t, scenarioWithGroupKeys(keys)).Warnings {
			if strings.Contains(w.Message, "processing.guarantee") {
				messages += w.Message
			}
		}
		if !strings.Contains(messages, want) || want == "" && messages != "" {
			t.Errorf("%s: %q", keys, messages)
		}
	}
}

func TestRejectsConflictingDeliverySettings(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]string{
		"delivery: exactly_once": "add forward: TOPIC",
		"forward: u, delivery: exactly_once, commit: after_each_poll": "commits offsets in the group's transactions",
		"delivery: at_least_once, commit: before_processing":          "remove one of them",
		"delivery: at_most_once, commit: after_processing":            "commits offsets before processing",
	} {
		if _, problems := Scenario("a.yaml", []byte(scenarioWithGroupKeys(keys)), Options{}); len(problems) != 1 || !strings.Contains(problems[0].Message, want) {
			t.Errorf("%s: %v", keys, problems)
		}
	}
	if yearlyUnsupported := mustParse(t, scenarioWithGroupKeys("forward: u, delivery: exactly_once")).UnsupportedBy(scenario.YearlyModel); len(yearlyUnsupported) != 1 || !strings.Contains(yearlyUnsupported[0].Message, "exactly-once delivery") {
		t.Errorf("the yearly model lacks %v", yearlyUnsupported)
	}
}
