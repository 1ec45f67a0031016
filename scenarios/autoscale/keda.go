package autoscale

import (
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
	DefaultMetric:         "lag",
	TargetConfigKey:       "lag_threshold",
	ScalesToZeroByDefault: true,
	DefaultMaxMembers:     100,
	UsesHPA:               true,
	ConfigKeys: append([]ConfigKey{
		newConfigKey("lag_threshold", PositiveMetricUnitValue,
			"target lag per consumer in records, or the target of another metric in its unit", "10"),
		newConfigKey("activation_lag_threshold", MetricUnitValue,
			"lag above which the group scales up from zero", "0"),
		newConfigKey("polling_interval", IntervalValue,
			"how often KEDA reads the lag to decide on scaling from or to zero", "30 s"),
		newConfigKey("cooldown_period", DurationValue, "how long to wait before scaling to zero", "300 s"),
		newConfigKey("exclude_persistent_lag", BoolValue,
			"ignore partitions whose committed offset does not advance", "false"),
		newConfigKey("ensure_even_distribution_of_partitions", BoolValue,
			"scale only to divisors of the partition count", "false"),
		newConfigKey("allow_idle_consumers", BoolValue, "allow more consumers than partitions", "false"),
		newConfigKey("limit_to_partitions_with_lag", BoolValue,
			"run at most one consumer per partition that has lag", "false"),
		newConfigKey("scale_to_zero_on_invalid_offset", BoolValue,
			"count a partition without a committed offset as having no lag", "false"),
		newConfigKey("offset_reset_policy", EnumValue,
			"lag of a partition without a committed offset: 1 record with latest, "+
				"the whole log with earliest",
			"latest", "latest", "earliest"),
		withOmitDefault(newConfigKey("metric_type", EnumValue,
			"average_value divides the lag among the pods; "+
				"value multiplies the pod count by lag/threshold",
			"average_value",
			"average_value", "value")),
		withOmitDefault(newConfigKey("use_cached_metrics", BoolValue,
			"give the HPA the value from KEDA's last poll", "false")),
		withOmitDefault(newConfigKey("idle_replica_count", IntValue,
			"number of consumers while there is no lag; min applies once there is lag", "")),
		withOmitDefault(newConfigKey("version", EnumValue,
			"KEDA version; from 2.21 on, the lag of a group without committed offsets counts from "+
				"the log start offset, and KEDA polls only if it needs to",
			"2.20", "2.20", "2.21")),
		withOmitDefault(newConfigKey("fallback_replicas", IntValue,
			"number of consumers while the Kafka trigger cannot read the offsets (default: no fallback)", "")),
		withOmitDefault(newConfigKey("fallback_failure_threshold", IntValue,
			"number of failed reads in a row after which the next one starts the fallback", "3")),
		withOmitDefault(newConfigKey("fallback_behavior", EnumValue,
			"static uses fallback_replicas; current_replicas, current_replicas_if_higher and "+
				"current_replicas_if_lower keep the group's size instead",
			"static",
			"static", "current_replicas", "current_replicas_if_higher", "current_replicas_if_lower")),
	}, hpaConfigKeys...),
	newScaler: newKedaScaler,
}

// kedaScaler models a KEDA ScaledObject. The KEDA operator polls the triggers and scales the group
// from and to its idle size (pkg/scaling/executor/scale_scaledobjects.go). A HorizontalPodAutoscaler
// (HPA) does all other scaling at its own interval, with one metric per trigger.
type kedaScaler struct {
	triggers                  []kedaTrigger
	pollTicker, hpaSyncTicker ticker
	hpa                       hpaController
	extraMetrics              []hpaMetric

	minMembers       int
	idleMemberCount  int // group size while no trigger is active (KEDA's idleReplicaCount), or -1 if not set
	cooldown         time.Duration
	useCachedMetrics bool // KEDA's useCachedMetrics: the HPA uses the value that the KEDA operator last polled
	// whether the operator reads the triggers even while the HPA gets their values
	pollsAlways bool

	isTriggerActive bool          // whether a trigger was active at the last poll
	lastActiveAt    time.Duration // when a trigger was last active; initially the time of the first evaluation
	lastDecision    Decision      // result of the last HPA sync
}

func newKedaScaler(config *Config, evaluationTicker ticker) Scaler {
	p := config.Parameters
	k := &kedaScaler{
		pollTicker:       ticker{evaluationTicker.nextDueAt, secondsToDuration(p["polling_interval"])},
		hpaSyncTicker:    evaluationTicker,
		hpa:              newHPAController(config),
		useCachedMetrics: config.Flags["use_cached_metrics"],
		minMembers:       config.Min,
		idleMemberCount:  int(paramOrDefault(p, "idle_replica_count", -1)),
		cooldown:         secondsToDuration(p["cooldown_period"]),
		lastActiveAt:     evaluationTicker.nextDueAt,
	}
	k.hpa.minMembers = max(1, config.Min) // GetHPAMinReplicas in apis/keda/v1alpha1/scaledobject_types.go
	// IsPollingIntervalRelevant in the same file (kedacore/keda#8031)
	k.pollsAlways = config.Words["version"] != "2.21" || k.minMembers == 0 || k.idleMemberCount >= 0 ||
		k.useCachedMetrics
	if config.Flags["exclude_persistent_lag"] {
		// A sync sees only the commits since the last poll, and the two timers run in different processes. The
		// random time of the first sync therefore also serves as the distance between them.
		k.pollTicker.nextDueAt += evaluationTicker.nextDueAt
	}

	for _, t := range config.EffectiveTriggers() {
		k.triggers = append(k.triggers, newKedaTrigger(config, t))
	}
	for _, f := range config.Also {
		k.extraMetrics = append(k.extraMetrics, newHPAMetric(config, f))
	}
	return k
}

func (k *kedaScaler) NextEvaluationAt() time.Duration {
	return min(k.pollTicker.nextDueAt, k.hpaSyncTicker.nextDueAt)
}

func (k *kedaScaler) Evaluate(state *GroupState) Decision {
	now := k.NextEvaluationAt()
	isPollDue := k.pollTicker.advanceIfDue(now)
	isSyncDue := k.hpaSyncTicker.advanceIfDue(now)
	if isPollDue && (k.pollsAlways || k.lastDecision.LimitedBy == MetricUnavailable) {
		if d, isFinal := k.poll(now, state); isFinal {
			return d
		}
	}
	if !isSyncDue {
		k.lastDecision.Members = state.RequestedMembers
		return k.lastDecision
	}
	k.lastDecision = k.syncHPA(now, state)
	return k.lastDecision
}

// poll performs one poll of the KEDA operator. isFinal is true if the HPA has nothing to add to the decision. A
// trigger in fallback is active, and a failed one keeps the group from becoming idle (getScalerState in
// pkg/scaling/scale_handler.go).
func (k *kedaScaler) poll(now time.Duration, state *GroupState) (d Decision, isFinal bool) {
	n := state.RequestedMembers
	hasFailed := false
	isDelayed := false
	k.isTriggerActive = false
	for i := range k.triggers {
		t := &k.triggers[i]
		reading, ok := t.read(now, state)
		if !ok {
			isDelayed = true
			continue
		}
		reading = t.fallback.apply(reading, &t.metric, state)
		t.lastPolledReading = reading
		hasFailed = hasFailed || reading.hasFailed
		k.isTriggerActive = k.isTriggerActive || reading.isFallback || reading.activationValue > t.activationThreshold
		d.MetricValue = max(d.MetricValue, reading.activationValue)
		if reading.isFallback {
			d.LimitedBy = InFallback
		}
	}
	if isDelayed {
		return decisionWithoutMetric(n), true
	}
	if hasFailed && !k.isTriggerActive {
		return Decision{}, false
	}

	d.Members = k.applyActivation(now, n)
	d.DesiredMembers = d.Members
	return d, d.Members != n
}

// applyActivation returns the group size after the KEDA operator has polled the triggers. The
// operator starts an idle group when a trigger is active, and scales the group to its idle size
// once all triggers have been inactive for the cooldown period.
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

// largestProposal returns the largest size that a trigger or another metric calls for. While a trigger fails, the
// others can grow the group, but not shrink it (computeReplicasForMetrics in Kubernetes's horizontal.go).
func (k *kedaScaler) largestProposal(now time.Duration, state *GroupState) (best sizeProposal, found bool) {
	hasFailed := false
	isDelayed := false
	for i := range k.triggers {
		t := &k.triggers[i]
		reading := t.lastPolledReading
		if !k.useCachedMetrics {
			var ok bool
			if reading, ok = t.read(now, state); !ok {
				isDelayed = true
				continue
			}
		}
		reading = t.fallback.apply(reading, &t.metric, state)
		if reading.hasFailed {
			hasFailed = true
		} else if p := t.propose(reading, state, &k.hpa); !found || p.proposedMembers > best.proposedMembers {
			best = p
			found = true
		}
	}
	if isDelayed {
		return best, false
	}

	other, hasOther := largestSizeProposal(k.extraMetrics, now, state, &k.hpa)
	if hasOther && (!found || other.proposedMembers > best.proposedMembers) {
		best = other
		best.metricIndex++ // The triggers share the first index.
		found = true
	}
	n := state.RequestedMembers
	return best, found && (!hasFailed || (n > 0 && best.proposedMembers >= n))
}

// syncHPA performs one sync of the HorizontalPodAutoscaler.
func (k *kedaScaler) syncHPA(now time.Duration, state *GroupState) Decision {
	n := state.RequestedMembers
	best, found := k.largestProposal(now, state)
	if !found {
		return decisionWithoutMetric(n)
	}

	d := k.hpa.decide(now, n, best)
	isCapLimit := best.isCapped && (d.LimitedBy == NotLimited || d.LimitedBy == WithinTolerance)
	d.IsCapped = best.isCapped && best.metricValue > 0
	switch {
	case best.isFallback:
		d.LimitedBy = InFallback
	case n == 0 && k.isTriggerActive:
		// The group is empty, and the KEDA operator will start its first member at the next poll.
		d.LimitedBy = WaitingForDataOrMembers
	case isCapLimit && best.isShortOfTarget:
		d.LimitedBy = NearPartitionCount
	case isCapLimit && d.Members >= best.proposedMembers:
		d.LimitedBy = AtPartitionCount
	case n == 0:
		d.LimitedBy = NotActivated
	case d.LimitedBy == AtMinimum && !k.isTriggerActive && k.minMembers == 0:
		// The HPA cannot scale to zero; the KEDA operator will do that when its cooldown ends.
		d.LimitedBy = CoolingDown
	}
	return d
}
