package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// countAckedBatch counts the records of an acknowledged batch and adds their produce latencies to the
// metrics.
func (c *cluster) countAckedBatch(now sim.Time, i producerID, id batchID) {
	spec := c.topology.producers[i].specIndex
	b := &c.batches[id]
	c.throughputMeter.onAcked(now, id)
	if c.topology.producers[i].member < 0 {
		c.metrics.ackedRecords += int64(b.recordCount)
		c.scraper.onAcked(spec, b.recordCount)
		c.observeSlowWrite(now, spec, b)
	}
	c.addProduceLatencies(&c.metrics.produceLatency[spec], c.writes.latencyBySpec[spec], b, c.metrics.warmupEnd)
}

// addProduceLatencies adds the latencies of the records of a batch that has just been acknowledged to a distribution
// and its meters. It omits the records that were created before the given time.
func (c *cluster) addProduceLatencies(latencies *stats.Sketch, meters waitMeters, b *batchState, since sim.Time) {
	now := c.engine.Now()
	for r := b.firstRecord; r >= 0; r = c.records[r].nextInBatch {
		if c.isAckedAgain(b, r) {
			continue
		}
		created := c.records[r].evenTimes
		sample := sampleOf(created.countBefore(since), created.count, now.Sub(created.first), now.Sub(created.last))
		for j := range sample.size {
			k, weight := sample.point(j)
			at := created.at(k)
			latencies.Add(int64(now.Sub(at)), uint64(weight))
			if len(meters) > 0 && meters.sampleMany(at, now, weight) {
				c.observeLatency(meters, b, at)
			}
		}
	}
}

// countProcessedRecords updates the delivery, duplicate and ordering metrics for records that a consumer has
// processed, the last of them at the given time.
func (c *cluster) countProcessedRecords(at sim.Time, m *memberState, p *polledRecord) {
	if c.records[p.record].count == p.count {
		c.countProcessedRange(at, m, p)
		return
	}
	rest := *p // Another consumer has split the range since the poll.
	for c.records[rest.record].count < rest.count {
		head := c.takeHead(&rest, c.records[rest.record].count)
		c.countProcessedRange(at.Add(head.finishDelay-p.finishDelay), m, &head)
	}
	c.countProcessedRange(at, m, &rest)
}

// countProcessedRange is countProcessedRecords for exactly one range.
func (c *cluster) countProcessedRange(at sim.Time, m *memberState, p *polledRecord) {
	r := &c.records[p.record]
	group := m.groupIndex
	finished := p.finishTimes(at)
	subscribed := &c.topology.groups[group].partitions[p.groupPartitionIndex]
	bit := uint32(1) << c.topology.groups[group].processedByBitIndex
	repetition := c.countIfDuplicate(finished, m, p)
	if c.windows != nil {
		c.aggregateRecord(at, group, p)
	}
	if r.processedByGroupMask&bit != 0 {
		return
	}
	r.processedByGroupMask |= bit
	b := &c.batches[p.batch]
	topic := &c.topology.topics[c.topology.partitions[b.partition].topicIndex]
	if topic.subscriberGroupMask&^r.processedByGroupMask == 0 {
		c.metrics.partitions[b.partition].undeliveredRecords -= int64(p.count)
	}
	if c.presentReadersOf(topic)&^r.processedByGroupMask == 0 && c.topology.producers[b.producer].member < 0 {
		c.metrics.timeSeries.countDeliveredRecords(finished)
	}
	if repetition == way.RelayedAgain { // The copy has the time and the number of its original, which has counted.
		return
	}
	if r.last >= c.metrics.warmupEnd && repetition == way.None {
		c.countDeliveryLatencies(finished, m, p)
	}
	c.inFlightMeter.onProcessed(group, p.batch, at)
	c.throughputMeter.onProcessed(at, m, p)
	done := completion{
		at, r.number, p.count, int32(subscribed.firstProducerPairIndex + c.topology.producers[b.producer].indexInTopic),
	}
	if b.mergedCount > 0 { // The numbers of its other records are not known.
		done.number = c.records[b.firstRecord].number
	}
	if shared := c.consumers.groups[group].sharePartitions; shared != nil {
		shared[p.groupPartitionIndex].completions = append(shared[p.groupPartitionIndex].completions, done)
		return
	}
	c.checkRecordOrder(group, p.groupPartitionIndex, done)
}

// countIfDuplicate counts a range if its group has already processed it or another copy of it. It
// logs the range, unless the group drops it. A record from a retry topic counts in its source
// topic. The result is the way of a duplicate.
func (c *cluster) countIfDuplicate(finished evenTimes, m *memberState, p *polledRecord) way.Way {
	var cause duplicateCause
	if int(p.groupPartitionIndex) < c.topology.groups[m.groupIndex].nonRetryPartitionCount {
		cause = c.causeOfProcessing(finished.last, m.groupIndex, p)
	}
	h := &c.consumers.groups[m.groupIndex].positionHistories[p.groupPartitionIndex]
	h.processedEnd = max(h.processedEnd, p.offset+kafka.Offset(p.count))
	if !cause.exists() || !c.countDuplicates(m.groupIndex, p, cause) {
		c.logRecordsProcessed(finished, m, p, cause.way)
	}
	return cause.way
}

// countDeliveryLatencies adds the latencies of a range that a group has processed for the first time, and that ends
// after the warm-up, to the metrics.
func (c *cluster) countDeliveryLatencies(finished evenTimes, m *memberState, p *polledRecord) {
	created := c.records[p.record].evenTimes
	at := finished.last
	subscription := c.topology.groups[m.groupIndex].partitions[p.groupPartitionIndex].subscriptionIndex
	from := created.countBefore(c.metrics.warmupEnd)
	c.addDeliveryLatencies(&c.metrics.deliveryLatency[subscription],
		c.metrics.readWaits.deliveryBySubscription[subscription], at, m, p, from, p.count)
	if c.partitionMeter != nil {
		c.partitionMeter.onDelivered(m.groupIndex, p.groupPartitionIndex, created.at(from), finished.at(from))
		c.partitionMeter.onDelivered(m.groupIndex, p.groupPartitionIndex, created.last, at)
	}
	if int(p.record) < len(c.servicePublishedRecords) {
		if x := &c.servicePublishedRecords[p.record]; x.requestStartedAt > 0 {
			c.metrics.viewAgeByCaller[x.requestWorkloadIndex].Add(int64(at.Sub(x.requestStartedAt)), 1)
			c.observeViewAge(x, at, m, p)
		}
	}
}

// addDeliveryLatencies adds the latencies of the records [from, to) of a range to a distribution and its meters. The
// processing of the range ends at the given time.
func (c *cluster) addDeliveryLatencies(
	latencies *stats.Sketch,
	meters waitMeters,
	end sim.Time,
	m *memberState,
	p *polledRecord,
	from, to int32,
) {
	created := c.records[p.record].evenTimes
	finished := p.finishTimes(end)
	sample := sampleOf(from, to, finished.first.Sub(created.first), end.Sub(created.last))
	for j := range sample.size {
		k, weight := sample.point(j)
		createdAt := created.at(k)
		at := finished.at(k)
		latencies.Add(int64(at.Sub(createdAt)), uint64(weight))
		if len(meters) > 0 && meters.sampleMany(createdAt, at, weight) {
			one := *p
			one.offset = p.offset + kafka.Offset(k)
			one.createdAt = createdAt
			c.observeDelivery(meters, at, m, &one)
		}
	}
}

// checkRecordOrder counts records as out of order if the group has processed a later record of the
// same producer and partition.
func (c *cluster) checkRecordOrder(group int, partition groupPartitionID, done completion) {
	if last := &c.consumers.groups[group].lastNumberByProducerPartition[done.producerPair]; done.number >= *last {
		*last = done.number
		return
	}
	subscription := c.topology.groups[group].partitions[partition].subscriptionIndex
	c.metrics.consumptionBySubscription[subscription].outOfOrder += int64(done.count)
	c.partitionMeter.onOutOfOrder(group, partition, done.count)
}
