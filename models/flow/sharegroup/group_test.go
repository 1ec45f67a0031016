package sharegroup

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// A backloggedCore has one partition with a large backlog, and members that each process 100 records/s. Its other
// methods are not needed, and panic.
type backloggedCore struct {
	Core
	now                   sim.Time
	isFirstPaused         bool
	delivered, duplicates float64
}

func (c *backloggedCore) Now() sim.Time                                   { return c.now }
func (c *backloggedCore) IsWorking(member int32) bool                     { return member > 0 || !c.isFirstPaused }
func (c *backloggedCore) Throughput(int32) float64                        { return 100 }
func (c *backloggedCore) PartitionState(int32) PartitionState             { return PartitionState{IsServed: true} }
func (c *backloggedCore) BlockedPartitions() []int32                      { return []int32{0} }
func (c *backloggedCore) OldestRecord(int32, sim.Time) sim.Time           { return 0 }
func (c *backloggedCore) Demand(int32) (waiting, arrivals float64)        { return 1e6, 0 }
func (c *backloggedCore) IsCutOff() bool                                  { return false }
func (c *backloggedCore) Cuts() []effects.MemberCut                       { return nil }
func (c *backloggedCore) MaxFetchRate(int32, float64, float64) float64    { return math.Inf(1) }
func (c *backloggedCore) Drain(_ int32, _ sim.Time, _, delivered float64) { c.delivered += delivered }

func (c *backloggedCore) AddDuplicates(_ int, count way.Count) { c.duplicates += count.Records }

// TestPausedMemberStallsItsPartitionUntilItsLockExpires pauses one of two members, which holds a poll of 10 records.
// The other can process one window of 2,000 records while the lock lasts, which is 30 s. All numbers are exact.
func TestPausedMemberStallsItsPartitionUntilItsLockExpires(t *testing.T) {
	t.Parallel()
	spec := flowtest.ParseSpec(t, flowtest.OneHourScenario, "topics.t.partitions", "1")
	limits := &spec.Groups[0].Config.Share
	limits.MaxRecordLocks = 2000
	limits.LockDuration = 30 * time.Second
	limits.DeliveryLimit = 5
	core := new(backloggedCore)
	group := New(core, Config{
		Run: flowtest.NewRun(spec), BatchRecords: 1, MaxPollRecords: 10, ShortestStep: time.Second,
	})
	for member := range int32(2) {
		group.Assign(&rebalance.OwnershipChange{Member: member, IsAssignment: true})
	}
	check := func(phase string, seconds int, want float64) {
		t.Helper()
		core.delivered = 0
		for range seconds {
			next := core.now.Add(time.Second)
			group.Step(next, math.Inf(1))
			core.now = next
		}
		if core.delivered != want {
			t.Errorf("%s: %g records were delivered, want %g", phase, core.delivered, want)
		}
	}
	check("both members work", 1, 200)
	group.OnMemberEvent(0, Pauses)
	core.isFirstPaused = true
	check("the lock is held", 30, 2000)
	check("the lock has expired", 5, 500)
	group.OnMemberEvent(0, Resumes)
	if core.duplicates != 10 {
		t.Errorf("the resumed member repeats %g records, want its poll of 10", core.duplicates)
	}
}
