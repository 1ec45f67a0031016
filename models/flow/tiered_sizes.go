package flow

import (
	"iter"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// partitionsOfTopic yields the cluster-wide indexes of a topic's partitions.
func (sm *simulation) partitionsOfTopic(topic int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for n := range sm.spec.Topics[topic].Partitions {
			if !yield(sm.cluster.FirstPartition(topic) + n) {
				return
			}
		}
	}
}

// logAge returns for how long a topic has received records, including the time before the run.
func (sm *simulation) logAge(topic int, at sim.Time) time.Duration {
	return max(time.Millisecond, at.Sub(0)+sm.priorLogAge(topic))
}

// meanWriteRates returns the bytes/s that each partition received in a window of its topic before at.
func (sm *simulation) meanWriteRates(at sim.Time, windowOf func(*scenario.TopicConfig) time.Duration) []float64 {
	return sm.bytesByPartition(func(s *recordstream.Stream) float64 {
		window := min(sm.logAge(s.TopicIndex, at), max(time.Second, windowOf(&sm.topicAt(s.TopicIndex, at).Config)))
		return sm.recordsAppendedBetween(s, at.Add(-window), at) / window.Seconds()
	})
}

func localRetentionTime(c *scenario.TopicConfig) time.Duration {
	age, _ := c.LocalRetention()
	return age
}

func wholeLogAge(*scenario.TopicConfig) time.Duration { return scenario.Forever }

// withLocalSizes replaces the sizes of tiered partitions in logs by the bytes on a broker's disk.
func (sm *simulation) withLocalSizes(logs []float64, at sim.Time, excess float64) []float64 {
	if !sm.hasTieredStorage {
		return logs
	}
	recent, overall := sm.meanWriteRates(at, localRetentionTime), sm.meanWriteRates(at, wholeLogAge)
	for t := range sm.spec.Topics {
		if sm.topicAt(t, at).Config.IsTiered() {
			for p := range sm.partitionsOfTopic(t) {
				logs[p] = min(overall[p]*sm.logAge(t, at).Seconds(), sm.tieredLocalBytes(t, recent[p], sm.uploads.partitionBacklog(p, at), at, excess))
			}
		}
	}
	return logs
}

// tieredLocalBytes is like Spec.TieredLocalBytes, but follows config changes. Raising the local retention
// does not bring deleted segments back.
func (sm *simulation) tieredLocalBytes(topic int, rate, backlog float64, at sim.Time, excess float64) float64 {
	bytes := sm.specAt(at).TieredLocalBytes(topic, rate, backlog, excess)
	for _, x := range sm.cluster.Topics().ChangesOf(scenario.ConfigChange, topic) {
		if x.From <= at {
			bytes = min(bytes, sm.specAt(x.From-1).TieredLocalBytes(topic, rate, backlog, excess)+float64(rate*at.Sub(x.From).Seconds()))
		}
	}
	return bytes
}

// localBytesAtRate returns the mean size on disk of a partition that has received rate bytes per second.
func (sm *simulation) localBytesAtRate(topic, p int, rate float64, at sim.Time) float64 {
	if sm.topicAt(topic, at).Config.IsTiered() {
		return min(rate*sm.logAge(topic, at).Seconds(), sm.tieredLocalBytes(topic, rate, sm.uploads.partitionBacklog(p, at), at, meanRetentionExcess))
	}
	return sm.limitByEarlierRetention(sm.specAt(at).RetainedBytes(topic, rate, at.Sub(0), meanRetentionExcess), topic, rate, at, meanRetentionExcess)
}

// bytesNotUploaded returns the size of a partition's active segment and of the closed segments that wait
// for their upload.
func (sm *simulation) bytesNotUploaded(topic, p int, rate float64, at sim.Time) float64 {
	spec := sm.specAt(at)
	return sm.uploads.partitionBacklog(p, at) + float64(rate*spec.UploadDelaySeconds(topic, rate)) + spec.Topics[topic].ClosedSegmentBytes(rate)/2
}

// restoreRemoteState reports whether a lagging replica can fetch. One that is behind the leader's local
// log must first load its state from the object store (TierStateMachine).
func (cs *catchUpSimulator) restoreRemoteState(j *catchUpJob, p int32, c *laggingReplica) bool {
	if !cs.hasTieredStorage || c.hasStartedFetching {
		return true
	}
	if cs.needsRemoteState(p, c.missingBytes) {
		if cs.spec.IsObjectStoreDown(cs.clusterIndex, cs.now.Sub(0)) {
			return false
		}
		if isEmpty := j.brokerFault == nil || j.brokerFault.losesLogs(); isEmpty && tiered.SkipsUploadedSegments(&cs.spec.Clusters[cs.clusterIndex]) {
			topic, _ := cs.cluster.TopicOf(p)
			c.missingBytes = min(c.missingBytes, max(1, cs.bytesNotUploaded(topic, int(p), cs.regularLoad.bytesPerSecondByPartition[p], cs.now)))
		}
	}
	c.hasStartedFetching = true
	return true
}

// needsRemoteState reports whether a replica lacks the whole local log of a partition whose older
// segments are only in the object store.
func (cs *catchUpSimulator) needsRemoteState(p int32, missingBytes float64) bool {
	const almostAll = 0.99 // The size of the log is interpolated.
	topic, _ := cs.cluster.TopicOf(p)
	spec, rate, age := cs.specAt(cs.now), max(1, cs.regularLoad.bytesPerSecondByPartition[p]), cs.priorUptime+cs.now.Sub(0)
	return missingBytes >= almostAll*cs.logSize(p) && spec.LocalBytes(topic, rate, age, 1) < almostAll*spec.RetainedBytes(topic, rate, age, 1)
}

// tieredCounts returns the metrics of tiered storage, or nil if no topic is tiered.
func (sm *simulation) tieredCounts() *tally.TieredStorage {
	if !sm.hasTieredStorage {
		return nil
	}
	c := &tally.TieredStorage{UploadedBytes: -sm.uploads.unsentBytes}
	for _, s := range sm.uploads.samples {
		sum := 0.0
		for _, bytes := range s.byTopic {
			sum += bytes
		}
		c.PeakUploadLagBytes = max(c.PeakUploadLagBytes, sum)
	}
	sm.addTieredSizes(c)
	for _, g := range sm.groups {
		c.ReadBytes, c.ReadBytesByGroup = c.ReadBytes+g.remoteReads.bytes, append(c.ReadBytesByGroup, g.remoteReads.bytes)
	}
	return c
}

// A tieredSnapshot holds the state of all partitions at one time.
type tieredSnapshot struct {
	at                         sim.Time
	localBytes, writtenBytes   []float64
	recentRates, retainedRates []float64 // bytes/s within the local and the total retention
}

func (sm *simulation) newTieredSnapshot(at sim.Time) *tieredSnapshot {
	return &tieredSnapshot{
		at: at, localBytes: sm.logSizesIncludingPriorData(at), recentRates: sm.meanWriteRates(at, localRetentionTime),
		retainedRates: sm.meanWriteRates(at, func(c *scenario.TopicConfig) time.Duration { return c.RetentionTime }),
		writtenBytes:  sm.bytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(0, at) }),
	}
}

// addTieredSizes adds the state of each tiered partition at the end of the load to c. A broker that is down
// keeps its logs as they were. A remote log changes only while it has a leader.
func (sm *simulation) addTieredSizes(c *tally.TieredStorage) {
	end, _ := sm.loadAndRunEnd()
	snapshots := map[sim.Time]*tieredSnapshot{}
	snapshotAt := func(at sim.Time) *tieredSnapshot {
		if snapshots[at] == nil {
			snapshots[at] = sm.newTieredSnapshot(at)
		}
		return snapshots[at]
	}
	for t := range sm.spec.Topics {
		if !sm.topicAt(t, end).Config.IsTiered() {
			continue
		}
		for p := range sm.partitionsOfTopic(t) {
			ledUntil := sim.Time(0)
			for _, b := range sm.cluster.Replicas(int32(p)) {
				upUntil, hasLog := end, true
				if i := activeFaultIndex(sm.brokerFaults, b, end); i >= 0 {
					upUntil, hasLog = sm.brokerFaults[i].at, !sm.brokerFaults[i].losesLogs()
				}
				if ledUntil = max(ledUntil, upUntil); hasLog && upUntil < end && sm.fullDiskLogs[b] != nil {
					c.LocalBytes += sm.fullDiskLogs[b][p]
				} else if hasLog {
					s := snapshotAt(upUntil)
					c.LocalBytes += max(s.localBytes[p], sm.pendingUploadBytes(s, t, p))
				}
			}
			sm.addRemoteLog(c, snapshotAt(ledUntil), t, p)
		}
	}
	c.UploadedBytes = max(0, math.Round(c.UploadedBytes))
}

// recordFullDisk stores the sizes of the logs on a full disk, which holds the given fraction of each.
func (sm *simulation) recordFullDisk(b kafka.BrokerID, logs []float64, fraction float64) {
	if !sm.hasTieredStorage {
		return
	}
	if sm.fullDiskLogs == nil {
		sm.fullDiskLogs = map[kafka.BrokerID][]float64{}
	}
	sm.fullDiskLogs[b] = make([]float64, len(logs))
	for p, bytes := range logs {
		sm.fullDiskLogs[b][p] = bytes * fraction
	}
}

// pendingUploadBytes is like bytesNotUploaded, but uses the known segment boundaries of a log that
// started empty.
func (sm *simulation) pendingUploadBytes(s *tieredSnapshot, t, p int) float64 {
	pending := sm.bytesNotUploaded(t, p, s.recentRates[p], s.at)
	if sm.priorLogAge(t) > 0 {
		return pending
	}
	segment := max(1, sm.topicAt(t, s.at).ClosedSegmentBytes(s.recentRates[p]))
	return s.writtenBytes[p] - float64(segment*max(0, math.Floor((s.writtenBytes[p]-pending+segment/2)/segment)))
}

// addRemoteLog adds the uploads and the remote size of partition p of topic t to c.
func (sm *simulation) addRemoteLog(c *tally.TieredStorage, s *tieredSnapshot, t, p int) {
	topic, recent, retained := sm.topicAt(t, s.at), s.recentRates[p], s.retainedRates[p]
	if !topic.Config.IsTiered() {
		return
	}
	segment, pending := max(1, topic.ClosedSegmentBytes(recent)), sm.pendingUploadBytes(s, t, p)
	if sm.priorLogAge(t) > 0 && sm.topicAt(t, -1).Config.IsTiered() {
		c.UploadedBytes += sm.bytesNotUploaded(t, p, recent, -1)
	}
	total := min(retained*sm.logAge(t, s.at).Seconds(), min(retained*topic.Config.RetentionTime.Seconds(), float64(topic.Config.RetentionBytes))+segment/2)
	c.RemoteBytes += max(0, math.Round(sm.limitByEarlierRetention(total, t, retained, s.at, meanRetentionExcess)-pending))
	c.UploadedBytes += s.writtenBytes[p] - pending
	if total >= segment {
		c.PeakUploadLagBytes += float64(recent * sm.specAt(s.at).UploadDelaySeconds(t, recent))
	}
}
