package fixes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// maxGrowth is the largest factor by which one change multiplies the consumers of a group.
const maxGrowth = 16

// busyConsumers lists the events that more consumers share among them.
var busyConsumers = events{
	wait.ProcessingRecords,
	wait.DownstreamCall,
	wait.SyncCommit,
	wait.ReprocessingAfterFailure,
	wait.ReprocessingAfterFailover,
}

func isAutoscaled(t *target) bool { return t.group.Autoscaler != nil }

// autoscalerParameter returns the function that reads one of an autoscaler's numbers. It reads 0 if there is none.
func autoscalerParameter(key string) func(*target) float64 {
	return func(t *target) float64 { return t.group.Autoscaler.Parameters[key] }
}

// autoscalerKeyNames returns the names that manifests have for the keys of an autoscaler, by its kind.
func autoscalerKeyNames() map[string]map[string]string {
	const stabilization = "scaleDown.stabilizationWindowSeconds"
	return map[string]map[string]string{
		"keda": {
			"min":                             "minReplicaCount",
			"max":                             "maxReplicaCount",
			"polling_interval":                "pollingInterval",
			"cooldown_period":                 "cooldownPeriod",
			"offset_reset_policy":             "offsetResetPolicy",
			"exclude_persistent_lag":          "excludePersistentLag",
			"limit_to_partitions_with_lag":    "limitToPartitionsWithLag",
			"scale_to_zero_on_invalid_offset": "scaleToZeroOnInvalidOffset",
			"scale_down_stabilization_window": stabilization,
		},
		"hpa": {"min": "minReplicas", "max": "maxReplicas", "scale_down_stabilization_window": stabilization},
	}
}

// ManifestKeyName returns the name of an autoscaler's key in the manifest of its kind, or "" if it has none.
func ManifestKeyName(kind, key string) string { return autoscalerKeyNames()[kind][key] }

const triggersKey = "autoscaler.triggers"

// A threshold is a key that both an autoscaler and each of its KEDA triggers can have.
type threshold struct {
	key string
	of  func(*autoscale.Trigger) *float64
}

var (
	lagThreshold        = threshold{"lag_threshold", func(x *autoscale.Trigger) *float64 { return &x.LagThreshold }}
	activationThreshold = threshold{
		"activation_lag_threshold", func(x *autoscale.Trigger) *float64 { return &x.ActivationThreshold },
	}
)

func (h threshold) highest(t *target) (most float64) {
	for _, trigger := range t.group.Autoscaler.EffectiveTriggers() {
		most = max(most, *h.of(&trigger))
	}
	return most
}

// lower returns the overrides that limit the threshold of every trigger. flagsOf omits the list of triggers if they only
// inherit the threshold.
func (h threshold) lower(t *target, v value) (all overrides) {
	if t.group.Autoscaler.Parameters[h.key] > v.number {
		all = overrides{t.override("autoscaler."+h.key, count, v)}
	}
	return append(all, h.changeTriggers(t, func(old float64) float64 { return min(old, v.number) })...)
}

// changeTriggers returns the override that changes the threshold of every listed trigger. It replaces the whole list,
// because no path leads into an imported one.
func (h threshold) changeTriggers(t *target, change func(old float64) float64) overrides {
	a := t.group.Autoscaler
	if len(a.Triggers) == 0 {
		return nil
	}

	var items []string
	for _, trigger := range a.Triggers {
		*h.of(&trigger) = change(*h.of(&trigger))
		topic := ""
		if trigger.TopicIndex != autoscale.AllTopics {
			topic = "topic: " + t.spec.Topics[t.group.Topics[trigger.TopicIndex]].Name + ", "
		}
		items = append(items, fmt.Sprintf("{%slag_threshold: %s, activation_lag_threshold: %s}", topic,
			count.write(value{number: trigger.LagThreshold}), count.write(value{number: trigger.ActivationThreshold})))
	}
	return overrides{t.set(triggersKey, "["+strings.Join(items, ", ")+"]")}
}

// startsWithoutOffsets reports whether a Kafka trigger has to start a group that has never committed.
func startsWithoutOffsets(t *target) bool {
	return isAutoscaled(t) && t.group.Autoscaler.HasKafkaTrigger() && t.group.Members == 0 && !isShareGroup(t)
}

// keepFirstRecords returns the override without which a new group skips the records that made KEDA start it.
func keepFirstRecords(t *target, _ value) overrides {
	if !startsWithoutOffsets(t) || t.group.Config.ResetEarliest {
		return nil
	}
	return overrides{t.set("config.auto.offset.reset", "earliest")}
}

// triggerSettings returns the rows for a KEDA trigger that overlooks a lag, notices it late, or fails.
func triggerSettings() []setting {
	const startsOften = "pods start more often"
	noPod := events{wait.MembersDown}
	canBeIdle := func(t *target) bool {
		if !isAutoscaled(t) {
			return false
		}
		_, hasIdleSize := t.group.Autoscaler.Parameters["idle_replica_count"]
		return t.group.Autoscaler.Min == 0 || hasIdleSize
	}
	turnOff := func(key, benefit string) setting {
		return setting{
			events: slices.Concat(noPod, busyConsumers), scope: ofGroup, key: "autoscaler." + key, ladder: to("false"),
			when:    func(t *target) bool { return isAutoscaled(t) && t.group.Autoscaler.Flags[key] },
			benefit: benefit, tradeOff: startsOften,
		}
	}
	addPods := func(row setting) setting {
		row.tradeOff = "more consumers to run while there is a lag"
		row.isPaid = true
		return row
	}

	return []setting{
		{
			events: noPod, scope: ofGroup, key: "autoscaler.offset_reset_policy", ladder: to("earliest"),
			when:     func(t *target) bool { return startsWithoutOffsets(t) && !t.group.Autoscaler.ResetsToEarliest() },
			with:     keepFirstRecords,
			benefit:  "KEDA then sees the lag of a group that has no committed offsets",
			tradeOff: "a new group reads the whole topic",
		},
		{
			events: noPod, scope: ofGroup, when: canBeIdle,
			with: func(t *target, v value) overrides {
				return append(activationThreshold.lower(t, v), keepFirstRecords(t, v)...)
			},
			current: activationThreshold.highest, ladder: down(1000, 100, 10, 0),
			action: "lower activationLagThreshold from {from} to {to} for {target}", namedKeys: []string{triggersKey},
			benefit: "KEDA starts the first pod at a smaller lag", tradeOff: startsOften,
		},
		{
			events: noPod, scope: ofGroup, when: canBeIdle, key: "autoscaler.polling_interval", unit: duration,
			current: autoscalerParameter("polling_interval"), ladder: down(30*second, 15*second, 5*second),
			benefit: "KEDA notices new records sooner", tradeOff: "more offset requests to the brokers",
		},
		turnOff("scale_to_zero_on_invalid_offset", "KEDA then starts a group that has no committed offsets"),
		{
			events: slices.Concat(noPod, busyConsumers), scope: ofGroup,
			when: func(t *target) bool { return isAutoscaled(t) && t.group.Autoscaler.CanShrinkInFallback() },
			key:  "autoscaler.fallback_behavior", ladder: to("current_replicas_if_higher"),
			action:   "set fallback.behavior=currentReplicasIfHigher for {target}",
			benefit:  "the fallback then never removes pods",
			tradeOff: "the group does not scale down while its trigger fails",
		},
		addPods(turnOff("exclude_persistent_lag",
			"KEDA then counts the lag of a partition whose offset does not advance")),
		addPods(turnOff("limit_to_partitions_with_lag", "the group can then scale up to its partition count")),
		{
			metrics: metrics{metricname.ConsumersMembers, metricname.ConsumersTime},
			scope:   ofGroup, key: "autoscaler.limit_to_partitions_with_lag", ladder: to("true"),
			when:     func(t *target) bool { return isAutoscaled(t) && t.group.Autoscaler.HasKafkaTrigger() },
			benefit:  "KEDA then adds no pods for partitions without lag",
			tradeOff: "two partitions with lag can end up on one consumer",
		},
		{
			events: append(noPod, wait.MemberStarting), scope: ofGroup, when: canBeIdle,
			key: "autoscaler.cooldown_period", unit: duration, current: autoscalerParameter("cooldown_period"),
			ladder: times(2, 4, 10), benefit: "the last pod keeps running between records",
			tradeOff: "an idle pod runs for longer", isPaid: true,
		},
	}
}

func autoscalerLimitSettings() []setting {
	scalesOnLag := func(t *target) bool {
		return isAutoscaled(t) && t.group.Autoscaler.HasKafkaTrigger()
	}
	const atPeak = "more consumers to run at peak load"

	hasTarget := func(t *target) bool { return isAutoscaled(t) && !scalesOnLag(t) && autoscalerTarget(t) > 0 }
	otherTarget := setting{
		events: busyConsumers, scope: ofGroup, ladder: lowerTargets, with: setAutoscalerTarget,
		when:     func(t *target) bool { return hasTarget(t) && t.group.Autoscaler.Metric != "cpu" },
		current:  autoscalerTarget,
		action:   "lower the autoscaler's target of {name} from {from} to {to}",
		benefit:  "the group then has headroom for a spike",
		tradeOff: "more consumers to run, even at low load",
		isPaid:   true,
	}

	cpuTarget := otherTarget
	cpuTarget.when = func(t *target) bool { return hasTarget(t) && t.group.Autoscaler.Metric == "cpu" }
	cpuTarget.unit = fraction
	cpuTarget.action = "lower the autoscaler's CPU target of {name} from {from} to {to}"
	cpuTarget.benefit = "the group then scales up before its consumers are fully loaded"

	return []setting{
		{
			events: busyConsumers, scope: ofGroup, when: isAutoscaled, key: "autoscaler.max", ladder: morePods,
			current: func(t *target) float64 { return float64(t.group.Autoscaler.Max) },
			action:  "raise {key} of {name} from {from} to {members}", tradeOff: atPeak, isPaid: true,
		},
		{
			events: busyConsumers, scope: ofGroup, when: scalesOnLag, with: lagThreshold.lower,
			current: lagThreshold.highest, namedKeys: []string{triggersKey},
			ladder: times(0.5, 0.2, 0.1).where(func(t *target, n float64) bool {
				// The uncommitted records of a healthy pod must stay below the threshold.
				const minSeconds = 2
				return n*t.group.Processing.TotalTimePerRecord().Seconds() >= minSeconds*
					float64(t.group.Processing.Threads*t.group.ConsumersPerPod())
			}),
			action: "lower lagThreshold of {name} from {from} to {to}", benefit: "KEDA adds pods at a smaller lag",
			tradeOff: "the group grows sooner, which can cost more", isPaid: true,
		},
		{
			events:   busyConsumers,
			scope:    ofGroup,
			key:      "autoscaler.ensure_even_distribution_of_partitions",
			ladder:   to("true"),
			when:     func(t *target) bool { return scalesOnLag(t) && !isShareGroup(t) },
			action:   "set ensureEvenDistributionOfPartitions in the KEDA trigger of {name}",
			benefit:  "the group can then scale up to its partition count",
			tradeOff: "larger scaling steps",
			isPaid:   true,
		},
		{
			events:  busyConsumers,
			scope:   ofGroup,
			when:    scalesOnLag,
			key:     "autoscaler.tolerance",
			current: autoscalerParameter("tolerance"),
			ladder: func(t *target, from float64, u valueUnit) []value { // One more pod must exceed the tolerance.
				const percent = 100
				return down(max(1, float64(percent/t.partitionCount()))/percent)(t, from, u)
			},
			action:  "lower the HPA's scaleUp tolerance of {name} from {from} to {to}",
			benefit: "KEDA can then scale up to the partition count",
			tradeOff: "more frequent scaling, with a rebalance each time. " +
				"Before Kubernetes 1.35, the field needs the feature gate HPAConfigurableTolerance",
			isPaid: true,
		},
		{
			events:   busyConsumers,
			scope:    ofGroup,
			key:      "autoscaler.metric",
			ladder:   to("total_lag"),
			when:     func(t *target) bool { return scalesOnLag(t) && isShareGroup(t) },
			action:   "scale {name} on an exporter's lag instead of KEDA's Kafka trigger",
			benefit:  "KEDA then sees the lag of a share group",
			tradeOff: atPeak,
			isPaid:   true,
		},
		otherTarget, cpuTarget,
	}
}

// autoscalerTarget returns 0 if the autoscaler has no target.
func autoscalerTarget(t *target) float64 {
	_, value := t.group.Autoscaler.TargetKeyAndValue()
	return value
}

// AutoscalerTarget returns the target of a group's autoscaler, or 0 if it has none. Of several Kafka triggers, it returns
// the highest threshold.
func AutoscalerTarget(g *scenario.Group) float64 {
	t := &target{group: g}
	if g.Autoscaler.HasKafkaTrigger() {
		return lagThreshold.highest(t)
	}
	return autoscalerTarget(t)
}

// SetAutoscalerTarget returns the overrides that give a group's autoscaler and all its Kafka triggers a new target.
func SetAutoscalerTarget(spec *scenario.Spec, g *scenario.Group, number float64) []scenario.Override {
	t := groupTarget(spec, g)
	all := setAutoscalerTarget(t, value{number: number})

	hasOwnThreshold := func(x autoscale.Trigger) bool { return x.LagThreshold != autoscalerTarget(t) }
	if slices.ContainsFunc(g.Autoscaler.Triggers, hasOwnThreshold) {
		all = append(all, lagThreshold.changeTriggers(t, func(float64) float64 { return number })...)
	}
	return all
}

// lowerTargets is the ladder of an autoscaler's target. A target for a load only needs some headroom, whereas one for
// a backlog can be many times too high.
func lowerTargets(t *target, from float64, u valueUnit) []value {
	if strings.Contains(t.group.Autoscaler.Metric, "lag") {
		return times(0.5, 0.3, 0.15)(t, from, u)
	}
	if t.group.Autoscaler.Metric == "cpu" { // A consumer that waits for a service may be unable to reach the target.
		from = min(from, t.group.MaxCPUMetric())
	}
	return times(0.75, 0.5)(t, from, u)
}

// setAutoscalerTarget writes a target in the unit of its metric. A threshold for scaling down keeps its proportion.
func setAutoscalerTarget(t *target, v value) overrides {
	a := t.group.Autoscaler
	key, from := a.TargetKeyAndValue()
	kind, _ := autoscale.FindKind(a.Kind)
	set := func(key string, n float64) scenario.Override {
		return t.set("autoscaler."+key, count.write(value{number: n})+kind.TargetUnit(a.Metric))
	}

	all := overrides{set(key, v.number)}
	if low := a.Parameters["scale_down_below"]; low > 0 {
		all = append(all, set("scale_down_below", count.round(low*v.number/from)))
	}
	return all
}

func autoscalerSpeedSettings() []setting {
	usesHPA := func(t *target) bool { return isAutoscaled(t) && autoscalerKeyNames()[t.group.Autoscaler.Kind] != nil }
	scaling := append(
		slices.Clip(busyConsumers),
		wait.RebalanceAfterScaling,
		wait.MembersDown,
		wait.MemberStarting,
		wait.NoNode,
		wait.StateRestore,
	)

	cooldown := func(key string) setting {
		return setting{
			events:   busyConsumers,
			scope:    ofGroup,
			when:     isAutoscaled,
			key:      "autoscaler." + key,
			unit:     duration,
			ladder:   down(2*minute, 1*minute),
			current:  autoscalerParameter(key),
			benefit:  "the group grows sooner",
			tradeOff: "brief spikes also start new consumers",
		}
	}

	minimum := setting{
		events: scaling, ways: ways{way.Rebalance}, metrics: metrics{metricname.Rebalances},
		scope: ofGroup, when: isAutoscaled, key: "autoscaler.min",
		current:  func(t *target) float64 { return float64(t.group.Autoscaler.Min) },
		ladder:   ladder(morePods).where(keepsRange),
		with:     startAtMinimum,
		action:   "raise {key} of {name} from {from} to {members}",
		benefit:  "fewer have to start when the load rises",
		tradeOff: "more consumers to run, even at low load",
		isPaid:   true,
	}

	fixedSize := minimum
	fixedSize.ladder = fixedSizes
	fixedSize.with = func(t *target, v value) overrides {
		if int(v.number) > t.group.Autoscaler.Max {
			return append(startAtMinimum(t, v), t.override("autoscaler.max", count, v))
		}
		return startAtMinimum(t, v)
	}
	fixedSize.benefit = "the group then has a nearly fixed size, and no longer waits for its autoscaler"
	fixedSize.givesUpScaling = true

	return []setting{
		{
			events: busyConsumers, scope: ofGroup, ladder: to("100%"), with: doublingPolicy,
			when: func(t *target) bool { return usesHPA(t) && len(doublingPolicy(t, value{})) > 0 },
			action: "change the scaleUp rules of {name} so that the pod count may double every 15 s, " +
				"without a stabilization window",
			tradeOff: "brief spikes also start new pods", isPaid: true,
		},
		cooldown("cooldown"), cooldown("cooldown_up"), cooldown("scale_out_cooldown"),
		{
			events: scaling, ways: ways{way.Rebalance}, metrics: metrics{metricname.Rebalances},
			scope: ofGroup, when: usesHPA,
			key: "autoscaler.scale_down_stabilization_window", unit: duration, ladder: up(30 * minute),
			current: func(t *target) float64 {
				if behavior := t.group.Autoscaler.Behavior; behavior != nil {
					return behavior.Down.Window.Seconds()
				}
				return autoscale.DownscaleStabilizationWindow.Seconds()
			},
			action: "raise {key} of {name} from {from} to {to}", benefit: "pods keep running between peaks",
			tradeOff: "extra consumers keep running after a peak", isPaid: true,
		},
		{
			events: events{wait.RebalanceAfterScaling}, ways: ways{way.Rebalance},
			metrics: metrics{metricname.Rebalances}, scope: ofGroup, when: isAutoscaled, key: "autoscaler.max",
			current: func(t *target) float64 { return float64(t.group.Autoscaler.Max) },
			ladder: func(t *target, from float64, u valueUnit) []value {
				return down(float64(max(1, t.group.Autoscaler.Min)))(t, from, u)
			},
			with:   startAtMaximum,
			action: "lower {key} of {name} from {from} to {members}", benefit: "peaks then cause no rescaling",
			tradeOff: "the group cannot grow, so a peak causes more lag, and a higher load can overload it",
		},
		minimum, fixedSize,
	}
}

// keepsRange reports whether a new minimum leaves the autoscaler at least half of its range.
func keepsRange(t *target, pods float64) bool {
	return 2*int(pods) <= t.group.Autoscaler.Min+t.group.Autoscaler.Max+1
}

// fixedSizes is the ladder of the minimums that leave little to scale. It includes the autoscaler's maximum, as far as
// there are partitions for it.
func fixedSizes(t *target, from float64, u valueUnit) []value {
	largest := value{number: float64(t.group.Autoscaler.Max)}
	if !isShareGroup(t) {
		largest.number = min(largest.number, float64(t.group.PodCountForConsumers(t.partitionCount())))
	}

	values := morePods(t, from, u)
	isMissing := largest.number > from && !slices.Contains(values, largest)
	values = slices.DeleteFunc(values, func(v value) bool { return keepsRange(t, v.number) })
	if isMissing {
		values = append(values, largest)
	}
	slices.SortFunc(values, func(a, b value) int { return cmp.Compare(a.number, b.number) })
	return values
}

// startAtMaximum keeps a group from starting above a new maximum.
func startAtMaximum(t *target, pods value) overrides {
	if t.group.InitialPodCount() > int(pods.number) {
		return setPods(t, pods)
	}
	return nil
}

// startAtMinimum keeps a group from starting below a new minimum.
func startAtMinimum(t *target, pods value) overrides {
	if t.group.InitialPodCount() < int(pods.number) {
		return setPods(t, pods)
	}
	return nil
}

// doublingPolicy returns the overrides that an HPA lacks to scale up as fast as it does by default in Kubernetes.
func doublingPolicy(t *target, _ value) (all overrides) {
	const period = 15 * second
	behavior := t.group.Autoscaler.Behavior
	if behavior == nil {
		return nil
	}

	canDouble := func(p autoscale.ScalingPolicy) bool { return p.Share >= 1 && p.Period.Seconds() <= period }
	if !slices.ContainsFunc(behavior.Up.Policies, canDouble) {
		all = overrides{
			t.set("autoscaler.scale_up_percent", "100%"), t.setNumber("autoscaler.scale_up_period", duration, period),
		}
	}
	if behavior.Up.Select != autoscale.SelectMax {
		all = append(all, t.set("autoscaler.scale_up_select_policy", "max"))
	}
	if behavior.Up.Window > 0 {
		all = append(all, t.setNumber("autoscaler.scale_up_stabilization_window", duration, 0))
	}
	return all
}

func groupSizeSettings() []setting {
	members := setting{
		events: append(
			slices.Clip(busyConsumers),
			wait.MembersDown,
			wait.StateRestore,
			wait.SocketBuffer,
			wait.RoundTrip,
			wait.FailedRecord,
		),
		ways:     ways{way.NotMirrored, way.UnreadInLostCluster},
		scope:    ofGroup,
		when:     func(t *target) bool { return !isAutoscaled(t) },
		current:  func(t *target) float64 { return float64(t.group.InitialPodCount()) },
		ladder:   morePods,
		with:     setPods,
		action:   "run {members} of {name} instead of {from}",
		tradeOff: "more consumers to run, and a rebalance when they join",
		isPaid:   true,
	}

	forwarders := members
	forwarders.scope = ofForwarder
	forwarders.events = events{wait.SocketBuffer, wait.RoundTrip, wait.EarlierRequests}
	forwarders.ways = nil

	return []setting{members, forwarders}
}

func partitionCountSettings() []setting {
	return []setting{
		{
			events: busyConsumers, scope: ofGroup, with: morePartitions,
			ladder: func(_ *target, from float64, _ valueUnit) []value {
				return []value{{number: 2 * from}, {number: 3 * from}, {number: 4 * from}, {number: 6 * from}}
			},
			when: func(t *target) bool {
				return !isShareGroup(t) &&
					t.partitionsPerConsumer(t.group.MaxPods()) == t.partitionsPerConsumer(t.partitionCount()) &&
					!slices.ContainsFunc(t.topics(), func(topic *target) bool { return !hasAutomaticAssignment(topic) })
			},
			current: func(t *target) float64 { return float64(t.partitionCount()) },
			action:  "give {name} {to} partitions instead of {from}, with a consumer for each", isPaid: true,
			tradeOff:       "the partition count cannot be reduced later, and keys move to other partitions",
			isHardToDeploy: true,
		},
	}
}

func podSettings() []setting {
	hasNodes := func(t *target) bool { return t.group.Nodes != nil }
	noNode := events{wait.NoNode}
	nodeWait := metrics{metricname.NodesWait}

	canMove := func(t *target) bool {
		return (hasNodes(t) || len(t.group.Zones) > 1) && zones.MayLosePods(t.spec, t.group)
	}
	toleration := setting{
		events:  events{wait.NoNode, wait.MembersDown},
		metrics: nodeWait,
		scope:   ofGroup,
		when: func(t *target) bool {
			pods := &t.group.Pods
			return canMove(t) && pods.Kind == scenario.Deployment && pods.RescheduleAfter != scenario.Forever
		},
		key:      "pods.reschedule_after",
		unit:     duration,
		ladder:   down(1 * minute), // Kubernetes needs this long to taint an unreachable node.
		current:  func(t *target) float64 { return t.group.Pods.RescheduleAfter.Seconds() },
		action:   "set tolerationSeconds=0 for node.kubernetes.io/unreachable on the pods of {name}",
		benefit:  "they then leave a lost node or zone after 60 s, which Kubernetes needs to detect the loss",
		tradeOff: "pods also move when a node is only briefly unreachable",
	}
	taint := toleration
	taint.when = func(t *target) bool { return canMove(t) && t.group.Pods.Kind == scenario.StatefulSet }
	taint.ladder = down(5*minute, 2*minute, 1*minute)
	taint.action = "give a lost node of {name} the taint node.kubernetes.io/out-of-service within {to}"
	taint.benefit = "the StatefulSet then replaces its pods"
	taint.tradeOff = "needs automation that first confirms that the node is shut down"

	return []setting{
		{
			events:         events{wait.MemberStarting},
			scope:          ofGroup,
			key:            "startup",
			unit:           duration,
			ladder:         times(0.5, 0.25, 0.1),
			current:        func(t *target) float64 { return t.group.Startup.Seconds() },
			action:         "cut the startup time of {name} from {from} to {to}",
			tradeOff:       "work on the application and its image",
			isHardToDeploy: true,
		},
		{
			events: events{wait.MembersDown, wait.NoNode, wait.SessionTimeout},
			scope:  ofGroup,
			key:    "zones",
			ladder: to("all"),
			when: func(t *target) bool {
				return len(t.group.Zones) > 0 && len(t.group.Zones) < len(t.cluster.Racks())
			},
			action:   "spread the pods of {name} over all zones",
			tradeOff: "more traffic between zones",
		},
		toleration, taint,
		{
			events:   noNode,
			metrics:  nodeWait,
			scope:    ofGroup,
			when:     func(t *target) bool { return hasNodes(t) && t.group.Nodes.Spare > 0 },
			key:      "nodes.reserved",
			ladder:   to("true"),
			action:   "reserve the spare nodes of {name} for that group",
			tradeOff: "other groups wait for nodes more often",
		},
		{
			events:   append(noNode, busyConsumers...),
			metrics:  nodeWait,
			scope:    ofGroup,
			when:     hasNodes,
			key:      "nodes.spare",
			current:  func(t *target) float64 { return float64(t.group.Nodes.Spare) },
			ladder:   up(1, 2, 4, 8, 16).first(4),
			action:   "raise the spare nodes of {name} from {from} to {to}",
			tradeOff: "idle nodes to pay for around the clock",
			isPaid:   true,
		},
	}
}

// parallelismSettings returns the rows that process the records of one partition in parallel.
func parallelismSettings() []setting {
	const recordsPerSharePoll = 20 // With the default, only four consumers can work on a partition's backlog.
	return []setting{
		{
			events:         events{wait.ProcessingRecords, wait.DownstreamCall},
			scope:          ofGroup,
			key:            "processing.threads",
			ladder:         times(2, 4, 8),
			current:        func(t *target) float64 { return float64(t.group.Processing.Threads) },
			action:         "process {to} records at a time in each consumer of {name} instead of {from}",
			weakens:        "the records of a partition are no longer processed in order",
			tradeOff:       "the application must track which offsets are complete",
			isHardToDeploy: true,
		},
		{
			events: events{wait.ProcessingRecords, wait.DownstreamCall},
			scope:  ofGroup,
			// An autoscaler's limits and metric would have to change too (docs/consumers.md).
			when:    func(t *target) bool { return !isShareGroup(t) && !isAutoscaled(t) },
			ladder:  times(2, 4, 8),
			current: func(t *target) float64 { return float64(t.group.PodCountForConsumers(t.partitionCount())) },
			with: func(t *target, v value) overrides {
				poll := t.setNumber("config.max.poll.records", count, min(recordsPerSharePoll, recordsPerPoll(t)))
				return append(overrides{t.set("protocol", "share"), poll}, setPods(t, v)...)
			},
			action:  "run {name} as a share group of {members}",
			benefit: "several consumers can then read each partition",
			weakens: "records are processed out of order, even within a key, " +
				"and a record that keeps failing is skipped",
			tradeOff:       "the application must use KafkaShareConsumer",
			isHardToDeploy: true,
		},
	}
}

func (t *target) partitionCount() (total int) {
	for _, i := range t.group.Topics {
		total += t.spec.FinalPartitionCount(i)
	}
	return total
}

// partitionsPerConsumer returns the partitions of the busiest consumer in a group with the given pods.
func (t *target) partitionsPerConsumer(pods int) (most int) {
	consumers := max(1, pods*t.group.ConsumersPerPod())
	if t.group.Config.Assignor != scenario.RangeAssignor || t.group.UsesWarmupReplicas() {
		return (t.partitionCount() + consumers - 1) / consumers
	}
	for _, i := range t.group.Topics { // The range assignor gives the first consumer the largest share of every topic.
		most += (t.spec.FinalPartitionCount(i) + consumers - 1) / consumers
	}
	return most
}

// morePods returns the smallest pod counts at which the busiest consumer has fewer partitions. With 36
// partitions, they include 18 and 36, but not 28. Where a single consumer stops, a second one helps without that.
func morePods(t *target, from float64, u valueUnit) (values []value) {
	if isShareGroup(t) {
		return times(1.5, 2, 3, 4, 8)(t, max(1, from), u)
	}

	pods := int(from)
	least := t.partitionsPerConsumer(t.partitionCount())
	if pods == 0 {
		pods = 1
		values = []value{{number: 1}}
	}

	for n, most := pods+1, t.partitionsPerConsumer(pods); most > least && n <= maxGrowth*pods; n++ {
		if now := t.partitionsPerConsumer(n); now == least || float64(now)*minChange <= float64(most) {
			most = now
			values = append(values, value{number: float64(n)})
		}
	}

	if len(values) == 0 && pods == 1 {
		return []value{{number: 2}}
	}
	return values
}

func setPods(t *target, pods value) overrides {
	return overrides{t.setNumber("members", count, float64(t.group.MembersKeyValueForPods(int(pods.number))))}
}

// morePartitions returns the overrides that spread a total of partitions over a group's topics, and add the pods
// for them.
func morePartitions(t *target, total value) (all overrides) {
	consumers := 0
	for _, topic := range t.topics() {
		partitions := topic.topic.Partitions * int(total.number) / t.partitionCount()
		all = append(all, topic.setNumber("partitions", count, float64(partitions)))
		if t.group.Config.Assignor == scenario.RangeAssignor {
			consumers = max(consumers, partitions)
		} else {
			consumers += partitions
		}
	}

	switch pods := (value{number: float64(t.group.PodCountForConsumers(consumers))}); {
	case int(pods.number) <= t.group.MaxPods():
		return all
	case isAutoscaled(t):
		return append(all, t.override("autoscaler.max", count, pods))
	default:
		return append(all, setPods(t, pods)...)
	}
}

// keepZones keeps the consumers of a group in their zones, which client.rack implied.
func keepZones(t *target, _ value) overrides {
	if len(t.group.Zones) == 0 {
		return nil
	}
	return overrides{t.set("zones", "["+strings.Join(t.group.Zones, ",")+"]")}
}

// describeGroupSize formats a number of pods of a group, or returns "" for another target.
func (t *target) describeGroupSize(pods float64) string {
	if t.group == nil {
		return ""
	}
	return t.group.FormatPodCount(int(pods))
}
