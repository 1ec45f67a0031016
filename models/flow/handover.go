package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// takeMoves carries out what the group has decided: who gives up which partition, and who
// gets it.
func (g *readers) takeMoves() {
	for k := range g.crew.Moves {
		v := &g.crew.Moves[k]
		x := &g.parts[v.Partition]
		if v.Owns && x.owner != noOwner && g.crew.Members[x.owner].Frozen { // who has not heard of it
			g.abandon(&rebalance.Move{At: v.At, Partition: v.Partition, Member: x.owner, Commit: sim.Never})
		}
		switch {
		case v.Owns && x.owner == noOwner:
			x.owner = v.Member
			// It asks for the committed offset, then for records: two ways there and back.
			g.restore(v.Partition, v.Member, v.At.Add(4*g.link))
		case !v.Owns && x.owner == v.Member:
			g.abandon(v)
		}
	}
	g.crew.Moves = g.crew.Moves[:0]
}

// abandon takes a partition from its owner. What that had processed and not committed is
// read again.
func (g *readers) abandon(v *rebalance.Move) {
	x, m := &g.parts[v.Partition], &g.members[v.Member]
	if x.since == sim.Never { // it was read until now
		g.apart = true
		share := g.shareOf(v.Partition, m)
		done, since := g.uncommitted(m, v)
		if again := done * share; again > smallest {
			x.left = append(x.left, layer{amount: again, from: since, to: v.At, partition: v.Partition, again: true})
		}
		m.done = done * (1 - share)
		x.left = g.handBack(v, m, share, x.left)
		x.left = m.buffer.withdraw(v.Partition, share, x.left)
		x.left = m.queue.withdraw(v.Partition, share, x.left)
		g.weigh(v.Partition, v.Member, -1)
		x.since = g.now
		g.shut = append(g.shut, v.Partition)
	}
	x.owner, x.orphan = noOwner, min(x.orphan, v.At)
}

// handBack appends what of a partition is in its owner's hands and has to be read again. A
// Java member that lives gives partitions up between polls only, so that it has nothing in
// hand (ConsumerCoordinator.onJoinPrepare, in poll); one of franz-go, or one that was
// frozen, goes on with it. Of one that died the rest was never begun.
func (g *readers) handBack(v *rebalance.Move, m *reader, share float64, left []layer) []layer {
	lives := g.crew.Members[v.Member].Up
	done := 1.0
	if !lives && m.until > m.begun {
		done = min(1, v.At.Sub(m.begun).Seconds()/m.until.Sub(m.begun).Seconds())
	}
	passed := g.spec.Commit == scenario.CommitBeforeProcessing || lives && v.Commit != sim.Never && g.spec.Client == scenario.Java
	passed = passed && (g.state == nil || lives && g.spec.HasWarmups())
	for i := range m.hand {
		l := &m.hand[i]
		part := *l
		switch l.partition {
		case every:
			part.amount *= share
		case v.Partition:
		default:
			continue
		}
		l.amount -= part.amount
		part.partition = v.Partition
		if passed {
			part.amount *= 1 - done
			if !lives {
				g.end(&part, m, anyTopic, passOver)
			}
			continue
		}
		if twice := part; done > 0 {
			twice.amount *= done
			twice.again = true
			left = append(left, twice)
		}
		if part.amount *= 1 - done; part.amount > 0 {
			left = append(left, part)
		}
	}
	return left
}

// shareOf is the part of a member's records that are of one of its partitions.
func (g *readers) shareOf(p int32, m *reader) float64 {
	x := &g.parts[p]
	part, whole := 0.0, 0.0
	for k := range g.streams {
		s := &g.streams[k]
		rate := max(s.rate(g.now), smallest) // when the load is over the last shares still hold
		whole += m.weights[k] * rate
		if s.topic == x.topic {
			part += s.share(x.number) * rate
		}
	}
	if whole == 0 {
		return 0
	}
	return min(part/whole, 1)
}

// uncommitted is what a member that gives up a partition has processed since its last
// commit, beside the poll in hand, and when that was. A cooperative Java member commits
// before it joins again, and goes on with its partitions until it hears which it keeps;
// commits are refused meanwhile.
func (g *readers) uncommitted(m *reader, v *rebalance.Move) (done float64, since sim.Time) {
	since = m.lastCommit(g, v.At)
	switch {
	case v.Commit != sim.Never && g.spec.HasWarmups(): // Kafka Streams commits a task when it revokes it
		return 0, v.At
	case g.state != nil && m.busy: // a checkpoint counts, and no commit
		return m.done, since
	case g.state != nil:
	case v.Commit != sim.Never && m.busy:
		if m.commit != v.Commit {
			m.commit, m.done = v.Commit, v.At.Sub(v.Commit).Seconds()/g.effort(m)
		}
		return m.done, v.Commit
	case v.Commit != sim.Never:
		return g.between(m, v.Commit, v.At), v.Commit
	case g.spec.Commit != scenario.CommitAfterProcessing:
		return 0, since // each poll is committed by itself
	case m.busy:
		return m.done, since
	}
	return g.between(m, since, v.At), since
}

// lastCommit is when a member that reads what comes has committed last.
func (m *reader) lastCommit(g *readers, at sim.Time) sim.Time {
	interval := g.commitInterval()
	passed := at.Sub(m.phase) % interval
	if passed < 0 {
		passed += interval
	}
	return at.Add(-passed)
}

// withhold keeps a partition's records from its reader. Each reader finds the new leader
// by itself, so that members differ in when they read again, and a member's partitions do
// not.
func (g *readers) withhold(t *trouble) {
	x := &g.parts[t.partition]
	if t.fails && x.owner != noOwner {
		for p := range g.parts {
			if g.parts[p].owner == x.owner {
				g.withhold(&trouble{partition: int32(p), ready: t.ready})
			}
		}
		return
	}
	hidden := t.hidden
	if t.copies {
		x.arrived = max(x.hidden, hidden)
	}
	if x.owner != noOwner && len(t.ready) > 0 {
		back := t.ready[(int(x.owner)+t.draw)%len(t.ready)]
		if x.ready = max(x.ready, back.at); back.visible > 0 {
			hidden = back.visible
		}
	}
	x.hidden = max(x.hidden, hidden)
	if x.since == sim.Never {
		g.weigh(t.partition, x.owner, -1)
		x.since = g.now
		g.shut = append(g.shut, t.partition)
	}
	if t.unread > 0 {
		x.left = append(x.left, layer{amount: t.unread, from: g.now, to: g.now, partition: t.partition})
		x.usual += t.unread
	}
	if t.lost > x.since {
		if n := g.waits(t.partition, g.now); n > smallest {
			x.left = append(x.left, layer{amount: n, from: x.since, to: g.now, partition: t.partition})
		}
		g.noteExpired(x, span{max(x.since, g.now), max(t.lost, g.now)})
		x.since = t.lost
	}
}

// reopen lets members read the partitions that they can read again. What has come
// meanwhile they get at once.
func (g *readers) reopen() {
	before := len(g.shut)
	defer func() {
		if g.opened = len(g.shut) < before; g.opened {
			g.seen.released(g)
		}
	}()
	g.shut = slices.DeleteFunc(g.shut, func(p int32) bool {
		x := &g.parts[p]
		if !g.opens(p, g.now) {
			return false
		}
		if x.jumps { // it goes on behind all that is there
			for k := range x.left {
				g.end(&x.left[k], nil, x.topic, passOver)
			}
			g.end(&layer{amount: g.waits(p, g.now), from: x.since, to: g.now, partition: p}, nil, x.topic, passOver)
			x.jumps, x.left, x.since = false, x.left[:0], g.now
		}
		g.engage(x.owner)
		g.apart = true
		m := &g.members[x.owner]
		for _, l := range x.left {
			m.queue.add(l)
		}
		came := g.waits(p, g.now)
		if len(x.left) == 0 && came <= smallest {
			g.seen.resumed(x, g.now)
		}
		x.left, x.usual = x.left[:0], 0
		m.queue.add(layer{amount: came, from: max(x.since, x.arrived), to: g.now, partition: p})
		x.since, x.misses = sim.Never, g.draws.IntN(mostMisses+1)
		g.weigh(p, x.owner, 1)
		return true
	})
}

// opens reports whether a partition that nobody reads has a reader by then.
func (g *readers) opens(p int32, now sim.Time) bool {
	x := &g.parts[p]
	return x.owner != noOwner && max(x.ready, x.hidden) <= now
}

// waits is how many records have come to a partition since nobody reads it.
func (g *readers) waits(p int32, now sim.Time) float64 {
	x := &g.parts[p]
	if now <= x.since { // none that will stay has come yet
		return 0
	}
	if x.since != g.closed.from || now != g.closed.to { // many are closed at a time
		g.closed = span{x.since, now}
		for k := range g.streams {
			g.missed[k] = g.streams[k].records(x.since, now)
		}
	}
	sum := 0.0
	for k := range g.streams {
		if s := &g.streams[k]; s.topic == x.topic {
			sum += s.share(x.number) * g.missed[k]
		}
	}
	return sum
}

// unread is how many records a partition that nobody reads has for its next reader.
func (g *readers) unread(p int32, now sim.Time) float64 {
	sum := g.waits(p, now)
	for _, l := range g.parts[p].left {
		sum += l.amount
	}
	return sum
}

// behind is how many records the group has not processed: all, and those of them that somebody
// can see. Who waits for records gets them as they come: they do not wait for him.
func (g *readers) behind(now sim.Time) (all, visible float64) {
	for _, i := range g.busy {
		all += g.members[i].unread()
	}
	visible = all
	for _, p := range g.shut {
		n := max(0, g.unread(p, now)-g.parts[p].usual)
		if all += n; g.parts[p].hidden > now || g.opens(p, now) {
			n -= g.waits(p, now)
		}
		visible += n
	}
	return all, visible
}
