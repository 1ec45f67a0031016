package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// leastCheck is between two rounds of a broker through its logs: more often they cost, and change nothing for anybody.
const leastCheck = 100 * time.Millisecond

// scheduleRetention plans a broker's next look at old segments
// (log.retention.check.interval.ms), if any topic has a limit.
func (s *servers) scheduleRetention(now sim.Time, b nodeID) {
	for t := range s.topicConfig {
		if c := &s.topicConfig[t]; c.RetentionTime != scenario.Forever || c.RetentionBytes != scenario.Unbounded {
			at := now
			if s.engine.Now() == now {
				at = now.Add(max(s.plan.cluster.Config.RetentionCheckInterval, leastCheck))
			}
			s.engine.Schedule(at, evRetention, b, int64(s.net.processes[b].inc))
			return
		}
	}
}

// onRetention deletes the segments of a broker's logs that are too old or too
// much (LogManager.cleanupLogs, UnifiedLog.deleteOldSegments). Followers do so by
// themselves, and by their leader's log start.
func (s *servers) onRetention(now sim.Time, b nodeID) {
	for _, r := range s.cluster.hosts[b] {
		rep := &s.cluster.replicas[r]
		topic := s.plan.partitions[rep.partition].topic
		if !s.plan.topics[topic].internal {
			s.retain(now, rep, &s.topicConfig[topic])
			rep.log.files.deleteObsolete(now, s.topicConfig[topic].FileDeleteDelay, int64(s.net.processes[b].inc))
		}
	}
	s.scheduleRetention(now, b)
}

// retain removes whole segments from the front of a log that lie below the high
// watermark; the active one too, whose place a new one takes, so that a topic that has
// been silent for longer than its retention time is left empty
// (UnifiedLog.deletableSegments, deleteSegments). retention.bytes spares it unless it is
// 0: what would be left must still be as large.
func (s *servers) retain(now sim.Time, rep *replica, config *scenario.TopicConfig) {
	goes := func(bytes int64, newest sim.Time) bool {
		old := config.RetentionTime != scenario.Forever && now.Sub(newest) > config.RetentionTime
		large := config.RetentionBytes != scenario.Unbounded && rep.log.bytes-bytes >= config.RetentionBytes
		return old || large
	}
	// Where the first batch stays its segment does, and need not be measured.
	for len(rep.log.entries) > 0 && goes(0, s.madeAt(&s.cluster.batches[rep.log.entries[0].batch])) {
		n, bytes, newest := s.firstSegment(rep, config)
		if n == 0 || !goes(bytes, newest) {
			return
		}
		s.retire(rep, n, bytes)
	}
}

// retire deletes the first n batches of a log. A follower may do so before its
// leader, and lead soon after. Their files stay on the disk until deleteObsolete.
func (s *servers) retire(rep *replica, n int, bytes int64) {
	for _, e := range rep.log.entries[:n] {
		s.cluster.batches[e.batch].retired = true
	}
	start := rep.log.start
	rep.log.removeFront(n, bytes)
	rep.log.files.obsolete += bytes
	s.tellRemoval(rep, start)
}

// raiseStart lets a follower's log begin where its leader's does
// (ReplicaFetcherThread.processPartitionData, maybeIncrementLogStartOffset).
func (s *servers) raiseStart(rep *replica, start kafka.Offset) {
	n, bytes := 0, int64(0)
	for n < len(rep.log.entries) && rep.log.next(rep.log.first+int64(n)) <= start {
		bytes += int64(s.cluster.batches[rep.log.entries[n].batch].bytes)
		n++
	}
	s.retire(rep, n, bytes)
}

// firstSegment measures the oldest segment of a log: its batches, its bytes and
// its newest record; no batches if the log is empty or the segment ends above the high
// watermark. A segment ends when the next batch would exceed segment.bytes, or when its
// first batch is segment.ms old, and the active one with the log.
func (s *servers) firstSegment(rep *replica, config *scenario.TopicConfig) (n int, bytes int64, newest sim.Time) {
	var began sim.Time
	for i, e := range rep.log.entries {
		b := &s.cluster.batches[e.batch]
		if e.base > rep.hw {
			return 0, 0, 0
		}
		made := s.madeAt(b)
		if i == 0 {
			began = made
		}
		if i > 0 && ends(config, bytes, began, b, made) {
			return i, bytes, newest
		}
		bytes += int64(b.bytes)
		newest = max(newest, made)
	}
	if rep.log.end > rep.hw {
		return 0, 0, 0
	}
	return len(rep.log.entries), bytes, newest
}

// madeAt is when the newest record of a batch was made; those of commits do not tell.
func (s *servers) madeAt(b *batchState) sim.Time {
	if b.last < 0 {
		return 0
	}
	return s.cluster.records[b.last].at
}

// ends says whether a segment of bytes that began at began ends before a batch whose
// newest record was made at made (LogSegment.shouldRoll).
func ends(config *scenario.TopicConfig, bytes int64, began sim.Time, next *batchState, made sim.Time) bool {
	return bytes+int64(next.bytes) > int64(config.SegmentBytes) ||
		config.SegmentTime != scenario.Forever && made.Sub(began) > config.SegmentTime
}

// rollIfDue begins another segment where a batch does not go into the active one. The old
// one is flushed, by a thread that no append waits for (UnifiedLog.roll,
// flushUptoOffsetExclusive).
func (s *servers) rollIfDue(now sim.Time, rep *replica, next *batchState) {
	log := &rep.log
	made := s.madeAt(next)
	if log.segment > 0 {
		if !ends(&s.topicConfig[s.plan.partitions[rep.partition].topic], log.segment, log.began, next, made) {
			return
		}
		s.flush(now, rep)
	}
	log.segment, log.began = 0, made
}

// flush syncs what a log has taken since its last flush, and returns when that is done.
// What the kernel has written back meanwhile costs nothing more. Bytes count as synced
// when the flush begins: where an append waits for it, its records are acknowledged at
// its end.
func (s *servers) flush(at sim.Time, rep *replica) sim.Time {
	log := &rep.log
	synced := int64(s.net.machines.host.SyncedUpTo(at, int(rep.broker)))
	bytes := int64(0)
	for i := len(log.entries) - 1; i >= 0 && log.entries[i].base >= log.flushed && log.entries[i].disk > synced; i-- {
		bytes += int64(s.cluster.batches[log.entries[i].batch].bytes)
	}
	log.flushed = log.end
	log.flushedAt = s.net.machines.Fsync(int(rep.broker), at, bytes)
	return log.flushedAt
}
