package consumers

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A retentionTracker tracks how far retention has advanced the start of a topic's logs while a
// consumer group lags. All partitions are treated as having the mean size, even if keys make their
// sizes differ.
type retentionTracker struct {
	config         *scenario.TopicConfig
	earlierConfigs []incidents.EarlierConfig // the topic's settings before each config change so far
	checkInterval  time.Duration             // value of the broker setting log.retention.check.interval.ms
	checkPhase     sim.Time                  // time since the last retention check when the run starts
	deletedBefore  sim.Time                  // creation time before which retention has deleted all records
	priorRate      float64                   // bytes/s that a partition received before the run; 0 if the logs start empty
}

// newRetentionTrackers returns a retention tracker for each of the group's topics. Each tracker
// starts at a random point of the check interval, because brokers schedule retention checks from
// their own start time.
func (g *Group) newRetentionTrackers(spec *scenario.Spec, seed uint64) []retentionTracker {
	logs := make([]retentionTracker, 0, len(g.Spec.Topics))
	checks := spec.Clusters[g.Spec.Cluster].Config.RetentionCheckInterval
	for _, t := range g.Spec.Topics {
		random := rng.New(seed, "topic/"+spec.Topics[t].Name, "looks at old segments")
		l := retentionTracker{
			config: &spec.Topics[t].Config, checkInterval: checks, checkPhase: sim.Time(random.UniformDuration(0, checks)),
		}
		if age := spec.InitialLogAge(t); age > 0 {
			l.priorRate = spec.PartitionWriteRatesByTopic(0)[t]
			if l.priorRate > 0 { // The run starts at a random point of the active segment. The group has read all older ones.
				segmentSeconds := 2 * spec.Topics[t].MeanActiveSegmentBytes(l.priorRate, age) / l.priorRate
				l.deletedBefore = -sim.Time(timespan.Scale(time.Second, segmentSeconds*random.Float64()))
			}
		}
		logs = append(logs, l)
	}
	return logs
}

// nextRetentionCheck returns the time of the brokers' next retention check.
func (t *retentionTracker) nextRetentionCheck(now sim.Time) sim.Time {
	return now.Add(t.checkInterval - (now+t.checkPhase).Sub(0)%t.checkInterval)
}

// applyRetention deletes old segments that the group has not read, if a retention check falls
// between the two times (UnifiedLog.deleteOldSegments).
func (g *Group) applyRetention(from, to sim.Time) {
	for topic := range g.retentionByTopic {
		l := &g.retentionByTopic[topic]
		if (from+l.checkPhase)/sim.Time(l.checkInterval) == (to+l.checkPhase)/sim.Time(l.checkInterval) {
			continue
		}
		oldest := g.Now.Add(-g.oldestRecordAge())
		if oldest >= to { // Skip the retention check, because the group has no unread records.
			continue
		}
		g.deleteOldSegments(topic, to)
		if l.deletedBefore > oldest {
			g.deleteUnreadRecordsBefore(topic, l.deletedBefore)
		}
	}
}

// deleteOldSegments advances the start of a topic's logs as a retention check at the given time does.
func (g *Group) deleteOldSegments(topic int, at sim.Time) {
	for l := &g.retentionByTopic[topic]; l.deletedBefore < at; {
		end := g.segmentEnd(topic, l.deletedBefore, at)
		overSizeLimit := l.config.RetentionBytes != scenario.Unbounded &&
			g.retainedBytesSince(topic, end, at) >= float64(l.config.RetentionBytes)
		if !overSizeLimit && !g.isSegmentExpired(topic, l.deletedBefore, end, at) || g.RemoteReads.awaitsUpload(g, topic, end, at) {
			return
		}
		l.deletedBefore = end
	}
}

// catchUpOnRetention applies the latest retention check to a topic's log start, which is not
// tracked while the group keeps up. It does nothing if the topic's settings have changed since.
func (g *Group) catchUpOnRetention(topic int) {
	l := &g.retentionByTopic[topic]
	check := l.nextRetentionCheck(g.Now).Add(-l.checkInterval)
	if n := len(l.earlierConfigs); n == 0 || l.earlierConfigs[n-1].Until <= check {
		g.deleteOldSegments(topic, check)
	}
}

// isSegmentExpired reports whether all records of a segment are older than retention.ms. The active
// segment expires once nothing has arrived for that long (UnifiedLog.deletableSegments), unless
// records are still waiting to be written.
func (g *Group) isSegmentExpired(topic int, start, end, now sim.Time) bool {
	limit := g.retentionByTopic[topic].config.RetentionTime
	switch {
	case limit == scenario.Forever:
		return false
	case end < now:
		return now.Sub(end) > limit
	}
	return now.Sub(start) > limit && g.meanPartitionBytes(topic, now.Add(-limit), now) < 1 &&
		!slices.ContainsFunc(g.BlockedPartitions, func(p int32) bool {
			return g.Partitions[p].TopicIndex == topic && g.Partitions[p].recordsVisibleAt > now
		})
}

// meanPartitionBytes returns the mean number of bytes written to a partition of a topic between two
// times.
func (g *Group) meanPartitionBytes(topic int, from, to sim.Time) float64 {
	sum := g.retentionByTopic[topic].priorRate * min(0, to).Sub(min(0, from)).Seconds()
	for k := range g.Streams {
		if s := &g.Streams[k]; s.GroupTopicIndex == topic {
			sum += s.Stream.RecordsBetween(max(0, from),
				max(0, to)) * float64(s.MeanRecordBytes) / float64(g.createdPartitionCountOf(s))
		}
	}
	return sum
}

// segmentRollTime returns when a segment that begins at start rolls because of its size or age
// (LogSegment.shouldRoll). It returns now for the active segment.
func (g *Group) segmentRollTime(topic int, config *scenario.TopicConfig, start, now sim.Time) sim.Time {
	latest := now
	if config.MaxSegmentTime() < now.Sub(start) {
		latest = start.Add(config.MaxSegmentTime())
	}
	if g.meanPartitionBytes(topic, start, latest) <= float64(config.SegmentBytes) {
		return latest
	}
	low, high := start, latest
	for high.Sub(low) > time.Millisecond {
		if middle := low + (high-low)/2; g.meanPartitionBytes(topic, start, middle) < float64(config.SegmentBytes) {
			low = middle
		} else {
			high = middle
		}
	}
	return high
}

// deleteUnreadRecordsBefore removes a topic's unread records that were created before start. Consumers continue
// at the new log start, except that a Java client with auto.offset.reset=latest skips to the log
// end (kafka.md B.3, position lost).
func (g *Group) deleteUnreadRecordsBefore(topic int, start sim.Time) {
	resetToLatest := !g.rules.ValidatesPositions && !g.Spec.Config.ResetEarliest
	resetToLatest = resetToLatest && g.Share == nil // A share group continues at the log start.
	g.identicalMemberSetsStale = true
	for _, i := range g.LaggingMembers {
		m := &g.Members[i]
		q := &m.brokerBacklog
		kept := q.Ranges()[:0]
		before := q.Count()
		for _, l := range q.Ranges() {
			if l = g.trimDeletedRecords(topic, start, l, m); l.Count > 0 {
				kept = append(kept, l)
			}
		}
		q.SetRanges(kept)
		if resetToLatest && q.Count() < before {
			for k := range kept {
				g.dropRecords(&kept[k], m, topic, countAsSkipped)
				kept[k].Count *= 1 - g.topicFraction(&kept[k], m, topic)
			}
			q.SetRanges(kept)
		}
	}
	for _, p := range g.BlockedPartitions {
		if g.Partitions[p].TopicIndex == topic {
			g.deleteFromBlockedPartition(p, topic, start, resetToLatest)
		}
	}
}

// deleteFromBlockedPartition removes the unread records of a blocked partition that were created
// before start.
func (g *Group) deleteFromBlockedPartition(p int32, topic int, start sim.Time, resetToLatest bool) {
	x := &g.Partitions[p]
	for k := range x.backlog {
		x.resetsToLatest = x.resetsToLatest || resetToLatest && x.backlog[k].From < start
		x.backlog[k] = g.trimDeletedRecords(topic, start, x.backlog[k], nil)
	}
	if x.BlockedSince < start {
		x.resetsToLatest = x.resetsToLatest || resetToLatest
		gone := backlog.Range{Count: g.arrivedWhileBlocked(p, start), From: x.BlockedSince, To: start, Partition: p}
		gone.Count -= g.compacted.removeSuperseded(&gone, nil, topic)
		g.dropRecords(&gone, nil, topic, countAsDeleted)
		x.BlockedSince = start
	}
}

// trimDeletedRecords counts a topic's records that were created before start as deleted, and returns the
// rest of the range.
func (g *Group) trimDeletedRecords(topic int, start sim.Time, l backlog.Range, m *Member) backlog.Range {
	if l.From >= start || l.Count <= 0 {
		return l
	}
	old, rest := l, backlog.Range{}
	if l.To > start {
		old, rest = l.Split(l.Count * float64(start.Sub(l.From)) / float64(l.To.Sub(l.From)))
	}
	part := g.topicFraction(&l, m, topic)
	if part == 0 {
		return l
	}
	superseded := g.compacted.removeSuperseded(&old, m, topic)
	old.Count = float64(old.Count*part) - superseded
	g.dropRecords(&old, m, topic, countAsDeleted)
	if part < 1 { // The range also holds records of other topics, so only reduce its count.
		l.Count -= old.Count + superseded
		return l
	}
	return rest
}

// scheduleRetentionChanges makes a group's retention trackers follow the config changes of their
// topics.
func (st *Stage) scheduleRetentionChanges(g *Group) {
	for k, t := range g.Spec.Topics {
		tracker := &g.retentionByTopic[k]
		tracker.config = &st.TopicAt(t, -1).Config
		for _, x := range st.Cluster.Topics().ChangesOf(scenario.ConfigChange, t) {
			g.scheduleAction(x.From, func() {
				g.catchUpOnRetention(k)
				tracker.earlierConfigs = append(tracker.earlierConfigs, incidents.EarlierConfig{
					Config: tracker.config, Until: g.Now,
				})
				tracker.config = &x.Spec.Topics[t].Config
			})
		}
	}
}
