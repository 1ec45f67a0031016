package batch

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim"
)

// The mechanism tests check that the model reproduces behavior observed on real brokers
// (docs/kafka.md J) and avoids the mistakes of a naive simulator (docs/kafka.md H). Two
// observations are left out. J.10, a port proxy that accepts connections for a dead broker, is an
// artifact of the test bed. J.14, cold virtual machines, is covered by the hardware profiles.

// A testScenario builds the YAML of a test's scenario from parts. By default it has three brokers
// and one dedicated controller.
type testScenario struct {
	cluster   string // contents of the cluster map; defaults to defaultCluster
	topics    string // YAML list entries; defaults to defaultTopic
	producers string
	consumers string
	faults    string
	duration  string // defaults to 30 s
	drain     string // defaults to 60 s
	warmup    string // defaults to 1 s
}

// defaultTopic is the topic "events" with one partition, led by broker 1.
const defaultTopic = `  - {name: events, partitions: 1, replication_factor: 3, assignment: [[1, 2, 3]], config: {min.insync.replicas: 2}}
`

// defaultCluster has three brokers and one dedicated controller in containers.
const defaultCluster = `kafka: "4.3", brokers: 3, controllers: 1, hardware: container`

// yaml returns the scenario as YAML text.
func (a testScenario) yaml() string {
	or := func(s, other string) string {
		if s == "" {
			return other
		}
		return s
	}
	var b strings.Builder
	fmt.Fprintf(&b, "scenario: act\nduration: %s\ndrain: %s\nwarmup: %s\nreplications: 1\nseed: 7\n", or(a.duration, "30 s"), or(a.drain, "60 s"),
		or(a.warmup, "1 s"))
	fmt.Fprintf(&b, "cluster: {%s}\ntopics:\n%s", or(a.cluster, defaultCluster), or(a.topics, defaultTopic))
	fmt.Fprintf(&b, "producers:\n%s", a.producers)
	if a.consumers != "" {
		fmt.Fprintf(&b, "consumers:\n%s", a.consumers)
	}
	if a.faults != "" {
		fmt.Fprintf(&b, "faults:\n%s", a.faults)
	}
	return b.String()
}

// A testRunner runs the replications of a test scenario and fails the test on any error.
type testRunner struct {
	t      testing.TB
	runner *Runner
}

// newRunner parses the scenario and returns a runner for it.
func (a testScenario) newRunner(tb testing.TB) *testRunner {
	tb.Helper()
	model, err := New(mustParse(tb, a.yaml()))
	if err != nil {
		tb.Fatal(err)
	}
	return &testRunner{tb, model.NewRunner()}
}

// run runs replication n to completion.
func (s *testRunner) run(n int) runResult {
	s.t.Helper()
	rep, err := s.runner.Run(s.t.Context(), n)
	if err != nil {
		s.t.Fatal(err)
	}
	return runResult{s.t, rep}
}

// runWithHook runs replication n and calls hook after every event.
func (s *testRunner) runWithHook(n int, hook func(w *world, e *sim.Event)) runResult {
	s.t.Helper()
	return s.runWithHooks(n, func(*world, *sim.Event) {}, hook)
}

// runWithHooks runs replication n and calls the given functions before and after every event.
func (s *testRunner) runWithHooks(n int, before, after func(w *world, e *sim.Event)) runResult {
	s.t.Helper()
	w := &s.runner.world
	w.reset(s.runner.model.prepared, n)
	var e sim.Event // declared outside the loop because the hooks take its address
	for !w.done {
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
	w.finish()
	rep := result.Replication{Index: n, Observations: w.observations()}
	if w.failure != nil {
		s.t.Fatal(w.failure)
	}
	if err := result.CheckConservation(rep); err != nil {
		s.t.Fatal(err)
	}
	return runResult{s.t, rep}
}

// arrivingMessage returns the message of the given kind that event e delivers, or nil. It must be
// called before the event is dispatched.
func arrivingMessage(w *world, e *sim.Event, kind messageKind) *message {
	if e.Kind != evArrive {
		return nil
	}
	if m := &w.net.messages[e.Arg]; m.kind == kind && !w.net.isLostInSenderCrash(m) {
		return m
	}
	return nil
}

// A runResult gives a test access to the observations of one replication.
type runResult struct {
	t   testing.TB
	rep result.Replication
}

// observation returns the observation with the given name, and fails the test if there is none.
func (o runResult) observation(name string) *result.Observation {
	o.t.Helper()
	for i := range o.rep.Observations {
		if o.rep.Observations[i].Name == name {
			return &o.rep.Observations[i]
		}
	}
	o.t.Fatalf("no observation is called %s", name)
	return nil
}

// value returns the value of the named counter or gauge.
func (o runResult) value(name string) float64 {
	o.t.Helper()
	return o.observation(name).Value
}

// maxValue returns the maximum of the named distribution, in its own unit, and whether it has any
// samples.
func (o runResult) maxValue(name string) (int64, bool) {
	o.t.Helper()
	d := o.observation(name)
	if !d.Observed {
		return 0, false
	}
	return d.Distribution.Max(), true
}

// simTime converts a time since the scenario's start to simulation time, which includes the
// prologue.
func simTime(d time.Duration) sim.Time { return sim.Time(prologueDuration).Add(d) }

// scenarioTime converts a simulation time to the time since the scenario's start.
func scenarioTime(at sim.Time) time.Duration { return at.Sub(sim.Time(prologueDuration)) }

// leaderID returns the ID (from 1) of the broker that is registered as the leader of partition p,
// or 0 if there is none.
func leaderID(w *world, p int) int {
	s := &w.cluster.controlPlane.image[p]
	if s.Leader == kafka.NoReplica {
		return 0
	}
	return int(w.cluster.assignments[p][s.Leader])
}

// replicaAt returns the replica of partition p on the broker with the given ID.
func replicaAt(w *world, p, id int) *replica {
	return &w.cluster.replicas[w.cluster.replicaOn(kafka.PartitionID(p), id-1)]
}

// assertBetween fails the test unless low ≤ got ≤ high.
func assertBetween(tb testing.TB, what string, got, low, high float64) {
	tb.Helper()
	if got < low || got > high {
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

// scaledRuns returns the number of replications for a statistical test: n normally, and a tenth of
// n with -short, which is enough to show the behavior.
func scaledRuns(n int) int { return effort.ByTestMode(max(n/10, 1), n, n) }

// scaledRunsForRareEvents returns n normally and a quarter of n with -short, for behavior that does
// not occur in every replication.
func scaledRunsForRareEvents(n int) int { return effort.ByTestMode(max(n/4, 1), n, n) }
