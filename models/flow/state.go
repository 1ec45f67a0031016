package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A keeper is a group's state as its members hold it. Each partition has an equal part of
// it; whoever gets a partition loads that part before reading, and goes on from the last
// checkpoint. A member that gets back what it had in the same life still has it.
type keeper struct {
	load  time.Duration // of the part of one partition
	parts []keptPart    // by partition
	free  []sim.Time    // by member: it has loaded all that it was to load
	// streams replaces parts and free in a Kafka Streams group; nil in any other.
	streams *taskStores
}

// A keptPart is who has loaded the state of a partition last.
type keptPart struct {
	member int32
	life   int64 // of its process
}

// newKeeper returns the state of a group whose members have loaded it; nil: it keeps none.
func (g *readers) newKeeper() *keeper {
	state := g.spec.State
	if state == nil {
		return nil
	}
	k := &keeper{
		load:  state.Restore.TimeFor(state.Size / unit.Bytes(len(g.parts))),
		parts: make([]keptPart, len(g.parts)), free: make([]sim.Time, g.spec.MostMembers()),
	}
	if g.spec.HasWarmups() {
		k.streams = g.newTaskStores(k.load)
	}
	return k
}

// has notes that a member has a partition's state.
func (k *keeper) has(g *readers, p, member int32) {
	if k != nil {
		k.parts[p] = keptPart{member, g.crew.Members[member].Life}
	}
}

// restore delays a partition that a member gets at a time until the member has its state.
func (g *readers) restore(p, member int32, at sim.Time) {
	if g.spec.HasWarmups() {
		g.state.streams.take(int(p), int(member), at)
		return
	}
	g.parts[p].ready = max(g.parts[p].ready, g.state.take(g, p, member, at))
}

// take lets a member load a partition's state, one after the other, and returns when it has
// it.
func (k *keeper) take(g *readers, p, member int32, at sim.Time) sim.Time {
	if k == nil {
		return at
	}
	if mine := (keptPart{member, g.crew.Members[member].Life}); k.parts[p] != mine {
		k.parts[p] = mine
		k.free[member] = max(k.free[member], at).Add(k.load)
		return k.free[member]
	}
	x := &g.parts[p] // what it has processed is in its state
	x.left = slices.DeleteFunc(x.left, func(l layer) bool { return l.again })
	return at
}

// leastCommit is between two commits: who commits more often than every 100 ms repeats no fewer records than
// a poll has.
const leastCommit = 100 * time.Millisecond

// commitInterval is the time between two commits of a member: of a group with state, between
// two checkpoints.
func (g *readers) commitInterval() time.Duration {
	if g.spec.State != nil {
		return g.spec.State.Checkpoint
	}
	if g.spec.Commit != scenario.CommitAfterProcessing { // it commits each poll, whatever auto.commit.interval.ms is
		return leastCommit
	}
	return max(g.spec.Config.AutoCommitInterval, leastCommit)
}
