package consumers

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/retention"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// topicContent is the retention.Content of one of a group's topics.
type topicContent struct {
	group *group
	topic int
}

func (c topicContent) WrittenBytes(from, to sim.Time) float64 {
	return c.group.meanPartitionBytes(c.topic, from, to)
}

func (c topicContent) RetainedBytes(from, now sim.Time) float64 {
	if l := c.group.compacted.firstLogOf(c.topic); l != nil {
		return l.SizeSince(from.Seconds(), now.Seconds())
	}
	return c.WrittenBytes(from, now)
}

func (c topicContent) HasStalledWrites(now sim.Time) bool {
	return slices.ContainsFunc(c.group.blockedPartitions, func(p int32) bool {
		x := &c.group.partitions[p]
		return x.topicIndex == c.topic && x.recordsVisibleAt > now
	})
}

func (c topicContent) AwaitsUpload(end, now sim.Time) bool {
	r := c.group.remoteReads
	return r.IsEnabled() && c.WrittenBytes(end, now) < r.UploadBacklog(c.topic, now)
}

// newRetentionLogs returns the log of each of a group's topics.
func newRetentionLogs(spec *scenario.Spec, g *group, seed uint64) []retention.Log {
	logs := make([]retention.Log, len(g.spec.Topics))
	checkInterval := spec.Clusters[g.spec.Cluster].Config.RetentionCheckInterval
	for k, t := range g.spec.Topics {
		logs[k] = retention.NewLog(spec, t, checkInterval, seed, topicContent{g, k})
	}
	return logs
}

// applyRetention deletes old segments that the group has not read, if a retention check falls
// between the two times (UnifiedLog.deleteOldSegments).
func (g *group) applyRetention(from, to sim.Time) {
	for topic := range g.retentionByTopic {
		l := &g.retentionByTopic[topic]
		if !l.HasCheckBetween(from, to) {
			continue
		}
		oldest := g.now.Add(-g.oldestRecordAge())
		if oldest >= to { // Skip the retention check, because the group has no unread records.
			continue
		}
		l.DeleteOldSegments(to)
		if l.Start() > oldest {
			g.deleteUnreadRecordsBefore(topic, l.Start())
		}
	}
}

// meanPartitionBytes returns the mean number of bytes written to a partition of a topic between two
// times.
func (g *group) meanPartitionBytes(topic int, from, to sim.Time) float64 {
	sum := g.retentionByTopic[topic].PriorRate() * min(0, to).Sub(min(0, from)).Seconds()
	for k := range g.streams {
		if s := &g.streams[k]; s.groupTopicIndex == topic {
			records := s.Stream.RecordsBetween(max(0, from), max(0, to))
			sum += records * float64(s.MeanRecordBytes) / float64(g.growth.createdPartitionCountOf(s))
		}
	}
	return sum
}

// deleteUnreadRecordsBefore removes a topic's unread records that were created before start. Consumers continue
// at the new log start, except that a Java client with auto.offset.reset=latest skips to the log
// end (kafka.md B.3, position lost).
func (g *group) deleteUnreadRecordsBefore(topic int, start sim.Time) {
	resetToLatest := clientrules.SkipsBacklogAfterRetention(g.spec)
	g.identical.isStale = true
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		q := &m.brokerBacklog
		kept := q.Ranges()[:0]
		before := q.Count()
		for _, l := range q.Ranges() {
			l = g.trimDeletedRecords(topic, start, l, m)
			if l.Count > 0 {
				kept = append(kept, l)
			}
		}
		q.SetRanges(kept)
		if resetToLatest && q.Count() < before {
			for k := range kept {
				g.dropRecords(&kept[k], m, topic, way.ResetAfterRetention)
				kept[k].Count *= 1 - g.topicFraction(&kept[k], m, topic)
			}
			q.SetRanges(kept)
		}
	}
	for _, p := range g.blockedPartitions {
		if g.partitions[p].topicIndex == topic {
			g.deleteFromBlockedPartition(p, topic, start, resetToLatest)
		}
	}
}

// deleteFromBlockedPartition removes the unread records of a blocked partition that were created
// before start.
func (g *group) deleteFromBlockedPartition(p int32, topic int, start sim.Time, resetToLatest bool) {
	x := &g.partitions[p]
	for k := range x.backlog {
		if resetToLatest && x.backlog[k].From < start {
			x.resetToLatest = cmp.Or(x.resetToLatest, way.ResetAfterRetention)
		}
		x.backlog[k] = g.trimDeletedRecords(topic, start, x.backlog[k], nil)
	}
	if x.blockedSince < start {
		if resetToLatest {
			x.resetToLatest = cmp.Or(x.resetToLatest, way.ResetAfterRetention)
		}
		gone := backlog.Range{Count: g.arrivedWhileBlocked(p, start), From: x.blockedSince, To: start, Partition: p}
		gone.Count -= g.compacted.removeSuperseded(&gone, nil, topic)
		g.dropRecords(&gone, nil, topic, g.retentionByTopic[topic].DeletionWay())
		x.blockedSince = start
	}
}

// trimDeletedRecords counts a topic's records that were created before start as deleted, and returns the
// rest of the range.
func (g *group) trimDeletedRecords(topic int, start sim.Time, l backlog.Range, m *member) backlog.Range {
	if l.From >= start || l.Count <= 0 {
		return l
	}
	old := l
	rest := backlog.Range{}
	if l.To > start {
		old, rest = l.Split(l.Count * float64(start.Sub(l.From)) / float64(l.To.Sub(l.From)))
	}
	part := g.topicFraction(&l, m, topic)
	if part == 0 {
		return l
	}
	superseded := g.compacted.removeSuperseded(&old, m, topic)
	old.Count = float64(old.Count*part) - superseded
	g.dropRecords(&old, m, topic, g.retentionByTopic[topic].DeletionWay())
	if part < 1 { // The range also holds records of other topics, so only reduce its count.
		l.Count -= old.Count + superseded
		return l
	}
	return rest
}

// scheduleRetentionChanges makes a group's logs follow the config changes of their topics.
func (st *Stage) scheduleRetentionChanges(g *group) {
	for k, t := range g.spec.Topics {
		l := &g.retentionByTopic[k]
		l.SetInitialConfig(&st.TopicAt(t, -1).Config)
		for _, x := range st.Cluster.Topics().ChangesOf(scenario.ConfigChange, t) {
			g.scheduleAction(x.From, func() { l.ChangeConfig(&x.Spec.Topics[t].Config, g.now) })
		}
	}
}
