package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// An ObjectStore holds the uploaded segments of a cluster's tiered topics.
type ObjectStore struct {
	Latency    time.Duration // time to the first byte of a request
	Throughput unit.ByteRate // per connection
}

// DefaultObjectStore returns the assumed speed of a service such as Amazon S3 Standard
// (docs/operations.md).
func DefaultObjectStore() ObjectStore {
	return ObjectStore{Latency: 100 * time.Millisecond, Throughput: 80e6}
}

// RequestSeconds returns how long one upload or read of the given size takes.
func (o ObjectStore) RequestSeconds(bytes float64) float64 {
	return o.Latency.Seconds() + bytes/float64(o.Throughput)
}

// HasTieredStorage reports whether any topic is tiered at some time during a run.
func (s *Spec) HasTieredStorage() bool {
	for i := range s.Topics {
		if s.IsEverTiered(i) {
			return true
		}
	}
	return false
}

// IsEverTiered reports whether a topic is tiered from the start or after a config change.
func (s *Spec) IsEverTiered(topic int) bool {
	if t := &s.Topics[topic]; t.Config.IsTiered() || !s.Clusters[t.Cluster].Config.Tiered.Enabled {
		return t.Config.IsTiered()
	}
	config := s.Topics[topic].Config
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Kind == ConfigChange && f.Topic == topic {
			f.ApplyConfigChange(&config)
			if config.IsTiered() {
				return true
			}
		}
	}
	return false
}

// ApplyConfigChange applies the settings of a config_change to a topic's config.
func (f *Fault) ApplyConfigChange(config *TopicConfig) {
	for _, c := range f.Change {
		_ = kafkaconfig.ApplyTopicSetting(config, c.Name, c.Value) // The parser reports invalid settings.
	}
}

// IsObjectStoreDown reports whether a cluster's object store is down at a time of the run. Random
// faults count only after they have been sampled.
func (s *Spec) IsObjectStoreDown(cluster int, at time.Duration) bool {
	for i := range s.Faults {
		f := &s.Faults[i]
		if f.Kind == ObjectStoreOutage && f.Process == nil && f.Target.Cluster == cluster && at >= f.At &&
			at-f.At < f.Duration {
			return true
		}
	}
	return false
}

// IsTieredWithoutLocalRetention reports whether the brokers keep the whole log of a tiered topic.
func (t *Topic) IsTieredWithoutLocalRetention() bool {
	age, bytes := t.Config.LocalRetention()
	return t.Config.IsTiered() && age == t.Config.RetentionTime && bytes == t.Config.RetentionBytes
}

// ClosedSegmentBytes returns the size at which the segments of a log roll if it receives rate bytes
// per second.
func (t *Topic) ClosedSegmentBytes(rate float64) float64 {
	return min(float64(t.Config.SegmentBytes), rate*t.Config.SegmentTime.Seconds())
}

// UploadDelaySeconds returns the mean time from the roll of a segment until it has been uploaded, if
// uploads keep up: half a task interval plus the transfer.
func (s *Spec) UploadDelaySeconds(topic int, rate float64) float64 {
	c := &s.Clusters[s.Topics[topic].Cluster]
	return c.Config.Tiered.TaskInterval.Seconds()/2 +
		c.ObjectStore.RequestSeconds(s.Topics[topic].ClosedSegmentBytes(rate))
}

// LocalBytes is like RetainedBytes, but returns only the part of the log that is on a broker's disk.
// It assumes that uploads keep up.
func (s *Spec) LocalBytes(topic int, rate float64, elapsed time.Duration, overshoot float64) float64 {
	if !s.Topics[topic].Config.IsTiered() {
		return s.RetainedBytes(topic, rate, elapsed, overshoot)
	}
	return min(rate*(elapsed.Seconds()+s.InitialLogAge(topic).Seconds()), s.TieredLocalBytes(topic, rate, 0, overshoot))
}

// TieredLocalBytes estimates the local size of an old partition of a tiered topic whose uploads are
// behind by backlog bytes. A broker deletes a segment only if it exceeds the local retention and has
// been uploaded (UnifiedLog.isSegmentEligibleForDeletion).
func (s *Spec) TieredLocalBytes(topic int, rate, backlog, overshoot float64) float64 {
	t := &s.Topics[topic]
	age, bytes := t.Config.LocalRetention()
	kept := max(min(rate*age.Seconds(), float64(bytes)), backlog+float64(rate*s.UploadDelaySeconds(topic, rate)))
	return kept + float64(overshoot*
		(t.ClosedSegmentBytes(rate)+float64(rate*s.Clusters[t.Cluster].Config.RetentionCheckInterval.Seconds())))
}

// withoutUnusedTieredRules removes the rules for tiered storage unless the cluster enables it.
func (c *Cluster) withoutUnusedTieredRules(rules []kafkaconfig.SettingRule) []kafkaconfig.SettingRule {
	return slices.DeleteFunc(rules, func(r kafkaconfig.SettingRule) bool {
		return !c.Config.Tiered.Enabled && kafkaconfig.IsTieredSetting(r.Name)
	})
}

func tieredStorageMetrics() []Metric {
	cluster := []string{"cluster"}
	return []Metric{
		{
			metricname.TieredLocalSize, "bytes", GaugeMetric, cluster, NoDirection, RoleDecidesVerdict,
			"size of all replicas of tiered topics on the brokers' disks when the load ends", nil,
		},
		{
			metricname.TieredRemoteSize, "bytes", GaugeMetric, cluster, NoDirection, RoleDecidesVerdict,
			"size of the segments in the object store when the load ends", nil,
		},
		{
			metricname.TieredUploaded, "bytes", GaugeMetric, cluster, NoDirection, RoleDecidesVerdict,
			"bytes uploaded to the object store until the load ends", nil,
		},
		{
			metricname.TieredUploadLag, "bytes", GaugeMetric, cluster, LessIsBetter, RoleInformational,
			"peak size of the closed segments that were waiting for their upload", nil,
		},
		{
			metricname.TieredRead, "bytes", GaugeMetric,
			[]string{"group"},
			NoDirection, RoleDecidesVerdict,
			"bytes that consumers received from the object store", nil,
		},
	}
}
