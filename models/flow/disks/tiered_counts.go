package disks

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A tieredSnapshot holds the state of all partitions at one time.
type tieredSnapshot struct {
	at                         sim.Time
	localBytes, writtenBytes   []float64
	recentRates, retainedRates []float64 // bytes/s within the local and the total retention
}

func (st *Stage) newTieredSnapshot(at sim.Time) *tieredSnapshot {
	return &tieredSnapshot{
		at: at, localBytes: st.LogSizesIncludingPriorData(at), recentRates: st.meanWriteRates(at, LocalRetentionTime),
		retainedRates: st.meanWriteRates(at, func(c *scenario.TopicConfig) time.Duration { return c.RetentionTime }),
		writtenBytes:  st.BytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(0, at) }),
	}
}

// TieredCounts returns the uploads of the run, and the sizes of the tiered partitions at the end of the load.
// A broker that is down keeps its logs as they were. A remote log changes only while it has a leader.
func (st *Stage) TieredCounts() *tally.TieredStorage {
	uploaded := st.Uploads.History()
	c := &tally.TieredStorage{UploadedBytes: -uploaded.UnsentBytes(), PeakUploadLagBytes: uploaded.PeakBacklog()}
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
				upUntil := end
				hasLog := true
				if i := faults.ActiveFaultIndex(st.Faults.BrokerFaults(), b, end); i >= 0 {
					upUntil = st.Faults.BrokerFaults()[i].At
					hasLog = !st.Faults.BrokerFaults()[i].LosesLogs()
				}
				ledUntil = max(ledUntil, upUntil)
				if hasLog && upUntil < end && st.fullDiskLogs[b] != nil {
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
	return c
}

// pendingUploadBytes is like BytesNotUploaded, but uses the known segment boundaries of a log that
// started empty.
func (st *Stage) pendingUploadBytes(s *tieredSnapshot, t, p int) float64 {
	pending := st.Tiered().BytesNotUploaded(t, p, s.recentRates[p], s.at)
	if st.PriorLogAge(t) > 0 {
		return pending
	}
	segment := max(1, st.TopicAt(t, s.at).ClosedSegmentBytes(s.recentRates[p]))
	return s.writtenBytes[p] - float64(segment*max(0, math.Floor((s.writtenBytes[p]-pending+segment/2)/segment)))
}

// addRemoteLog adds the uploads and the remote size of partition p of topic t to c.
func (st *Stage) addRemoteLog(c *tally.TieredStorage, s *tieredSnapshot, t, p int) {
	topic := st.TopicAt(t, s.at)
	recent := s.recentRates[p]
	retained := s.retainedRates[p]
	if !topic.Config.IsTiered() {
		return
	}
	segment := max(1, topic.ClosedSegmentBytes(recent))
	pending := st.pendingUploadBytes(s, t, p)
	if st.PriorLogAge(t) > 0 && st.TopicAt(t, -1).Config.IsTiered() {
		c.UploadedBytes += st.Tiered().BytesNotUploaded(t, p, recent, -1)
	}
	total := min(retained*st.LogAge(t, s.at).Seconds(),
		min(retained*topic.Config.RetentionTime.Seconds(), float64(topic.Config.RetentionBytes))+segment/2)
	c.RemoteBytes += max(0,
		math.Round(st.LimitByEarlierRetention(total, t, retained, s.at, setup.MeanRetentionExcess)-pending))
	c.UploadedBytes += s.writtenBytes[p] - pending
	if total >= segment {
		c.PeakUploadLagBytes += float64(recent * st.SpecAt(s.at).UploadDelaySeconds(t, recent))
	}
}
