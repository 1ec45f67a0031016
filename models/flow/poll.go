package flow

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// advanceMember simulates a lagging member until next, and returns the number of records that
// arrived for it. Records that arrive during a time slice are available at its start. A member that
// clears its backlog by the end of a slice has caught up and processes the remaining records as
// they arrive.
func (g *consumerGroup) advanceMember(i int32, next sim.Time, slice time.Duration) (arrived float64) {
	m, c := &g.members[i], &g.membership.Members[i]
	rate, arrivedUntil := g.arrivalsFor(m)/float64(next.Sub(g.now)), g.now
	addArrivals := func(until sim.Time) {
		amount := rate * float64(until.Sub(arrivedUntil))
		m.queue.add(recordRange{count: amount, from: arrivedUntil, to: until, partition: allPartitions})
		arrived, arrivedUntil = arrived+amount, until
	}
	if !c.Up || c.Paused || m.pollRecords > 0 && m.pollEnd > next {
		addArrivals(next)
		return arrived
	}
	for at := g.now; at < next; {
		if at >= arrivedUntil {
			if at == arrivedUntil && at > g.now && m.pollRecords == 0 && m.queuedRecords() <= epsilon {
				return arrived
			}
			addArrivals(min(next, at.Add(slice-at.Sub(g.now)%slice)))
		}
		if m.pollRecords == 0 && (c.Leaving || !g.startPoll(m, at, g.pollsToCombine(m, next.Sub(at)))) {
			at = arrivedUntil
			continue
		}
		if m.pollEnd > next {
			break
		}
		at = m.pollEnd
		g.finishPoll(m)
	}
	if arrivedUntil < next {
		addArrivals(next)
	}
	throttle := m.throttleSeconds
	m.throttleSeconds = 0 // throttling happens inside poll, where the member still responds to its group
	work := time.Duration(min(g.maxPollRecords(), m.queuedRecords()) / g.maxThroughput(m) * float64(time.Second))
	if len(g.cost.serviceLatencies) > 1 { // service outages are temporary, so account for their end
		work = g.processingTime(m, next, min(g.maxPollRecords(), m.queuedRecords()))
	}
	m.throttleSeconds = throttle
	if work < shortestStep {
		work = 0
	}
	g.membership.SetPollTime(i, work)
	return arrived
}

// minPollsToCombine is the number of polls from which they are simulated as one, even if they
// alternate between the backlogs of individual partitions.
const minPollsToCombine = 8

// pollsToCombine returns how many polls to simulate as one. This is about the number that the
// member completes in the time left if the polls are similar or numerous, and 1 otherwise.
func (g *consumerGroup) pollsToCombine(m *consumer, left time.Duration) float64 {
	n := math.Floor(min(g.maxThroughput(m)*left.Seconds(), m.queuedRecords()) / g.maxPollRecords())
	switch {
	case n >= 2 && m.hasUniformBacklog():
		return n
	case n >= minPollsToCombine:
		return n - 2
	}
	return 1
}

// hasUniformBacklog reports whether the member's backlog is spread over all of its partitions, with
// no separate backlog for any one partition.
func (m *consumer) hasUniformBacklog() bool {
	return isUniform(m.pollRanges) && isUniform(m.buffer.ranges[m.buffer.head:]) && isUniform(m.queue.ranges[m.queue.head:])
}

// queuedRecords returns the number of records that wait for the member, excluding its current poll.
func (m *consumer) queuedRecords() float64 { return m.queue.total + m.buffer.total }

// unprocessedRecords returns the number of records that wait for the member, including its current
// poll.
func (m *consumer) unprocessedRecords() float64 { return m.queuedRecords() + m.pollRecords }

// startPoll gives a member the records in its client's buffer and reports whether there were any.
// It also refills the buffer, because both the Java and the franz-go client fetch again as soon as
// the application has taken a broker's records.
func (g *consumerGroup) startPoll(m *consumer, at sim.Time, polls float64) bool {
	limit := polls * g.maxPollRecords()
	if m.buffer.total <= epsilon {
		if m.queue.total <= epsilon {
			return false
		}
		// The first fetch response ends the wait and is processed immediately.
		others := m.queue.keepFirstPartition()
		if p := m.queue.ranges[0].partition; p != allPartitions {
			g.partitions[p].fetchesToSkip = 0
		}
		g.refillBuffer(m, at, 0)
		for _, l := range others {
			m.queue.append(l)
		}
	}
	if polls > 1 && m.buffer.total < limit {
		g.refillBuffer(m, at, limit-m.buffer.total)
	}
	m.pollRanges = m.buffer.take(limit, m.pollRanges[:0])
	for k := range m.pollRanges {
		m.pollRecords += m.pollRanges[k].count
	}
	if m.buffer.total <= epsilon {
		g.refillBuffer(m, at, 0)
	}
	m.pollStart = at
	m.pollEnd = at.Add(g.processingTime(m, at, m.pollRecords) + time.Duration(polls)*g.commitLatency())
	g.metrics.recordPoll(g, m, at)
	return true
}

// maxSkippedFetches is the maximum number of fetches that omit a partition after it becomes
// readable again. A client does not fetch from a broker while it buffers data for one of that
// broker's partitions (kafka.md H), and a fetch that was already pending completes first. The batch
// model shows zero, one or two skipped fetches about equally often.
const maxSkippedFetches = 2

// includeInFetch reports whether the next fetch includes a partition. If not, it counts the fetch
// as skipped.
func (g *consumerGroup) includeInFetch(p int32) bool {
	x := &g.partitions[p]
	if x.fetchesToSkip == 0 {
		return true
	}
	x.fetchesToSkip--
	return false
}

// refillBuffer fetches up to max.partition.fetch.bytes from each partition, or more if that is
// needed to get the given number of records.
func (g *consumerGroup) refillBuffer(m *consumer, at sim.Time, records float64) {
	partitions := 0.0
	for k := range g.streams {
		partitions += m.weights[k] * float64(g.streams[k].partitions)
	}
	partitions = max(1, partitions)
	m.queue.fetch(max(1, float64(g.spec.Config.PartitionFetchMax)/g.recordBytes, records/partitions), partitions, &m.buffer, g.includeInFetch)
	for _, l := range m.buffer.ranges[m.buffer.head:] {
		if l.partition == allPartitions {
			continue
		}
		g.metrics.recordResume(&g.partitions[l.partition], at)
	}
}

// finishPoll completes the member's current poll and commits if a commit is due.
func (g *consumerGroup) finishPoll(m *consumer) {
	m.uncommitted += m.pollRecords
	combined := m.pollRecords > g.maxPollRecords()
	m.pollRecords, m.pollRanges = 0, m.pollRanges[:0]
	if m.pollEnd >= m.nextCommit {
		m.uncommitted = 0
		interval := g.commitInterval()
		m.nextCommit = m.nextCommit.Add((m.pollEnd.Sub(m.nextCommit)/interval + 1) * interval) //nolint:durationcheck // the quotient is a count
		if combined {                                                                          // the commit happened partway through the combined polls
			m.uncommitted = m.pollEnd.Sub(m.nextCommit.Add(-interval)).Seconds() / g.secondsPerRecord(m)
		}
	}
}
