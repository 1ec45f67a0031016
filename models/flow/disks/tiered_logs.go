package disks

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/uploads"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// TieredLogs computes which part of a tiered partition is on a broker's disk, given how far its uploads are behind.
type TieredLogs struct {
	run     *setup.Run
	uploads *uploads.History
}

// Tiered returns the tiered logs of the run.
func (st *Stage) Tiered() TieredLogs { return TieredLogs{st.Run, st.Uploads.History()} }

// LocalBytes is like Spec.TieredLocalBytes, but follows config changes. Raising the local retention
// does not bring deleted segments back.
func (l TieredLogs) LocalBytes(topic int, rate, backlog float64, at sim.Time, excess float64) float64 {
	bytes := l.run.SpecAt(at).TieredLocalBytes(topic, rate, backlog, excess)
	for _, x := range l.run.Cluster.Topics().ChangesOf(scenario.ConfigChange, topic) {
		if x.From <= at {
			before := l.run.SpecAt(x.From-1).TieredLocalBytes(topic, rate, backlog, excess)
			bytes = min(bytes, before+float64(rate*at.Sub(x.From).Seconds()))
		}
	}
	return bytes
}

// partitionBytes is like LocalBytes, with the upload backlog of partition p.
func (l TieredLogs) partitionBytes(topic, p int, rate float64, at sim.Time, excess float64) float64 {
	return l.LocalBytes(topic, rate, l.uploads.PartitionBacklog(p, at), at, excess)
}

// BytesNotUploaded returns the size of a partition's active segment and of the closed segments that wait
// for their upload.
func (l TieredLogs) BytesNotUploaded(topic, p int, rate float64, at sim.Time) float64 {
	spec := l.run.SpecAt(at)
	return l.uploads.PartitionBacklog(p, at) + float64(rate*spec.UploadDelaySeconds(topic, rate)) +
		spec.Topics[topic].ClosedSegmentBytes(rate)/2
}

// LocalRetentionTime returns for how long a broker keeps the records of a topic on its disk.
func LocalRetentionTime(c *scenario.TopicConfig) time.Duration {
	age, _ := c.LocalRetention()
	return age
}
