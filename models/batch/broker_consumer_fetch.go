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
	src := &member.fetchSources[m.to]
	if m.requestNumber != src.requestID {
		s.net.freeMessage(id) // the consumer has abandoned this request
		return
	}
	if src.parkedFetch != noMessage { // the consumer has abandoned its previous request
		s.net.freeMessage(src.parkedFetch)
		src.parkedFetch = noMessage
	}
	respondNow := false
	available := int64(0)
	for k := range m.parts {
		p := &m.parts[k]
		s.checkConsumerFetchPartition(p, int(m.to), &member.config.Config)
		if p.errorCode != fetchOK || p.to != 0 {
			respondNow = true
			continue
		}
		available += s.readableBytes(p, int(m.to), &member.config.Config)
	}
	if respondNow || available >= int64(member.config.Config.FetchMinBytes) {
		s.respondToConsumerFetch(now, id)
		return
	}
	src.parkedFetch = id
	m.deadline = now.Add(member.config.Config.FetchMaxWait)
	for k := range m.parts {
		rep := &s.cluster.replicas[s.cluster.replicaOn(m.parts[k].partition, int(m.to))]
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
// position such as earliest or latest. It sets p.to to 1 to mark a position that it has resolved.
func (s *servers) checkConsumerFetchPartition(p *partitionData, b int, config *scenario.ConsumerConfig) {
	rep := s.leaderForFetch(p, b)
	if rep == nil {
		return
	}
	switch p.from {
	case positionEarliest:
		p.from, p.to = rep.log.start, 1
		return
	case positionLatest:
		if rep.leaderState.HW < rep.leaderState.EpochStart {
			p.errorCode = fetchUnknownEpoch // OFFSET_NOT_AVAILABLE, which the client retries
			return
		}
		p.from, p.to = s.cluster.readableEnd(rep, config), 1
		return
	case positionSince, positionLookback:
		s.findOffsetByTimestamp(rep, p)
		return
	}
	verdict, d := rep.log.epochs.CheckFetch(p.lastEpoch, p.from, rep.log.start, rep.log.end)
	switch verdict {
	case replication.FetchDiverges:
		p.errorCode, p.lastEpoch, p.from = fetchDiverging, d.Epoch, min(d.End, p.from)
	case replication.FetchOutOfRange:
		p.errorCode, p.to, p.hw = fetchOutOfRange, rep.log.end, rep.log.start
	case replication.FetchInRange:
	}
}

// leaderForFetch returns the partition's replica on broker b if it is the leader in the client's
// epoch. Otherwise it returns nil and sets the error code in p, along with the current leader as
// far as the broker knows it (KIP-951; KafkaApis.handleFetchRequest includes the leader with both
// errors).
func (s *servers) leaderForFetch(p *partitionData, b int) *replica {
	r := s.cluster.replicaOn(p.partition, b)
	p.errorCode, p.to = s.leadershipError(r, p.leaderEpoch), 0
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
	rep := &s.cluster.replicas[s.cluster.replicaOn(p.partition, b)]
	end, limit := s.cluster.readableEnd(rep, config), int64(config.PartitionFetchMax)
	if p.from >= end {
		return 0
	}
	if p.from < rep.log.start {
		return limit // out of range, which completes the fetch immediately
	}
	bytes := int64(0)
	for at := rep.log.positionOf(p.from, p.position); at < rep.log.endPosition() && bytes < limit; at++ {
		e := rep.log.entryAt(at)
		if e.baseOffset >= end {
			break
		}
		bytes += int64(s.cluster.batches[e.batch].bytes)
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
	rep.waitingConsumers = s.spareMemberList[:0]
	for _, i := range list {
		m := &s.cluster.consumers.members[i]
		src := &m.fetchSources[rep.broker]
		if src.parkedFetch == noMessage {
			continue
		}
		msg := &s.net.messages[src.parkedFetch]
		available, included := int64(0), false
		for k := range msg.parts {
			if msg.parts[k].partition == rep.partition {
				included = true
			}
			available += s.readableBytes(&msg.parts[k], int(rep.broker), &m.config.Config)
		}
		if !included {
			continue
		}
		if available < int64(m.config.Config.FetchMinBytes) {
			rep.waitingConsumers = append(rep.waitingConsumers, i)
			continue
		}
		id := src.parkedFetch
		src.parkedFetch = noMessage
		s.respondToConsumerFetch(now, id)
	}
	s.spareMemberList = list[:0]
}

// failConsumerFetches responds to delayed consumer fetches for partitions that their broker no
// longer leads. It is called after a whole metadata update has been applied, so that one response
// lists every partition that moved (ReplicaManager.applyLocalFollowersDelta).
func (s *servers) failConsumerFetches(now sim.Time) {
	for _, r := range s.resignedLeaders {
		rep := &s.cluster.replicas[r]
		for _, i := range rep.waitingConsumers {
			src := &s.cluster.consumers.members[i].fetchSources[rep.broker]
			if id := src.parkedFetch; id != noMessage && s.net.messages[id].includesPartition(rep.partition) {
				src.parkedFetch = noMessage
				s.respondToConsumerFetch(now, id)
			}
		}
		rep.waitingConsumers = rep.waitingConsumers[:0]
	}
	s.resignedLeaders = s.resignedLeaders[:0]
}

// includesPartition reports whether a fetch request lists the partition.
func (m *message) includesPartition(partition kafka.PartitionID) bool {
	for k := range m.parts {
		if m.parts[k].partition == partition {
			return true
		}
	}
	return false
}

// onConsumerFetchWait responds to a delayed consumer fetch once fetch.max.wait.ms has elapsed.
func (s *servers) onConsumerFetchWait(now sim.Time, i memberID, b nodeID) {
	src := &s.cluster.consumers.members[i].fetchSources[b]
	src.hasTimer = false
	if src.parkedFetch == noMessage {
		return
	}
	m := &s.net.messages[src.parkedFetch]
	if m.deadline > now {
		src.hasTimer = true
		s.engine.Schedule(m.deadline, evConsumerFetchWait, m.from, int64(b))
		return
	}
	id := src.parkedFetch
	src.parkedFetch = noMessage
	s.respondToConsumerFetch(now, id)
}

// respondToConsumerFetch builds and sends the response to a consumer's fetch.
func (s *servers) respondToConsumerFetch(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	member := &s.cluster.consumers.members[s.memberOf(m.from)]
	config, client := &member.config.Config, s.cluster.quotas.groups[member.group]
	bytes := 60 + 40*int64(len(m.parts))
	src := &member.fetchSources[m.to]
	s.sessionRanks.sort(m.parts, src.sessionOrder, len(s.topology.partitions))
	records, partialBytes, full := s.fillFetchResponse(m, config, min(int64(config.FetchMaxBytes), client.FetchLimit()-bytes))
	ready := now
	if client != nil && s.cluster.throttleFetch(now, client, m, records+partialBytes) {
		records = 0
	}
	// The session order matters only once a response has run out of room for a partition.
	if full || len(src.sessionOrder) > 0 {
		for k := range m.parts {
			s.consumerOrder.add(m.parts[k].partition, m.parts[k].endEntry > m.parts[k].firstEntry)
		}
		src.sessionOrder = s.consumerOrder.finish(src.sessionOrder)
	}
	for k := range m.parts {
		if p := &m.parts[k]; p.endEntry > p.firstEntry {
			ready = max(ready, s.readBatches(now, &s.cluster.replicas[s.cluster.replicaOn(p.partition, int(m.to))], m.entries[p.firstEntry:p.endEntry]))
		}
	}
	s.net.reply(id, msgConsumerFetchReply, bytes+records, ready)
}

// fillFetchResponse adds batches to a response, up to limit bytes but at least one batch, and
// returns their total size.
//
// A broker slices its log at an exact byte count, so a response also contains partialBytes of
// incomplete batches (FileRecords.slice). Clients discard them, but they count toward quotas and
// use up the room of later partitions (ReplicaManager.readFromLog). full reports whether a
// partition with readable records got none.
func (s *servers) fillFetchResponse(m *message, config *scenario.ConsumerConfig, limit int64) (total, partialBytes int64, full bool) {
	m.entries = m.entries[:0]
	for k := range m.parts {
		p := &m.parts[k]
		p.firstEntry = int32(len(m.entries))
		p.endEntry = p.firstEntry
		if p.errorCode != fetchOK || p.to == 1 {
			continue
		}
		rep := s.leaderForFetch(p, int(m.to)) // leadership may have moved while the fetch was delayed
		if rep == nil {
			continue
		}
		if p.from < rep.log.start { // retention deleted the offset while the fetch was delayed
			p.errorCode, p.to, p.hw = fetchOutOfRange, rep.log.end, rep.log.start
			continue
		}
		p.hw = rep.leaderState.HW
		p.position = rep.log.positionOf(p.from, p.position)
		end := s.cluster.readableEnd(rep, config)
		if p.from >= end {
			continue
		}
		bytes, left := s.fillPartitionData(m, p, rep, end, int64(config.PartitionFetchMax), limit-total-partialBytes, total == 0)
		partialBytes, total = partialBytes+max(0, min(left, limit-total-bytes-partialBytes)), total+bytes
		p.endEntry, full = int32(len(m.entries)), full || bytes == 0
	}
	return total, partialBytes, full
}

// fillPartitionData adds one partition's batches below end to a response. It adds up to limit bytes
// but at least one batch, provided that the response has room; the first batch of a response always
// fits. If the next batch does not fit, left is the unused part of limit.
func (s *servers) fillPartitionData(m *message, p *partitionData, rep *replica, end kafka.Offset, limit, room int64, isFirst bool) (bytes, left int64) {
	for at := p.position; at < rep.log.endPosition() && rep.log.entryAt(at).baseOffset < end; at++ {
		e := rep.log.entryAt(at)
		size := int64(s.cluster.batches[e.batch].bytes)
		if bytes > 0 && bytes+size > min(limit, room) {
			return bytes, limit - bytes
		}
		if bytes == 0 && !isFirst && size > room {
			break
		}
		bytes += size
		m.entries = append(m.entries, *e)
		p.to = rep.log.offsetAfter(at)
	}
	return bytes, 0
}

// readBatches returns when the given batches of a log are in memory and ready to send. Batches that
// have left the page cache are read from disk, in competition with writes. A consumer that closely
// follows another one finds the data cached, on the assumption that all logs of a broker are read
// at the same pace.
func (s *servers) readBatches(now sim.Time, rep *replica, batches []logEntry) sim.Time {
	b, log, uncachedBytes := int(rep.broker), &rep.log, int64(0)
	for i := 0; i < len(batches) && !s.net.machines.IsCached(b, batches[i].diskPosition); i++ {
		if at := batches[i].diskPosition; at > log.lastDiskRead || at < log.lastDiskRead-s.net.machines.PageCacheSize(b) {
			uncachedBytes += int64(s.cluster.batches[batches[i].batch].bytes)
			log.lastDiskRead = at
		}
	}
	if uncachedBytes == 0 {
		return now
	}
	return s.net.machines.ReadFromDisk(b, now, uncachedBytes)
}

// dropDelayedConsumerFetches frees the delayed consumer fetches of a dead broker and resets its
// quota usage.
func (s *servers) dropDelayedConsumerFetches(b nodeID) {
	s.cluster.quotas.registry.ResetBroker(int(b))
	for i := range s.cluster.consumers.members {
		if src := &s.cluster.consumers.members[i].fetchSources[b]; src.parkedFetch != noMessage {
			s.net.freeMessage(src.parkedFetch)
			src.parkedFetch = noMessage
		}
	}
}

// findOffsetByTimestamp implements ListOffsets by timestamp: it finds the first record below the
// high watermark that was created at or after the requested time. If there is none, p keeps its
// symbolic position and carries the high watermark (Partition.fetchOffsetForTimestamp,
// ReplicaManager.fetchOffset).
func (s *servers) findOffsetByTimestamp(rep *replica, p *partitionData) {
	timestamp := sim.Time(p.position)
	n := len(rep.log.entries)
	if p.from == positionLookback && n > 0 {
		newest := s.cluster.batches[rep.log.entries[n-1].batch].lastRecord
		timestamp = s.cluster.records[newest].createdAt.Add(-time.Duration(p.position))
	}
	p.to, p.hw = 1, rep.leaderState.HW
	for k := range rep.log.entries {
		e := &rep.log.entries[k]
		b := &s.cluster.batches[e.batch]
		if e.baseOffset >= rep.leaderState.HW {
			break
		}
		if b.firstAppendAt < timestamp { // appended earlier, so all its records are older
			continue
		}
		offset := e.baseOffset
		for r := b.firstRecord; r >= 0; r = s.cluster.records[r].next {
			if s.cluster.records[r].createdAt >= timestamp {
				p.from = offset
				return
			}
			offset++
		}
	}
	if rep.leaderState.HW < rep.leaderState.EpochStart {
		p.errorCode, p.to = fetchUnknownEpoch, 0 // OFFSET_NOT_AVAILABLE, which the client retries
	}
}
