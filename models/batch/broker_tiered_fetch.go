package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/sim"
)

// A remoteFetch collects the reads from the object store for one fetch response.
type remoteFetch struct {
	readCount   int
	readyAt     sim.Time
	isThrottled bool
}

// readRemoteSegment reads up to maxBytes at an offset below the local log start. It returns the offset
// up to which the response can have records: the end of the segment, or from if the read fails.
func (s *servers) readRemoteSegment(rep *replica, from kafka.Offset, maxBytes int64) kafka.Offset {
	now := s.engine.Now()
	f := &s.tiered.fetch
	cluster := s.topology.clusterOf(rep.broker).Cluster
	b := int(rep.broker)
	if f.readCount >= tiered.MaxPartitionsPerFetch(cluster) || (maxBytes <= 0 && f.readCount > 0) {
		return from
	}
	f.readCount++
	end := rep.log.tiers.localStart
	if segments := s.tiered.remoteLogs[rep.partition].From(from); len(segments) > 0 {
		end = min(end, segments[0].End)
	}
	s.cluster.unpackForRead(rep, from, maxBytes)
	bytes := int64(0)
	for _, e := range rep.log.entriesBetween(from, end) {
		bytes += int64(s.cluster.batches[e.batch].bytes)
		if bytes >= maxBytes {
			break
		}
	}
	at := now
	outcome := tiered.ReadRejected
	if !s.isObjectStoreDown(rep.broker) {
		at, outcome = s.tiered.brokers[b].readers.Read(now, cluster,
			tiered.SegmentID{Partition: rep.partition, End: end}, bytes)
	}
	f.readyAt = max(f.readyAt, at)
	switch outcome {
	case tiered.ReadSucceeded:
		s.net.brokers[b].bytesIn += bytes
		f.readyAt = max(f.readyAt, s.net.machines.ReceiveOnNIC(b, now, bytes),
			s.net.machines.SpendCPUHandlingResponse(b, now, bytes, 0, 0))
		return end
	case tiered.ReadRejected:
		f.readyAt = max(f.readyAt, now.Add(tiered.FailedReadTime(cluster)))
	case tiered.ReadThrottled:
		f.isThrottled = true
	case tiered.ReadTimedOut:
	}
	return from
}

// awaitRemoteReads returns when a response that is otherwise ready at the given time can be sent. All
// of its partitions wait for the remote reads (DelayedRemoteFetch). A response that the quota has left
// empty waits for fetch.max.wait.ms.
func (s *servers) awaitRemoteReads(m *message, ready sim.Time) sim.Time {
	if s.tiered == nil || s.tiered.fetch.readCount == 0 {
		return ready
	}
	f := s.tiered.fetch
	counts := &s.tiered.counts
	member := &s.cluster.consumers.members[s.memberOf(m.from)]
	s.tiered.fetch = remoteFetch{}
	for k := range m.partitions {
		p := &m.partitions[k]
		if p.endEntryIndex > p.firstEntryIndex &&
			p.fromOffset < s.cluster.replicas[s.cluster.replicaOnBroker(p.partition, int(m.to))].log.tiers.localStart {
			bytes := float64(s.bytesOfEntries(m.logEntries[p.firstEntryIndex:p.endEntryIndex]))
			counts.ReadBytes += bytes
			counts.ReadBytesByGroup[s.topology.groups[member.groupIndex].scenarioIndex] += bytes
		}
	}
	if f.isThrottled && len(m.logEntries) == 0 {
		return max(ready, s.engine.Now().Add(member.maxFetchWait()))
	}
	return max(ready, f.readyAt)
}
