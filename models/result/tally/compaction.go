package tally

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// Compaction holds the size of a compacted topic and the log cleaners' work on it, summed over its
// replicas. The sizes are those at the end of the load.
type Compaction struct {
	LogBytes float64
	// The remaining fields are valid only if Counts.Cleaner is known.
	BacklogBytes, Passes, ReadBytes, WrittenBytes float64
}

// Add adds the counts in o to c.
func (c *Compaction) Add(o *Compaction) {
	c.LogBytes += o.LogBytes
	c.BacklogBytes += o.BacklogBytes
	c.Passes += o.Passes
	c.ReadBytes += o.ReadBytes
	c.WrittenBytes += o.WrittenBytes
}

// addCompactionMetrics adds the metrics of compacted topics, in total, per topic and per group.
func (c *Counts) addCompactionMetrics(l *metricValueList) {
	if !c.Spec.HasCompactedTopic() {
		return
	}
	sum := c.totalCompaction()
	all, byTopic := c.consumptionByTopic()
	l.addSupersededRecords("", all)
	l.addCompaction("", &sum, c.Cleaner.Known)
	l.addUtilization(metricname.CleanerUtilization, "", c.Cleaner)
	for t, label := range TopicLabels(c.Spec) {
		if c.Spec.Topics[t].Config.IsCompacted() {
			l.addSupersededRecords(label, byTopic[t])
			l.addCompaction(label, &c.Topics[t].Compaction, c.Cleaner.Known)
		}
	}
	longest := 0.0
	for g := range c.Groups {
		label := metricname.OfGroup(c.Spec.Groups[g].Name)
		overrun := c.tombstoneOverrun(g).Seconds()
		l.addSupersededRecords(label, c.Groups[g].ConsumptionByTopic)
		l.addValue(result.MetricTombstoneOverrun, label, overrun)
		longest = max(longest, overrun)
	}
	l.addValue(result.MetricTombstoneOverrun, "", longest)
}

// tombstoneOverrun returns by how much a group's lag or state restore exceeded the time for which Kafka
// guarantees to keep a tombstone. That is delete.retention.ms from the first pass over the tombstone
// (Cleaner.shouldRetainRecord), and this pass comes at least min.compaction.lag.ms after the write. A
// restore also reads old tombstones, so the minimum lag does not protect it.
func (c *Counts) tombstoneOverrun(group int) (overrun time.Duration) {
	spec := &c.Spec.Groups[group]
	counts := &c.Groups[group]
	lag := time.Duration(counts.LagTime.Max())
	for _, t := range spec.Topics {
		retention, minLag := c.Spec.TombstoneRetention(t)
		overrun = max(overrun, max(0, lag-minLag)-retention)
	}
	if spec.State != nil && spec.State.Changelog != nil {
		retention, _ := c.Spec.TombstoneRetention(*spec.State.Changelog)
		overrun = max(overrun, counts.LongestRestore-retention)
	}
	return overrun
}

func (l *metricValueList) addSupersededRecords(label string, consumption []TopicConsumption) {
	sum := int64(0)
	for i := range consumption {
		sum += consumption[i].SupersededRecords
	}
	l.addCount(metricname.RecordsSuperseded, label, sum)
}

func (l *metricValueList) addCompaction(label string, c *Compaction, isCleanerKnown bool) {
	l.addValue(metricname.CompactionSize, label, math.Round(c.LogBytes))
	l.addOptionalValue(metricname.CompactionBacklog, label, math.Round(c.BacklogBytes), isCleanerKnown)
	l.addOptionalValue(metricname.CleanerPasses, label, math.Round(c.Passes), isCleanerKnown)
	l.addOptionalValue(metricname.CleanerRead, label, math.Round(c.ReadBytes), isCleanerKnown)
	l.addOptionalValue(metricname.CleanerWritten, label, math.Round(c.WrittenBytes), isCleanerKnown)
}

func (c *Counts) totalCompaction() (sum Compaction) {
	for t := range c.Topics {
		sum.Add(&c.Topics[t].Compaction)
	}
	return sum
}

// cleanerWarnings warns about an overloaded log cleaner if the run was too short to show its backlog.
func (c *Counts) cleanerWarnings() []diag.Warning {
	sum := c.totalCompaction()
	if !c.Cleaner.Known || result.IsCleanerBehind(c.Cleaner.BusyFraction, sum.BacklogBytes, sum.LogBytes) {
		return nil
	}
	return compaction.OverloadWarnings(c.Spec)
}
