package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/quota"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	// uploadChunkBytes is how much of an upload one event sends, so that other traffic can interleave.
	uploadChunkBytes = 256 << 10
	// copyQuotaRetryInterval is how often a throttled upload checks the quota (RemoteLogManager.quotaTimeout).
	copyQuotaRetryInterval = time.Second
)

// A remoteLogManager holds the uploads and remote reads of one broker.
type remoteLogManager struct {
	copyTasks   []copyTask // in order of submission; the first ones each have a copier thread
	copyTraffic quota.ReplicationThrottle
	readers     tiered.Readers
}

// A copyTask uploads the closed segments of one partition, one after another (RLMCopyTask).
type copyTask struct {
	replica          replicaID
	leaderEpoch      kafka.LeaderEpoch
	limit            kafka.Offset   // last stable offset when the task got its thread; -1 until then
	segment          tiered.Segment // the upload in progress; zero between uploads
	sentUpTo         kafka.Offset
	unsentPriorBytes int64 // the part of the segment from before the run that is still to be sent
	dueAt            sim.Time
}

// startRemoteLogManager discards the tasks of a broker's previous incarnation and schedules new ones.
func (s *servers) startRemoteLogManager(at sim.Time, b nodeID) {
	if s.tiered != nil {
		s.tiered.brokers[b] = remoteLogManager{}
		s.engine.Schedule(at, evRemoteLogTasks, b, int64(s.net.processes[b].incarnation))
	}
}

// onRemoteLogTasks runs every remote.log.manager.task.interval.ms. Leaders expire and upload segments,
// and followers learn which segments have been uploaded (RLMFollowerTask).
func (s *servers) onRemoteLogTasks(now sim.Time, b nodeID) {
	m := &s.tiered.brokers[b]
	for _, r := range s.cluster.replicasByBroker[b] {
		rep := &s.cluster.replicas[r]
		if s.tieredConfigOf(rep) == nil {
			continue
		}
		uploaded := s.uploadedSegments(rep, rep.log.endOffset)
		rep.log.tiers.knownUploadEnd = uploaded.End()
		if !s.isCurrentLeader(rep) {
			continue
		}
		s.expireRemoteSegments(now, rep, uploaded)
		if !slices.ContainsFunc(m.copyTasks, func(t copyTask) bool { return t.replica == r }) {
			m.copyTasks = append(m.copyTasks, copyTask{replica: r, leaderEpoch: rep.leaderEpoch, limit: -1})
		}
	}
	s.measureUploadLag()
	s.onUploadProgress(now, b)
	s.engine.Schedule(now.Add(max(s.topology.clusterOf(b).Config.Tiered.TaskInterval, minLogTaskInterval)),
		evRemoteLogTasks, b, int64(s.net.processes[b].incarnation))
}

// expireRemoteSegments applies the total retention to the uploaded segments of a leader's log.
func (s *servers) expireRemoteSegments(now sim.Time, rep *replica, uploaded tiered.RemoteLog) {
	config := s.tieredConfigOf(rep)
	prior := &s.tiered.priorData[rep.partition]
	prior.Trim(now, rep.log.sizeBytes, config.RetentionTime, config.RetentionBytes)
	end := uploaded.Expired(now, config, rep.log.sizeBytes+prior.Bytes()).End()
	if prior.Segments == 0 && end > 0 && end <= rep.highWatermark {
		s.advanceLogStart(rep, end)
		*prior = tiered.PriorData{}
	}
	s.tiered.remoteLogs[rep.partition] = uploaded.From(rep.log.startOffset)
}

// isCurrentLeader is false for a leader that has been replaced without noticing.
func (s *servers) isCurrentLeader(rep *replica) bool {
	return rep.role == roleLeader &&
		rep.leaderEpoch >= s.cluster.controlPlane.committedPartitionStates[rep.partition].LeaderEpoch
}

// measureUploadLag updates the peak size of the closed segments that have not been uploaded.
func (s *servers) measureUploadLag() {
	lag := int64(0)
	for p, remote := range s.tiered.remoteLogs {
		if rep, ok := s.cluster.leaderOf(kafka.PartitionID(p)); ok && s.tieredConfigOf(rep) != nil {
			lag += max(0, s.tiered.priorData[p].HeadBytes+rep.log.sizeBytes-rep.log.activeSegmentBytes-remote.Bytes())
		}
	}
	s.tiered.counts.PeakUploadLagBytes = max(s.tiered.counts.PeakUploadLagBytes, float64(lag))
}

// onUploadProgress advances the due tasks of a broker's copier threads.
func (s *servers) onUploadProgress(now sim.Time, b nodeID) {
	m := &s.tiered.brokers[b]
	for i := 0; i < min(len(m.copyTasks), s.topology.clusterOf(b).Config.Tiered.CopierThreads); {
		switch t := &m.copyTasks[i]; {
		case t.dueAt > now:
			i++
		case s.advanceCopyTask(now, m, t):
			s.engine.Schedule(t.dueAt, evUploadProgress, b, int64(s.net.processes[b].incarnation))
			i++
		default:
			m.copyTasks = slices.Delete(m.copyTasks, i, i+1)
		}
	}
}

// advanceCopyTask sends the next chunk of a segment or starts the next segment. It returns false once
// the task has ended. A segment that was interrupted is uploaded again from its start by a later task.
func (s *servers) advanceCopyTask(now sim.Time, m *remoteLogManager, t *copyTask) bool {
	rep := &s.cluster.replicas[t.replica]
	cluster := s.topology.clusterOf(rep.broker).Cluster
	if !s.isCurrentLeader(rep) || rep.leaderEpoch != t.leaderEpoch || s.isObjectStoreDown(rep.broker) {
		return false
	}
	if t.sentUpTo < t.segment.End {
		s.sendUploadChunk(now, rep, t)
		return true
	}
	remote := &s.tiered.remoteLogs[rep.partition]
	if t.segment.Bytes > 0 {
		if now <= s.loadEndTime {
			s.tiered.counts.UploadedBytes += float64(t.segment.Bytes)
		}
		*remote = append(*remote, t.segment)
		rep.log.tiers.knownUploadEnd = t.segment.End
		t.segment = tiered.Segment{}
	}
	if t.limit < 0 {
		t.limit = s.cluster.transactions.lastStableOffset(rep.partition, rep.highWatermark)
	}
	next, isClosed := s.segmentAt(rep, max(remote.End(), rep.log.startOffset))
	switch {
	case !isClosed || next.End > t.limit: // RLMCopyTask.candidateLogSegments
		return false
	case m.copyTraffic.IsExceeded(now, unit.ByteRate(cluster.Config.Tiered.CopyBytesPerSecond)):
		t.dueAt = now.Add(copyQuotaRetryInterval)
	default:
		m.copyTraffic.RecordBytes(now, next.Bytes)
		t.segment = next
		t.sentUpTo = next.Start
		t.dueAt = now.Add(cluster.ObjectStore.Latency)
		if next.Start == 0 {
			t.unsentPriorBytes = s.tiered.priorData[rep.partition].HeadBytes
		}
	}
	return true
}

// segmentAt returns the segment of a log that begins at start, and reports whether it has been rolled.
func (s *servers) segmentAt(rep *replica, start kafka.Offset) (x tiered.Segment, isClosed bool) {
	config := s.tieredConfigOf(rep)
	rolledAt := rep.log.tiers.rolledAt
	first := sim.Time(0)
	x.Start = start
	if start == 0 {
		prior := &s.tiered.priorData[rep.partition]
		x.Bytes = prior.HeadBytes
		first = prior.RolledAt
	}
	for i, e := range rep.log.entriesBetween(start, rep.log.endOffset) {
		b := &s.cluster.batches[e.batch]
		timestamp := b.maxTimestamp
		if x.Bytes == 0 {
			first = timestamp
		} else if i > 0 && shouldRollSegment(config, x.Bytes, first, b, timestamp) {
			if s.cluster.bisectIfMerged(rep, &e) {
				return s.segmentAt(rep, start)
			}
			return x, true
		}
		x.End = e.baseOffset + kafka.Offset(b.recordCount)
		x.Bytes += int64(b.bytes)
		x.Newest = max(x.Newest, timestamp)
		x.LastEpoch = e.leaderEpoch
		if x.End == rolledAt {
			return x, true
		}
	}
	return x, false
}

// sendUploadChunk sends part of a segment, at the speed of the connection, the disk or the network.
func (s *servers) sendUploadChunk(now sim.Time, rep *replica, t *copyTask) {
	bytes, loadedAt := s.loadPriorChunk(now, rep, t)
	s.cluster.unpackForRead(rep, t.sentUpTo, uploadChunkBytes)
	entries := rep.log.entriesBetween(t.sentUpTo, t.segment.End)
	n := 0
	for ; n < len(entries) && bytes < uploadChunkBytes; n++ {
		bytes += int64(s.cluster.batches[entries[n].batch].bytes)
	}
	t.sentUpTo = t.segment.End
	if n < len(entries) {
		t.sentUpTo = entries[n].baseOffset
	}
	b := int(rep.broker)
	s.net.brokers[b].bytesOut += bytes
	inMemoryAt, diskBytes := s.loadBatchesIntoMemory(now, rep, entries[:n])
	use := s.net.usage.of(rep.broker, uploadUser)
	use.networkBytes += bytes
	use.diskBytes += diskBytes
	t.dueAt = max(loadedAt,
		now.Add(s.topology.clusterOf(rep.broker).ObjectStore.Throughput.TransferTime(unit.Bytes(bytes))), inMemoryAt,
		s.net.machines.SpendCPUHandlingResponse(b, now, bytes, 0, 0), s.net.machines.SendOnNIC(b, now, bytes))
}

// loadPriorChunk takes the next chunk of an upload from the data that precedes the run, and returns its
// size and when it is in memory. The broker's logs are assumed to have shared the page cache equally.
func (s *servers) loadPriorChunk(now sim.Time, rep *replica, t *copyTask) (int64, sim.Time) {
	b := int(rep.broker)
	bytes := min(uploadChunkBytes, t.unsentPriorBytes)
	t.unsentPriorBytes -= bytes
	newerBytes := t.unsentPriorBytes + rep.log.sizeBytes
	if bytes == 0 || newerBytes < s.net.machines.PageCacheSize(b)/int64(len(s.cluster.replicasByBroker[b])) {
		return bytes, now
	}
	s.net.usage.of(rep.broker, uploadUser).diskBytes += bytes
	return bytes, s.net.machines.ReadFromDisk(b, now, bytes)
}
