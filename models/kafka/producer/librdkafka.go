package producer

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// This file follows librdkafka 2.15.0. The real library queues single records and forms a batch
// when it sends. The model queues batches, and sends several of them in one request where the real
// library would merge their records.

const (
	// idempotentRecordsInFlight stops an idempotent producer from sending to a partition. The library
	// compares this limit with the records in flight, not the requests (rd_kafka_toppar_producer_serve).
	idempotentRecordsInFlight = 5
	// minRequestTimeout applies to a request whose first record is about to expire (rd_kafka_ProduceRequest).
	minRequestTimeout = 100 * time.Millisecond
	// batchesPerMessageTimeout limits the time that one queued batch spans. Real records expire one by
	// one, so a simulated record expires at most 2 % of message.timeout.ms too early.
	batchesPerMessageTimeout = 50
)

// appendRecordLibrdkafka queues r unless a queue limit is reached (rd_kafka_curr_msgs_add).
// batch.size counts bytes before compression (rd_kafka_msgset_writer_write_msgq).
func (p *Producer) appendRecordLibrdkafka(now sim.Time, r Record) (BatchID, int32) {
	if !p.acc.hasRoomFor(r) {
		return NoBatch, NoRecord
	}
	c := p.config
	partition := r.Partition
	if partition == AnyPartition {
		partition = p.newPartitionPicker(now).stickyPartitionLibrdkafka()
	}
	id := p.acc.partitions[partition].queue.tail
	if id == NoBatch || !p.acc.fitsInBatch(id, r) || now.Sub(p.acc.batches[id].CreatedAt) > maxBatchSpanLibrdkafka(c) {
		id = p.acc.newBatch(now, partition)
	}
	previous := p.acc.appendAndReserve(now, id, r)
	b := &p.acc.batches[id]
	if int(b.RecordCount) >= c.Librdkafka.BatchRecords || b.uncompressedBytes >= c.BatchSize {
		b.flags |= batchClosed
		p.acc.stopLinger(id)
		p.acc.updateReadiness(now, partition)
	}
	return id, previous
}

// maxBatchSpanLibrdkafka returns for how long a queued batch takes further records.
func maxBatchSpanLibrdkafka(c *scenario.ProducerConfig) time.Duration {
	return max(2*c.Linger, c.DeliveryTimeout/batchesPerMessageTimeout)
}

// stickyPartitionLibrdkafka keeps a random partition for sticky.partitioning.linger.ms, however
// long its queue is. If the chosen partition has no leader, the client draws once more
// (rd_kafka_msg_sticky_partition, rd_kafka_msg_partitioner_random).
func (p *partitionPicker) stickyPartitionLibrdkafka() int32 {
	s := p.stickyPartition
	if p.now < s.expiresAt && !p.shouldLeaveStickyPartitionEarly(s.partition) {
		return s.partition
	}
	s.expiresAt = p.now.Add(p.config.Librdkafka.StickyLinger)
	if p.partitioner != scenario.DefaultPartitioner {
		s.partition = p.pickPartitionJava() // uniform among the preferred partitions
	} else {
		s.partition = int32(p.rng.IntN(p.knownPartitionCount))
		if !p.isWritable(s.partition) {
			s.partition = int32(p.rng.IntN(p.knownPartitionCount))
		}
	}
	return s.partition
}

// drainBatchesLibrdkafka builds a request for one partition. The broker's ready partitions take
// turns (rd_kafka_broker_produce_toppars).
func (p *Producer) drainBatchesLibrdkafka(now sim.Time, id kafka.BrokerID, out []Effect) (drainedBatches, []Effect) {
	b := &p.connections.brokers[id]
	led := p.acc.partitionsLedBy(id)
	d := drainedBatches{first: NoBatch, last: NoBatch}
	// With max.in.flight at its default of a million, only a full socket holds records back.
	if b.inFlightBytes+requestHeaderBytes*unit.Bytes(b.inFlightRequestCount) >= SocketCapacity(p.config.SendBuffer) {
		return d, out
	}
	for _, from := range [2]int32{b.nextDrainPartition, 0} {
		for partition := range p.acc.readyPartitions.commonMembers(led, from) {
			q := &p.acc.partitions[partition]
			if p.config.Idempotence && (q.inFlightRecordCount >= idempotentRecordsInFlight ||
				p.sequenceTracker.shouldStopDrain(&p.acc, q, q.queue.head)) {
				continue
			}
			out = p.drainPartitionLibrdkafka(now, q, &d, out)
			p.acc.updateReadiness(now, partition)
			b.nextDrainPartition = partition + 1
			return d, out
		}
	}
	return d, out
}

// drainPartitionLibrdkafka takes as many of a partition's queued records as fit into one real batch.
// An idempotent producer must resend each batch unchanged, so it takes only one.
func (p *Producer) drainPartitionLibrdkafka(
	now sim.Time,
	q *producerPartition,
	d *drainedBatches,
	out []Effect,
) []Effect {
	records := 0
	bytes := kgoBatchOverhead
	for id := q.queue.head; id != NoBatch; id = q.queue.head {
		out = p.endRun(now, id, out)
		b := &p.acc.batches[id]
		records += int(b.RecordCount)
		bytes += b.uncompressedBytes
		if d.count > 0 && (p.config.Idempotence || b.retryAt > now || records > p.config.Librdkafka.BatchRecords ||
			bytes > p.config.BatchSize) {
			break
		}
		p.acc.drainBatch(d, id)
		p.sequenceTracker.assignSequence(&p.acc, q, id)
		q.inFlightRecordCount += b.RecordCount
	}
	return out
}

// requestDeadlineLibrdkafka returns the scan at which a request times out: after socket.timeout.ms,
// or when its first record expires (rd_kafka_buf_calc_timeout).
func (p *Producer) requestDeadlineLibrdkafka(now sim.Time, first BatchID) sim.Time {
	expiry := max(p.acc.batches[first].CreatedAt.Add(p.config.DeliveryTimeout), now.Add(minRequestTimeout))
	return p.scanTimer.Next(min(expiry, now.Add(p.config.RequestTimeout+p.config.RequestOverhead)))
}

func (p *Producer) handleResponseLibrdkafka(
	now sim.Time,
	_ kafka.BrokerID,
	first BatchID,
	results []BatchResult,
	out []Effect,
) []Effect {
	partition := p.acc.batches[first].Partition
	random := p.rng
	for i, id := 0, first; id != NoBatch; i, id = i+1, p.acc.batches[id].NextInRequest {
		p.rng = random // All records of a request get the same backoff jitter, so they stay together.
		out = p.handleBatchResultLibrdkafka(now, id, &results[i], out)
	}
	p.acc.applyLeaderHint(partition, &results[0])
	p.acc.updateReadiness(now, partition)
	return out
}

func (p *Producer) handleLostRequestLibrdkafka(
	now sim.Time,
	_ kafka.BrokerID,
	first BatchID,
	code ProduceError,
	out []Effect,
) []Effect {
	random := p.rng
	for id := first; id != NoBatch; id = p.acc.batches[id].NextInRequest {
		p.rng = random // as in handleResponseLibrdkafka
		out = p.handleBatchResultLibrdkafka(now, id, &BatchResult{Error: code}, out)
	}
	p.acc.updateReadiness(now, p.acc.batches[first].Partition)
	return out
}

// handleBatchResultLibrdkafka completes, retries or fails a batch (rd_kafka_handle_Produce_error).
// A batch that is too large is not split. Sequence errors follow the Java client's rules.
func (p *Producer) handleBatchResultLibrdkafka(now sim.Time, id BatchID, r *BatchResult, out []Effect) []Effect {
	b := &p.acc.batches[id]
	q := &p.acc.partitions[b.Partition]
	q.inFlightRecordCount -= b.RecordCount
	if p.endAttempt(q, b, r.Error) {
		p.sequenceTracker.untrackBatch(&p.acc, q, id)
		return p.acc.completeBatch(id, OutcomeAcked, r.Error, r.Offset, out)
	}
	// A response that names a leadership error does not use up a retry, even with retries=0.
	if r.Error != ProduceNotLeader && r.Error != ProduceUnknownTopicOrPartition &&
		r.Error != ProduceLeaderNotAvailable {
		if !p.canRetry(now, q, b, r.Error) {
			return p.failBatch(now, q, id, r.Error, out)
		}
		b.failedAttempts++
	}
	// The records return to their original place in the queue, and back off even if the partition has
	// a new leader (rd_kafka_retry_msgq).
	b.flags |= batchRetried
	b.retryAt = now.Add(p.jitteredBackoff(p.config.RetryBackoff, p.config.RetryBackoffMax, b.failedAttempts-1))
	p.acc.enqueueInOrder(q, id)
	return out
}

// applyMetadataLibrdkafka updates the leaders and closes the connections to brokers that are no
// longer listed (rd_kafka_metadata_decommission_unavailable_brokers).
func (p *Producer) applyMetadataLibrdkafka(now sim.Time, partitions []PartitionMetadata, out []Effect) []Effect {
	var forgotten []int32
	for id := range p.connections.brokers {
		b := &p.connections.brokers[id]
		if !b.missingFromMetadata {
			continue
		}
		if b.state == connectionOpen {
			out = append(out, Effect{Kind: DisconnectFrom, Broker: kafka.BrokerID(id)})
			out = p.dropConnection(now, kafka.BrokerID(id), ProduceNetworkError, out)
		}
		b.reconnectBackoff = ReconnectBackoff{}
		b.backoffUntil = 0
		led := p.acc.partitionsLedBy(kafka.BrokerID(id))
		if ForgetsNewLeader(&p.rng) {
			for partition := range led.commonMembers(led, 0) {
				forgotten = append(forgotten, partition)
			}
		}
	}
	p.metadata.unchangedResponseCount = 0 // Each error restarts the backoff (rd_kafka_metadata_fast_leader_query).
	out = p.applyMetadataJava(now, partitions, out)
	for _, partition := range forgotten {
		p.acc.setLeader(partition, kafka.NoBroker)
		p.acc.updateReadiness(now, partition)
	}
	return out
}

func (p *Producer) backOffConnectionLibrdkafka(now sim.Time, b *brokerConnection) {
	b.reconnectBackoff.Advance(now, &p.rng, p.config.ReconnectBackoff, p.config.ReconnectBackoffMax)
	b.backoffUntil = b.reconnectBackoff.Until
}

// scanLibrdkafka expires queued records (rd_kafka_broker_toppar_msgq_scan) and requests metadata
// while a partition has no reachable leader (rd_kafka_topic_scan_all).
func (p *Producer) scanLibrdkafka(now sim.Time, out []Effect) []Effect {
	p.nextScanAt = p.scanTimer.Next(now + 1)
	for id := p.acc.incompleteBatches.head; id != NoBatch &&
		p.acc.batches[id].CreatedAt.Add(p.config.DeliveryTimeout) <= now; {
		next := p.acc.batches[id].linksByList[incompleteBatchList].next
		if p.acc.batches[id].state == batchQueued {
			out = p.abandonBatch(now, id, OutcomeExpired, out)
		}
		id = next
	}
	first := p.acc.leaderlessPartitions.nextCommonMember(p.acc.allPartitions, 0)
	if first >= 0 && int(first) < p.knownPartitionCount {
		p.metadata.needsUpdate = true
	}
	for id := range p.connections.brokers {
		if p.connections.brokers[id].state != connectionOpen &&
			p.acc.nonEmptyPartitions.intersects(p.acc.partitionsLedBy(kafka.BrokerID(id))) {
			p.metadata.needsUpdate = true
		}
	}
	return out
}
