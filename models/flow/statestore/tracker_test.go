package statestore

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// idleTasks is a group of four members at time 0, whose tasks have no owners and no input.
type idleTasks struct{}

func (idleTasks) Now() sim.Time                             { return 0 }
func (idleTasks) DesiredMemberCount() int                   { return 4 }
func (idleTasks) Owner(int) (int, bool)                     { return 0, false }
func (idleTasks) RecordsBetween(int, timespan.Span) float64 { return 0 }
func (idleTasks) Delay(int, sim.Time, sim.Time)             {}

// newTracker returns a tracker for 12 tasks that each take 10 s to restore.
func newTracker(t *testing.T) (*Tracker, *scenario.Spec) {
	t.Helper()
	spec := flowtest.ParseSpec(t, flowtest.OneHourScenario)
	g := &spec.Groups[0]
	g.State = &scenario.GroupState{Size: 120 * unit.MB, Restore: unit.ByteRate(unit.MB), Checkpoint: time.Second}
	membership := rebalance.New(g, &spec.Clusters[0], []groups.PartitionCount{12}, time.Millisecond)
	return New(g, membership, idleTasks{}, 12, 1000), spec
}

func TestMemberRestoresOneTaskAtATime(t *testing.T) {
	t.Parallel()
	tracker, _ := newTracker(t)
	check := func(task, member int32, want time.Duration) {
		t.Helper()
		if got, keptState := tracker.Restore(task, member, 0); got != sim.Time(want) || keptState != (want == 0) {
			t.Errorf("member %d has task %d at %v (kept state: %t), want %v", member, task, got, keptState, want)
		}
	}
	check(0, 1, 10*time.Second)
	check(1, 1, 20*time.Second)
	check(2, 2, 10*time.Second)
	check(2, 2, 0)
	tracker.membership.Members[2].Incarnation++ // A restart loses the state.
	check(2, 2, 20*time.Second)
}

// The partitions of the changelog have 5 MB each, which a member reads at 1 MB/s.
func TestChangelogDeterminesTheRestoreTime(t *testing.T) {
	t.Parallel()
	tracker, spec := newTracker(t)
	sizes := func(sim.Time) []float64 { return slices.Repeat([]float64{5e6}, 12) }
	tracker.RestoreFrom(NewChangelog(flowtest.NewRun(spec), 0, sizes, func(kafka.BrokerID) load.MeanBrokerLoad {
		return load.MeanBrokerLoad{Hardware: spec.Clusters[0].Brokers[0].Hardware}
	}))
	tracker.Restore(0, 1, 0)
	tracker.Restore(1, 1, 0)
	if got := tracker.LongestRestore(); got != 10*time.Second || len(tracker.Loads()) != 1 {
		t.Errorf("the longest of %d restores takes %v, want one of 10 s", len(tracker.Loads()), got)
	}
}
