package consumers

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A waitingRecord is a record that has a given age at a given time.
type waitingRecord struct {
	at            sim.Time
	age           time.Duration
	lockedFor     time.Duration // the last part of age, in which a stopped member of a share group has held the record
	member        int32         // whose queue holds the record; valid if partition is backlog.AllPartitions
	partition     int32
	isRedelivered bool
	isStuck       bool // the member that has locked the record hangs

	inOutbox    time.Duration // the first part of age, before the record reached the log
	outboxCause *breakdown.Cause
	relay       int // index into Spec.Producers of the outbox
}

// withTimeInOutbox adds the time that the records of a blocked partition have spent in an outbox to a result of
// oldestRecord. Members that read such records as they arrive get that time from package latency.
func (g *group) withTimeInOutbox(r waitingRecord) waitingRecord {
	if r.partition == backlog.AllPartitions || g.partitions[r.partition].blockedSince > g.now {
		return r
	}
	arrivedAt := r.at.Add(-r.age)
	for _, k := range g.relayedStreams {
		if s := &g.streams[k]; s.groupTopicIndex == g.partitions[r.partition].topicIndex {
			createdAt, cause := s.Delay().OldestAcceptedIn(timespan.Span{From: arrivedAt, To: r.at})
			if r.at.Sub(createdAt) > r.age {
				r.age = r.at.Sub(createdAt)
				r.inOutbox = arrivedAt.Sub(createdAt)
				r.outboxCause = cause
				r.relay = s.ProducerIndex
			}
		}
	}
	return r
}

// oldestRecordAge returns the age of the oldest waiting record.
func (g *group) oldestRecordAge() time.Duration { return g.oldestRecord().age }

// oldestRecord returns the oldest waiting record. It has the partition of a record only if that is blocked.
func (g *group) oldestRecord() waitingRecord { return g.oldestRecordAt(g.now, scenario.Forever) }

// oldestRecordAt is like oldestRecord for a time within the step. It stops searching at an age of at least limit.
func (g *group) oldestRecordAt(now sim.Time, limit time.Duration) waitingRecord {
	first := now
	r := waitingRecord{at: now, partition: backlog.AllPartitions}
	for _, i := range g.distinctLaggingMembers() {
		if now.Sub(first) >= limit {
			break
		}
		m := &g.members[i]
		at := min(m.brokerBacklog.OldestTimestamp(now), m.fetchBuffer.OldestTimestamp(now),
			backlog.OldestTimestamp(m.currentPollRecords, now))
		if at < first && !g.followsCutOff(at) {
			first = at
			r.member = i
		}
	}
	for _, p := range g.blockedPartitions {
		if now.Sub(first) >= limit {
			break
		}
		x := &g.partitions[p]
		// As in the batch model, processed records count only once the partition has a new owner that must repeat them.
		at := backlog.OldestTimestampAmong(x.backlog, now, x.ownerIndex != noOwner)
		if x.recordsVisibleAt <= now && !g.hasJustResumed(p) {
			at = min(at, max(x.blockedSince, x.earliestAppendTime))
		}
		if at < first {
			first = at
			r.partition = p
		}
	}
	r.age = now.Sub(first)
	if g.spec.IsShareGroup() {
		x := g.share.OldestWithLocks(r.age, r.partition)
		r.age = x.Age
		r.partition = x.Partition
		r.lockedFor = x.LockedFor
		r.isStuck = x.IsStuck
	} else if g.retries.oldestRecord.age > r.age {
		return g.retries.oldestRecord
	}
	return r
}

// identify completes a result of oldestRecord with the partition and the redelivery of its range.
func (g *group) identify(r waitingRecord) waitingRecord {
	createdAt := r.at.Add(r.inOutbox - r.age)
	find := func(ranges []backlog.Range) bool {
		for k := range ranges {
			if l := &ranges[k]; l.From == createdAt && l.Count > backlog.Epsilon {
				r.partition = l.Partition
				r.isRedelivered = l.Redelivered
				return true
			}
		}
		return false
	}
	if r.partition != backlog.AllPartitions {
		find(g.partitions[r.partition].backlog)
	} else if r.age > 0 {
		m := &g.members[r.member]
		_ = find(m.currentPollRecords) || find(m.fetchBuffer.Ranges()) || find(m.brokerBacklog.Ranges())
	}
	return r
}
