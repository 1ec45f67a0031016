package consumers

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// maxSeekWork keeps the simulation of seeks to a few seconds per run. It limits the product of the
// number of seeks, the group's partitions and the partitions per member.
const maxSeekWork = 20_000_000

// canSimulateSeeks reports whether a group seeks back after each failed attempt, and does so rarely
// enough to simulate each seek. Otherwise all attempts on a record form one poll.
func canSimulateSeeks(g *scenario.Group, failures float64, partitions int, run time.Duration) bool {
	f := g.Processing.Failing
	if f.Backoff != scenario.SleepBetweenPolls {
		return false
	}
	attemptTime := max(g.Processing.Time, NegligibleWait)
	s := retry.NewSchedule(f, f.Lasts, attemptTime)
	period := s.Duration.Seconds() / s.Retries
	if s.Duration == scenario.Forever {
		period = (f.Pauses[len(f.Pauses)-1] + attemptTime).Seconds()
	}
	seeks := min(failures*s.Duration.Seconds(), float64(g.MaxMembers())*run.Seconds()) / period
	return seeks*float64(partitions)*max(1, float64(partitions)/float64(max(1, g.Members))) <= maxSeekWork
}

// seekToFailedRecord ends a Spring consumer's backoff. The consumer seeks back to the failed record
// and fetches again (SeekUtils.doSeeks in Spring Kafka, seekToBlockedRecords in models/batch). It
// gets its backlog partition by partition, so other partitions can overtake the failed record, and
// their own failures postpone its retry.
func (b *blockingRetries) seekToFailedRecord(g *group, member int32) {
	m := &g.members[member]
	q := b.sleepQueueOf(g, member)
	if q == nil || !q.sleep.seeksBack || len(m.currentPollRecords) == 0 {
		return
	}
	if p := b.assignFailedRecord(g, member, backlog.AllPartitions); p != backlog.AllPartitions {
		b.failedRecords[p] = q.sleep.record
	}
	waiting := b.inFetchOrder(g, member,
		slices.Concat(m.currentPollRecords, m.fetchBuffer.Ranges(), m.brokerBacklog.Ranges()))
	m.currentPollRecords = m.currentPollRecords[:0]
	m.pollRecordCount = 0
	m.fetchBuffer.Clear()
	m.brokerBacklog.Clear()
	for _, l := range waiting {
		m.brokerBacklog.Add(l)
	}
}

// inFetchOrder returns a member's backlog divided by partition, in the order in which the member
// receives it after a seek. The brokers respond in a random order. A partition that had caught up
// comes later than those with a backlog of their own, because its pending fetch has returned with
// the first new record, and the next fetch waits until that record is polled.
func (b *blockingRetries) inFetchOrder(g *group, member int32, waiting []backlog.Range) (ordered []backlog.Range) {
	ranks := map[int32]float64{}
	rank := func(ranges []backlog.Range, offset float64) {
		for _, l := range ranges {
			if _, found := ranks[l.Partition]; !found {
				ranks[l.Partition] = offset + g.failing.random.Float64()
			}
		}
	}
	for _, l := range waiting {
		ordered = g.appendByPartition(ordered, member, l)
	}
	rank(waiting, 0)
	rank(ordered, 1)
	slices.SortStableFunc(ordered, func(x, y backlog.Range) int {
		return cmp.Compare(ranks[x.Partition], ranks[y.Partition])
	})
	return ordered
}

// appendByPartition appends a range of a member's backlog to out. It divides a range that covers all
// partitions among those that the member can read.
func (g *group) appendByPartition(out []backlog.Range, member int32, l backlog.Range) []backlog.Range {
	if l.Partition != backlog.AllPartitions {
		return append(out, l)
	}
	total := l.Count
	for p := range g.partitions {
		if x := &g.partitions[p]; x.ownerIndex == member && x.blockedSince == sim.Never {
			part := l
			part.Partition = int32(p)
			part.Count = min(l.Count, total*g.partitionFractionOfMember(int32(p), &g.members[member]))
			out = append(out, part)
			l.Count -= part.Count
		}
	}
	if l.Count > backlog.Epsilon { // The member has no readable partition.
		out = append(out, l)
	}
	return out
}
