package flow

import "github.com/kafkasim/kafkasim/models/flow/backlog"

// unprocessedRecords counts the records of a record stream that a group has not processed: those
// still pending, those skipped, and those that retention or compaction removed before the group
// read them.
type unprocessedRecords struct{ pending, skipped, deleted, superseded float64 }

// gone returns the number of records that the group will never process.
func (e *unprocessedRecords) gone() float64 { return e.skipped + e.deleted + e.superseded }

// unprocessedByProducer sums the unprocessed records of each producer and topic. Pending and deleted
// records are those of the slowest group. Skipped records are summed over the groups, because each
// group skips different records.
func (sm *simulation) unprocessedByProducer() byProducerTopic[unprocessedRecords] {
	totals := newByProducerTopic[unprocessedRecords](sm.spec)
	for i := range sm.streams {
		var all unprocessedRecords
		for _, g := range sm.groups {
			for k := range g.streams {
				if g.streams[k].Stream != &sm.streams[i] {
					continue
				}
				e := &g.unprocessedCountsByStream[k]
				all.pending, all.deleted = max(all.pending, e.pending), max(all.deleted, e.deleted)
				all.skipped += e.skipped
			}
		}
		e := totals.of(sm.precomputedScenario, &sm.streams[i])
		e.pending, e.deleted, e.skipped = e.pending+all.pending, e.deleted+all.deleted, e.skipped+all.skipped
	}
	return totals
}

// countAsPending, countAsSkipped and countAsDeleted each add records to one counter of
// unprocessedRecords. They are callbacks for attributeRecordsToStreams.
func countAsPending(e *unprocessedRecords, amount float64) { e.pending += amount }
func countAsSkipped(e *unprocessedRecords, amount float64) { e.skipped += amount }
func countAsDeleted(e *unprocessedRecords, amount float64) { e.deleted += amount }

// countRemainingBacklog counts the group's remaining backlog as pending at the end of the run.
func (g *consumerGroup) countRemainingBacklog() {
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		for _, ranges := range [][]backlog.Range{m.currentPollRecords, m.fetchBuffer.Ranges(), m.brokerBacklog.Ranges()} {
			g.countPendingRanges(ranges, m)
		}
	}
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		g.countPendingRanges(x.backlog, nil)
		g.attributeRecordsToStreams(&backlog.Range{Count: x.neverVisibleRecords, To: g.now, Partition: p}, nil, anyTopic, countAsPending)
		g.attributeRecordsToStreams(&backlog.Range{
			Count: g.arrivedWhileBlocked(p, g.now), From: x.blockedSince, To: g.now, Partition: p,
		}, nil, anyTopic, countAsPending)
	}
}

// countPendingRanges counts the ranges of a backlog as pending. A forwarding group calls it in most
// steps, so the case of a single record stream has its own loop.
func (g *consumerGroup) countPendingRanges(ranges []backlog.Range, m *consumer) {
	if len(g.streams) != 1 {
		for k := range ranges {
			g.attributeRecordsToStreams(&ranges[k], m, anyTopic, countAsPending)
		}
		return
	}
	pending := g.unprocessedCountsByStream[0].pending
	for k := range ranges {
		if l := &ranges[k]; !l.Redelivered && l.Count > 0 {
			pending += l.Count
		}
	}
	g.unprocessedCountsByStream[0].pending = pending
}

const anyTopic = -1

// attributeRecordsToStreams divides the records of a backlog range among the record streams of a
// topic (or of all topics, for anyTopic) and counts them with add. If the range covers
// AllPartitions, m is the member that owns them. Redelivered records are ignored because they have
// already been processed.
func (g *consumerGroup) attributeRecordsToStreams(l *backlog.Range, m *consumer, topic int, add func(e *unprocessedRecords, amount float64)) {
	if l.Redelivered || l.Count <= 0 {
		return
	}
	// Weighing the streams integrates their rate curves, which is slow for a backlog of many ranges.
	if len(g.streams) == 1 && topic == anyTopic {
		add(&g.unprocessedCountsByStream[0], l.Count)
		return
	}
	total := g.topicWeightInRange(l, m, topic)
	if total == 0 { // No record in the range belongs to the topic, so there is nothing to count.
		return
	}
	for k := range g.streams {
		if topic == anyTopic || g.streams[k].groupTopicIndex == topic {
			add(&g.unprocessedCountsByStream[k], l.Count*g.streamWeightInRange(l, m, k)/total)
		}
	}
}

// divideAmongTopics divides some of a range's records among the group's topics, and counts them with
// add. If the range covers AllPartitions, m is the member that owns them.
func (g *consumerGroup) divideAmongTopics(l *backlog.Range, m *consumer, records float64, add func(topic int, records float64)) {
	switch {
	case l.Partition != backlog.AllPartitions:
		add(g.partitions[l.Partition].topicIndex, records)
	case len(g.spec.Topics) == 1:
		add(0, records)
	default:
		total := g.topicWeightInRange(l, m, anyTopic)
		for k := range g.streams {
			add(g.streams[k].groupTopicIndex, records*g.streamWeightInRange(l, m, k)/total)
		}
	}
}

// topicFraction returns the fraction of a range's records that belong to a topic.
func (g *consumerGroup) topicFraction(l *backlog.Range, m *consumer, topic int) float64 {
	if l.Partition != backlog.AllPartitions {
		if g.partitions[l.Partition].topicIndex == topic {
			return 1
		}
		return 0
	}
	return g.topicWeightInRange(l, m, topic) / g.topicWeightInRange(l, m, anyTopic)
}

func (g *consumerGroup) topicWeightInRange(l *backlog.Range, m *consumer, topic int) float64 {
	sum := 0.0
	for k := range g.streams {
		if topic == anyTopic || g.streams[k].groupTopicIndex == topic {
			sum += g.streamWeightInRange(l, m, k)
		}
	}
	return sum
}

// streamWeightInRange returns a value proportional to the number of records that record stream k
// contributed to a range.
func (g *consumerGroup) streamWeightInRange(l *backlog.Range, m *consumer, k int) float64 {
	s := &g.streams[k]
	rate := s.recordsBetween(l.From, l.To) + backlog.Epsilon
	switch {
	case l.Partition == backlog.AllPartitions:
		return (m.recordFractionByStream[k] + backlog.Epsilon) * rate // Add epsilon, because the member may have no readable partition at the moment.
	case s.groupTopicIndex == g.partitions[l.Partition].topicIndex:
		return s.recordFractionOfPartition(g.partitions[l.Partition].partitionNumber) * rate
	}
	return 0
}
