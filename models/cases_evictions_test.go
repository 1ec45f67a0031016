package models_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func simulateGroupScenario(t *testing.T, text, model string) *result.Set {
	t.Helper()
	spec, problems := parse.Scenario("group.yaml", []byte(text), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: model, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func meanOverRuns(t *testing.T, set *result.Set, name, statistic string) float64 {
	t.Helper()
	metric, found := set.Metric(name)
	if !found {
		t.Fatalf("the result has no metric %s", name)
	}
	return stat.Mean(metric.PerRunValues(statistic), nil)
}

// TestGroupRecoversFromEvictions slows every poll to twice max.poll.interval.ms for two minutes. Both
// models must drain the backlog, and agree within the factor of 1.5 that the flow model aims for.
func TestGroupRecoversFromEvictions(t *testing.T) {
	effort.Long(t)
	const template = `scenario: evictions
duration: 6 min
runs: 4
cluster: {brokers: 3}
topics: [{name: t, partitions: 8, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 40/s, record_size: 200 B, keys: {count: 10000}, config: {linger.ms: 200}}]
consumers: [{group: g, topics: [t], members: 4, protocol: %s, %s}]
faults: [{at: 12 s, kind: slow_downstream, target: members of g, factor: 30, duration: 2 min}]
`
	for _, client := range []struct{ name, keys string }{
		{"java", "processing: 10 ms, config: {max.poll.records: 100, max.poll.interval.ms: 15000}"},
		{"franz-go", "client: franz-go, processing: 10 ms"},
		{"librdkafka", "client: librdkafka, processing: {time: 10 ms, batch: 100}, " +
			"config: {enable.auto.commit: false, session.timeout.ms: 15000, max.poll.interval.ms: 15000}"},
	} {
		for _, protocol := range []string{"eager", "cooperative", "consumer"} {
			t.Run(client.name+"/"+protocol, func(t *testing.T) {
				t.Parallel()
				keys := client.keys
				if protocol == "consumer" { // The broker sets the session timeout.
					keys = strings.Replace(keys, "session.timeout.ms: 15000, ", "", 1)
				}
				text := fmt.Sprintf(template, protocol, keys)
				batch := simulateGroupScenario(t, text, "batch")
				flow := simulateGroupScenario(t, text, "flow")
				for _, set := range []*result.Set{batch, flow} {
					if left := meanOverRuns(t, set, "records.in_flight_at_end", "value"); left != 0 {
						t.Errorf("%g records were never processed", left)
					}
				}
				for _, f := range []struct{ metric, statistic string }{
					{"lag.time", "max"}, {"lag.records", "max"}, {"records.duplicated.consumed", "value"},
				} {
					x := meanOverRuns(t, batch, f.metric, f.statistic)
					y := meanOverRuns(t, flow, f.metric, f.statistic)
					if !(max(x, y) <= 1.5*min(x, y)) {
						t.Errorf("%s is %.0f in the batch model and %.0f in the flow model", f.metric, x, y)
					}
				}
			})
		}
	}
}

// TestRebalanceWaitsForLongJobsInBatchModel checks the range that the scenario derives.
func TestRebalanceWaitsForLongJobsInBatchModel(t *testing.T) {
	text, err := os.ReadFile("testdata/regressions/rebalance-waits-for-long-jobs.yaml")
	if err != nil {
		t.Fatal(err)
	}
	set := simulateGroupScenario(t, string(text), "batch")
	if pause := meanOverRuns(t, set, "rebalance.pause", "value"); !(150 < pause && pause < 400) {
		t.Errorf("the pause is %.0f s, want 150 to 400 s", pause)
	}
}
