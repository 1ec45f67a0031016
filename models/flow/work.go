package flow

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// work lets a busy member go on until next, and returns how much it got. What comes within a
// moment is there at its beginning; who has worked it all off by its end has caught up, and
// gets the rest as it comes.
func (g *readers) work(i int32, next sim.Time, moment time.Duration) (got float64) {
	m, c := &g.members[i], &g.crew.Members[i]
	rate, come := g.arrives(m)/float64(next.Sub(g.now)), g.now
	comes := func(until sim.Time) {
		amount := rate * float64(until.Sub(come))
		m.queue.add(layer{amount: amount, from: come, to: until, partition: every})
		got, come = got+amount, until
	}
	if !c.Up || c.Frozen || m.held > 0 && m.until > next {
		comes(next)
		return got
	}
	for at := g.now; at < next; {
		if at >= come {
			if at == come && at > g.now && m.held == 0 && m.waits() <= smallest {
				return got
			}
			comes(min(next, at.Add(moment-at.Sub(g.now)%moment)))
		}
		if m.held == 0 && (c.Leaves || !g.poll(m, at, g.polls(m, next.Sub(at)))) {
			at = come
			continue
		}
		if m.until > next {
			break
		}
		at = m.until
		g.finish(m)
	}
	if come < next {
		comes(next)
	}
	throttle := m.throttle
	m.throttle = 0 // who waits for its quota does so in poll, and answers its group
	work := time.Duration(min(g.pollLimit(), m.waits()) / g.capacity(m) * float64(time.Second))
	if len(g.pace.called) > 1 { // services that are down are so for a time
		work = g.takes(m, next, min(g.pollLimit(), m.waits()))
	}
	m.throttle = throttle
	if work < shortest {
		work = 0
	}
	g.crew.Occupy(i, work)
	return got
}

// manyPolls is from how many polls on a member's work on them is one step, though they bring
// backlogs of single partitions, which take turns.
const manyPolls = 8

// polls is how many polls a member is to work on at once for so long: as many as it ends, where
// they hardly differ.
func (g *readers) polls(m *reader, left time.Duration) float64 {
	n := math.Floor(min(g.capacity(m)*left.Seconds(), m.waits()) / g.pollLimit())
	switch {
	case n >= 2 && m.plain():
		return n
	case n >= manyPolls:
		return n - 2
	}
	return 1
}

// plain reports whether a member has no backlog of a single partition.
func (m *reader) plain() bool {
	return plain(m.hand) && plain(m.buffer.layers[m.buffer.head:]) && plain(m.queue.layers[m.queue.head:])
}

// waits is how many records wait for a member that it does not work on yet.
func (m *reader) waits() float64 { return m.queue.total + m.buffer.total }

// unread is how many records a member has not processed.
func (m *reader) unread() float64 { return m.waits() + m.held }

// poll hands a member what its client has, and lets that fetch again: both clients ask a
// broker for more as soon as the application has taken what they had of it. It reports
// whether there was anything.
func (g *readers) poll(m *reader, at sim.Time, polls float64) bool {
	limit := polls * g.pollLimit()
	if m.buffer.total <= smallest {
		if m.queue.total <= smallest {
			return false
		}
		// The first answer ends the wait, and is worked on at once.
		others := m.queue.front()
		if p := m.queue.layers[0].partition; p != every {
			g.parts[p].misses = 0
		}
		g.refill(m, at, 0)
		for _, l := range others {
			m.queue.append(l)
		}
	}
	if polls > 1 && m.buffer.total < limit {
		g.refill(m, at, limit-m.buffer.total)
	}
	m.hand = m.buffer.take(limit, m.hand[:0])
	for k := range m.hand {
		m.held += m.hand[k].amount
	}
	if m.buffer.total <= smallest {
		g.refill(m, at, 0)
	}
	m.begun = at
	m.until = at.Add(g.takes(m, at, m.held) + time.Duration(polls)*g.commit())
	g.seen.processing(g, m, at)
	return true
}

// mostMisses is how many fetches may go by before a partition that can be read again is
// asked for: a client asks no broker while it holds data of one of its partitions
// (kafka.md H), and what the broker had in hand when it could be read again comes first.
// Seen in the truth model: none, one or two, about as often.
const mostMisses = 2

// asked reports whether the next fetch asks for a partition.
func (g *readers) asked(p int32) bool {
	x := &g.parts[p]
	if x.misses == 0 {
		return true
	}
	x.misses--
	return false
}

// refill fetches up to max.partition.fetch.bytes of each partition, as often as it takes for so
// many records.
func (g *readers) refill(m *reader, at sim.Time, records float64) {
	partitions := 0.0
	for k := range g.streams {
		partitions += m.weights[k] * float64(g.streams[k].partitions)
	}
	partitions = max(1, partitions)
	m.queue.fetch(max(1, float64(g.spec.Config.PartitionFetchMax)/g.size, records/partitions), partitions, &m.buffer, g.asked)
	for _, l := range m.buffer.layers[m.buffer.head:] {
		if l.partition == every {
			continue
		}
		g.seen.resumed(&g.parts[l.partition], at)
	}
}

// finish ends the work on a poll.
func (g *readers) finish(m *reader) {
	m.done += m.held
	many := m.held > g.pollLimit()
	m.held, m.hand = 0, m.hand[:0]
	if m.until >= m.commitAt {
		m.done = 0
		interval := g.commitInterval()
		m.commitAt = m.commitAt.Add((m.until.Sub(m.commitAt)/interval + 1) * interval) //nolint:durationcheck // the quotient is a count
		if many {                                                                      // it committed on the way, and has gone on
			m.done = m.until.Sub(m.commitAt.Add(-interval)).Seconds() / g.effort(m)
		}
	}
}
