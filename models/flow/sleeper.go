package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A sleeper is a member whose process stands still.
type sleeper struct {
	since   sim.Time
	waiting bool // for records, of which none came before brokers had answered it
}

// standStill notes that nobody reads a member's partitions from now on.
func (g *readers) standStill(member int32) {
	m := &g.members[member]
	m.asleep, g.apart = sleeper{since: g.now, waiting: g.idle > 0 && m.held == 0 && g.draws.Float64() < g.idle}, true
	for p := range g.parts {
		if x := &g.parts[p]; x.owner == member {
			x.orphan = min(x.orphan, g.now)
		}
	}
}

// goOn lets a frozen member go on in the middle of its work, with the partitions that it still has. An answer
// brings all that has come to a partition meanwhile, so that it works on one after the other.
func (g *readers) goOn(member int32) {
	m := &g.members[member]
	stood := g.now.Sub(m.asleep.since)
	m.begun, m.until, g.apart = m.begun.Add(stood), m.until.Add(stood), true
	var waiting []layer
	for p := range g.parts {
		x := &g.parts[p]
		if x.owner != member || x.since != sim.Never {
			continue
		}
		x.misses = 0
		g.seen.resumed(x, g.now)
		share := g.shareOf(int32(p), m)
		for _, l := range m.queue.layers[m.queue.head:] {
			if l.partition == every {
				l.partition, l.amount = int32(p), l.amount*share
				waiting = append(waiting, l)
			}
		}
	}
	if len(waiting) > 0 {
		waiting = append(waiting, slices.DeleteFunc(m.queue.layers[m.queue.head:], func(l layer) bool { return l.partition == every })...)
		m.queue.restore(waiting)
	}
	g.crew.Thaw(member, g.readsOn(member))
}

// readsOn is how long a member that wakes works on records of others. Who waited for records gets an answer
// before its client hears that the group has gone on without it, and a Java client acts on that between polls only.
func (g *readers) readsOn(member int32) time.Duration {
	m, owned := &g.members[member], g.crew.Owned(member)
	if !m.asleep.waiting || len(owned) == 0 || g.parts[owned[0]].owner == member {
		return 0
	}
	x := &g.parts[owned[0]]
	come, size := 0.0, 1.0
	for k := range g.streams {
		if s := &g.streams[k]; s.topic == x.topic {
			come, size = come+s.share(x.number)*s.records(m.asleep.since, g.now), max(size, float64(s.size))
		}
	}
	come = min(come, float64(g.spec.Config.PartitionFetchMax)/size, g.pollLimit())
	g.seen.again[x.topic] += come
	return time.Duration(come * g.effort(m) * float64(time.Second))
}

// idle is the chance that a member of a group is waiting when it is frozen; 0 where that is without effect.
func (d *day) idle(group int) (float64, error) {
	g := &d.spec.Groups[group]
	i := slices.IndexFunc(d.spec.Faults, func(f scenario.Fault) bool {
		hits := f.Target.Kind == scenario.TargetClients || f.Target.Kind == scenario.TargetMember && f.Target.Group == group
		return f.Kind == scenario.ConsumerPause && hits && f.Duration > g.Config.SessionTimeout
	})
	if i < 0 || g.Client != scenario.Java {
		return 0, nil
	}
	topic := g.Topics[0]
	return d.market.Idle(d.ctx, topic, group, d.rateOf(topic, sim.Time(d.spec.Faults[i].At)), d.highest(topic))
}
