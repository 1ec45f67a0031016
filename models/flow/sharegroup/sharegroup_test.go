package sharegroup

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TestCapacityGoesWhereRecordsWait gives both partitions to member 0, and the first also to member 1. Each
// member can process 100 records in the step.
func TestCapacityGoesWhereRecordsWait(t *testing.T) {
	t.Parallel()
	spec := &scenario.Group{Members: 2}
	spec.Config.Share.MaxRecordLocks = 2000
	spec.Config.Share.LockDuration = time.Minute
	spec.Config.Share.DeliveryLimit = 5
	for _, c := range []struct {
		name          string
		waiting, want [2]float64
		locks         lockList
		canFetch      func(member, p int32) bool
	}{
		{name: "both lag", waiting: [2]float64{1000, 1000}, want: [2]float64{150, 50}},
		{name: "the first needs little", waiting: [2]float64{110, 1000}, want: [2]float64{110, 90}},
		{
			name:    "locked",
			waiting: [2]float64{1000, 1000},
			want:    [2]float64{30, 100},
			locks:   lockList{{room: 30, expiresAt: 1}},
		},
		{name: "lock expired", waiting: [2]float64{1000, 1000}, want: [2]float64{150, 50}, locks: lockList{{room: 30}}},
		{
			name: "cut off", waiting: [2]float64{1000, 1000}, want: [2]float64{50, 50},
			canFetch: func(member, _ int32) bool { return member == 0 },
		},
	} {
		capacity := newCapacityPlan(spec, 2)
		for _, x := range [][2]int32{{0, 0}, {0, 1}, {1, 0}} {
			capacity.assign(&rebalance.OwnershipChange{Member: x[0], Partition: x[1], IsAssignment: true})
			capacity.setRate(x[0], 100, 1)
		}
		for p := range int32(2) {
			capacity.setDemand(p, c.waiting[p], 0)
			capacity.plan(p, fetchPlan{records: 10, maxPerMember: 1, maxRate: math.Inf(1)}, 1)
		}
		capacity.allocate(c.locks, 0, c.canFetch)
		if got := [2]float64{capacity.partitions[0].delivered, capacity.partitions[1].delivered}; got != c.want {
			t.Errorf("%s: the partitions deliver %v, want %v", c.name, got, c.want)
		}
	}
}

func TestReleaseReturnsOnlyExpiredLocksOfTheMember(t *testing.T) {
	t.Parallel()
	locks := lockList{
		{member: 1, expiresAt: 5},
		{member: 1, expiresAt: 20},
		{member: 2, expiresAt: 5},
		{member: noMember, expiresAt: 5},
	}
	rest, expired := locks.release(1, 10)
	if !slices.Equal(rest, lockList{{member: 2, expiresAt: 5}}) ||
		!slices.Equal(expired, lockList{{member: 1, expiresAt: 5}}) {
		t.Errorf("kept %+v and returned %+v", rest, expired)
	}
}

// The sample collapses after 8 s with a backlog of 500 records. Each of the two partitions receives 50 records/s,
// and the second already has such a backlog.
func TestPartitionCollapsesAtTheSampledTime(t *testing.T) {
	t.Parallel()
	timer := newCollapseTimer(1, "g", 2, func(sim.Time) (*impact.ShareCollapse, error) {
		return &impact.ShareCollapse{Onsets: []time.Duration{8 * time.Second}, BacklogRecords: 500}, nil
	})
	for now := sim.Time(0); now < sim.Time(time.Minute); {
		next, _ := timer.nextCheck(now, sim.Never)
		collapsed, stall := timer.advance(now, 100, func(p int32) float64 { return 500 * float64(p) })
		now = next
		if collapsed == nil {
			continue
		}
		if now != sim.Time(8*time.Second) || !slices.Equal(collapsed, []int32{0}) || stall != 10*time.Second {
			t.Errorf("by %v, partitions %v stall for %v; want the first to stall for 10 s by 8 s",
				now, collapsed, stall)
		}
		return
	}
	t.Error("no partition collapsed")
}
