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
	Name           string
	Metrics        []string // metrics that the kind can track; nil if it uses none
	DefaultMetric  string   // "" if the scenario must name a metric
	TargetKey      string   // key that holds the per-member target; "" if there is none
	CanScaleToZero bool     // can stop the last member and start the first
	DefaultMax     int      // default maximum group size; 0 if the scenario must set one
	UsesHPA        bool     // scales through an HPA, which has a behavior block and additional metrics
	UsesOffsets    bool     // reads partition offsets regardless of the metric
	Keys           []Key    // keys in addition to those common to all kinds
	newScaler      func(config *Config, c ticker) Scaler
}

// Kinds returns all kinds of autoscaler, in the order in which they are presented to users.
func Kinds() []Kind {
	return []Kind{
		fixedKind(), thresholdKind(), kedaKind(), targetTrackingKind(), clutchKind(), clutchRPSKind(), flinkKind(), managedFlinkKind(), pidKind(), hpaKind(),
		scheduleKind(),
	}
}

// FindKind returns the autoscaler kind with the given name, and whether it exists.
func FindKind(name string) (Kind, bool) {
	all := Kinds()
	i := slices.IndexFunc(all, func(k Kind) bool { return k.Name == name })
	if i < 0 {
		return Kind{}, false
	}
	return all[i], true
}

// kind returns the Kind of the autoscaler. It panics on an unknown kind, which must not silently
// run as a no-op.
func (c *Config) kind() Kind {
	kind, known := FindKind(c.Kind)
	if !known {
		panic(fmt.Sprintf("autoscale: %q is no kind of autoscaler", c.Kind))
	}
	return kind
}

// TargetSetting returns the key that holds the per-member target and its value, which is 0 if there
// is no target.
func (c *Config) TargetSetting() (key string, value float64) {
	if key = c.kind().TargetKey; key == "target" {
		return key, c.Target
	}
	return key, c.Parameters[key]
}

// IsImplemented reports whether the kind can be simulated, rather than only parsed.
func (k *Kind) IsImplemented() bool { return k.newScaler != nil }

// NewForGroup returns the autoscaler of a group. Its start time is unknown, so the first evaluation
// falls at a random point in the interval. That point depends on the seed and the group name, and
// is the same in every model.
func NewForGroup(group string, config *Config, seed uint64) Scaler {
	phase := rng.New(seed, "group/"+group, "autoscaler")
	return New(config, phase.UniformDuration(0, config.Interval))
}

// New returns an autoscaler whose first evaluation is at the given time.
func New(config *Config, first time.Duration) Scaler {
	kind := config.kind()
	if !kind.IsImplemented() {
		panic("autoscale: nothing runs an autoscaler of kind " + kind.Name)
	}
	return kind.newScaler(config, ticker{first, config.Interval})
}

// NeedsOffsets reports whether an autoscaler reads partition offsets. If it does not,
// GroupState.Partitions may be empty.
func NeedsOffsets(config *Config) bool {
	return config.kind().UsesOffsets || slices.ContainsFunc(config.Metrics(), func(metric string) bool { return strings.HasSuffix(metric, "lag") })
}

// NeedsPerPartitionOffsets reports whether an autoscaler needs the offsets of each partition rather
// than their sum. If it does not, a GroupState may merge the offsets of several partitions.
func NeedsPerPartitionOffsets(config *Config) bool {
	return config.Flags["exclude_persistent_lag"] || config.Flags["limit_to_partitions_with_lag"] || slices.Contains(config.Metrics(), "max_lag")
}

// IsPerMember reports whether the autoscaler observes a metric per member rather than for the whole
// group. An HPA observes the total lag, and the age of the oldest record always refers to the
// group.
func (c *Config) IsPerMember(metric string) bool {
	return metric == "records_per_second" || metric == "cpu" || metric == "lag" && !c.kind().UsesHPA
}
