package batch

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim"
)

// The tests in the mechanism_*_test.go files check that the model reproduces behavior observed on
// real brokers (docs/kafka.md J) and avoids the mistakes of a naive simulator (docs/kafka.md H).
// Two observations are left out. J.10, a port proxy that accepts connections for a dead broker, is
// an artifact of the test bed. J.14, cold virtual machines, is covered by the hardware profiles.

// A testScenario builds the YAML of a test's scenario from parts. By default it has three brokers
// and one dedicated controller.
type testScenario struct {
	clusterYAML   string // YAML settings of the cluster; defaults to defaultCluster
	topicsYAML    string // YAML list of the topics; defaults to defaultTopic
	producersYAML string
	consumersYAML string
	faultsYAML    string
	duration      string // how long producers generate load; defaults to 30 s
	drainTime     string // time allowed after the load for remaining records; defaults to 60 s
	warmup        string // initial time excluded from the metrics; defaults to 1 s
}

// defaultTopic is the topic "events" with one partition, led by broker 1.
const defaultTopic = `  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
`

// defaultCluster has three brokers and one dedicated controller in containers.
const defaultCluster = `kafka: "4.3", brokers: 3, controllers: 1, hardware: container`

// yaml returns the scenario as YAML text.
func (s testScenario) yaml() string {
	or := func(s, other string) string {
		if s == "" {
			return other
		}
		return s
	}
	var b strings.Builder
	fmt.Fprintf(&b, "scenario: act\nduration: %s\ndrain: %s\nwarmup: %s\nreplications: 1\nseed: 7\n",
		or(s.duration, "30 s"), or(s.drainTime, "60 s"),
		or(s.warmup, "1 s"))
	fmt.Fprintf(&b, "cluster: {%s}\ntopics:\n%s", or(s.clusterYAML, defaultCluster), or(s.topicsYAML, defaultTopic))
	fmt.Fprintf(&b, "producers:\n%s", s.producersYAML)
	if s.consumersYAML != "" {
		fmt.Fprintf(&b, "consumers:\n%s", s.consumersYAML)
	}
	if s.faultsYAML != "" {
		fmt.Fprintf(&b, "faults:\n%s", s.faultsYAML)
	}
	return b.String()
}

// A testRunner runs a test scenario with different seeds, and fails the test on any error.
type testRunner struct {
	t      testing.TB
	runner *Runner
}

// newRunner parses the scenario and returns a runner for it.
func (s testScenario) newRunner(tb testing.TB) *testRunner {
	tb.Helper()
	model, err := New(mustParse(tb, s.yaml()))
	if err != nil {
		tb.Fatal(err)
	}
	return &testRunner{tb, model.NewRunner()}
}

// run performs simulation run n to completion.
func (s *testRunner) run(n int) runResult {
	s.t.Helper()
	rep, err := s.runner.Run(s.t.Context(), n)
	if err != nil {
		s.t.Fatal(err)
	}
	return runResult{s.t, rep}
}

// runWithHook performs simulation run n and calls hook after every event.
func (s *testRunner) runWithHook(n int, hook func(w *world, e *sim.Event)) runResult {
	s.t.Helper()
	return s.runWithHooks(n, func(*world, *sim.Event) {}, hook)
}

// runWithHooks performs simulation run n and calls the given functions before and after every
// event.
func (s *testRunner) runWithHooks(n int, before, after func(w *world, e *sim.Event)) runResult {
	s.t.Helper()
	w := &s.runner.world
	w.reset(s.runner.model.prepared, n)
	// Declare the event outside the loop to avoid an allocation per event, because the hooks take its address.
	var e sim.Event
	for !w.runFinished {
		next, ok := w.engine.Next()
		if !ok {
			break
		}
		e = next
		w.recentEvents.add(e)
		before(w, &e)
		w.dispatch(e)
		after(w, &e)
	}
	w.finishRun()
	rep := result.Replication{Index: n}
	rep.Observations, rep.Ways = w.collectMetricValues()
	if w.invariantViolation != nil {
		s.t.Fatal(w.invariantViolation)
	}
	if err := result.CheckRecordConservation(rep); err != nil {
		s.t.Fatal(err)
	}
	return runResult{s.t, rep}
}

// arrivingMessage returns the message of the given kind that event e delivers, or nil. It must be
// called before the event is dispatched.
func arrivingMessage(w *world, e *sim.Event, kind messageKind) *message {
	if e.Kind != evMessageArrival {
		return nil
	}
	if m := &w.net.messages[e.Arg]; m.kind == kind && !w.net.isLostInSenderCrash(m) {
		return m
	}
	return nil
}

// A runResult gives a test access to the metrics of one simulation run.
type runResult struct {
	t      testing.TB
	result result.Replication
}

// metricObservation returns the observation with the given name, and fails the test if there is none.
func (r runResult) metricObservation(name string) *result.Observation {
	r.t.Helper()
	for i := range r.result.Observations {
		if r.result.Observations[i].Name == name {
			return &r.result.Observations[i]
		}
	}
	r.t.Fatalf("no observation is called %s", name)
	return nil
}

// metricValue returns the value of the named counter or gauge. It fails the test if the run has none,
// because 0 would satisfy every upper limit.
func (r runResult) metricValue(name string) float64 {
	r.t.Helper()
	o := r.metricObservation(name)
	if !o.Observed || o.Distribution != nil || math.IsNaN(o.Value) {
		r.t.Fatalf("%s has no single value", name)
	}
	return o.Value
}

// mustMaxOfDistribution is like maxOfDistribution, but fails the test if there are no samples.
func (r runResult) mustMaxOfDistribution(name string) int64 {
	r.t.Helper()
	highest, ok := r.maxOfDistribution(name)
	if !ok {
		r.t.Fatalf("%s has no samples", name)
	}
	return highest
}

// maxOfDistribution returns the maximum of the named distribution, in its own unit, and whether it has any
// samples.
func (r runResult) maxOfDistribution(name string) (int64, bool) {
	r.t.Helper()
	d := r.metricObservation(name)
	if !d.Observed {
		return 0, false
	}
	return d.Distribution.Max(), true
}

// simTime converts a time since the scenario's start to simulation time, which also includes the
// setup period (prologueDuration) before the start.
func simTime(d time.Duration) sim.Time { return sim.Time(prologueDuration).Add(d) }

// scenarioTime converts a simulation time to the time since the scenario's start.
func scenarioTime(at sim.Time) time.Duration { return at.Sub(sim.Time(prologueDuration)) }

// leaderBrokerID returns the ID (from 1) of the broker that is registered as the leader of partition p,
// or 0 if there is none.
func leaderBrokerID(w *world, p int) int {
	s := &w.cluster.controlPlane.committedPartitionStates[p]
	if s.Leader == kafka.NoReplica {
		return 0
	}
	return int(w.cluster.replicaAssignments[p][s.Leader])
}

// replicaAt returns the replica of partition p on the broker with the given ID.
func replicaAt(w *world, p, id int) *replica {
	return &w.cluster.replicas[w.cluster.replicaOnBroker(kafka.PartitionID(p), id-1)]
}

// assertBetween fails the test unless low ≤ got ≤ high.
func assertBetween(tb testing.TB, what string, got, low, high float64) {
	tb.Helper()
	if !(got >= low && got <= high) {
		tb.Errorf("%s is %.4g, want %.4g to %.4g", what, got, low, high)
	}
}

// average returns the arithmetic mean of values.
func average(values []float64) float64 {
	sum := 0.0
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values))
}
