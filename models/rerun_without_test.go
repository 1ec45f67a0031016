package models_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/work"
)

// smallScenario has one partition in each topic, on brokers that the topics do not share.
const smallScenario = `
scenario: small
duration: 60 s
runs: 1
cluster: {brokers: 6, controllers: 3, hardware: m7g.xlarge}
topics:
  - {name: a, assignment: [[1, 2, 3]]}
  - {name: b, assignment: [[4, 5, 6]]}
producers:
  - {name: to-a, topic: a, rate: 5/s, record_size: 1 KB}
  - {name: to-b, topic: b, rate: 5/s, record_size: 1 KB}
`

// A rerunFixture is a simulated scenario whose first run can be repeated with the same cache.
type rerunFixture struct {
	t        *testing.T
	spec     *scenario.Spec
	options  models.Options
	original *result.Set
}

// inBothModels simulates smallScenario with the given overrides in each model, and passes it to test.
func inBothModels(t *testing.T, test func(t *testing.T, f rerunFixture), setArgs ...string) {
	t.Helper()
	for _, model := range []string{"batch", "flow"} {
		t.Run(model, func(t *testing.T) {
			t.Parallel()
			test(t, newRerunFixture(t, models.Options{Plane: model, Workers: 1, Cache: &models.Cache{}}, setArgs...))
		})
	}
}

func newRerunFixture(t *testing.T, options models.Options, setArgs ...string) rerunFixture {
	t.Helper()
	options.SamplesPerIncident = 3 // A rerun has to choose among several, but not among many.
	spec := mustParse(t, "small", []byte(smallScenario), setArgs...)
	original, err := models.Simulate(t.Context(), spec, options)
	if err != nil {
		t.Fatal(err)
	}
	return rerunFixture{t, spec, options, original}
}

func (f rerunFixture) without(leftOut ...int) *result.Set {
	f.t.Helper()
	set, err := models.RerunWithout(f.t.Context(), f.spec, f.options, f.original, 0, leftOut)
	if err != nil {
		f.t.Fatal(err)
	}
	return set
}

func (f rerunFixture) value(set *result.Set, metric string) float64 {
	f.t.Helper()
	m, ok := set.Metric(metric)
	if !ok {
		f.t.Fatalf("the result has no %s", metric)
	}
	return m.Mean
}

func TestRerunWithAllFaultsRepeatsTheRun(t *testing.T) {
	t.Parallel()
	inBothModels(t, func(t *testing.T, f rerunFixture) {
		t.Helper()
		if got := len(f.original.ChoicesByRun[0].Targets); got < 5 {
			t.Errorf("%d targets were recorded, want at least 5", got)
		}
		again := f.without()
		var meter work.Meter
		meter.Add(f.original.Work)
		if got := meter.Add(again.Work); got != again.Work.Own() {
			t.Errorf("the rerun simulated new samples for %d units", got-again.Work.Own())
		}
		for _, metric := range []string{"produce.stall", "produce.latency", "records.acked"} {
			if got, want := f.value(again, metric), f.value(f.original, metric); got != want {
				t.Errorf("%s is %g, want %g", metric, got, want)
			}
		}
		if !slices.Equal(again.Fingerprints, f.original.Fingerprints) {
			t.Errorf("the fingerprint is %x, want %x", again.Fingerprints, f.original.Fingerprints)
		}
	}, `faults=[
  {process: exponential, mtbf: 20 s, each: client, kind: producer_crash, duration: 1 s},
  {at: 2 s, kind: network_delay, target: follower of b-0, delay: 5 ms, duration: 3 s},
  {at: 6 s, kind: controller_crash, target: active controller, duration: 2 s},
  {at: 15 s, kind: broker_pause, target: random, duration: 1 s},
  {at: 30 s, kind: partition, between: [[leader of a-0], [follower of a-0]], duration: 2 s}]`)
}

// TestRerunKeepsTargetsOfRemainingFaults stops broker 1, so that the second fault hits broker 2. Without
// the first fault, broker 2 is a follower, and its crash leaves the partition with a leader.
func TestRerunKeepsTargetsOfRemainingFaults(t *testing.T) {
	t.Parallel()
	inBothModels(t, func(t *testing.T, f rerunFixture) {
		t.Helper()
		const sessionSeconds = 7 // broker.session.timeout.ms, less one heartbeat interval
		if got := f.value(f.original, "leaderless.time"); !(got >= sessionSeconds) {
			t.Errorf("with both faults, there is no leader for %g s, want at least %d s", got, sessionSeconds)
		}
		rerun := f.without(0)
		if got := f.value(rerun, "leaderless.time"); got != 0 || f.value(rerun, "under_replicated.time") == 0 {
			t.Errorf("there is no leader for %g s, want only the loss of a follower", got)
		}
		if f.spec.Faults[1].Target.Kind != scenario.TargetLeaderOf {
			t.Error("the rerun changed the scenario")
		}
	}, "faults=[{at: 5 s, kind: broker_stop, target: broker 1}, {at: 30 s, kind: broker_crash, target: leader of a-0}]")
}

func TestFlowRerunKeepsSamplesOfRemainingIncidents(t *testing.T) {
	t.Parallel()
	f := newRerunFixture(t, models.Options{Plane: "flow", Workers: 1, Cache: &models.Cache{}},
		"faults=[{at: 5 s, kind: broker_crash, target: broker 1}, {at: 30 s, kind: broker_crash, target: broker 4}]")
	const stall = "produce.stall{topic=b}"
	if got, want := f.value(f.without(0), stall), f.value(f.original, stall); got != want || got == 0 {
		t.Errorf("%s is %g without the fault of the other topic, want %g", stall, got, want)
	}
}

// TestRerunKeepsOtherRandomFaults leaves out the first of two random faults whose streams of random
// numbers differ only by their position. The first is too rare to occur.
func TestRerunKeepsOtherRandomFaults(t *testing.T) {
	t.Parallel()
	inBothModels(t, func(t *testing.T, f rerunFixture) {
		t.Helper()
		const lost = "records.lost.client_crash"
		if got, want := f.value(f.without(0), lost), f.value(f.original, lost); got != want || got == 0 {
			t.Errorf("%g records are lost without the rare fault, want %g", got, want)
		}
		if got := f.value(f.without(1), lost); got != 0 {
			t.Errorf("%g records are lost without the frequent fault, want 0", got)
		}
		healthy, err := models.RerunWithoutFaults(t.Context(), f.spec, f.options, f.original, 0)
		if err != nil || f.value(healthy, lost) != 0 {
			t.Errorf("records are lost without any fault, or the rerun failed: %v", err)
		}
	}, `faults=[
  {process: exponential, mtbf: 10000 h, each: client, kind: producer_crash, duration: 3 s},
  {process: exponential, mtbf: 15 s, each: client, kind: producer_crash, duration: 3 s}]`)
}

func TestRerunWithoutFaultsThatLaterFaultsDependOn(t *testing.T) {
	t.Parallel()
	inBothModels(t, func(t *testing.T, f rerunFixture) {
		t.Helper()
		for i := range f.spec.Faults {
			if f.value(f.without(i), "records.acked") == 0 {
				t.Errorf("no record is acknowledged without fault %d", i+1)
			}
		}
	}, "topics=[{name: a, partitions: 3, replicas: 3}, {name: b, partitions: 3, replicas: 3}]", `faults=[
  {at: 2 s, kind: add_partitions, topic: a, partitions: 4},
  {at: 4 s, kind: add_partitions, topic: a, partitions: 6},
  {at: 10 s, kind: add_brokers, count: 1},
  {at: 20 s, kind: reassign, topics: [b], to: [5, 6, 7]},
  {at: 30 s, kind: broker_stop, target: leader of b-0, duration: 1 s},
  {at: 50 s, kind: remove_broker, target: broker 7}]`)
}

func TestWorkDependsOnNeitherWorkersNorCache(t *testing.T) {
	t.Parallel()
	setArgs := []string{"runs=3", "faults=[{at: 5 s, kind: broker_crash, target: broker 1}]"}
	inBothModels(t, func(t *testing.T, f rerunFixture) {
		t.Helper()
		want := f.original.Work.Total()
		parallel := newRerunFixture(t, models.Options{Plane: f.options.Plane, Workers: 3}, setArgs...).original
		cached := newRerunFixture(t, f.options, setArgs...).original
		if want == 0 || parallel.Work.Total() != want || cached.Work.Total() != want {
			t.Errorf("the work is %d with three workers and %d with a full cache, want %d",
				parallel.Work.Total(), cached.Work.Total(), want)
		}
		var meter work.Meter
		meter.Add(f.original.Work)
		changed := newRerunFixture(t, f.options,
			append(slices.Clip(setArgs), "producers.to-a.config.acks=1")...).original
		hasNewSamples := meter.Add(changed.Work) > changed.Work.Own()
		if hasNewSamples != (f.options.Plane == "flow") {
			t.Errorf("a changed scenario is charged for new samples: %v", hasNewSamples)
		}
	}, setArgs...)
}
