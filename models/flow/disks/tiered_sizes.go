package disks

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

func LocalRetentionTime(c *scenario.TopicConfig) time.Duration {
	age, _ := c.LocalRetention()
	return age
}

func wholeLogAge(*scenario.TopicConfig) time.Duration { return scenario.Forever }

// withLocalSizes replaces the sizes of tiered partitions in logs by the bytes on a broker's disk.
func (st *Stage) withLocalSizes(logs []float64, at sim.Time, excess float64) []float64 {
	if !st.HasTieredStorage {
		return logs
	}
	recent, overall := st.MeanWriteRates(at, LocalRetentionTime), st.MeanWriteRates(at, wholeLogAge)
	for t := range st.Spec.Topics {
		if st.TopicAt(t, at).Config.IsTiered() {
			for p := range st.PartitionsOfTopic(t) {
				logs[p] = min(overall[p]*st.LogAge(t, at).Seconds(),
					st.TieredLocalBytes(t, recent[p], st.Uploads.History().PartitionBacklog(p, at), at, excess))
			}
		}
	}
	return logs
}

// TieredLocalBytes is like Spec.TieredLocalBytes, but follows config changes. Raising the local retention
// does not bring deleted segments back.
func (st *Stage) TieredLocalBytes(topic int, rate, backlog float64, at sim.Time, excess float64) float64 {
	bytes := st.SpecAt(at).TieredLocalBytes(topic, rate, backlog, excess)
	for _, x := range st.Cluster.Topics().ChangesOf(scenario.ConfigChange, topic) {
		if x.From <= at {
			bytes = min(bytes,
				st.SpecAt(x.From-1).TieredLocalBytes(topic, rate, backlog, excess)+float64(rate*at.Sub(x.From).Seconds()))
		}
	}
	return bytes
}

// LocalBytesAtRate returns the mean size on disk of a partition that has received rate bytes per second.
func (st *Stage) LocalBytesAtRate(topic, p int, rate float64, at sim.Time) float64 {
	if st.TopicAt(topic, at).Config.IsTiered() {
		return min(rate*st.LogAge(topic, at).Seconds(),
			st.TieredLocalBytes(topic, rate, st.Uploads.History().PartitionBacklog(p, at), at, setup.MeanRetentionExcess))
	}
	return st.LimitByEarlierRetention(st.SpecAt(at).RetainedBytes(topic, rate, at.Sub(0), setup.MeanRetentionExcess), topic,
		rate, at, setup.MeanRetentionExcess)
}

// BytesNotUploaded returns the size of a partition's active segment and of the closed segments that wait
// for their upload.
func (st *Stage) BytesNotUploaded(topic, p int, rate float64, at sim.Time) float64 {
	spec := st.SpecAt(at)
	return st.Uploads.History().PartitionBacklog(p, at) + float64(rate*spec.UploadDelaySeconds(topic, rate)) +
		spec.Topics[topic].ClosedSegmentBytes(rate)/2
}

// A tieredSnapshot holds the state of all partitions at one time.
type tieredSnapshot struct {
	at                         sim.Time
	localBytes, writtenBytes   []float64
	recentRates, retainedRates []float64 // bytes/s within the local and the total retention
}

func (st *Stage) newTieredSnapshot(at sim.Time) *tieredSnapshot {
	return &tieredSnapshot{
		at: at, localBytes: st.LogSizesIncludingPriorData(at), recentRates: st.MeanWriteRates(at, LocalRetentionTime),
		retainedRates: st.MeanWriteRates(at, func(c *scenario.TopicConfig) time.Duration { return c.RetentionTime }),
		writtenBytes:  st.BytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(0, at) }),
	}
}

// AddTieredSizes adds the state of each tiered partition at the end of the load to c. A broker that is down
// keeps its logs as they were. A remote log changes only while it has a leader.
func (st *Stage) AddTieredSizes(c *tally.TieredStorage) {
	end, _ := st.LoadAndRunEnd()
	snapshots := map[sim.Time]*tieredSnapshot{}
	snapshotAt := func(at sim.Time) *tieredSnapshot {
		if snapshots[at] == nil {
			snapshots[at] = st.newTieredSnapshot(at)
		}
		return snapshots[at]
	}
	for t := range st.Spec.Topics {
		if !st.TopicAt(t, end).Config.IsTiered() {
			continue
		}
		for p := range st.PartitionsOfTopic(t) {
			ledUntil := sim.Time(0)
			for _, b := range st.Cluster.Replicas(int32(p)) {
				upUntil, hasLog := end, true
				if i := faults.ActiveFaultIndex(st.Faults.BrokerFaults(), b, end); i >= 0 {
					upUntil, hasLog = st.Faults.BrokerFaults()[i].At, !st.Faults.BrokerFaults()[i].LosesLogs()
				}
				if ledUntil = max(ledUntil, upUntil); hasLog && upUntil < end && st.fullDiskLogs[b] != nil {
					c.LocalBytes += st.fullDiskLogs[b][p]
				} else if hasLog {
					s := snapshotAt(upUntil)
					c.LocalBytes += max(s.localBytes[p], st.pendingUploadBytes(s, t, p))
				}
			}
			st.addRemoteLog(c, snapshotAt(ledUntil), t, p)
		}
	}
	c.UploadedBytes = max(0, math.Round(c.UploadedBytes))
}

// recordFullDisk stores the sizes of the logs on a full disk, which holds the given fraction of each.
func (st *Stage) recordFullDisk(b kafka.BrokerID, logs []float64, fraction float64) {
	if !st.HasTieredStorage {
		return
	}
	if st.fullDiskLogs == nil {
		st.fullDiskLogs = map[kafka.BrokerID][]float64{}
	}
	st.fullDiskLogs[b] = make([]float64, len(logs))
	for p, bytes := range logs {
		st.fullDiskLogs[b][p] = bytes * fraction
	}
}

// pendingUploadBytes is like BytesNotUploaded, but uses the known segment boundaries of a log that
// started empty.
func (st *Stage) pendingUploadBytes(s *tieredSnapshot, t, p int) float64 {
	pending := st.BytesNotUploaded(t, p, s.recentRates[p], s.at)
	if st.PriorLogAge(t) > 0 {
		return pending
	}
	segment := max(1, st.TopicAt(t, s.at).ClosedSegmentBytes(s.recentRates[p]))
	return s.writtenBytes[p] - float64(segment*max(0, math.Floor((s.writtenBytes[p]-pending+segment/2)/segment)))
}

// addRemoteLog adds the uploads and the remote size of partition p of topic t to c.
func (st *Stage) addRemoteLog(c *tally.TieredStorage, s *tieredSnapshot, t, p int) {
	topic, recent, retained := st.TopicAt(t, s.at), s.recentRates[p], s.retainedRates[p]
	if !topic.Config.IsTiered() {
		return
	}
	segment, pending := max(1, topic.ClosedSegmentBytes(recent)), st.pendingUploadBytes(s, t, p)
	if st.PriorLogAge(t) > 0 && st.TopicAt(t, -1).Config.IsTiered() {
		c.UploadedBytes += st.BytesNotUploaded(t, p, recent, -1)
	}
	total := min(retained*st.LogAge(t, s.at).Seconds(),
		min(retained*topic.Config.RetentionTime.Seconds(), float64(topic.Config.RetentionBytes))+segment/2)
	c.RemoteBytes += max(0, math.Round(st.LimitByEarlierRetention(total, t, retained, s.at, setup.MeanRetentionExcess)-pending))
	c.UploadedBytes += s.writtenBytes[p] - pending
	if total >= segment {
		c.PeakUploadLagBytes += float64(recent * st.SpecAt(s.at).UploadDelaySeconds(t, recent))
	}
}
