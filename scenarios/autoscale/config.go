package autoscale

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim/lists"
)

// A Config is the configuration of an autoscaler in a scenario.
type Config struct {
	Kind        string
	Min, Max    int
	Interval    time.Duration
	Metric      string
	MetricDelay time.Duration
	Startup     time.Duration
	Target      float64 // target metric value per member, in base units (1/s, s, records, ratio)
	// numeric settings specific to this kind of autoscaler, by key, in base units (seconds for durations)
	Parameters map[string]float64
	Flags      map[string]bool   // boolean settings specific to this kind of autoscaler, by key
	Words      map[string]string // settings whose value is one of a fixed list of strings, by key
	// the HPA's behavior block (keda and hpa only); nil if there is none, which scales differently
	// from a block of defaults
	Behavior *Behavior
	// additional metrics (keda and hpa only); the largest desired group size wins
	Also []MetricTarget
	// KEDA's Kafka triggers; empty for one trigger on all topics of the group
	Triggers        []Trigger `json:",omitempty"`
	IsForShareGroup bool      `json:",omitempty"`
	// group sizes by time of day; used only by the "schedule" autoscaler
	Steps []ScheduleStep

	// ThreadsPerCore is a pod's number of processing threads divided by its CPU limit. It is 0 if the
	// limit leaves a core for each thread.
	ThreadsPerCore float64
}

// CPUUsage returns the fraction of its cores that a pod uses, if it is busy for one fraction of the time
// and each of its threads computes for another.
func (c *Config) CPUUsage(busy, computing float64) float64 {
	return max(computing, min(busy, computing*c.ThreadsPerCore))
}

// A MetricTarget is one of the metrics of an HPA, together with its target value.
type MetricTarget struct {
	Metric string
	Type   string  // the metric_type setting, "value" or "average_value"; "" selects the metric's default
	Target float64 // target metric value in base units (1/s, s, records, ratio)
}

// Metrics returns the names of all metrics that the autoscaler tracks.
func (c *Config) Metrics() []string {
	names := []string{c.Metric}
	for _, f := range c.Also {
		names = append(names, f.Metric)
	}
	return names
}

// MostPodsAtLag returns a size beyond which the autoscaler does not grow a group while its lag is at most some records.
// An HPA requests the lag divided by its target, rounded up (GetExternalPerPodMetricReplicas in replica_calculator.go).
func (c *Config) MostPodsAtLag(records float64) int {
	kind, _ := FindKind(c.Kind)
	_, hasFallback := c.Parameters["fallback_replicas"]
	if !kind.UsesHPA || (c.Metric != "lag" && c.Metric != metricTotalLag) || len(c.Also) > 0 || hasFallback {
		return c.Max
	}

	target := c.Target
	if c.Kind == "keda" {
		activates := func(t Trigger) bool { return records > t.ActivationThreshold }
		idlePods := paramOrDefault(c.Parameters, "idle_replica_count", float64(c.Min))
		if idlePods == 0 && records > 0 && !slices.ContainsFunc(c.EffectiveTriggers(), activates) {
			return 0
		}
		target = slices.Min(lists.Map(c.EffectiveTriggers(), func(t Trigger) float64 { return t.LagThreshold }))
	}
	pods := max(1, math.Ceil(records/target))
	if pods > 1 && (c.Words["metric_type"] == "value" || c.Flags["ensure_even_distribution_of_partitions"]) {
		return c.Max // Both can request more.
	}
	return max(c.Min, int(min(pods, float64(c.Max))))
}

// A ScheduleStep sets the size of a group from a given time of day onward.
type ScheduleStep struct {
	At      time.Duration // time since midnight; a run starts at midnight
	Members int
}

// A MetricInfo names and describes a metric that an autoscaler can track.
type MetricInfo struct{ Name, Doc string }

// SupportedMetrics lists all metrics that an autoscaler can track.
var SupportedMetrics = []MetricInfo{
	{"lag", "lag in records, per consumer (for keda and hpa, of the whole group)"},
	{"lag_time", "age of the oldest unprocessed record"},
	{"records_per_second", "records that one consumer processes per second"},
	{"cpu", "fraction of the time that a consumer computes, without its waits"},
	{"total_lag", "lag of the whole group in records"},
	{"max_lag", "lag of the worst partition in records"},
	{"average_lag", "mean lag per partition in records"},
}

// SupportedMetricNames holds the names of all metrics that an autoscaler can track.
var SupportedMetricNames = buildSupportedMetricNames()

func buildSupportedMetricNames() []string {
	var names []string
	for _, s := range SupportedMetrics {
		names = append(names, s.Name)
	}
	return names
}
