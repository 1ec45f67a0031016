package rebalance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// TestLockstepMembersMatchIndividualSimulation applies the same random events to two groups and
// compares their ownership changes. One group simulates identical members through a single
// representative, and the other simulates every member.
func TestLockstepMembersMatchIndividualSimulation(t *testing.T) {
	differ := 0
	total := 0
	for _, kind := range clientAndProtocolCombinations() {
		if strings.Contains(kind, "protocol: consumer") {
			continue // Skip the consumer protocol, which always simulates every member individually.
		}
		for seed := range uint64(12) {
			t.Run(fmt.Sprintf("%s/%d", kind, seed), func(t *testing.T) {
				lockstep, individual := runRandomEvents(t, kind, seed)
				if len(individual) < 50 || len(individual) != len(lockstep) {
					t.Fatalf("partitions changed hands %d times with one member for all, %d times with each by itself",
						len(lockstep), len(individual))
				}
				for i, want := range individual {
					got := lockstep[i]
					late := got.At.Sub(want.At).Abs()
					if late > 20*time.Millisecond {
						differ++
					}
					total++
					// The two groups may have been suspended at different heartbeats, so times can
					// differ by one heartbeat interval.
					if late > 3*time.Second || got.Partition != want.Partition || got.Member != want.Member ||
						got.IsAssignment != want.IsAssignment ||
						(got.CommitAt == sim.Never) != (want.CommitAt == sim.Never) ||
						(want.CommitAt != sim.Never && want.At.Sub(want.CommitAt) != got.At.Sub(got.CommitAt)) {
						t.Fatalf("change %d of %d is\n%+v with one member for all, and\n%+v with each by itself",
							i, len(individual), got, want)
					}
				}
			})
		}
	}
	if differ > total/50 {
		t.Errorf("%d of %d changes come at other times with one member for all", differ, total)
	}
}

// runRandomEvents returns the ownership changes caused by a random sequence of events, sorted by
// partition. The first result comes from simulating identical members through one representative,
// and the second from simulating every member.
func runRandomEvents(t *testing.T, kind string, seed uint64) (lockstep, individual []OwnershipChange) {
	t.Helper()
	random := rng.New(seed, "crowd", "test")
	variants := [2]*Group{}
	for k := range variants {
		c := newTestGroup(t, 13, 30, kind)
		c.startMembersInLockstep(len(c.Members))
		c.RunUntil(sim.Time(time.Minute))
		c.OwnershipChanges = c.OwnershipChanges[:0]
		variants[k] = c
	}
	now := sim.Time(time.Minute)
	for range 40 {
		// Run both groups until their clocks are both suspended or both running.
		for variants[0].isClockSuspended != variants[1].isClockSuspended {
			now = now.Add(time.Second)
			variants[0].RunUntil(now)
			variants[1].RunUntil(now)
		}
		phase, i, action, poll := random.UniformDuration(0, 3*time.Second), int32(random.IntN(13)), random.IntN(5),
			random.UniformDuration(0, time.Second)
		for _, c := range variants {
			c.ResumeClock(phase)
		}
		for i := range variants[1].Members {
			variants[1].simulateIndividually(int32(i))
		}
		// Skip group leaders: the two groups may have different leaders, and a fault on the leader
		// affects the whole group.
		if action != 4 && slices.ContainsFunc(variants[:], func(c *Group) bool {
			return c.coordinator.Leader().Member == groups.MemberID(i)
		}) {
			continue
		}
		now = now.Add(random.UniformDuration(0, 40*time.Second))
		for _, c := range variants {
			switch action {
			case 0:
				c.CrashMember(i, time.Hour)
			case 1:
				c.CloseMember(i, poll)
			case 2:
				c.PauseMember(i, time.Hour)
			case 3:
				c.ResumeMember(i, poll)
			case 4:
				for i := range c.Members {
					c.StartMember(int32(i))
				}
			}
			c.RunUntil(now)
		}
	}
	for _, c := range variants {
		slices.SortStableFunc(c.OwnershipChanges, func(a, b OwnershipChange) int {
			return cmp.Compare(a.Partition, b.Partition)
		})
	}
	return variants[0].OwnershipChanges, variants[1].OwnershipChanges
}

// TestPromotedRepresentativeKeepsPolling crashes the member that is simulated on behalf of the
// others during its last long poll. The member that takes over as representative must stay in the
// group.
func TestPromotedRepresentativeKeepsPolling(t *testing.T) {
	c := newTestGroup(t, 13, 30, "java, protocol: cooperative")
	c.startMembersInLockstep(13)
	now := sim.Time(time.Minute)
	c.RunUntil(now)
	for i := range int32(13) {
		c.StartProcessing(i, 0)
	}
	for i := range int32(13) {
		c.Poll(i)
	}
	c.ResumeClock(time.Second)
	c.CrashMember(0, time.Hour)
	// Run for longer than max.poll.interval.ms, so that a member that stopped polling leaves.
	c.RunUntil(now.Add(20 * time.Minute))
	if c.Size() != 12 || c.coordinator.RebalanceCount() != 2 {
		t.Errorf("one of 13 members died, and the group has %d after %d rebalances",
			c.Size(), c.coordinator.RebalanceCount())
	}
}
