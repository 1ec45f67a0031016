package autoscale

import (
	"math"
	"slices"
	"time"
)

// kedaAutoscalerKind describes a ScaledObject of KEDA 2.20.
var kedaAutoscalerKind = Kind{
	Name: "keda",
	SupportedMetrics: slices.DeleteFunc(
		slices.Clone(SupportedMetricNames),
		func(name string) bool { return name == "cpu" },
	),
	DefaultMetric:     "lag",
	TargetConfigKey:   "lag_threshold",
	CanScaleToZero:    true,
	DefaultMaxMembers: 100,
	UsesHPA:           true,
	ConfigKeys: append([]ConfigKey{
		newConfigKey("lag_threshold", PositiveMetricUnitValue,
			"target lag per consumer in records, or the target of another metric in its unit (default: 10)", "10"),
		newConfigKey("activation_lag_threshold", MetricUnitValue,
			"lag above which the group scales up from zero (default: 0)", "0"),
		newConfigKey("polling_interval", IntervalValue,
			"how often KEDA reads the lag to decide on scaling from or to zero (default: 30 s)", "30 s"),
		newConfigKey("cooldown_period", DurationValue, "how long to wait before scaling to zero (default: 300 s)",
			"300 s"),
		newConfigKey("exclude_persistent_lag", BoolValue,
			"ignore partitions whose committed offset does not advance (default: false)", "false"),
		newConfigKey("ensure_even_distribution_of_partitions", BoolValue,
			"scale only to divisors of the partition count (default: false)", "false"),
		newConfigKey("allow_idle_consumers", BoolValue, "allow more consumers than partitions (default: false)",
			"false"),
		newConfigKey("limit_to_partitions_with_lag", BoolValue,
			"run at most one consumer per partition that has lag (default: false)", "false"),
		newConfigKey("scale_to_zero_on_invalid_offset", BoolValue,
			"count a partition without a committed offset as having no lag (default: false)", "false"),
		newConfigKey("offset_reset_policy",
			EnumValue, "lag of a partition without a committed offset: 1 record with latest, "+
				"the whole log with earliest (default: latest)", "latest", "latest", "earliest"),
		withOmitDefault(newConfigKey("metric_type",
			EnumValue, "average_value divides the lag among the pods; "+
				"value multiplies the pod count by lag/threshold (default: average_value)", "average_value",
			"average_value", "value")),
		withOmitDefault(newConfigKey("use_cached_metrics", BoolValue,
			"give the HPA the value from KEDA's last poll (default: false)", "false")),
		withOmitDefault(newConfigKey("idle_replica_count", IntValue,
			"number of consumers while there is no lag; min applies once there is lag", "")),
		withOmitDefault(newConfigKey("version",
			EnumValue, "KEDA version; from 2.21 on, the lag of a group without committed offsets counts from "+
				"the log start offset (default: 2.20)", "2.20", "2.20", "2.21")),
	}, hpaConfigKeys...),
	newScaler: newKedaScaler,
}

// kedaScaler models a KEDA ScaledObject. The KEDA operator polls the trigger and scales the group
// from and to its idle size. A HorizontalPodAutoscaler (HPA) does all other scaling at its own
// interval. Both read the lag through one shared Kafka scaler, which stores the offsets of the
// previous read (pkg/scaling/executor/scale_scaledobjects.go).
type kedaScaler struct {
	lagReader                 kedaLagReader
	queryMetric               *gauge // if not nil, KEDA scales on this queried metric instead of on consumer lag
	delayedReadings           delayBuffer[kedaReading]
	pollTicker, hpaSyncTicker ticker
	hpa                       hpaController
	// whether KEDA's metricType is Value, so that the HPA multiplies the group size by lag/threshold
	isMetricTypeValue bool
	extraMetrics      []hpaMetric

	minMembers          int
	idleMemberCount     int // group size while the trigger is inactive (KEDA's idleReplicaCount), or -1 if not set
	activationThreshold float64
	cooldown            time.Duration
	useCachedMetrics    bool // KEDA's useCachedMetrics: the HPA uses the value that the KEDA operator last polled

	lastPolledReading kedaReading
	isTriggerActive   bool          // whether the trigger was active at the last poll
	lastActiveAt      time.Duration // when the trigger was last active; initially the time of the first evaluation
	lastDecision      Decision      // result of the last HPA sync
}

func newKedaScaler(config *Config, evaluationTicker ticker) Scaler {
	p := config.Parameters
	flags := config.Flags
	k := &kedaScaler{
		lagReader: kedaLagReader{
			lagThreshold:               p["lag_threshold"],
			resetToEarliest:            config.Words["offset_reset_policy"] == "earliest",
			countsLagFromLogStart:      config.Words["version"] == "2.21",
			scaleToZeroOnInvalidOffset: flags["scale_to_zero_on_invalid_offset"],
			excludePersistentLag:       flags["exclude_persistent_lag"],
			allowIdleConsumers:         flags["allow_idle_consumers"],
			limitToLaggingPartitions:   flags["limit_to_partitions_with_lag"],
			ensureEvenDistribution:     flags["ensure_even_distribution_of_partitions"],
		},
		delayedReadings:     delayBuffer[kedaReading]{delay: config.MetricDelay},
		pollTicker:          ticker{evaluationTicker.nextDueAt, secondsToDuration(p["polling_interval"])},
		hpaSyncTicker:       evaluationTicker,
		hpa:                 newHPAController(config),
		isMetricTypeValue:   config.Words["metric_type"] == "value",
		useCachedMetrics:    flags["use_cached_metrics"],
		minMembers:          config.Min,
		idleMemberCount:     int(paramOrDefault(p, "idle_replica_count", -1)),
		activationThreshold: p["activation_lag_threshold"],
		cooldown:            secondsToDuration(p["cooldown_period"]),
		lastActiveAt:        evaluationTicker.nextDueAt,
	}
	for _, f := range config.Also {
		k.extraMetrics = append(k.extraMetrics, newHPAMetric(config, f))
	}
	if config.Metric != "lag" {
		// Use target type "value", because a KEDA query returns one value for the whole group.
		metric := newHPAMetric(config, MetricTarget{Metric: config.Metric, Type: "value"}).gauge
		k.queryMetric = &metric
	}
	return k
}

func (k *kedaScaler) NextEvaluationAt() time.Duration {
	return min(k.pollTicker.nextDueAt, k.hpaSyncTicker.nextDueAt)
}

func (k *kedaScaler) Evaluate(state *GroupState) Decision {
	now := k.NextEvaluationAt()
	n := state.RequestedMembers
	isPollDue := k.pollTicker.advanceIfDue(now)
	isSyncDue := k.hpaSyncTicker.advanceIfDue(now)
	if isPollDue {
		reading, ok := k.readTrigger(now, state)
		if !ok {
			return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
		}
		k.lastPolledReading = reading
		k.isTriggerActive = reading.activationValue > k.activationThreshold
		if to := k.applyActivation(now, n); to != n && !reading.hasFailed {
			return Decision{Members: to, MetricValue: reading.activationValue, DesiredMembers: to}
		}
	}
	if !isSyncDue {
		k.lastDecision.Members = n
		return k.lastDecision
	}
	reading := k.lastPolledReading
	if !k.useCachedMetrics && (!isPollDue || k.lagReader.excludePersistentLag) {
		var ok bool
		if reading, ok = k.readTrigger(now, state); !ok {
			return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
		}
	}
	k.lastDecision = k.syncHPA(now, state, reading)
	return k.lastDecision
}

// readTrigger returns the trigger's current value and whether one is available.
func (k *kedaScaler) readTrigger(now time.Duration, state *GroupState) (kedaReading, bool) {
	if k.queryMetric == nil {
		return k.delayedReadings.pushAndReadDelayed(now, k.lagReader.read(state))
	}
	value, ok := k.queryMetric.read(now, state)
	return kedaReading{reportedValue: value, uncappedValue: value, activationValue: value}, ok
}

// applyActivation returns the group size after the KEDA operator has polled the trigger. The
// operator starts an idle group when the trigger is active, and scales the group to its idle size
// once the trigger has been inactive for the cooldown period.
func (k *kedaScaler) applyActivation(now time.Duration, n int) int {
	if k.isTriggerActive {
		k.lastActiveAt = now
		if n == 0 || (k.idleMemberCount >= 0 && n < k.minMembers) {
			return max(1, k.minMembers)
		}
		return n
	}
	idleSize := max(0, k.idleMemberCount)
	if k.idleMemberCount < 0 && k.minMembers > 0 {
		return max(n, k.minMembers)
	}
	if n > idleSize && now > k.lastActiveAt+k.cooldown {
		return idleSize
	}
	return n
}

// syncHPAWithoutLag performs a sync in which the Kafka trigger has failed. The other triggers can grow the
// group, but not shrink it (computeReplicasForMetrics in Kubernetes's horizontal.go).
func (k *kedaScaler) syncHPAWithoutLag(now time.Duration, state *GroupState) Decision {
	n := state.RequestedMembers
	other, found := largestSizeProposal(k.extraMetrics, now, state, &k.hpa)
	if !found || n == 0 || other.proposedMembers < n {
		return Decision{Members: n, DesiredMembers: n, LimitedBy: MetricUnavailable}
	}
	d := k.hpa.decide(now, n, other)
	d.MetricIndex++ // The Kafka trigger is the first metric.
	return d
}

// syncHPA performs one sync of the HorizontalPodAutoscaler.
func (k *kedaScaler) syncHPA(now time.Duration, state *GroupState, reading kedaReading) Decision {
	if reading.hasFailed {
		return k.syncHPAWithoutLag(now, state)
	}
	n := state.RequestedMembers
	ratio := reading.reportedValue / k.lagReader.lagThreshold
	recommended := int(math.Ceil(reading.reportedValue / k.lagReader.lagThreshold))
	d := Decision{
		MetricValue:    reading.reportedValue,
		DesiredMembers: int(math.Ceil(reading.uncappedValue / k.lagReader.lagThreshold)),
	}
	if k.isMetricTypeValue {
		recommended = int(math.Ceil(ratio * float64(min(state.ReadyMembers, n))))
		d.DesiredMembers = recommended
	} else {
		ratio /= float64(n)
	}
	isCapped := recommended < d.DesiredMembers
	withinTolerance := n > 0 && k.hpa.isWithinTolerance(ratio)
	isShortOfTarget := withinTolerance && recommended > n
	if withinTolerance {
		recommended = n
	}
	if other, reading := largestSizeProposal(k.extraMetrics, now, state, &k.hpa); reading &&
		other.proposedMembers > recommended {
		recommended = other.proposedMembers
		isCapped = false
		withinTolerance = other.withinTolerance
		d.MetricValue = other.metricValue
		d.MetricIndex = 1 + other.metricIndex
		d.DesiredMembers = other.desiredMembers
	}
	d.Members, d.LimitedBy = k.hpa.nextGroupSize(now, n, recommended)
	switch {
	case n == 0 && k.isTriggerActive:
		// The group is empty, and the KEDA operator will start its first member at the next poll.
		d.LimitedBy = WaitingForDataOrMembers
	case d.LimitedBy == NotLimited && isCapped && isShortOfTarget:
		d.LimitedBy = NearPartitionCount
	case d.LimitedBy == NotLimited && isCapped && d.Members >= recommended:
		d.LimitedBy = AtPartitionCount
	case n == 0 || (d.LimitedBy == NotLimited && withinTolerance):
		d.LimitedBy = WithinTolerance
	case d.LimitedBy == AtMinimum && !k.isTriggerActive && k.minMembers == 0:
		// The HPA cannot scale to zero; the KEDA operator will do that when its cooldown ends.
		d.LimitedBy = CoolingDown
	}
	return d
}
