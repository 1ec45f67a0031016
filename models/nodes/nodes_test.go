package nodes

import (
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

func minute(n float64) sim.Time { return sim.Time(n * float64(time.Minute)) }

// group runs on nodes for four members that start in 3 min, and may have 20.
func group(members, spare int, reserved bool) scenario.Group {
	return scenario.Group{
		Members: members, Autoscaler: &autoscale.Config{Max: 20},
		Nodes: &scenario.Nodes{Members: 4, Start: 3 * time.Minute, Idle: 10 * time.Minute, Spare: spare, Reserved: reserved},
	}
}

func hourOf(groups ...scenario.Group) *Pools {
	return New(&scenario.Spec{Duration: time.Hour, Groups: groups}, 0)
}

// grow asks for members from … to−1, and returns the minutes at which they have room.
func grow(p *Pools, at float64, group, from, to int) (minutes []float64) {
	for n := from; n < to; n++ {
		minutes = append(minutes, time.Duration(p.Ask(minute(at), Member{group, n})).Minutes())
	}
	return minutes
}

func expect(t *testing.T, what string, got []float64, want ...float64) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s have room at minutes %v, want %v", what, got, want)
	}
}

func report(p *Pools) *tally.Sheet {
	s := &tally.Sheet{Groups: make([]tally.Group, len(p.seats))}
	p.Report(minute(60), s)
	return s
}

func TestSpareRoomIsUsedAndOrderedAgain(t *testing.T) {
	p := hourOf(group(3, 1, false))
	expect(t, "one beside the first three, four on the spare node, and the next", grow(p, 5, 0, 3, 9), 5, 5, 5, 5, 5, 8)
	expect(t, "those that come while nodes start", grow(p, 6, 0, 9, 17), 8, 8, 8, 8, 8, 8, 8, 9)
	if s := report(p); s.Groups[0].NodeWait != 3*time.Minute || s.NodeSeconds != 60*(2*60+2*55+2*54) {
		t.Errorf("the longest wait is %v, and nodes took %g min", s.Groups[0].NodeWait, s.NodeSeconds/60)
	}
}

func TestReservedRoomIsNobodyElses(t *testing.T) {
	shared, reserved := hourOf(group(4, 1, false), group(4, 1, false)), hourOf(group(4, 1, false), group(4, 1, true))
	expect(t, "the first who come", grow(shared, 5, 0, 4, 12), 5, 5, 5, 5, 5, 5, 5, 5)
	expect(t, "the others", grow(shared, 6, 1, 4, 6), 8, 8)
	expect(t, "the first who come beside reserved room", grow(reserved, 5, 0, 4, 12), 5, 5, 5, 5, 8, 8, 8, 8)
	expect(t, "its owners", grow(reserved, 6, 1, 4, 9), 6, 6, 6, 6, 8)
}

func TestWhoWaitsGetsRoomThatBecomesFree(t *testing.T) {
	p := hourOf(group(4, 0, false), group(4, 0, false))
	grow(p, 5, 0, 4, 6)
	if next, moved := p.Release(minute(6), Member{1, 3}); !moved || next != (Start{Member{0, 4}, minute(6)}) {
		t.Errorf("%v gets it: %v", next, moved)
	}
	if _, moved := p.Release(minute(9), Member{1, 2}); moved {
		t.Error("a member that runs is moved")
	}
}

func TestEmptyNodesGoAfterAWhile(t *testing.T) {
	for _, c := range []struct{ back, room, paid float64 }{{14, 14, 120}, {16, 19, 60 + 15 + 44}} {
		p := hourOf(group(5, 0, false))
		p.Release(minute(5), Member{0, 4})
		expect(t, "members that return", grow(p, c.back, 0, 4, 5), c.room)
		if paid := report(p).NodeSeconds / 60; paid != c.paid {
			t.Errorf("back after %g min: nodes took %g min, want %g", c.back, paid, c.paid)
		}
	}
}

func TestLostNodeTakesItsMembersAlong(t *testing.T) {
	for _, c := range []struct {
		spare int
		away  time.Duration
		room  float64
	}{{0, scenario.Forever, 8}, {1, scenario.Forever, 5}, {0, time.Minute, 6}, {0, time.Hour, 8}} {
		p := hourOf(group(3, c.spare, false), group(5, 0, false))
		lost, _ := p.Lose(minute(5), &scenario.Fault{Duration: c.away})
		if !slices.Equal(lost, []Member{{0, 0}, {0, 1}, {0, 2}, {1, 0}}) {
			t.Fatalf("lost are %v", lost)
		}
		if again, _ := p.Lose(minute(5), &scenario.Fault{}); len(again) > 0 {
			t.Errorf("%v are lost twice", again)
		}
		expect(t, "its members", grow(p, 5, 0, 0, 3), c.room, c.room, c.room)
	}
}

// TestRoomIsNeverOverbooked: whatever comes and goes, no node has more than it holds, spare and reserved room is there
// or ordered, and nobody waits for longer than a node takes.
func TestRoomIsNeverOverbooked(t *testing.T) {
	p, draws := hourOf(group(5, 1, false), group(2, 2, true), group(7, 0, false)), rng.New(1, "test", "nodes")
	now := sim.Time(0)
	for range 5000 {
		now = now.Add(draws.UniformDuration(0, time.Minute))
		switch m := (Member{draws.IntN(3), draws.IntN(20)}); draws.IntN(21) / 10 {
		case 0:
			if at := p.Ask(now, m); at.Sub(now) > 3*time.Minute {
				t.Fatalf("a wait of %v", at.Sub(now))
			}
		case 1:
			p.Release(now, m)
		default:
			p.Lose(now, &scenario.Fault{Target: scenario.Target{Group: m.Group}, Duration: draws.UniformDuration(0, 6*time.Minute)})
		}
		free, held := 0, 0
		for _, n := range p.pools[0].nodes {
			if free += 4 - len(n.members); len(n.members) > 4 {
				t.Fatalf("%v on one node", n.members)
			}
			for _, m := range n.members {
				if m.Number == placeholder {
					held++
				} else if p.seats[m.Group][m.Number].node != n {
					t.Fatalf("%v is on a node that it does not know", m)
				}
			}
		}
		if free != p.pools[0].free || free < 4 || held != 8 {
			t.Fatalf("room for %d is free, %d by the count, and for %d reserved", free, p.pools[0].free, held)
		}
	}
}
