package scenario

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// HasCompactedTopic reports whether the cleanup.policy of any topic includes compact.
func (s *Spec) HasCompactedTopic() bool {
	for i := range s.Topics {
		if s.Topics[i].Config.IsCompacted() {
			return true
		}
	}
	return false
}

// HasFixedKeySet reports whether the producer draws its keys from a set of known size.
func (p *Producer) HasFixedKeySet() bool { return p.Keys.Count > 0 && p.Sessions == nil }

// IsCleaned reports whether the models compact a topic. That requires the cleanup policy, a running
// log cleaner, and producers that state their keys. Any other topic keeps every record until
// retention deletes it.
func (s *Spec) IsCleaned(topic int) bool {
	t := &s.Topics[topic]
	if !t.Config.IsCompacted() || !s.Clusters[t.Cluster].Config.Cleaner.IsRunning() {
		return false
	}
	inflows := s.PossibleInflows(topic)
	return len(inflows) > 0 &&
		!slices.ContainsFunc(inflows, func(in TopicInflow) bool { return !in.Producer.HasFixedKeySet() })
}

// PossibleInflows returns TopicInflows, followed by the flows that reach the topic only after a
// failover or an evacuation. Those have a RecordFraction of 0.
func (s *Spec) PossibleInflows(topic int) []TopicInflow {
	inflows := s.TopicInflows(topic)
	for i := range s.Producers {
		p := &s.Producers[i]
		if (p.Standby != nil || len(s.Clusters) > 1) &&
			s.TopicsReceivingRecords(func(k int) bool { return k == i })[topic] {
			inflows = append(inflows, TopicInflow{p, 0, float64(p.RecordSize.Mean) * p.Config.CompressionRatio})
		}
	}
	return inflows
}

// LiveBytes returns the size of one record for each key of a topic. Producers number their keys
// from 0, so those of one topic share them.
func (s *Spec) LiveBytes(topic int) (bytes float64) {
	for _, in := range s.PossibleInflows(topic) {
		bytes = max(bytes, float64(in.Producer.Keys.Count)*in.MeanRecordBytes)
	}
	return bytes
}

// compactedBytes estimates the size of a compacted partition whose cleaner keeps up, for checks that
// run without a model. The log holds every key, the records that min.compaction.lag.ms protects, and
// the fraction phase of the segments that arrive between two passes.
func (s *Spec) compactedBytes(topic int, rate float64, elapsed time.Duration, phase float64) float64 {
	t := &s.Topics[topic]
	if rate <= 0 {
		return 0
	}
	c := &t.Config.Compaction
	live := s.LiveBytes(topic) / float64(t.Partitions)
	segment := min(float64(t.Config.SegmentBytes), rate*t.Config.MaxSegmentTime().Seconds())
	dirty := min(live*c.MinDirtyRatio/(1-c.MinDirtyRatio), rate*c.MaxLag.Seconds())
	cycle := segment * max(1, math.Ceil(dirty/segment))
	return min(s.uncompactedBytes(topic, rate, elapsed, phase),
		live+float64(rate*c.MinLag.Seconds())+float64(phase*cycle))
}

// TombstoneRetention returns the lowest delete.retention.ms and min.compaction.lag.ms that a topic has
// during the run. The retention is Forever if no cleaner removes the topic's tombstones.
func (s *Spec) TombstoneRetention(topic int) (retention, minLag time.Duration) {
	config := s.Topics[topic].Config
	if !config.IsCompacted() || !s.Clusters[s.Topics[topic].Cluster].Config.Cleaner.IsRunning() {
		return Forever, 0
	}
	retention = config.Compaction.DeleteRetention
	minLag = config.Compaction.MinLag
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Kind == ConfigChange && f.Topic == topic {
			f.ApplyConfigChange(&config)
			retention = min(retention, config.Compaction.DeleteRetention)
			minLag = min(minLag, config.Compaction.MinLag)
		}
	}
	return retention, minLag
}

// compactionMetrics returns the metrics of scenarios with a compacted topic.
// Totals in bytes are gauges, because those of a year exceed the exact range of a count.
func compactionMetrics() []Metric {
	topic := []string{"cluster", "topic"}
	cluster := []string{"cluster"}
	return []Metric{
		{
			metricname.RecordsSuperseded, "records", CountMetric,
			[]string{"cluster", "topic", "group"},
			LessIsBetter,
			RoleDecidesVerdict,
			"records that compaction removed before a group read them; they also count as delivered", nil,
		},
		{
			metricname.TombstonesOverrun, "s", GaugeMetric,
			[]string{"cluster", "group"},
			LessIsBetter,
			RoleDecidesVerdict,
			"time by which a group's lag or state restore exceeded the retention of tombstones; above 0, " +
				"the group can miss deletes", nil,
		},
		{
			metricname.CompactionSize, "bytes", GaugeMetric, topic, LessIsBetter, RoleDecidesVerdict,
			"size of all replicas of compacted topics when the load ends", nil,
		},
		{
			metricname.CompactionBacklog, "bytes", GaugeMetric, topic, LessIsBetter, RoleNotCompared,
			"part of compaction.size that is due for compaction and waits for the log cleaner", nil,
		},
		{
			metricname.CleanerPasses, "", CountMetric, topic, NoDirection, RoleInformational,
			"number of times that a replica was compacted during the load", nil,
		},
		{
			metricname.CleanerRead, "bytes", GaugeMetric, topic, NoDirection, RoleInformational,
			"bytes that log cleaners read, from disk or the page cache", nil,
		},
		{
			metricname.CleanerWritten, "bytes", GaugeMetric, topic, NoDirection, RoleInformational,
			"bytes that log cleaners wrote", nil,
		},
		{
			metricname.CleanerUtilization, "ratio", GaugeMetric, cluster, LessIsBetter,
			RoleNotCompared,
			"used fraction of the busiest log cleaner's threads, throttle or spare disk bandwidth, " +
				"whichever is highest", nil,
		},
	}
}

// StateBytes estimates how many bytes the members of a stateful group restore in total, if all of
// them lose their state at the given time.
func (s *Spec) StateBytes(state *GroupState, at time.Duration) float64 {
	if t := state.Changelog; t != nil {
		return s.RetainedBytes(*t, s.PriorWriteRatesByTopic()[*t], at, 0.5) * float64(s.Topics[*t].Partitions)
	}
	return float64(state.Size)
}
