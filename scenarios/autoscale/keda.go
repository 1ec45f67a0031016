package autoscale

import (
	"math"
	"slices"
	"time"
)

// kedaKind describes a ScaledObject of KEDA 2.20.
func kedaKind() Kind {
	return Kind{
		Name: "keda", Metrics: slices.DeleteFunc(SupportedMetricNames(), func(name string) bool { return name == "cpu" }), DefaultMetric: "lag", TargetKey: "lag_threshold",
		CanScaleToZero: true, DefaultMax: 100, UsesHPA: true,
		Keys: append([]Key{
			newKey("lag_threshold", PositiveMetricValue, "lag for one member in records, or another metric with its unit; 10", "10"),
			newKey("activation_lag_threshold", MetricValue, "lag above which the first member starts; 0", "0"),
			newKey("polling_interval", IntervalValue, "30 s", "30 s"),
			newKey("cooldown_period", DurationValue, "before the last member stops; 300 s", "300 s"),
			newKey("exclude_persistent_lag", BoolValue, "leave out partitions whose committed offset stands still; false", "false"),
			newKey("ensure_even_distribution_of_partitions", BoolValue, "only divisors of the number of partitions; false", "false"),
			newKey("allow_idle_consumers", BoolValue, "more members than partitions; false", "false"),
			newKey("limit_to_partitions_with_lag", BoolValue, "false", "false"),
			newKey("scale_to_zero_on_invalid_offset", BoolValue, "false", "false"),
			newKey("offset_reset_policy", EnumValue, "latest", "latest", "latest", "earliest"),
			omitDefault(newKey("metric_type", EnumValue, "value multiplies the members by lag/threshold, average_value divides the lag among them; average_value", "average_value", "average_value", "value")),
			omitDefault(newKey("use_cached_metrics", BoolValue, "the HPA gets what was polled last; false", "false")),
			omitDefault(newKey("idle_replica_count", IntValue, "members without any lag, where min is what the first lag starts", "")),
			omitDefault(newKey("version", EnumValue, "of KEDA: from 2.21 on the lag of a group that never committed counts from the log's start; 2.20", "2.20", "2.20", "2.21")),
		}, hpaKeys()...),
		newScaler: newKedaScaler,
	}
}

// kedaScaler models a KEDA ScaledObject. The KEDA operator polls the trigger and activates or
// deactivates the group, and a HorizontalPodAutoscaler does all other scaling at its own interval.
// Both read through one Kafka scaler, which keeps the offsets of the previous read
// (pkg/scaling/executor/scale_scaledobjects.go).
type kedaScaler struct {
	lag                    kedaLagReader
	queryMetric            *gauge // if set, a query result that replaces the Kafka scaler's lag
	readings               delayBuffer[kedaReading]
	pollTicker, syncTicker ticker
	hpa                    hpaController
	isValueMetric          bool // metricType Value: the HPA multiplies the group size by lag/threshold
	extraMetrics           []hpaMetric

	min                 int
	idleMembers         int // idleReplicaCount, or -1 if not set
	activationThreshold float64
	cooldown            time.Duration
	useCachedMetrics    bool // useCachedMetrics: the HPA uses the operator's last poll

	lastPoll     kedaReading
	active       bool          // whether the trigger was active at the last poll
	lastActiveAt time.Duration // initially the time of the first evaluation
	lastDecision Decision      // result of the last HPA sync
}

func newKedaScaler(config *Config, c ticker) Scaler {
	p, flags := config.Parameters, config.Flags
	k := &kedaScaler{
		lag: kedaLagReader{
			threshold: p["lag_threshold"], resetToEarliest: config.Words["offset_reset_policy"] == "earliest",
			countFromLogStart: config.Words["version"] == "2.21", zeroOnInvalidOffset: flags["scale_to_zero_on_invalid_offset"],
			excludePersistentLag: flags["exclude_persistent_lag"], allowIdleConsumers: flags["allow_idle_consumers"],
			limitToLaggingPartitions: flags["limit_to_partitions_with_lag"], evenDistribution: flags["ensure_even_distribution_of_partitions"],
		},
		readings:   delayBuffer[kedaReading]{delay: config.MetricDelay},
		pollTicker: ticker{c.next, secondsToDuration(p["polling_interval"])}, syncTicker: c,
		hpa:           newHPAController(config),
		isValueMetric: config.Words["metric_type"] == "value", useCachedMetrics: flags["use_cached_metrics"],
		min: config.Min, idleMembers: int(paramOrDefault(p, "idle_replica_count", -1)),
		activationThreshold: p["activation_lag_threshold"], cooldown: secondsToDuration(p["cooldown_period"]),
		lastActiveAt: c.next,
	}
	for _, f := range config.Also {
		k.extraMetrics = append(k.extraMetrics, newHPAMetric(config, f))
	}
	if config.Metric != "lag" {
		metric := newHPAMetric(config, MetricTarget{Metric: config.Metric, Type: "value"}).gauge // a query returns one value for the whole group
		k.queryMetric = &metric
	}
	return k
}

func (k *kedaScaler) Next() time.Duration { return min(k.pollTicker.next, k.syncTicker.next) }

func (k *kedaScaler) Evaluate(v *GroupState) Decision {
	now, n := k.Next(), v.Members
	isPollDue, isSyncDue := k.pollTicker.tick(now), k.syncTicker.tick(now)
	if isPollDue {
		reading, ok := k.readTrigger(now, v)
		if !ok {
			return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
		}
		k.lastPoll, k.active = reading, reading.activationValue > k.activationThreshold
		if to := k.applyActivation(now, n); to != n {
			return Decision{Members: to, MetricValue: reading.activationValue, DesiredMembers: to}
		}
	}
	if !isSyncDue {
		k.lastDecision.Members = n
		return k.lastDecision
	}
	reading := k.lastPoll
	if !k.useCachedMetrics && (!isPollDue || k.lag.excludePersistentLag) {
		var ok bool
		if reading, ok = k.readTrigger(now, v); !ok {
			return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
		}
	}
	k.lastDecision = k.syncHPA(now, v, reading)
	return k.lastDecision
}

// readTrigger returns the trigger's current value and whether one is available.
func (k *kedaScaler) readTrigger(now time.Duration, v *GroupState) (kedaReading, bool) {
	if k.queryMetric == nil {
		return k.readings.read(now, k.lag.read(v.Partitions))
	}
	value, ok := k.queryMetric.read(now, v)
	return kedaReading{total: value, uncapped: value, activationValue: value}, ok
}

// applyActivation returns the group size after a poll by the KEDA operator, which only activates
// and deactivates the group.
func (k *kedaScaler) applyActivation(now time.Duration, n int) int {
	if k.active {
		k.lastActiveAt = now
		if n == 0 || k.idleMembers >= 0 && n < k.min {
			return max(1, k.min)
		}
		return n
	}
	idleSize := max(0, k.idleMembers)
	if k.idleMembers < 0 && k.min > 0 {
		return max(n, k.min)
	}
	if n > idleSize && now > k.lastActiveAt+k.cooldown {
		return idleSize
	}
	return n
}

// syncHPA performs one sync of the HorizontalPodAutoscaler.
func (k *kedaScaler) syncHPA(now time.Duration, v *GroupState, seen kedaReading) Decision {
	n := v.Members
	ratio, recommended := seen.total/k.lag.threshold, int(math.Ceil(seen.total/k.lag.threshold))
	d := Decision{MetricValue: seen.total, DesiredMembers: int(math.Ceil(seen.uncapped / k.lag.threshold))}
	if k.isValueMetric {
		recommended = int(math.Ceil(ratio * float64(min(v.ReadyMembers, n))))
		d.DesiredMembers = recommended
	} else {
		ratio /= float64(n)
	}
	isCapped, withinTolerance := recommended < d.DesiredMembers, n > 0 && k.hpa.isWithinTolerance(ratio)
	isShortOfTarget := withinTolerance && recommended > n
	if withinTolerance {
		recommended = n
	}
	if other, seen := largestProposal(k.extraMetrics, now, v, &k.hpa); seen && other.members > recommended {
		recommended, isCapped, withinTolerance = other.members, false, other.withinTolerance
		d.MetricValue, d.MetricIndex, d.DesiredMembers = other.metricValue, 1+other.metricIndex, other.desiredMembers
	}
	d.Members, d.LimitedBy = k.hpa.sync(now, n, recommended)
	switch {
	case n == 0 && k.active:
		d.LimitedBy = Waiting // the next poll activates the group
	case d.LimitedBy == NotLimited && isCapped && isShortOfTarget:
		d.LimitedBy = NearPartitionCount
	case d.LimitedBy == NotLimited && isCapped && d.Members >= recommended:
		d.LimitedBy = AtPartitionCount
	case n == 0 || d.LimitedBy == NotLimited && withinTolerance:
		d.LimitedBy = WithinTolerance
	case d.LimitedBy == AtMinimum && !k.active && k.min == 0:
		d.LimitedBy = CoolingDown // the operator scales to zero after the cooldown
	}
	return d
}
