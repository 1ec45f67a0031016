package leaveout_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study/leaveout"
	"github.com/kafkasim/kafkasim/internal/study/rerun/reruntest"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/sim/work"
)

const twoGroups = `scenario: two-groups
duration: 60 s
runs: 2
cluster: {brokers: 3, controllers: 3, config: {offsets.topic.num.partitions: 2}}
topics:
  - {name: a, partitions: 2, replication_factor: 3, assignment: [[1, 2, 3], [1, 3, 2]], config: {min.insync.replicas: 2}}
  - {name: b, partitions: 2, replication_factor: 3}
producers: [{name: pa, topic: a, rate: 10/s, record_size: 200 B}, {name: pb, topic: b, rate: 5/s, record_size: 200 B}]
consumers:
  - {group: ga, topics: [a], members: 1, processing: 1 ms}
  - {group: gb, topics: [b], members: 1, processing: 1 ms}
objectives: ["max(lag.time{group=ga}) < 10 s"]
`

const harmless = "{at: 4 s, kind: consumer_stop, target: members of gb, duration: 30 s}"

func find(t *testing.T, c *reruntest.Case, metric string) leaveout.Finding {
	t.Helper()
	finding, err := leaveout.Find(t.Context(), c.Rerunner, c.Spec, c.Set, c.Subject(t, metric))
	if err != nil {
		t.Fatal(err)
	}
	return finding
}

func TestFaultsThatMatter(t *testing.T) {
	t.Parallel()
	stop := func(at, seconds int) string {
		return fmt.Sprintf("{at: %d s, kind: consumer_stop, target: members of ga, duration: %d s}", at, seconds)
	}
	follower := func(id int) string {
		return fmt.Sprintf("{at: 10 s, kind: broker_stop, target: broker %d, duration: 30 s}", id)
	}
	many := strings.Repeat("{at: 1 s, kind: config_change, topic: b, config: {retention.ms: 3600000}}, ", 9)
	for name, tc := range map[string]struct {
		faults, flag string
		want         []int
	}{
		"no faults":           {"", "consumers.ga.processing=200 ms", []int{}},
		"also without faults": {stop(5, 20), "consumers.ga.processing=200 ms", []int{}},
		"the only fault":      {stop(5, 20), "", []int{1}},
		"one of two":          {harmless + ", " + stop(5, 20), "", []int{2}},
		"either is enough":    {stop(5, 15) + ", " + harmless + ", " + stop(35, 15), "", []int{1, 3}},
		"both are needed": {
			follower(2) + ", " + follower(3) + ", " + harmless,
			"objectives=['max(produce.stall{topic=a}) < 15 s']",
			[]int{1, 2},
		},
		"too short to matter":   {stop(5, 2) + ", " + stop(25, 25), "", []int{2}},
		"the one near the peak": {many + stop(30, 20), "", []int{10}},
	} {
		for _, model := range []string{"batch", "flow"} {
			t.Run(name+"/"+model, func(t *testing.T) {
				t.Parallel()
				flags := []string{"faults=[" + tc.faults + "]"}
				if tc.flag != "" {
					flags = append(flags, tc.flag)
				}
				got := find(t, reruntest.Simulate(t, twoGroups, model, flags...), "")
				if !reflect.DeepEqual(got.Faults, tc.want) {
					t.Errorf("the faults are %#v, want %v; %+v", got.Faults, tc.want, got.Without)
				}
			})
		}
	}
}

// Any two stopped brokers leave too few replicas, so no single fault is either necessary or enough.
func TestProblemThatNeedsAnyTwoOfThreeFaults(t *testing.T) {
	t.Parallel()
	faults := harmless + ", {at: 1 s, kind: config_change, topic: a, config: {retention.ms: 3600000}}"
	for id := 1; id <= 3; id++ {
		faults += fmt.Sprintf(", {at: 10 s, kind: broker_stop, target: broker %d, duration: 30 s}", id)
	}
	c := reruntest.Simulate(t, twoGroups, "batch", "faults=["+faults+"]",
		"objectives=['max(produce.stall{topic=a}) < 15 s']")
	if got := find(t, c, ""); !reflect.DeepEqual(got.Faults, []int{3, 4, 5}) {
		t.Errorf("the faults are %v, want the three brokers; %+v", got.Faults, got.Without)
	}
}

// The group falls behind even without its fault, but then only by 37 s instead of 44 s.
func TestFaultThatTipsTheObjectiveMatters(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, twoGroups, "batch", "runs=1", "consumers.ga.processing=150 ms",
		"objectives=[max(lag.time) < 40 s]",
		"faults=[{at: 20 s, kind: slow_downstream, target: member 1 of ga, factor: 2, duration: 10 s}]")
	got := find(t, c, "")
	if !reflect.DeepEqual(got.Faults, []int{1}) || !(got.Without.WithoutAny >= 0.8*got.Without.WithAll) {
		t.Errorf("the faults are %#v, want the only one, although it adds little; %+v", got.Faults, got.Without)
	}
}

func TestFaultMattersToAFigureInWhichMoreIsBetter(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, twoGroups, "batch", "runs=1", "objectives=['min(records.acked{topic=a}) > 500']",
		"faults=["+harmless+", {at: 5 s, kind: producer_crash, target: pa, duration: 40 s}]")
	if got := find(t, c, ""); !reflect.DeepEqual(got.Faults, []int{2}) {
		t.Errorf("the faults are %#v, want the crash; %+v", got.Faults, got.Without)
	}
}

// Each run is made to cost 2 s of CPU time, so the budget is that of 2 + 6 runs.
func TestManyFaultsLeaveBudgetForAFix(t *testing.T) {
	t.Parallel()
	faults := strings.Repeat("{at: 1 s, kind: config_change, topic: b, config: {retention.ms: 3600000}}, ", 99)
	c := reruntest.Simulate(t, twoGroups, "batch",
		"faults=["+faults+"{at: 30 s, kind: consumer_stop, target: members of ga, duration: 20 s}]")
	runs := c.SetRunCost(2 * work.PerCPUSecond)
	if got := find(t, c, ""); !reflect.DeepEqual(got.Faults, []int{100}) || c.Rerunner.AffordableRuns(1) < 2 {
		t.Errorf("the faults are %#v after %d runs, want the last one and budget for 2 more runs",
			got.Faults, runs.Load())
	}
}

func TestFindingHasTheFigureWithoutEachFault(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, twoGroups, "batch",
		"faults=["+harmless+", {at: 5 s, kind: consumer_stop, target: members of ga, duration: 20 s}]")
	w := find(t, c, "").Without
	if w == nil || len(w.Faults) != 2 || w.Faults[0].Name == w.Faults[1].Name {
		t.Fatalf("got %+v, want two faults with different names", w)
	}
	if !(w.WithAll > 20 && w.Faults[0].Without > 20 && w.Faults[1].Without < 1 && w.WithoutAny < 1) {
		t.Errorf("got %+v, want a lag of more than 20 s only with the second fault", w)
	}
}

// With acks=1, a crash loses a few records in some runs and none in others, depending on microseconds. Removing
// the other fault changes that timing.
func TestHarmlessFaultIsNotBlamedForARareLoss(t *testing.T) {
	t.Parallel()
	withLoss := 0
	for _, seed := range effort.Seeds(t, effort.Counts{Quick: 6}) {
		c := reruntest.Simulate(t, twoGroups, "batch", fmt.Sprint("seed=", seed+1), "duration=8 s", "drain=20 s",
			"runs=4",
			"producers.pa.rate=500/s", "producers.pa.config={acks: 1, linger.ms: 0}",
			"objectives=['records.lost.acked{topic=a} == 0']",
			"faults=[{at: 1 s, kind: producer_crash, target: pb, duration: 2 s}, {at: 5 s, kind: broker_crash, "+
				"target: broker 1}]")
		if !c.Set.Objectives[0].IsMissed() {
			continue
		}
		withLoss++
		if got := find(t, c, ""); !reflect.DeepEqual(got.Faults, []int{2}) {
			t.Errorf("seed %d: the faults are %v, want only the crash; %+v", seed+1, got.Faults, got.Without)
		}
	}
	if !effort.IsMeasuring() && withLoss == 0 {
		t.Error("no seed lost a record")
	}
}

func TestOtherObjectiveReusesTheRunsOfTheFirst(t *testing.T) {
	t.Parallel()
	c := reruntest.Simulate(t, twoGroups, "batch",
		"faults=["+harmless+", {at: 5 s, kind: consumer_stop, target: members of ga, duration: 20 s}]",
		"objectives=['max(lag.time{group=ga}) < 10 s', 'max(lag.time{group=gb}) < 10 s']")
	c.Rerunner.KeepResults()
	runs := c.SetRunCost(0)
	first := find(t, c, "")
	before := runs.Load()
	other := c.Subject(t, "lag.time{group=gb}")
	// the other one of the two runs
	other.Objective = 1
	other.Run = 3 - first.Run
	got, err := leaveout.FindForOther(t.Context(), c.Rerunner, c.Spec, c.Set, other, first.Run)
	if err != nil || !reflect.DeepEqual(got.Faults, []int{1}) || got.Run != first.Run || runs.Load() != before {
		t.Errorf("got %+v from %d further runs (%v), want fault 1 in run %d from none",
			got, runs.Load()-before, err, first.Run)
	}
}

// Without its failover, the group's measured lag would end with its cluster, and look better than that of the pause.
func TestRemovingAFailoverStrandsTheGroupInsteadOfHelping(t *testing.T) {
	t.Parallel()
	got := find(t, reruntest.Simulate(t, `scenario: failover
duration: 60 s
runs: 1
clusters: {east: {brokers: 3}, west: {brokers: 3}}
links: [{between: [east, west], rtt: 60 ms}]
topics: [{name: t, cluster: east, partitions: 1, replication_factor: 3}, {name: t, cluster: west, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, cluster: east, rate: 10/s, record_size: 100 B, standby: {topic: t, cluster: west, after: 5 s}}]
consumers: [{group: g, cluster: east, topics: [t], members: 1, processing: 1 ms}]
faults:
  - {at: 10 s, kind: machine_loss, target: cluster east}
  - {at: 10 s, kind: group_switch, target: members of g, offsets: earliest, duration: 30 s}
objectives: ["max(lag.time{group=g}) < 10 s"]
`, "batch"), "")
	f := got.Without.Faults
	if len(f) != 2 || f[0].StrandsSubject || !f[0].Without.Known() || !f[1].StrandsSubject || f[1].Without.Known() {
		t.Errorf("got %+v, want a figure without the loss, and a stranded group without the failover", f)
	}
}
