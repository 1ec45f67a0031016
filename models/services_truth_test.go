package models

import (
	"math"
	"strings"
	"testing"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Days of an hour and of twenty minutes, which the truth model can simulate whole. The store does 100 calls a second.
const (
	calledDay = `scenario: called
duration: 1 h
drain: 30 min
services:
  store: {instances: 2, threads: 1, time: {mean: 20 ms, distribution: exponential}}
  api: {instances: 2, threads: 20, time: 1 ms, calls: [store], timeout: 300 ms}
requests: [{name: devices, to: api, rate: {shape: diurnal, period: 1 h, peak: 60/s, peak_to_trough: 4}, timeout: 1 s}]
`
	queuedDay = `scenario: queued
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

// oldestFirst is how far a day's oldest record may be off. It works a backlog off by age, and a member partition by partition:
// the last of three then waits for 2 × 850 records at 45 a second, 38 s behind an outage of 120 s.
const oldestFirst = 0.25

// TestDaysOfServicesAgainstTruth: what a day takes from some seconds of its services is what they do when all of it is simulated.
func TestDaysOfServicesAgainstTruth(t *testing.T) {
	t.Parallel()
	for i, c := range []struct {
		name, text string
		sets       []string
		judged     []judged
	}{
		{
			"a slow instance at the peak", calledDay,
			[]string{"faults=[{at: 30 min, kind: service_slow, target: instance 1 of store, factor: 5, duration: 1 min}]"},
			[]judged{{"requests.failed", 0.1}, {"requests.total", 0.01}, {"service.busy{service=store}", 0.05}, {"requests.latency p50", 0.1}},
		},
		{
			"retries keep the store down from the peak until the evening", calledDay,
			[]string{"duration=3 h", "requests.devices.rate.period=3 h", "requests.devices.rate.peak=110/s", "requests.devices.retries=1", "requests.devices.backoff=1 s", "requests.devices.buffer=30"},
			[]judged{{"requests.availability", 0.1}, {"requests.dropped", 0.15}, {"requests.failed", 0.15}},
		},
		{
			"consumers wait for a store that is down", queuedDay,
			[]string{"faults=[{at: 9 min, kind: service_crash, target: store, duration: 2 min}]"},
			[]judged{{"lag.time max", oldestFirst}, {"lag.records max", 0.1}, {"view.age max", oldestFirst}, {"rebalances", 0}},
		},
		{
			"what fails is not published", queuedDay,
			[]string{"faults=[{at: 5 min, kind: service_errors, target: api, share: 50 %, duration: 10 min}]"},
			[]judged{{"requests.failed", 0.05}, {"records.generated", 0.05}, {"view.age p50", 0.25}},
		},
		{
			"a service waits for a dead broker's acknowledgements", queuedDay,
			[]string{"services.api.answers=acknowledged", "faults=[{at: 10 min, kind: broker_crash, target: broker 1, duration: 1 min}]"},
			[]judged{{"requests.failed", 0.2}, {"requests.latency p50", 0.2}},
		},
		{"a few calls take too long at the peak", calledDay, nil, []judged{{"requests.failed", 0.3}, {"requests.latency p99", 0.1}}},
		{
			"callers who never give up wait for what the peak has left", strings.NewReplacer(", timeout: 1 s", "", ", timeout: 300 ms", "").Replace(calledDay),
			[]string{"duration=3 h", "requests.devices.rate.period=3 h", "requests.devices.rate.peak=120/s"},
			[]judged{{"requests.answered", 0.01}, {"requests.latency max", 0.1}},
		},
		{
			"and for one that is slow", queuedDay,
			[]string{"faults=[{at: 9 min, kind: service_slow, target: instance 1 of store, factor: 10, duration: 2 min}]"},
			[]judged{{"lag.time max", oldestFirst}, {"lag.records max", 0.1}, {"view.age max", oldestFirst}, {"requests.availability", 0}},
		},
	} {
		if i == effort.Choose(0, 5, 8) {
			break
		}
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			var sets []scenario.Override
			for _, s := range c.sets {
				path, value, _ := strings.Cut(s, "=")
				sets = append(sets, scenario.Override{Path: path, Value: value})
			}
			truth, day := groupOnBothPlanes(t, c.text, effort.Choose(2, 2, 12), sets...)
			for _, m := range c.judged {
				a, b := columnOf(t, truth, m.name), columnOf(t, day, m.name)
				// Three standard errors of the difference. What is counted varies as a Poisson count at least.
				spread := (stat.Variance(a, nil) + stat.Variance(b, nil)) / float64(len(a))
				if m.name == "requests.failed" {
					spread = max(spread, stat.Mean(a, nil)/float64(len(a)))
				}
				v := judge(stat.Mean(a, nil), stat.Mean(b, nil), 3*math.Sqrt(spread), m.share)
				if t.Logf("%s: %s", m.name, v.words); v.apart {
					t.Errorf("%s is further off than %g %%", m.name, 100*m.share)
				}
			}
		})
	}
}

// columnOf are the values by run of a metric, or of a figure of it that stands behind its name.
func columnOf(t *testing.T, set *result.Set, name string) []float64 {
	t.Helper()
	name, column, named := strings.Cut(name, " ")
	if !named {
		column = "value"
	}
	m, found := set.Metric(name)
	if !found || len(result.Observed(m.Column(column))) != set.Replications {
		t.Fatalf("the %s plane has not measured %s in each run", set.Plane, name)
	}
	return result.Observed(m.Column(column))
}

func TestWhatADayOfServicesRefuses(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ plane, path, value, want string }{
		{"flow", "faults", "[{at: 1 s, kind: service_crash, target: api}]", "the crash of a service that publishes"},
		{"flow", "consumers.g.processing.calls", "[api]", "a group that calls a service that publishes"},
		{"flow", "consumers.g.processing.on_failure", "skip", "records whose processing fails"},
		{"flow", "requests.devices.rate.peak", "200000/s", "more than 250,000 calls a second"},
		{"years", "duration", "8760 h", "years with services"},
	} {
		spec, problems := scenarios.Parse("day.yaml", []byte(queuedDay), []scenario.Override{{Path: c.path, Value: c.value}})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		if _, err := ChoosePlane(spec, c.plane); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s=%s: %v, want %q", c.path, c.value, err, c.want)
		}
	}
}
