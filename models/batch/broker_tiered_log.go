package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// tieredStorage holds the object store and the brokers' remote log managers.
type tieredStorage struct {
	remoteLogs []tiered.RemoteLog // by partition
	priorData  []tiered.PriorData // by partition, across both tiers
	brokers    []remoteLogManager
	fetch      remoteFetch // the fetch response that is being built
	counts     tally.TieredStorage
}

// A logTiers divides a replica's log. The batches below localStart are only in the object store. They
// remain in replicaLog.entries and sizeBytes, because the replica can still serve them.
type logTiers struct {
	localStart      kafka.Offset
	remoteOnlyBytes int64
	knownUploadEnd  kafka.Offset     // offset up to which the replica has learned of uploads
	rolledAt        kafka.Offset     // end of the last segment that local retention closed
	prior           tiered.PriorData // the part that is still on the disk
}

// localBytes returns the size of the log on the broker's disk.
func (l *replicaLog) localBytes() int64 {
	return l.sizeBytes - l.tiers.remoteOnlyBytes + l.tiers.prior.Bytes()
}

// truncate adjusts the tiers to a log that has been truncated to the given end offset and size.
func (t *logTiers) truncate(end kafka.Offset, bytes int64) {
	*t = logTiers{
		min(t.localStart, end),
		min(t.remoteOnlyBytes, bytes),
		min(t.knownUploadEnd, end),
		min(t.rolledAt, end),
		t.prior,
	}
}

// removeOldest accounts for bytes removed from the front of the log, and returns how many were local.
func (t *logTiers) removeOldest(bytes int64) int64 {
	remote := min(bytes, t.remoteOnlyBytes)
	t.remoteOnlyBytes -= remote
	if bytes > 0 {
		bytes += t.removePriorData()
	}
	return bytes - remote
}

// removePriorData removes the data from before the run, and returns its size.
func (t *logTiers) removePriorData() int64 {
	bytes := t.prior.Bytes()
	t.prior = tiered.PriorData{}
	return bytes
}

// startTieredStorage starts each broker's periodic tasks at a random phase, if any topic is tiered.
func (s *servers) startTieredStorage() {
	p := s.topology
	if !p.spec.HasTieredStorage() {
		return
	}
	s.tiered = &tieredStorage{
		remoteLogs: make([]tiered.RemoteLog, len(p.partitions)), brokers: make([]remoteLogManager, p.brokerCount),
	}
	s.tiered.counts.ReadBytesByGroup = make([]float64, len(p.groups))
	s.fillTieredLogs()
	for b := range p.brokerCount {
		phase := rng.New(s.seed, entityName("broker", b+1), "remote log tasks")
		s.startRemoteLogManager(sim.Time(phase.UniformDuration(0, p.clusterOf(nodeID(b)).Config.Tiered.TaskInterval)),
			nodeID(b))
	}
}

// fillTieredLogs gives the tiered partitions their data from before the run.
// Each starts at a random point of its active segment.
func (s *servers) fillTieredLogs() {
	s.tiered.priorData = make([]tiered.PriorData, len(s.topology.partitions))
	spec := s.topology.originalSpec
	now := sim.Time(prologueDuration)
	for t, rate := range spec.PriorWriteRatesByTopic() {
		topic := &s.topology.topics[t]
		random := rng.New(s.seed, "topic/"+topic.name, "segment phases")
		for n := 0; n < topic.initialPartitionCount && spec.InitialLogAge(t) > 0 && s.topicConfig[t].IsTiered(); n++ {
			s.tiered.priorData[int(topic.firstPartition)+n] = tiered.NewPriorData(now, &spec.Topics[t], rate,
				spec.InitialLogAge(t), random.Float64())
		}
	}
	for r := range s.cluster.replicas {
		rep := &s.cluster.replicas[r]
		if prior := s.tiered.priorData[rep.partition]; prior.Bytes() > 0 {
			maxAge, maxBytes := s.tieredConfigOf(rep).LocalRetention()
			prior.Trim(now, 0, maxAge, maxBytes)
			rep.log.tiers.prior = prior
			rep.log.activeSegmentBytes = prior.HeadBytes
			rep.log.activeSegmentStartTime = prior.RolledAt
		}
	}
}

// tieredConfigOf returns the settings of a replica's topic, or nil if the topic is not tiered.
func (s *servers) tieredConfigOf(rep *replica) *scenario.TopicConfig {
	t := s.topology.partitions[rep.partition].topicIndex
	if s.topicConfig[t].IsTiered() && !s.topology.topics[t].internal {
		return &s.topicConfig[t]
	}
	return nil
}

func (s *servers) isObjectStoreDown(b nodeID) bool {
	return s.topology.spec.IsObjectStoreDown(s.topology.clusterOf(b).index, timeSinceScenarioStart(s.engine.Now()))
}

// holdsSegment reports whether a segment is part of the log's history. After an unclean election, the
// object store can have segments that are not (RemoteLogManager.isRemoteSegmentWithinLeaderEpochs).
func (l *replicaLog) holdsSegment(x *tiered.Segment) bool {
	return x.End > l.startOffset && x.End <= l.endOffset &&
		l.entryAt(l.positionOf(x.End-1, 0)).leaderEpoch == x.LastEpoch
}

// uploadedSegments returns the uploaded segments of a replica's log that end at or below limit.
func (s *servers) uploadedSegments(rep *replica, limit kafka.Offset) tiered.RemoteLog {
	l := s.tiered.remoteLogs[rep.partition].From(rep.log.startOffset)
	for len(l) > 0 && (l.End() > limit || !rep.log.holdsSegment(&l[len(l)-1])) {
		l = l[:len(l)-1]
	}
	return l
}

// entriesBetween returns the batches with the offsets [from, to), as far as the log has them.
func (l *replicaLog) entriesBetween(from, to kafka.Offset) []logEntry {
	index := func(offset kafka.Offset) int64 {
		return l.positionOf(max(offset, l.startOffset), 0)
	}
	return l.entries[index(from):index(max(from, to))]
}

func (s *servers) bytesOfEntries(entries []logEntry) (bytes int64) {
	for i := range entries {
		bytes += int64(s.cluster.batches[entries[i].batch].bytes)
	}
	return bytes
}

// deleteLocalSegments applies the local retention of a tiered topic. An active segment that exceeds it
// is rolled, so that it can be uploaded (UnifiedLog.deletableSegments).
func (s *servers) deleteLocalSegments(now sim.Time, rep *replica, config *scenario.TopicConfig) {
	log := &rep.log
	t := &rep.log.tiers
	maxAge, maxBytes := config.LocalRetention()
	before := t.prior.Bytes()
	t.prior.Trim(now, log.localBytes()-before, maxAge, maxBytes)
	log.deletedFiles.obsoleteBytes += before - t.prior.Bytes()
	if t.prior.Segments > 0 {
		return
	}
	uploaded := s.uploadedSegments(rep, min(t.knownUploadEnd, rep.highWatermark))
	if end := uploaded.DeletableLocally(now, config, t.localStart, log.localBytes()).End(); end > t.localStart {
		bytes := s.bytesOfEntries(log.entriesBetween(t.localStart, end))
		t.localStart = end
		t.remoteOnlyBytes += bytes
		log.deletedFiles.obsoleteBytes += bytes + t.removePriorData()
	}
	if n := len(log.entries); n > 0 && log.endOffset <= rep.highWatermark {
		rest := tiered.Segment{Bytes: log.localBytes(), Newest: s.cluster.batches[log.entries[n-1].batch].maxTimestamp}
		if rest.Exceeds(now, rest.Bytes, maxAge, maxBytes) {
			t.rolledAt = log.endOffset
			log.activeSegmentBytes = 0
		}
	}
}

// isMovedToTieredStorage reports whether a leader answers a follower's fetch with
// OFFSET_MOVED_TO_TIERED_STORAGE. Followers never read records from the object store.
func (l *replicaLog) isMovedToTieredStorage(offset kafka.Offset) bool {
	return offset < l.tiers.localStart && offset >= l.startOffset
}

// skipTieredSegments restarts a follower's log at its leader's local log start (TierStateMachine.start).
// The follower needs the leader epochs and producer state from the object store, so it keeps retrying
// during an outage. It returns how long the fetcher thread is blocked.
func (s *servers) skipTieredSegments(now sim.Time, thread *fetcher, r replicaID) time.Duration {
	rep := &s.cluster.replicas[r]
	leader := s.leaderReplica(thread, rep)
	if leader == nil || s.isObjectStoreDown(rep.broker) || rep.log.endOffset >= leader.log.tiers.localStart {
		s.backOffReplica(now, r)
		return 0
	}
	log := &rep.log
	oldEnd := rep.log.endOffset
	start := max(leader.log.startOffset, leader.log.tiers.localStart)
	if log.sizeBytes+log.tiers.prior.Bytes() == 0 &&
		tiered.SkipsUploadedSegments(s.topology.clusterOf(rep.broker).Cluster) {
		start = max(start, s.uploadedSegments(leader, leader.highWatermark).End())
	}
	log.deletedFiles.obsoleteBytes += log.localBytes()
	log.deletedFiles.scheduleObsoleteFileRemoval(now, s.tieredConfigOf(rep).FileDeleteDelay,
		int64(s.net.processes[rep.broker].incarnation))
	log.reset(leader.log.startOffset)
	for _, e := range leader.log.entriesBetween(0, start) {
		b := &s.cluster.batches[e.batch]
		log.append(e.leaderEpoch, e.batch, b.recordCount, int64(b.bytes), 0)
	}
	log.tiers = logTiers{localStart: start, remoteOnlyBytes: log.sizeBytes, knownUploadEnd: start}
	log.activeSegmentBytes = 0
	log.flushedOffset = start
	rep.highWatermark = start
	s.logFollowerAppend(now, rep, oldEnd)
	s.includeInNextFetch(r)
	// The epochs and the producer state take one request each.
	return 2 * s.topology.clusterOf(rep.broker).ObjectStore.Latency
}

// measureTieredSizes records the local and remote sizes at the end of the load.
func (s *servers) measureTieredSizes() {
	if s.tiered == nil {
		return
	}
	c := &s.tiered.counts
	for r := range s.cluster.replicas {
		if rep := &s.cluster.replicas[r]; s.tieredConfigOf(rep) != nil {
			c.LocalBytes += float64(rep.log.localBytes())
		}
	}
	for p, l := range s.tiered.remoteLogs {
		c.RemoteBytes += float64(l.Bytes() + s.tiered.priorData[p].ClosedBytes())
	}
	s.measureUploadLag()
}

// tieredCounts returns the metrics of tiered storage, or nil if no topic is tiered.
func (s *servers) tieredCounts() *tally.TieredStorage {
	if s.tiered == nil {
		return nil
	}
	return &s.tiered.counts
}
