package autoscale

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Kind describes a type of autoscaler: its configuration keys and its implementation. Each kind
// has its own source file and is listed in Kinds.
type Kind struct {
	Name                  string
	SupportedMetrics      []string // names of the metrics that this kind of autoscaler can track; nil if it uses none
	DefaultMetric         string   // metric tracked by default; "" if the scenario must name a metric
	TargetConfigKey       string   // configuration key that holds the target value; "" if there is none
	ScalesToZeroByDefault bool     // whether the default minimum group size is 0 instead of 1
	DefaultMaxMembers     int      // default maximum group size; 0 if the scenario must set one
	// whether the autoscaler scales through a Kubernetes HPA, and so accepts a behavior block and additional metrics
	UsesHPA bool
	// whether the autoscaler reads partition offsets even if its metric is not a lag metric
	UsesOffsets bool
	ConfigKeys  []ConfigKey // configuration keys in addition to those that every autoscaler accepts
	newScaler   func(config *Config, c ticker) Scaler
}

// Kinds lists all kinds of autoscaler, in the order in which they are presented to users.
var Kinds = []Kind{
	fixedAutoscalerKind, thresholdAutoscalerKind, kedaAutoscalerKind, targetTrackingAutoscalerKind,
	clutchAutoscalerKind, clutchRPSAutoscalerKind, flinkAutoscalerKind, managedFlinkAutoscalerKind,
	hpaAutoscalerKind, scheduleAutoscalerKind,
}

// FindKind returns the autoscaler kind with the given name, and whether it exists.
func FindKind(name string) (Kind, bool) {
	i := slices.IndexFunc(Kinds, func(k Kind) bool { return k.Name == name })
	if i < 0 {
		return Kind{}, false
	}
	return Kinds[i], true
}

// TargetUnit returns what follows the number of a target for a metric, such as "/s". It is "" for a fraction, such as
// the utilization that Flink aims at.
func (k Kind) TargetUnit(metric string) string {
	isFraction := func(c ConfigKey) bool { return c.Name == k.TargetConfigKey && c.Type == FractionValue }
	if slices.ContainsFunc(k.ConfigKeys, isFraction) {
		return ""
	}
	return map[string]string{"records_per_second": "/s", "lag_time": "s"}[metric]
}

// kind returns the Kind of the configured autoscaler. It panics if the kind is unknown, so that a
// misconfigured autoscaler does not silently do nothing.
func (c *Config) kind() Kind {
	kind, known := FindKind(c.Kind)
	if !known {
		panic(fmt.Sprintf("autoscale: %q is no kind of autoscaler", c.Kind))
	}
	return kind
}

// TargetKeyAndValue returns the name and the value of the configuration key that holds the
// autoscaler's target. The value is 0 if the autoscaler has no target.
func (c *Config) TargetKeyAndValue() (key string, value float64) {
	key = c.kind().TargetConfigKey
	if key == "target" {
		return key, c.Target
	}
	return key, c.Parameters[key]
}

// NewForGroup returns the autoscaler of a consumer group. Its first evaluation is at a random time
// within the first evaluation interval, because a real autoscaler's timer has an arbitrary phase.
// That time depends only on the seed and the group name, so it is the same in every simulation
// model.
func NewForGroup(group string, config *Config, seed uint64) Scaler {
	phase := rng.New(seed, "group/"+group, "autoscaler")
	return New(config, phase.UniformDuration(0, config.Interval))
}

// New returns an autoscaler whose first evaluation is at the given time.
func New(config *Config, first time.Duration) Scaler {
	return config.kind().newScaler(config, ticker{first, config.Interval})
}

// NeedsOffsets reports whether an autoscaler reads partition offsets. If it does not,
// GroupState.Partitions may be empty.
func NeedsOffsets(config *Config) bool {
	return config.kind().UsesOffsets ||
		slices.ContainsFunc(config.Metrics(), func(metric string) bool { return strings.HasSuffix(metric, "lag") })
}

// NeedsPerPartitionOffsets reports whether an autoscaler needs the offsets of each partition rather
// than their sum. If it does not, a GroupState may merge the offsets of several partitions.
func NeedsPerPartitionOffsets(config *Config, topicCount int) bool {
	return config.Flags["exclude_persistent_lag"] || config.Flags["limit_to_partitions_with_lag"] ||
		slices.Contains(config.Metrics(), "max_lag") || (len(config.Triggers) > 0 && topicCount > 1)
}

// CanScaleFromZero reports whether the autoscaler can start a group that has no members. An HPA needs a metric that
// is not measured in the pods (validateMetrics in pkg/apis/autoscaling/validation/validation.go).
func (c *Config) CanScaleFromZero() bool {
	isLag := func(metric string) bool { return strings.Contains(metric, "lag") }
	return c.kind().ScalesToZeroByDefault || (c.kind().UsesHPA && slices.ContainsFunc(c.Metrics(), isLag))
}

// IsPerMemberMetric reports whether the autoscaler observes a metric per member rather than for the
// whole group. Processing rate and CPU usage are per member. Lag in records is per member too,
// except with an HPA, which observes the total lag. The age of the oldest record always refers to
// the whole group.
func (c *Config) IsPerMemberMetric(metric string) bool {
	return metric == "records_per_second" || metric == "cpu" || (metric == "lag" && !c.kind().UsesHPA)
}
