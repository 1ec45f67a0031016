package flow

// unprocessedRecords counts the records of a stream that a group has not processed: those still
// pending, those skipped, and those deleted by retention before the group read them.
type unprocessedRecords struct{ pending, skipped, deleted float64 }

// unprocessedByProducer sums the unprocessed records of each producer. Pending and deleted records
// are those of the slowest group. Skipped records are summed over the groups, because each group
// skips different records.
func (d *simulation) unprocessedByProducer() []unprocessedRecords {
	totals := make([]unprocessedRecords, len(d.producers))
	for i := range d.streams {
		var all unprocessedRecords
		for _, g := range d.groups {
			for k := range g.streams {
				if g.streams[k].stream != &d.streams[i] {
					continue
				}
				e := &g.unprocessed[k]
				all.pending, all.deleted = max(all.pending, e.pending), max(all.deleted, e.deleted)
				all.skipped += e.skipped
			}
		}
		e := &totals[d.streams[i].producer]
		e.pending, e.deleted, e.skipped = e.pending+all.pending, e.deleted+all.deleted, e.skipped+all.skipped
	}
	return totals
}

// countAsPending, countAsSkipped and countAsDeleted are the possible outcomes to pass to
// attributeRange.
func countAsPending(e *unprocessedRecords, amount float64) { e.pending += amount }
func countAsSkipped(e *unprocessedRecords, amount float64) { e.skipped += amount }
func countAsDeleted(e *unprocessedRecords, amount float64) { e.deleted += amount }

// countRemainingBacklog counts the group's remaining backlog as pending at the end of the run.
func (g *consumerGroup) countRemainingBacklog() {
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		for _, layers := range [][]recordRange{m.pollRanges, m.buffer.ranges[m.buffer.head:], m.queue.ranges[m.queue.head:]} {
			for k := range layers {
				g.attributeRange(&layers[k], m, anyTopic, countAsPending)
			}
		}
	}
	for _, p := range g.blockedPartitions {
		x := &g.partitions[p]
		for k := range x.backlog {
			g.attributeRange(&x.backlog[k], nil, anyTopic, countAsPending)
		}
		g.attributeRange(&recordRange{count: g.arrivedWhileBlocked(p, g.now), from: x.blockedSince, to: g.now, partition: p}, nil, anyTopic, countAsPending)
	}
}

const anyTopic = -1

// attributeRange divides the records of a range among the streams of a topic, or of anyTopic, and
// counts them with add. An allPartitions range belongs to member m. Redelivered records are ignored
// because they have already been processed.
func (g *consumerGroup) attributeRange(l *recordRange, m *consumer, topic int, add func(e *unprocessedRecords, amount float64)) {
	if l.redelivered || l.count <= 0 {
		return
	}
	total := g.topicWeight(l, m, topic)
	if total == 0 { // the records belong to another topic
		return
	}
	for k := range g.streams {
		if topic == anyTopic || g.streams[k].topic == topic {
			add(&g.unprocessed[k], l.count*g.streamWeight(l, m, k)/total)
		}
	}
}

// topicFraction returns the fraction of a range's records that belong to a topic.
func (g *consumerGroup) topicFraction(l *recordRange, m *consumer, topic int) float64 {
	if l.partition != allPartitions {
		if g.partitions[l.partition].topic == topic {
			return 1
		}
		return 0
	}
	return g.topicWeight(l, m, topic) / g.topicWeight(l, m, anyTopic)
}

func (g *consumerGroup) topicWeight(l *recordRange, m *consumer, topic int) float64 {
	sum := 0.0
	for k := range g.streams {
		if topic == anyTopic || g.streams[k].topic == topic {
			sum += g.streamWeight(l, m, k)
		}
	}
	return sum
}

// streamWeight returns a value proportional to the number of records that stream k contributed to a
// range.
func (g *consumerGroup) streamWeight(l *recordRange, m *consumer, k int) float64 {
	s := &g.streams[k]
	rate := s.records(l.from, l.to) + epsilon
	switch {
	case l.partition == allPartitions:
		return (m.weights[k] + epsilon) * rate // the member may have no readable partition at the moment
	case s.topic == g.partitions[l.partition].topic:
		return s.partitionShare(g.partitions[l.partition].number) * rate
	}
	return 0
}
