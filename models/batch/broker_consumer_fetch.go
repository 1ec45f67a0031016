package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// onConsume is a broker taking a consumer's fetch
// (ReplicaManager.fetchMessages): data below the high watermark, or a wait for it.
func (s *servers) onConsume(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	member := &s.cluster.consumers.members[s.memberOf(m.from)]
	src := &member.sources[m.to]
	if m.number != src.session {
		s.net.free(id) // the member has given it up
		return
	}
	if src.parked != noMessage { // so has it the one before
		s.net.free(src.parked)
		src.parked = noMessage
	}
	urgent := false
	have := int64(0)
	for k := range m.parts {
		p := &m.parts[k]
		s.takeConsumePart(p, int(m.to), &member.config.Config)
		if p.code != fetchOK || p.to != 0 {
			urgent = true
			continue
		}
		have += s.readable(p, int(m.to), &member.config.Config)
	}
	if urgent || have >= int64(member.config.Config.FetchMinBytes) {
		s.answerConsume(now, id)
		return
	}
	src.parked = id
	m.expires = now.Add(member.config.Config.FetchMaxWait)
	for k := range m.parts {
		rep := &s.cluster.replicas[s.cluster.replicaOn(m.parts[k].partition, int(m.to))]
		if i := s.memberOf(m.from); !slices.Contains(rep.parked, i) {
			rep.parked = append(rep.parked, i)
		}
	}
	if !src.timer {
		src.timer = true
		s.engine.Schedule(m.expires, evFetchWait, m.from, int64(m.to))
	}
}

// takeConsumePart checks one partition of a consumer's fetch. to = 1 marks a
// position that the leader has just resolved.
func (s *servers) takeConsumePart(p *part, b int, config *scenario.ConsumerConfig) {
	rep := s.ledFor(p, b)
	if rep == nil {
		return
	}
	switch p.from {
	case positionEarliest:
		p.from, p.to = rep.log.start, 1
		return
	case positionLatest:
		if rep.leader.HW < rep.leader.EpochStart {
			p.code = fetchUnknownEpoch // OFFSET_NOT_AVAILABLE: ask again
			return
		}
		p.from, p.to = s.cluster.visible(rep, config), 1
		return
	case positionSince, positionLookback:
		s.findSince(rep, p)
		return
	}
	verdict, d := rep.log.epochs.CheckFetch(p.lastEpoch, p.from, rep.log.start, rep.log.end)
	switch verdict {
	case replication.FetchDiverges:
		p.code, p.lastEpoch, p.from = fetchDiverging, d.Epoch, min(d.End, p.from)
	case replication.FetchOutOfRange:
		p.code, p.to, p.hw = fetchOutOfRange, rep.log.end, rep.log.start
	case replication.FetchInRange:
	}
}

// ledFor is the replica of a broker that a client asks about, if it leads in the
// epoch that the client knows; else the part says why not, and who leads as far as the
// broker knows (KIP-951; KafkaApis.handleFetchRequest names the leader with both errors).
func (s *servers) ledFor(p *part, b int) *replica {
	r := s.cluster.replicaOn(p.partition, b)
	p.code, p.to = s.refusal(r, p.epoch), 0
	switch p.code {
	case fetchOK:
		return &s.cluster.replicas[r]
	case fetchFencedEpoch, fetchNotLeader:
		s.hint(p, b)
	}
	return nil
}

// readable is how many bytes a fetch of one partition could get.
func (s *servers) readable(p *part, b int, config *scenario.ConsumerConfig) int64 {
	rep := &s.cluster.replicas[s.cluster.replicaOn(p.partition, b)]
	end, limit := s.cluster.visible(rep, config), int64(config.PartitionFetchMax)
	if p.from >= end {
		return 0
	}
	if p.from < rep.log.start {
		return limit // an error, which is answered at once
	}
	bytes := int64(0)
	for at := rep.log.position(p.from, p.position); at < rep.log.endPosition() && bytes < limit; at++ {
		e := rep.log.at(at)
		if e.base >= end {
			break
		}
		bytes += int64(s.cluster.batches[e.batch].bytes)
	}
	return bytes
}

// wakeConsumers answers the parked fetches that a move of the HW has given
// enough.
func (s *servers) wakeConsumers(now sim.Time, r replicaID) {
	rep := &s.cluster.replicas[r]
	if len(rep.parked) == 0 {
		return
	}
	list := rep.parked
	rep.parked = s.spare[:0]
	for _, i := range list {
		m := &s.cluster.consumers.members[i]
		src := &m.sources[rep.broker]
		if src.parked == noMessage {
			continue
		}
		msg := &s.net.messages[src.parked]
		have, named := int64(0), false
		for k := range msg.parts {
			if msg.parts[k].partition == rep.partition {
				named = true
			}
			have += s.readable(&msg.parts[k], int(rep.broker), &m.config.Config)
		}
		if !named {
			continue
		}
		if have < int64(m.config.Config.FetchMinBytes) {
			rep.parked = append(rep.parked, i)
			continue
		}
		id := src.parked
		src.parked = noMessage
		s.answerConsume(now, id)
	}
	s.spare = list[:0]
}

// failConsumers answers the fetches that wait at brokers for what these no longer lead.
// It comes when all is applied that one piece of news says, so that an answer names every
// partition that has moved (ReplicaManager.applyLocalFollowersDelta).
func (s *servers) failConsumers(now sim.Time) {
	for _, r := range s.resigned {
		rep := &s.cluster.replicas[r]
		for _, i := range rep.parked {
			src := &s.cluster.consumers.members[i].sources[rep.broker]
			if id := src.parked; id != noMessage && s.net.messages[id].asksFor(rep.partition) {
				src.parked = noMessage
				s.answerConsume(now, id)
			}
		}
		rep.parked = rep.parked[:0]
	}
	s.resigned = s.resigned[:0]
}

// asksFor says whether a fetch names a partition.
func (m *message) asksFor(partition kafka.PartitionID) bool {
	for k := range m.parts {
		if m.parts[k].partition == partition {
			return true
		}
	}
	return false
}

// onFetchWait answers a parked consumer fetch whose wait is over.
func (s *servers) onFetchWait(now sim.Time, i memberID, b nodeID) {
	src := &s.cluster.consumers.members[i].sources[b]
	src.timer = false
	if src.parked == noMessage {
		return
	}
	m := &s.net.messages[src.parked]
	if m.expires > now {
		src.timer = true
		s.engine.Schedule(m.expires, evFetchWait, m.from, int64(b))
		return
	}
	id := src.parked
	src.parked = noMessage
	s.answerConsume(now, id)
}

// answerConsume sends a consumer its data.
func (s *servers) answerConsume(now sim.Time, id msgID) {
	m := &s.net.messages[id]
	member := &s.cluster.consumers.members[s.memberOf(m.from)]
	config, client := &member.config.Config, s.cluster.quotas.groups[member.group]
	bytes := 60 + 40*int64(len(m.parts))
	src := &member.sources[m.to]
	s.sessionRanks.sort(m.parts, src.order, len(s.plan.partitions))
	records, cut, full := s.fillConsume(m, config, min(int64(config.FetchMaxBytes), client.FetchLimit()-bytes))
	ready := now
	if client != nil && s.cluster.throttleFetch(now, client, m, records+cut) {
		records = 0
	}
	// The order does not matter until a response has had no room for a partition.
	if full || len(src.order) > 0 {
		for k := range m.parts {
			s.consumerOrder.add(m.parts[k].partition, m.parts[k].high > m.parts[k].low)
		}
		src.order = s.consumerOrder.finish(src.order)
	}
	for k := range m.parts {
		if p := &m.parts[k]; p.high > p.low {
			ready = max(ready, s.load(now, &s.cluster.replicas[s.cluster.replicaOn(p.partition, int(m.to))], m.entries[p.low:p.high]))
		}
	}
	s.net.reply(id, msgConsumeReply, bytes+records, ready)
}

// fillConsume puts batches into an answer, up to a limit but one at least, and returns their bytes. A broker cuts a log
// at the byte, so that cut more belong to batches that do not fit (FileRecords.slice): clients drop those, and quotas count them.
// They also use up the room of later partitions (ReplicaManager.readFromLog). The response is full if a
// partition with readable records got none.
func (s *servers) fillConsume(m *message, config *scenario.ConsumerConfig, limit int64) (total, cut int64, full bool) {
	m.entries = m.entries[:0]
	for k := range m.parts {
		p := &m.parts[k]
		p.low = int32(len(m.entries))
		p.high = p.low
		if p.code != fetchOK || p.to == 1 {
			continue
		}
		rep := s.ledFor(p, int(m.to)) // it may have lost the leadership meanwhile
		if rep == nil {
			continue
		}
		if p.from < rep.log.start { // retention has overtaken it while it waited
			p.code, p.to, p.hw = fetchOutOfRange, rep.log.end, rep.log.start
			continue
		}
		p.hw = rep.leader.HW
		p.position = rep.log.position(p.from, p.position)
		end := s.cluster.visible(rep, config)
		if p.from >= end {
			continue
		}
		bytes, left := s.fillPart(m, p, rep, end, int64(config.PartitionFetchMax), limit-total-cut, total == 0)
		cut, total = cut+max(0, min(left, limit-total-bytes-cut)), total+bytes
		p.high, full = int32(len(m.entries)), full || bytes == 0
	}
	return total, cut, full
}

// fillPart puts in the batches of one partition below an offset: up to its own limit but one at least, and as far as the answer
// has room, which its first batch always has. Left is what remains of its limit where the next batch does not fit.
func (s *servers) fillPart(m *message, p *part, rep *replica, end kafka.Offset, limit, room int64, first bool) (bytes, left int64) {
	for at := p.position; at < rep.log.endPosition() && rep.log.at(at).base < end; at++ {
		e := rep.log.at(at)
		size := int64(s.cluster.batches[e.batch].bytes)
		if bytes > 0 && bytes+size > min(limit, room) {
			return bytes, limit - bytes
		}
		if bytes == 0 && !first && size > room {
			break
		}
		bytes += size
		m.entries = append(m.entries, *e)
		p.to = rep.log.next(at)
	}
	return bytes, 0
}

// load is when a broker has batches of one log in memory, which it is to send. What the page cache no
// longer holds comes from the disk, beside all that is written there. Who comes soon after another reader
// finds it in memory: all logs of a broker are taken to be read in step.
func (s *servers) load(now sim.Time, rep *replica, batches []entry) sim.Time {
	b, log, old := int(rep.broker), &rep.log, int64(0)
	for i := 0; i < len(batches) && !s.net.machines.Cached(b, batches[i].disk); i++ {
		if at := batches[i].disk; at > log.loaded || at < log.loaded-s.net.machines.Memory(b) {
			old += int64(s.cluster.batches[batches[i].batch].bytes)
			log.loaded = at
		}
	}
	if old == 0 {
		return now
	}
	return s.net.machines.Load(b, now, old)
}

// dropParkedConsumers frees the consumer fetches that wait at a dead broker, which forgets what it has counted for quotas too.
func (s *servers) dropParkedConsumers(_ sim.Time, b nodeID) {
	s.cluster.quotas.book.Restart(int(b))
	for i := range s.cluster.consumers.members {
		if src := &s.cluster.consumers.members[i].sources[b]; src.parked != noMessage {
			s.net.free(src.parked)
			src.parked = noMessage
		}
	}
}

// findSince is ListOffsets by time: the first record below the high watermark that is as
// new as asked for. If there is none, the part keeps what it asks for, with the high
// watermark (Partition.fetchOffsetForTimestamp, ReplicaManager.fetchOffset).
func (s *servers) findSince(rep *replica, p *part) {
	since := sim.Time(p.position)
	n := len(rep.log.entries)
	if p.from == positionLookback && n > 0 {
		newest := s.cluster.batches[rep.log.entries[n-1].batch].last
		since = s.cluster.records[newest].at.Add(-time.Duration(p.position))
	}
	p.to, p.hw = 1, rep.leader.HW
	for k := range rep.log.entries {
		e := &rep.log.entries[k]
		b := &s.cluster.batches[e.batch]
		if e.base >= rep.leader.HW {
			break
		}
		if b.at < since { // it was appended, and so made, before
			continue
		}
		offset := e.base
		for r := b.first; r >= 0; r = s.cluster.records[r].next {
			if s.cluster.records[r].at >= since {
				p.from = offset
				return
			}
			offset++
		}
	}
	if rep.leader.HW < rep.leader.EpochStart {
		p.code, p.to = fetchUnknownEpoch, 0 // OFFSET_NOT_AVAILABLE: ask again
	}
}
