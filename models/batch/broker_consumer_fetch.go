package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// onConsumerFetch handles a consumer's fetch request (ReplicaManager.fetchMessages). It responds
// with data below the high watermark, or delays the request until there is enough.
func (s *servers) onConsumerFetch(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	member := &s.cluster.consumers.members[s.memberOf(m.from)]
	src := &member.fetchStateByBroker[m.to]
	if m.requestNumber != src.requestID {
		s.net.freeMessage(id) // Discard the fetch request, because the consumer has abandoned it.
		return
	}
	if src.delayedFetchRequest != noMessage { // Discard the previous delayed fetch, which the consumer has abandoned.
		s.net.freeMessage(src.delayedFetchRequest)
		src.delayedFetchRequest = noMessage
	}
	if member.share != nil {
		s.onShareRequest(now, id)
		return
	}
	respondNow := false
	available := int64(0)
	for k := range m.partitions {
		p := &m.partitions[k]
		s.checkConsumerFetchPartition(p, int(m.to), &member.config.Config)
		if member.fetchesFromFollowers {
			s.selectReadReplica(p, m.to, member)
		}
		if p.errorCode != fetchOK || p.toOffset != 0 {
			respondNow = true
			continue
		}
		if available < int64(member.config.Config.FetchMinBytes) {
			available += s.readableBytes(p, int(m.to), &member.config.Config)
		}
	}
	if respondNow || available >= int64(member.config.Config.FetchMinBytes) {
		s.respondToConsumerFetch(now, id)
		return
	}
	s.delayConsumerFetch(now, id)
}

// delayConsumerFetch makes a fetch wait for records, for at most fetch.max.wait.ms.
func (s *servers) delayConsumerFetch(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	member := &s.cluster.consumers.members[s.memberOf(m.from)]
	src := &member.fetchStateByBroker[m.to]
	src.delayedFetchRequest = id
	s.net.pathOfFetch(m).enter(now, stageOfDelayedFetch(member, m))
	m.deadline = now.Add(member.maxFetchWait())
	for k := range m.partitions {
		r := s.cluster.replicaOnBroker(m.partitions[k].partition, int(m.to))
		if r < 0 { // A ShareFetch waits for its acknowledgements even if a partition has moved away.
			continue
		}
		rep := &s.cluster.replicas[r]
		if i := s.memberOf(m.from); !slices.Contains(rep.waitingConsumers, i) {
			rep.waitingConsumers = append(rep.waitingConsumers, i)
		}
	}
	if !src.hasTimer {
		src.hasTimer = true
		s.engine.Schedule(m.deadline, evConsumerFetchWait, m.from, int64(m.to))
	}
}

// checkConsumerFetchPartition validates one partition of a consumer's fetch and resolves a symbolic
// position such as earliest or latest. It sets p.toOffset to 1 to mark a position that it has
// resolved.
func (s *servers) checkConsumerFetchPartition(p *partitionData, b int, config *scenario.ConsumerConfig) {
	rep := s.leaderForFetch(p, b)
	if rep == nil {
		return
	}
	switch p.fromOffset {
	case positionEarliest:
		p.fromOffset = rep.log.startOffset
		p.toOffset = 1
		return
	case positionLatest:
		if rep.leaderState.HW < rep.leaderState.EpochStartOffset {
			// This code stands in for OFFSET_NOT_AVAILABLE, which the client also retries.
			p.errorCode = fetchUnknownEpoch
			return
		}
		p.fromOffset = s.cluster.readableEndOffset(rep, config)
		p.toOffset = 1
		return
	case positionAtTimestamp, positionAtAgeBeforeNewest:
		s.findOffsetByTimestamp(rep, p)
		return
	}
	verdict, d := rep.log.leaderEpochCache.CheckFetch(p.lastFetchedEpoch, p.fromOffset, rep.log.startOffset,
		rep.log.endOffset)
	switch verdict {
	case replication.FetchDiverges:
		p.errorCode = fetchDiverging
		p.lastFetchedEpoch = d.Epoch
		p.fromOffset = min(d.EndOffset, p.fromOffset)
	case replication.FetchOutOfRange:
		p.errorCode = fetchOutOfRange
		p.toOffset = rep.log.endOffset
		p.highWatermark = rep.log.startOffset
	case replication.FetchInRange:
	}
}

// leaderForFetch returns the partition's replica on broker b if it is the leader in the client's
// epoch. Otherwise it returns nil and sets the error code in p, along with the current leader as
// far as the broker knows it (KIP-951; KafkaApis.handleFetchRequest includes the leader with both
// errors). A fetch without an epoch passes that check. For a consumer that is redirected or accepts any replica, a
// follower takes the place of the leader.
func (s *servers) leaderForFetch(p *partitionData, b int) *replica {
	r := s.cluster.replicaOnBroker(p.partition, b)
	epoch := p.leaderEpoch
	if epoch == replication.NoEpoch && r >= 0 {
		epoch = s.cluster.replicas[r].leaderEpoch
	}
	p.errorCode = s.leadershipError(r, epoch)
	p.toOffset = 0
	if p.errorCode == fetchNotLeader && (p.isFollowerRead || p.acceptsFollower) {
		p.errorCode = s.followerReadError(r, p)
	}
	switch p.errorCode {
	case fetchOK:
		return &s.cluster.replicas[r]
	case fetchFencedEpoch, fetchNotLeader:
		s.setLeaderHint(p, b)
	}
	return nil
}

// readableBytes returns the number of bytes that a fetch could read from one partition.
func (s *servers) readableBytes(p *partitionData, b int, config *scenario.ConsumerConfig) int64 {
	rep := &s.cluster.replicas[s.cluster.replicaOnBroker(p.partition, b)]
	end := s.cluster.readableEndOffset(rep, config)
	limit := int64(config.PartitionFetchMax)
	if p.fromOffset >= end {
		return 0
	}
	if p.fromOffset < rep.log.startOffset {
		return limit // Report a full response, because an out-of-range offset completes the fetch immediately.
	}
	bytes := int64(0)
	for at := rep.log.positionOf(p.fromOffset, p.logPosition); at < rep.log.endPosition() && bytes < limit; at++ {
		e := rep.log.entryAt(at)
		if e.baseOffset >= end {
			break
		}
		bytes += s.cluster.entryBytes(e)
	}
	return bytes
}

// completeConsumerFetches responds to the delayed consumer fetches that have enough data now that
// the high watermark has advanced.
func (s *servers) completeConsumerFetches(now sim.Time, r replicaID) {
	rep := &s.cluster.replicas[r]
	if len(rep.waitingConsumers) == 0 {
		return
	}
	list := rep.waitingConsumers
	rep.waitingConsumers = s.memberIDBuffer[:0]
	for _, i := range list {
		m := &s.cluster.consumers.members[i]
		src := &m.fetchStateByBroker[rep.broker]
		if src.delayedFetchRequest == noMessage {
			continue
		}
		if m.share != nil {
			if s.retryShareRequest(now, src) {
				rep.waitingConsumers = append(rep.waitingConsumers, i)
			}
			continue
		}
		msg := &s.net.messages[src.delayedFetchRequest]
		if !msg.includesPartition(rep.partition) {
			continue
		}
		available := int64(0)
		for k := 0; k < len(msg.partitions) && available < int64(m.config.Config.FetchMinBytes); k++ {
			available += s.readableBytes(&msg.partitions[k], int(rep.broker), &m.config.Config)
		}
		if available < int64(m.config.Config.FetchMinBytes) {
			rep.waitingConsumers = append(rep.waitingConsumers, i)
			continue
		}
		id := src.delayedFetchRequest
		src.delayedFetchRequest = noMessage
		s.respondToConsumerFetch(now, id)
	}
	s.memberIDBuffer = list[:0]
}

// failConsumerFetches responds to delayed consumer fetches for partitions that their broker no
// longer leads. It is called after a whole metadata update has been applied, so that one response
// lists every partition that moved (ReplicaManager.applyLocalFollowersDelta).
func (s *servers) failConsumerFetches(now sim.Time) {
	for _, r := range s.formerLeaderReplicas {
		rep := &s.cluster.replicas[r]
		for _, i := range rep.waitingConsumers {
			src := &s.cluster.consumers.members[i].fetchStateByBroker[rep.broker]
			if id := src.delayedFetchRequest; id != noMessage && s.net.messages[id].includesPartition(rep.partition) {
				src.delayedFetchRequest = noMessage
				s.respondToConsumerFetch(now, id)
			}
		}
		rep.waitingConsumers = rep.waitingConsumers[:0]
	}
	s.formerLeaderReplicas = s.formerLeaderReplicas[:0]
}

// includesPartition reports whether a fetch request lists the partition.
func (m *message) includesPartition(partition kafka.PartitionID) bool {
	for k := range m.partitions {
		if m.partitions[k].partition == partition {
			return true
		}
	}
	return false
}

// onConsumerFetchWait responds to a delayed consumer fetch once fetch.max.wait.ms has elapsed.
func (s *servers) onConsumerFetchWait(now sim.Time, i memberID, b nodeID) {
	src := &s.cluster.consumers.members[i].fetchStateByBroker[b]
	src.hasTimer = false
	if src.delayedFetchRequest == noMessage {
		return
	}
	m := &s.net.messages[src.delayedFetchRequest]
	if m.deadline > now {
		src.hasTimer = true
		s.engine.Schedule(m.deadline, evConsumerFetchWait, m.from, int64(b))
		return
	}
	id := src.delayedFetchRequest
	src.delayedFetchRequest = noMessage
	s.respondToConsumerFetch(now, id)
}

// respondToConsumerFetch builds and sends the response to a consumer's fetch.
func (s *servers) respondToConsumerFetch(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	member := &s.cluster.consumers.members[s.memberOf(m.from)]
	if member.share != nil {
		s.respondToShareRequest(now, id)
		return
	}
	config := &member.config.Config
	client := s.cluster.quotas.groups[member.groupIndex]
	bytes := 60 + 40*int64(len(m.partitions))
	src := &member.fetchStateByBroker[m.to]
	s.fetchSessionRanks.sortIntoSessionOrder(m.partitions, src.sessionPartitionOrder, len(s.topology.partitions))
	records, partialBytes, full := s.fillFetchResponse(m, config,
		min(int64(config.FetchMaxBytes), client.MaxFetchResponseBytes()-bytes))
	ready := now
	if client != nil && s.cluster.throttleFetch(now, client, m, records+partialBytes) {
		records = 0
	}
	// Track the order of partitions in the fetch session only once a response has run out of room
	// for a partition. Until then the order has no effect.
	if full || len(src.sessionPartitionOrder) > 0 {
		for k := range m.partitions {
			s.consumerFetchOrder.add(m.partitions[k].partition,
				m.partitions[k].endEntryIndex > m.partitions[k].firstEntryIndex)
		}
		src.sessionPartitionOrder = s.consumerFetchOrder.buildAndReset(src.sessionPartitionOrder)
	}
	for k := range m.partitions {
		if p := &m.partitions[k]; p.endEntryIndex > p.firstEntryIndex {
			ready = max(ready, s.loadBatchesForConsumer(now, m.from,
				&s.cluster.replicas[s.cluster.replicaOnBroker(p.partition, int(m.to))],
				m.logEntries[p.firstEntryIndex:p.endEntryIndex]))
		}
	}
	loadedAt := ready
	ready = s.awaitRemoteReads(m, ready)
	if path := s.net.pathOfFetch(m); path != nil {
		path.isBehind = full || partialBytes > 0
		path.noteRead(now, loadedAt, ready)
	}
	s.net.replyToRequest(id, msgConsumerFetchReply, bytes+records, ready)
}

// fillFetchResponse adds batches to a response, up to limit bytes but at least one batch, and
// returns their total size.
//
// A broker slices its log at an exact byte count, so a response also contains partialBytes of
// incomplete batches (FileRecords.slice). Clients discard them, but they count toward quotas and
// use up the room of later partitions (ReplicaManager.readFromLog). full reports whether a
// partition with readable records got none.
func (s *servers) fillFetchResponse(
	m *message,
	config *scenario.ConsumerConfig,
	limit int64,
) (total, partialBytes int64, full bool) {
	m.logEntries = m.logEntries[:0]
	for k := range m.partitions {
		p := &m.partitions[k]
		p.firstEntryIndex = int32(len(m.logEntries))
		p.endEntryIndex = p.firstEntryIndex
		if p.errorCode != fetchOK || p.toOffset == 1 {
			continue
		}
		// Check leadership again, because it may have moved while the fetch was delayed.
		rep := s.leaderForFetch(p, int(m.to))
		if rep == nil {
			continue
		}
		// Retention has deleted the requested offset while the fetch was delayed.
		if p.fromOffset < rep.log.startOffset {
			p.errorCode = fetchOutOfRange
			p.toOffset = rep.log.endOffset
			p.highWatermark = rep.log.startOffset
			continue
		}
		p.highWatermark = rep.leaderState.HW
		s.cluster.unpackForRead(rep, p.fromOffset, min(int64(config.PartitionFetchMax), limit-total-partialBytes))
		p.logPosition = rep.log.positionOf(p.fromOffset, p.logPosition)
		end := s.cluster.readableEndOffset(rep, config)
		if p.fromOffset < rep.log.tiers.localStart {
			end = min(end,
				s.readRemoteSegment(rep, p.fromOffset, min(int64(config.PartitionFetchMax), limit-total-partialBytes)))
			full = true
		}
		if p.fromOffset >= end {
			continue
		}
		bytes, left := s.fillPartitionData(m, p, rep, end, int64(config.PartitionFetchMax), limit-total-partialBytes,
			total == 0)
		partialBytes += max(0, min(left, limit-total-bytes-partialBytes))
		total += bytes
		p.endEntryIndex = int32(len(m.logEntries))
		full = full || bytes == 0
	}
	return total, partialBytes, full
}

// fillPartitionData adds one partition's batches below offset end to a fetch response. limit is the
// byte limit for the partition, and room is the space left in the response. The partition's first
// batch may exceed limit, and the first batch of a response may exceed room too. If a later batch
// does not fit, left is the unused part of limit.
func (s *servers) fillPartitionData(
	m *message,
	p *partitionData,
	rep *replica,
	end kafka.Offset,
	limit, room int64,
	isFirst bool,
) (bytes, left int64) {
	for at := p.logPosition; at < rep.log.endPosition() && rep.log.entryAt(at).baseOffset < end; at++ {
		e := rep.log.entryAt(at)
		size := s.cluster.entryBytes(e)
		if bytes > 0 && bytes+size > min(limit, room) {
			return bytes, limit - bytes
		}
		if bytes == 0 && !isFirst && size > room {
			break
		}
		bytes += size
		m.logEntries = append(m.logEntries, *e)
		p.toOffset = rep.log.offsetAfter(at)
	}
	return bytes, 0
}

// loadBatchesIntoMemory returns when the given batches of a log are in memory and ready to send. Batches that
// have left the page cache are read from disk, in competition with writes. A consumer that closely
// follows another one finds the data cached, on the assumption that all logs of a broker are read
// at the same pace.
func (s *servers) loadBatchesIntoMemory(
	now sim.Time,
	rep *replica,
	batches []logEntry,
) (ready sim.Time, diskBytes int64) {
	b := int(rep.broker)
	log := &rep.log
	uncachedBytes := int64(0)
	for i := 0; i < len(batches) && !s.net.machines.IsInPageCache(b, batches[i].diskBytePosition) &&
		batches[i].baseOffset >= log.tiers.localStart; i++ {
		at := batches[i].diskBytePosition
		if at > log.lastDiskReadPosition || at < log.lastDiskReadPosition-s.net.machines.PageCacheSize(b) {
			uncachedBytes += s.cluster.entryBytes(&batches[i])
			log.lastDiskReadPosition = at
		}
	}
	if uncachedBytes == 0 {
		return now, 0
	}
	return s.net.machines.ReadFromDisk(b, now, uncachedBytes), uncachedBytes
}

// loadBatchesForConsumer calls loadBatchesIntoMemory, and counts its disk reads toward the broker's next
// write stall.
func (s *servers) loadBatchesForConsumer(now sim.Time, client nodeID, rep *replica, batches []logEntry) sim.Time {
	m := &s.net.machines
	b := int(rep.broker)
	ready, bytes := s.loadBatchesIntoMemory(now, rep, batches)
	if bytes > 0 {
		s.net.usage.ofClient(rep.broker, client).diskBytes += bytes
		m.writeStalls[b].RecordBacklogRead(m.host.Hardware(b), now, bytes)
	}
	return ready
}

// dropDelayedConsumerFetches frees the delayed consumer fetches of a dead broker and resets its
// quota usage.
func (s *servers) dropDelayedConsumerFetches(b nodeID) {
	s.cluster.quotas.managers[s.topology.clusterOf(b).index].ResetBroker(s.topology.serverID(b) - 1)
	for i := range s.cluster.consumers.members {
		if src := &s.cluster.consumers.members[i].fetchStateByBroker[b]; src.delayedFetchRequest != noMessage {
			s.net.pathOfFetch(&s.net.messages[src.delayedFetchRequest]).enter(s.engine.Now(), stageDeadConnection)
			s.net.freeMessage(src.delayedFetchRequest)
			src.delayedFetchRequest = noMessage
		}
	}
}

// findOffsetByTimestamp implements ListOffsets by timestamp: it finds the first record below the
// high watermark that was created at or after the requested time. If there is none, p keeps its
// symbolic position and carries the high watermark (Partition.fetchOffsetForTimestamp,
// ReplicaManager.fetchOffset).
func (s *servers) findOffsetByTimestamp(rep *replica, p *partitionData) {
	timestamp := sim.Time(p.logPosition)
	n := len(rep.log.entries)
	if p.fromOffset == positionAtAgeBeforeNewest && n > 0 {
		timestamp = s.cluster.batches[rep.log.entries[n-1].batch].maxTimestamp.Add(-time.Duration(p.logPosition))
	}
	p.toOffset = 1
	p.highWatermark = rep.leaderState.HW
	for k := 0; k < len(rep.log.entries); k++ {
		e := &rep.log.entries[k]
		b := &s.cluster.batches[e.batch]
		if e.baseOffset >= rep.leaderState.HW {
			break
		}
		// Skip a batch appended before the timestamp, because all its records are too old.
		if b.lastAppendAt < timestamp {
			continue
		}
		start := s.cluster.windowStart(&rep.log, k)
		if b.maxTimestamp >= timestamp && s.cluster.bisectIfMerged(rep, e) {
			k = start - 1 // Search the parts of the window.
			continue
		}
		offset := e.baseOffset
		for r := b.firstRecord; r >= 0; r = s.cluster.records[r].nextInBatch {
			created := s.cluster.records[r].evenTimes
			offset += kafka.Offset(created.countBefore(timestamp))
			if created.last >= timestamp {
				p.fromOffset = offset
				return
			}
		}
	}
	if rep.leaderState.HW < rep.leaderState.EpochStartOffset {
		// This code stands in for OFFSET_NOT_AVAILABLE, which the client also retries.
		p.errorCode = fetchUnknownEpoch
		p.toOffset = 0
	}
}
