package sharegroup

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TestCapacityGoesWhereRecordsWait gives both partitions to member 0, and the first also to member 1. Each
// member can process 100 records in the step.
func TestCapacityGoesWhereRecordsWait(t *testing.T) {
	t.Parallel()
	spec := &scenario.Group{Members: 2}
	spec.Config.Share.MaxRecordLocks, spec.Config.Share.LockDuration, spec.Config.Share.DeliveryLimit = 2000, time.Minute, 5
	for _, c := range []struct {
		name          string
		waiting, want [2]float64
		locks         Locks
		canFetch      func(member, p int32) bool
	}{
		{name: "both lag", waiting: [2]float64{1000, 1000}, want: [2]float64{150, 50}},
		{name: "the first needs little", waiting: [2]float64{110, 1000}, want: [2]float64{110, 90}},
		{name: "locked", waiting: [2]float64{1000, 1000}, want: [2]float64{30, 100}, locks: Locks{{Room: 30, ExpiresAt: 1}}},
		{name: "lock expired", waiting: [2]float64{1000, 1000}, want: [2]float64{150, 50}, locks: Locks{{Room: 30}}},
		{
			name: "cut off", waiting: [2]float64{1000, 1000}, want: [2]float64{50, 50},
			canFetch: func(member, _ int32) bool { return member == 0 },
		},
	} {
		capacity := NewCapacity(spec, 2)
		for _, x := range [][2]int32{{0, 0}, {0, 1}, {1, 0}} {
			capacity.Assign(&rebalance.OwnershipChange{Member: x[0], Partition: x[1], IsAssignment: true})
			capacity.SetRate(x[0], 100, 1)
		}
		for p := range int32(2) {
			capacity.SetDemand(p, c.waiting[p], 0)
			capacity.Plan(p, Fetch{Records: 10, MaxPerMember: 1, MaxRate: math.Inf(1)}, 1)
		}
		capacity.Allocate(c.locks, 0, c.canFetch)
		if got := [2]float64{capacity.Partitions[0].Delivered, capacity.Partitions[1].Delivered}; got != c.want {
			t.Errorf("%s: the partitions deliver %v, want %v", c.name, got, c.want)
		}
	}
}

func TestReleaseReturnsOnlyExpiredLocksOfTheMember(t *testing.T) {
	t.Parallel()
	locks := Locks{
		{Member: 1, ExpiresAt: 5}, {Member: 1, ExpiresAt: 20}, {Member: 2, ExpiresAt: 5}, {Member: NoMember, ExpiresAt: 5},
	}
	rest, expired := locks.Release(1, 10)
	if !slices.Equal(rest, Locks{{Member: 2, ExpiresAt: 5}}) || !slices.Equal(expired, Locks{{Member: 1, ExpiresAt: 5}}) {
		t.Errorf("kept %+v and returned %+v", rest, expired)
	}
}

// The sample collapses after 8 s with a backlog of 500 records. Each of the two partitions receives 50 records/s,
// and the second already has such a backlog.
func TestPartitionCollapsesAtTheSampledTime(t *testing.T) {
	t.Parallel()
	timer := NewCollapseTimer(1, "g", 2, func(sim.Time) (*impact.ShareCollapse, error) {
		return &impact.ShareCollapse{Onsets: []time.Duration{8 * time.Second}, BacklogRecords: 500}, nil
	})
	for now := sim.Time(0); now < sim.Time(time.Minute); {
		next, _ := timer.NextCheck(now, sim.Never)
		collapsed, stall := timer.Advance(now, 100, func(p int32) float64 { return 500 * float64(p) })
		if now = next; collapsed == nil {
			continue
		}
		if now != sim.Time(8*time.Second) || !slices.Equal(collapsed, []int32{0}) || stall != 10*time.Second {
			t.Errorf("by %v, partitions %v stall for %v; want the first to stall for 10 s by 8 s", now, collapsed, stall)
		}
		return
	}
	t.Error("no partition collapsed")
}
