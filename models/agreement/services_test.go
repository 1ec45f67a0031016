package agreement

import (
	"math"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// These scenarios are short enough for the batch model to simulate in full: directCallScenario
// lasts an hour and queuedCallScenario twenty minutes. In both, the service "store" can handle 100
// calls/s.
const (
	directCallScenario = `scenario: called
duration: 1 h
drain: 30 min
services:
  store: {instances: 2, threads: 1, time: {mean: 20 ms, distribution: exponential}}
  api: {instances: 2, threads: 20, time: 1 ms, calls: [store], timeout: 300 ms}
requests: [{name: devices, to: api, rate: {shape: diurnal, period: 1 h, peak: 60/s, peak_to_trough: 4}, timeout: 1 s}]
`
	queuedCallScenario = `scenario: queued
duration: 20 min
drain: 10 min
cluster: {brokers: 3}
topics: [{name: events, partitions: 6, replication_factor: 3}]
services:
  store: {instances: 2, threads: 1, time: {mean: 20 ms, distribution: exponential}}
  api: {instances: 2, threads: 20, time: 1 ms, publishes: events}
requests: [{name: devices, to: api, rate: {shape: diurnal, period: 20 min, peak: 40/s, peak_to_trough: 4}, timeout: 1 s}]
producers: [{name: api, keys: {count: 10000}}]
consumers: [{group: g, topics: [events], members: 2, processing: {time: 1 ms, threads: 4, calls: [store]}}]
`
)

// oldestRecordAgeTolerance is the relative tolerance for the age of the oldest unconsumed record.
// The flow model drains a backlog oldest first, whereas a real consumer drains it partition by
// partition. The last of three partitions then waits for the 850 records of each of the other two,
// at 45 records/s. This adds 38 s to an outage of 120 s.
const oldestRecordAgeTolerance = 0.25

// TestServicesAgreeBetweenModels checks that the flow model, which extrapolates from a few
// simulated seconds of its services, matches a full simulation.
func TestServicesAgreeBetweenModels(t *testing.T) {
	t.Parallel()
	for i, c := range []struct {
		name, text string
		sets       []string
		metrics    []metricTolerance
	}{
		{
			"a slow instance at the peak", directCallScenario,
			[]string{
				"faults=[{at: 30 min, kind: service_slow, target: instance 1 of store, factor: 5, duration: 1 min}]",
			},
			[]metricTolerance{
				{"requests.failed", 0.1},
				{"requests.total", 0.01},
				{"service.busy{service=store}", 0.05},
				{"requests.latency p50", 0.1},
			},
		},
		{
			"retries keep the store down from the peak until the evening", directCallScenario,
			[]string{
				"duration=3 h",
				"requests.devices.rate.period=3 h",
				"requests.devices.rate.peak=110/s",
				"requests.devices.retries=1",
				"requests.devices.backoff=1 s",
				"requests.devices.buffer=30",
			},
			[]metricTolerance{{"requests.availability", 0.1}, {"requests.dropped", 0.15}, {"requests.failed", 0.15}},
		},
		{
			"consumers wait for a store that is down", queuedCallScenario,
			[]string{"faults=[{at: 9 min, kind: service_crash, target: store, duration: 2 min}]"},
			[]metricTolerance{
				{"lag.time max", oldestRecordAgeTolerance},
				{"lag.records max", 0.1},
				{"view.age max", oldestRecordAgeTolerance},
				{"rebalances", 0},
			},
		},
		{
			"what fails is not published", queuedCallScenario,
			[]string{"faults=[{at: 5 min, kind: service_errors, target: api, share: 50 %, duration: 10 min}]"},
			[]metricTolerance{{"requests.failed", 0.05}, {"records.generated", 0.05}, {"view.age p50", 0.25}},
		},
		{
			"a service waits for a dead broker's acknowledgements", queuedCallScenario,
			[]string{
				"services.api.answers=acknowledged",
				"faults=[{at: 10 min, kind: broker_crash, target: broker 1, duration: 1 min}]",
			},
			[]metricTolerance{{"requests.failed", 0.2}, {"requests.latency p50", 0.2}},
		},
		{
			"a few calls take too long at the peak",
			directCallScenario,
			nil,
			[]metricTolerance{{"requests.failed", 0.3}, {"requests.latency p99", 0.1}},
		},
		{
			"callers who never give up wait for what the peak has left",
			strings.NewReplacer(", timeout: 1 s", "", ", timeout: 300 ms", "").Replace(directCallScenario),
			[]string{"duration=3 h", "requests.devices.rate.period=3 h", "requests.devices.rate.peak=120/s"},
			[]metricTolerance{{"requests.answered", 0.01}, {"requests.latency max", 0.1}},
		},
		{
			"and for one that is slow", queuedCallScenario,
			[]string{
				"faults=[{at: 9 min, kind: service_slow, target: instance 1 of store, factor: 10, duration: 2 min}]",
			},
			[]metricTolerance{
				{"lag.time max", oldestRecordAgeTolerance},
				{"lag.records max", 0.1},
				{"view.age max", oldestRecordAgeTolerance},
				{"requests.availability", 0},
			},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			effort.LongIf(t, i > 0)
			t.Parallel()
			var sets []scenario.Override
			for _, s := range c.sets {
				path, value, _ := strings.Cut(s, "=")
				sets = append(sets, scenario.Override{Path: path, Value: value})
			}
			batchSet, flowSet := runYAMLInBatchAndFlowModels(t, c.text, 2, sets...)
			for _, m := range c.metrics {
				a := statisticPerRun(t, batchSet, m.name)
				b := statisticPerRun(t, flowSet, m.name)
				// The models may differ by three standard errors. The variance of a count is taken
				// to be at least its mean, as for a Poisson distribution.
				variance := (stat.Variance(a, nil) + stat.Variance(b, nil)) / float64(len(a))
				if m.name == "requests.failed" {
					variance = max(variance, stat.Mean(a, nil)/float64(len(a)))
				}
				v := compareWithTolerance(stat.Mean(a, nil), stat.Mean(b, nil), 3*math.Sqrt(variance), m.tolerance)
				t.Logf("%s: %s", m.name, v.summary)
				if v.exceedsTolerance {
					t.Errorf("%s is further off than %g %%", m.name, 100*m.tolerance)
				}
			}
		})
	}
}

// statisticPerRun returns the values of a metric in each run. The name may be followed by a space
// and a statistic, as in "lag.time max".
func statisticPerRun(t *testing.T, set *result.Set, name string) []float64 {
	t.Helper()
	name, column, hasStatistic := strings.Cut(name, " ")
	if !hasStatistic {
		column = "value"
	}
	m, found := set.Metric(name)
	if !found || len(result.DropNaN(m.PerRunValues(column))) != set.Replications {
		t.Fatalf("the %s plane has not measured %s in each run", set.Plane, name)
	}
	return result.DropNaN(m.PerRunValues(column))
}

func TestYearlyModelRejectsServices(t *testing.T) {
	t.Parallel()
	spec, problems := parse.Scenario(
		"day.yaml",
		[]byte(queuedCallScenario),
		parse.Options{Overrides: []scenario.Override{
			{Path: "duration", Value: "8760 h"},
		}},
	)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	_, err := models.ChooseModel(spec, "years")
	if err == nil {
		t.Fatal("no error")
	}
	golden.NewMessages(t).Check(t, "queued calls", err.Error())
}
