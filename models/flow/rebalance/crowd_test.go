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

// TestACrowdDoesWhatItsMembersWouldDo plays groups to whom things happen at random twice: with one
// member for all to whom the same happens, and each member by itself.
func TestACrowdDoesWhatItsMembersWouldDo(t *testing.T) {
	differ, total := 0, 0
	for _, kind := range clientsOfCrews() {
		if strings.Contains(kind, "protocol: consumer") {
			continue // its members have phases of their own
		}
		for seed := range uint64(12) {
			t.Run(fmt.Sprintf("%s/%d", kind, seed), func(t *testing.T) {
				together, apart := playAtRandom(t, kind, seed)
				if len(apart) < 50 || len(apart) != len(together) {
					t.Fatalf("partitions changed hands %d times with one member for all, %d times with each by itself", len(together), len(apart))
				}
				for i, want := range apart {
					got := together[i]
					late := got.At.Sub(want.At).Abs()
					if late > 20*time.Millisecond {
						differ++
					}
					total++
					// Which heartbeat it was that a sleeping group has last heard of may differ.
					if late > 3*time.Second || got.Partition != want.Partition || got.Member != want.Member || got.Owns != want.Owns || (got.Commit == sim.Never) != (want.Commit == sim.Never) || want.Commit != sim.Never && want.At.Sub(want.Commit) != got.At.Sub(got.Commit) {
						t.Fatalf("change %d of %d is\n%+v with one member for all, and\n%+v with each by itself", i, len(apart), got, want)
					}
				}
			})
		}
	}
	if differ > total/50 {
		t.Errorf("%d of %d changes come at other times with one member for all", differ, total)
	}
}

// playAtRandom returns who gave up and got which partitions, and when, by partition: with one member
// for all to whom the same happens, and with each by itself.
func playAtRandom(t *testing.T, kind string, seed uint64) (together, apart []Move) {
	t.Helper()
	draws := rng.New(seed, "crowd", "test")
	crews := [2]*Crew{}
	for k := range crews {
		c := newCrew(t, 13, 30, kind)
		c.startAll(len(c.Members))
		c.Run(sim.Time(time.Minute))
		c.Moves = c.Moves[:0]
		crews[k] = c
	}
	now := sim.Time(time.Minute)
	for range 40 {
		for crews[0].asleep != crews[1].asleep { // where one has still to hear of a heartbeat
			now = now.Add(time.Second)
			crews[0].Run(now)
			crews[1].Run(now)
		}
		phase, i, what, poll := draws.UniformDuration(0, 3*time.Second), int32(draws.IntN(13)), draws.IntN(5), draws.UniformDuration(0, time.Second)
		for _, c := range crews {
			c.Wake(phase)
		}
		for i := range crews[1].Members {
			crews[1].single(int32(i))
		}
		// Who leads is open, and what happens to a leader happens to the group.
		if what != 4 && slices.ContainsFunc(crews[:], func(c *Crew) bool { return c.group.Leader().Member == groups.MemberID(i) }) {
			continue
		}
		now = now.Add(draws.UniformDuration(0, 40*time.Second))
		for _, c := range crews {
			switch what {
			case 0:
				c.Crash(i, time.Hour)
			case 1:
				c.Leave(i, poll)
			case 2:
				c.Freeze(i, time.Hour)
			case 3:
				c.Thaw(i, poll)
			case 4:
				for i := range c.Members {
					c.Start(int32(i))
				}
			}
			c.Run(now)
		}
	}
	for _, c := range crews {
		slices.SortStableFunc(c.Moves, func(a, b Move) int { return cmp.Compare(a.Partition, b.Partition) })
	}
	return crews[0].Moves, crews[1].Moves
}

// TestHeirsPoll: a member that takes over from one at work on its last poll is in the group for good.
func TestHeirsPoll(t *testing.T) {
	c := newCrew(t, 13, 30, "java, protocol: cooperative")
	c.startAll(13)
	now := sim.Time(time.Minute)
	c.Run(now)
	for _, work := range []time.Duration{2 * time.Second, 0} {
		for i := range int32(13) {
			c.Occupy(i, work)
		}
	}
	c.Wake(time.Second)
	c.Crash(0, time.Hour)
	c.Run(now.Add(20 * time.Minute)) // longer than a poll may take
	if c.Size() != 12 || c.group.Rebalances() != 2 {
		t.Errorf("one of 13 members died, and the group has %d after %d rebalances", c.Size(), c.group.Rebalances())
	}
}
