package parse

import (
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// writing has a group that reads t and writes to u, with these keys.
func writing(keys string) string {
	return inCluster("{brokers: 3}") + "  - {name: u, partitions: 1, replication_factor: 1}\nproducers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]\n" +
		"consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}, " + keys + "}]\n"
}

// TestDeliveries: a group says by itself what it promises, or its framework does.
func TestDeliveries(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]struct {
		delivery scenario.Delivery
		every    time.Duration // between two commits of what it writes
	}{
		"forward: u":                                                  {},
		"forward: u, delivery: at_least_once":                         {},
		"forward: u, delivery: at_most_once":                          {scenario.AtMostOnce, 0},
		"forward: u, delivery: exactly_once":                          {scenario.ExactlyOnce, 100 * time.Millisecond},
		"forward: u, config: {processing.guarantee: exactly_once_v2}": {scenario.ExactlyOnce, 100 * time.Millisecond},
		"forward: u, config: {processing.guarantee: exactly_once_v2, auto.commit.interval.ms: 2000}": {scenario.ExactlyOnce, 2 * time.Second},
		"forward: u, framework: spring, delivery: exactly_once":                                      {scenario.ExactlyOnce, 100 * time.Millisecond},
		"config: {processing.guarantee: exactly_once_v2}":                                            {}, // with a warning: it writes nothing
	} {
		g := &mustParse(t, writing(keys)).Groups[0]
		if g.Delivery != want.delivery || g.Writer != nil && g.Writer.CommitEvery != want.every {
			t.Errorf("%s: delivery %d, %+v", keys, g.Delivery, g.Writer)
		}
	}
}

// TestGuaranteesThatAreSimulatedOtherwise are said with what is simulated.
func TestGuaranteesThatAreSimulatedOtherwise(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]string{
		"config: {processing.guarantee: exactly_once_v2}":                   "add forward: TOPIC",
		"forward: u, config: {processing.guarantee: exactly_once_v3}":       "exactly_once_v3 is invalid",
		`forward: u, config: {processing.guarantee: "\"exactly_once_v2\""}`: "at_least_once is simulated",
		"forward: u, config: {processing.guarantee: exactly_once_v2}":       "",
		"forward: u, config: {processing.guarantee: at_least_once}":         "",
	} {
		said := ""
		for _, w := range mustParse(t, writing(keys)).Warnings {
			if strings.Contains(w.Message, "processing.guarantee") {
				said += w.Message
			}
		}
		if !strings.Contains(said, want) || want == "" && said != "" {
			t.Errorf("%s: %q", keys, said)
		}
	}
}

// TestDeliveriesThatCannotBe are refused with what to change.
func TestDeliveriesThatCannotBe(t *testing.T) {
	t.Parallel()
	for keys, want := range map[string]string{
		"delivery: exactly_once": "add forward: TOPIC",
		"forward: u, delivery: exactly_once, commit: after_each_poll": "offsets are committed in the transactions",
		"delivery: at_least_once, commit: before_processing":          "remove one of them",
		"delivery: at_most_once, commit: after_processing":            "before records are processed",
	} {
		if _, problems := Scenario("a.yaml", []byte(writing(keys)), Options{}); len(problems) != 1 || !strings.Contains(problems[0].Message, want) {
			t.Errorf("%s: %v", keys, problems)
		}
	}
	if day := mustParse(t, writing("forward: u, delivery: exactly_once")).UnsupportedBy(scenario.FlowPlane); len(day) != 1 || !strings.Contains(day[0].Message, "exactly once") {
		t.Errorf("a day says %v", day)
	}
}
