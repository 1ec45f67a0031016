package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A fixContext holds the scenario, the cluster and the consumer group for which fixes are
// suggested.
type fixContext struct {
	spec    *scenario.Spec
	cluster *scenario.Cluster
	group   *scenario.Group // the affected consumer group, or nil if the problem concerns no group
}

func newFixContext(spec *scenario.Spec, group *scenario.Group) *fixContext {
	if group == nil {
		return &fixContext{spec: spec, cluster: &spec.Clusters[0]}
	}
	return &fixContext{spec: spec, cluster: &spec.Clusters[group.Cluster], group: group}
}

// A fixSuggester suggests fixes that often reduce certain metrics. Only a simulation shows whether
// the fixes help in a given scenario.
type fixSuggester struct {
	metricPrefixes []string // names or name prefixes of the metrics that the fixes may reduce
	suggest        func(*fixContext) []Fix
}

// fixSuggesters returns all fix suggesters. The most promising come first, because there may be
// time to simulate only the first few fixes.
func fixSuggesters() []fixSuggester {
	const lost, latency, requests = "records.lost.", metricname.ProduceLatency, "requests."
	return []fixSuggester{
		{[]string{requests}, suggestShorterCallTimeout},
		{[]string{requests}, suggestMoreServiceThreads},
		{[]string{requests}, suggestRespondingBeforeAck},
		{[]string{requests}, suggestMoreLeafServiceInstances},
		{[]string{requests}, suggestLargerRetryBuffer},
		{[]string{requests}, suggestRequestRetries},
		{[]string{requests}, suggestLongerCallerTimeout},
		{[]string{metricname.RecordsLostAcked, metricname.RecordsLostUnconfirmed, MetricLossBound}, suggestAcksAll},
		{[]string{MetricStall, lost, MetricLag, latency}, suggestRollingRestartPause},
		{[]string{MetricLag, metricname.RecordsLostBuffer, metricname.RecordsLostExpired, latency}, suggestLargerQuotas},
		{[]string{MetricLag}, suggestLargerFetchBuffers},
		{[]string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired, latency}, suggestRemoteProducerChanges},
		{[]string{MetricLag, metricname.RecordsLostBuffer, metricname.RecordsLostExpired, latency}, suggestAutotunedBuffers},
		{[]string{MetricLag}, suggestShorterFetchWait},
		{[]string{MetricLag}, suggestShorterQueueBackoff},
		{[]string{metricname.RecordsLostSkipped}, suggestManualOffsetStore},
		{[]string{latency}, suggestLongerLinger},
		{[]string{MetricLag}, suggestSpareNodes},
		{[]string{MetricLag}, suggestDeadLetterTopic},
		{[]string{MetricLag}, suggestRetryTopic},
		{[]string{MetricLag}, suggestFewerProcessingRetries},
		{[]string{MetricLag}, suggestStandbyReplicas},
		{[]string{MetricLag}, suggestFasterStreamsWarmups},
		{[]string{MetricLag}, suggestMoreGroupMembers},
		{[]string{MetricLag}, suggestMoreBackendInstances},
		{[]string{MetricLag}, suggestAutoscalerChanges},
		{[]string{metricname.RecordsLostBuffer, latency}, suggestUnkeyedRecords},
		{[]string{MetricLag}, suggestUnkeyedRecordsForLag},
		{[]string{metricname.RecordsLostBuffer}, suggestLargerProducerBuffer},
		{[]string{MetricLag}, suggestLeaveGroupOnClose},
		{[]string{MetricLag}, suggestCooperativeRebalancing},
		{[]string{MetricStall, lost, latency}, suggestMoreControllers},
		{[]string{MetricLag}, suggestReplicatedOffsetsTopic},
		{[]string{MetricStall, lost, latency}, suggestShorterRequestTimeout},
		{[]string{MetricStall, MetricLag, lost, latency}, suggestShorterBrokerSession},
		{[]string{MetricLag}, suggestShorterConsumerSession},
		{[]string{MetricLag}, suggestLeavingFollowers},
		{[]string{MetricStall, metricname.RecordsLostBuffer, metricname.RecordsLostExpired}, suggestReplicationFactorTwo},
	}
}

// CommonFixes returns fixes that often reduce a metric, without simulating them. group is the
// affected consumer group, or nil. One kind of fix may occur several times, for example once per
// producer, so the list starts with one fix of each kind and the repeats follow.
func CommonFixes(spec *scenario.Spec, metric string, group *scenario.Group) []Fix {
	fc := newFixContext(spec, group)
	var first, others []Fix
	for _, r := range fixSuggesters() {
		if !slices.ContainsFunc(r.metricPrefixes, func(prefix string) bool { return strings.HasPrefix(metric, prefix) }) {
			continue
		}
		if suggested := r.suggest(fc); len(suggested) > 0 {
			first, others = append(first, suggested[0]), append(others, suggested[1:]...)
		}
	}
	return append(first, others...)
}

// clusterOverrides returns a list with one scenario override, which sets a key of the cluster.
func (fc *fixContext) clusterOverrides(key string, value any) []scenario.Override {
	return []scenario.Override{clusterOverride(fc.cluster, key, value)}
}

// groupOverrides returns a list with one scenario override, which sets a key of the consumer group.
func (fc *fixContext) groupOverrides(key string, value any) []scenario.Override {
	return []scenario.Override{{Path: "consumers." + fc.group.Name + "." + key, Value: formatSettingValue(value)}}
}

// suggestMoreGroupMembers suggests group sizes at which the busiest consumer has fewer partitions.
func suggestMoreGroupMembers(fc *fixContext) []Fix {
	if fc.group == nil || fc.group.Autoscaler != nil {
		return nil
	}
	d := newConsumerGroupLoad(fc.spec, fc.group)
	var fixes []Fix
	for _, pods := range d.largerPodCounts(fc.group.InitialPodCount()) {
		each := "one partition each"
		if most := d.maxPartitionsForPods(pods); most > 1 {
			each = fmt.Sprintf("at most %d partitions each", most)
		}
		fixes = append(fixes, Fix{
			Description: fmt.Sprintf("run %s of %s instead of %d, with %s", fc.group.FormatPodCount(pods), fc.group.Name, fc.group.InitialPodCount(), each),
			TradeOff:    "more consumers to run, and a rebalance when they join", Overrides: fc.groupOverrides("members", fc.group.MembersKeyValueForPods(pods)),
		})
	}
	return fixes
}

// suggestAutoscalerChanges suggests a faster scale-up and a higher minimum or maximum for the
// group's autoscaler, and KEDA settings that let it scale up to the partition count.
func suggestAutoscalerChanges(fc *fixContext) []Fix {
	if fc.group == nil || fc.group.Autoscaler == nil {
		return nil
	}
	a, d := fc.group.Autoscaler, newConsumerGroupLoad(fc.spec, fc.group)
	fixes := suggestFasterScaleUp(fc)
	if fc.group.IsShareGroup() && a.Kind == "keda" && a.Metric == "lag" && !a.Flags["allow_idle_consumers"] && a.Max > d.partitionCount {
		fixes = append(fixes, Fix{
			Description: "let the autoscaler of " + fc.group.Name + " exceed the partition count: a share group gives every consumer work",
			TradeOff:    "more consumers to run at peak load", Overrides: fc.groupOverrides("autoscaler.allow_idle_consumers", true),
		})
	} else if even := "ensure_even_distribution_of_partitions"; a.Kind == "keda" && a.Metric == "lag" && !a.Flags[even] && !a.Flags["limit_to_partitions_with_lag"] {
		fixes = append(fixes, Fix{
			Description: "set ensureEvenDistributionOfPartitions in the KEDA trigger for " + fc.group.Name + ": the group can then scale up to its partition count",
			TradeOff:    "larger scaling steps", Overrides: fc.groupOverrides("autoscaler."+even, true),
		})
		if tolerancePercent := 100 / max(1, d.partitionCount); tolerancePercent > 0 && tolerancePercent < 10 { // Suggest a tolerance only if it is below the Horizontal Pod Autoscaler's default of 10 percent.
			fixes = append(fixes, Fix{
				Description: fmt.Sprintf("set the HPA's scaleUp tolerance to %d %% for %s: KEDA can then scale up to the partition count", tolerancePercent, fc.group.Name),
				TradeOff:    "more frequent scaling, with a rebalance each time", Overrides: fc.groupOverrides("autoscaler.tolerance", float64(tolerancePercent)/100),
			})
		}
	}
	sizes := d.largerPodCounts(a.Max)
	for _, newMax := range sizes[:min(2, len(sizes))] { // Suggest the next two larger maximums; the second leaves headroom for late scaling.
		fixes = append(fixes, Fix{
			Description: fmt.Sprintf("raise %s of %s from %d to %s", autoscalerBoundName(a, "max"), fc.group.Name, a.Max, fc.group.FormatPodCount(newMax)),
			TradeOff:    "more consumers to run at peak load", Overrides: fc.groupOverrides("autoscaler.max", newMax),
		})
	}
	if newMin := d.largerAutoscalerMinPods(); newMin > a.Min {
		overrides := fc.groupOverrides("autoscaler.min", newMin)
		if fc.group.InitialPodCount() < newMin { // Raise the initial pod count too, because it must not be below the autoscaler's minimum.
			overrides = append(overrides, fc.groupOverrides("members", fc.group.MembersKeyValueForPods(newMin))...)
		}
		fixes = append(fixes, Fix{
			Description: fmt.Sprintf("raise %s of %s from %d to %s: fewer have to start when the load rises", autoscalerBoundName(a, "min"), fc.group.Name, a.Min, fc.group.FormatPodCount(newMin)),
			TradeOff:    "more consumers to run, even at low load", Overrides: overrides,
		})
	}
	return fixes
}

// suggestAcksAll suggests acks=all together with min.insync.replicas=2. It skips producers that
// already use acks=all with at least that minimum.
func suggestAcksAll(fc *fixContext) []Fix {
	ex := explainer{Log: &eventlog.Log{Spec: fc.spec}}
	var fixes []Fix
	for i := range fc.spec.Producers {
		p := &fc.spec.Producers[i]
		hasLowMinISR := func(topic int) bool { return fc.spec.Topics[topic].Config.MinInsyncReplicas < safeReplicationFactor-1 }
		if p.Config.Acks == scenario.AcksAll && !slices.ContainsFunc(p.TopicIndexes(), hasLowMinISR) {
			continue
		}
		description := "use acks=all for producer " + p.Name
		switch {
		case p.Config.Acks == scenario.AcksAll:
			description = "set min.insync.replicas=2 on the topics of producer " + p.Name
		case slices.ContainsFunc(p.TopicIndexes(), hasLowMinISR):
			description = "use acks=all with min.insync.replicas=2 for producer " + p.Name
		}
		fixes = append(fixes, Fix{
			Description: description,
			TradeOff:    acksAllTradeOff(p), Overrides: ex.acksAllOverrides(p),
		})
	}
	return fixes
}

// ceilDiv returns total / n, rounded up.
func ceilDiv(total, n int) int { return (total + n - 1) / n }

// suggestRollingRestartPause suggests a pause in a rolling restart, so that each broker catches up before
// the next one stops.
func suggestRollingRestartPause(fc *fixContext) []Fix {
	const minPause = 30 * time.Second
	var fixes []Fix
	for i := range fc.spec.Faults {
		if f := &fc.spec.Faults[i]; f.Kind == scenario.RollingRestart && f.Pause < minPause {
			fixes = append(fixes, Fix{
				Description: "pause for 30 s between restarts, so that each broker rejoins the ISR before the next one stops",
				TradeOff:    "the rolling restart takes longer",
				Overrides:   []scenario.Override{{Path: fmt.Sprintf("faults.%d.pause", i), Value: "30 s"}},
			})
		}
	}
	return fixes
}

// suggestMoreControllers suggests three dedicated controllers, which keep a majority when one is
// down and do not fail together with a broker.
func suggestMoreControllers(fc *fixContext) []Fix {
	if fc.cluster.Controllers >= safeReplicationFactor {
		return nil
	}
	return []Fix{{
		Description: "run three dedicated controllers: the quorum then survives the loss of one",
		TradeOff:    "more instances to run", Overrides: fc.clusterOverrides("controllers", safeReplicationFactor),
	}}
}

// suggestReplicationFactorTwo suggests giving each unreplicated topic a follower that can take over.
func suggestReplicationFactorTwo(fc *fixContext) []Fix {
	ex := explainer{Log: &eventlog.Log{Spec: fc.spec}}
	var fixes []Fix
	for i := range fc.spec.Topics {
		if topic := &fc.spec.Topics[i]; topic.ReplicationFactor == 1 {
			fixes = append(fixes, Fix{
				Description: "set replication_factor to 2 for topic " + topic.Name + ": a follower takes over when the leader fails",
				TradeOff:    "twice the disk space, plus replication traffic", Overrides: ex.replicationFactorOverrides(topic, 2),
			})
		}
	}
	return fixes
}

// suggestReplicatedOffsetsTopic suggests three replicas for __consumer_offsets, so that a group
// still has a coordinator when a broker dies.
func suggestReplicatedOffsetsTopic(fc *fixContext) []Fix {
	current := fc.cluster.Config.OffsetsReplicationFactor
	if current >= safeReplicationFactor || len(fc.cluster.Brokers) < safeReplicationFactor {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("raise offsets.topic.replication.factor from %d to 3: another broker can then take over as group coordinator", current),
		TradeOff:    "a little disk space, and an existing __consumer_offsets topic has to be reassigned",
		Overrides:   fc.clusterOverrides("config.offsets.topic.replication.factor", safeReplicationFactor),
	}}
}

// suggestShorterRequestTimeout suggests a request timeout that makes producers abandon an
// unresponsive broker sooner.
func suggestShorterRequestTimeout(fc *fixContext) []Fix {
	const minTimeout = 2 * time.Second
	var fixes []Fix
	for i := range fc.spec.Producers {
		p := &fc.spec.Producers[i]
		current := requestTimeoutSetting(p)
		shorter := max(minTimeout, current/6).Round(time.Second)
		if hasLongSocketTimeout(p) {
			fixes = append(fixes, shorterSocketTimeoutFix(p))
		}
		if shorter > current/2 || p.Client == scenario.Librdkafka {
			continue
		}
		fixes = append(fixes, Fix{
			Description: fmt.Sprintf("lower the request timeout from %[3]s to %[1]s for producer %[2]s: it stops waiting for an unresponsive broker sooner", format.Duration(shorter), p.Name, format.Duration(current)),
			TradeOff:    "slow requests time out and are retried, which can cause duplicates without idempotence",
			Overrides:   []scenario.Override{requestTimeoutOverride(p, shorter)},
		})
	}
	return fixes
}

// suggestLargerProducerBuffer suggests a larger producer buffer, to hold the records that
// arrive during a stall.
func suggestLargerProducerBuffer(fc *fixContext) []Fix {
	const growthFactor = 8
	var fixes []Fix
	for i := range fc.spec.Producers {
		p := &fc.spec.Producers[i]
		if p.Client == scenario.Librdkafka {
			fixes = append(fixes, largerQueueFix(p, growthFactor*queueCapacity(p)))
		}
		if p.Client != scenario.Java {
			continue
		}
		fixes = append(fixes, Fix{
			Description: fmt.Sprintf("use %d times as much buffer.memory for producer %s", growthFactor, p.Name),
			TradeOff:    "more memory per producer instance, and buffered records arrive late",
			Overrides:   []scenario.Override{producerConfigOverride(p, "buffer.memory", growthFactor*p.Config.BufferMemory)},
		})
	}
	return fixes
}

// suggestUnkeyedRecordsForLag keeps the keys if there is no fault and no hot partition to avoid.
func suggestUnkeyedRecordsForLag(fc *fixContext) []Fix {
	if fc.group != nil && len(fc.spec.Faults) == 0 {
		load := newConsumerGroupLoad(fc.spec, fc.group)
		if hot := load.hottestPartition(); hot != nil && load.isNearAverage(hot) {
			return nil
		}
	}
	return suggestUnkeyedRecords(fc)
}

// suggestUnkeyedRecords suggests records without keys, so that producers can choose responsive
// partitions.
func suggestUnkeyedRecords(fc *fixContext) []Fix {
	var fixes []Fix
	for i := range fc.spec.Producers {
		if p := &fc.spec.Producers[i]; canRemoveKeys(fc.spec, p) {
			fixes = append(fixes, Fix{
				Description: fmt.Sprintf("remove the record keys of producer %s: it can then avoid slow partitions", p.Name),
				TradeOff:    "related records are spread over several partitions and lose their order",
				Overrides:   []scenario.Override{{Path: "producers." + p.Name + ".keys", Value: "none"}},
			})
		}
	}
	return fixes
}

// suggestShorterBrokerSession suggests a shorter broker.session.timeout.ms, so that a dead broker
// is fenced sooner.
func suggestShorterBrokerSession(fc *fixContext) []Fix {
	current := fc.cluster.Config.SessionTimeout
	shorter, isWorthwhile := shorterBrokerSessionTimeout(&fc.cluster.Config)
	if !isWorthwhile {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("lower broker.session.timeout.ms from %[2]s to %[1]s: a dead broker is fenced sooner", format.Duration(shorter), format.Duration(current)),
		TradeOff:    "a broker that pauses for " + format.Duration(shorter) + " (GC, a slow disk) is fenced and loses leadership",
		Overrides:   fc.clusterOverrides("config.broker.session.timeout.ms", shorter),
	}}
}

// suggestLeaveGroupOnClose suggests that consumers leave their group when they close, which Kafka
// Streams does not do by default.
func suggestLeaveGroupOnClose(fc *fixContext) []Fix {
	if fc.group == nil || !fc.group.Config.StaysOnClose {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("set internal.leave.group.on.close=true for %s: the partitions of a closing consumer are reassigned immediately", fc.group.Name),
		TradeOff:    "partitions and their state move at every restart",
		Overrides:   []scenario.Override{consumerConfigOverride(fc.group, "internal.leave.group.on.close", true)},
	}}
}

// suggestShorterConsumerSession suggests a shorter session.timeout.ms, so that a dead member's
// partitions are reassigned sooner.
func suggestShorterConsumerSession(fc *fixContext) []Fix {
	if fc.group == nil || fc.group.Protocol.IsBrokerAssigned() {
		return nil
	}
	current := fc.group.Config.SessionTimeout
	shorter := max(fc.cluster.Config.GroupMinSessionTimeout, 3*fc.group.Config.HeartbeatInterval)
	if shorter > current*3/4 {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("lower session.timeout.ms from %[3]s to %[1]s for %[2]s: the partitions of a dead consumer are reassigned sooner", format.Duration(shorter), fc.group.Name, format.Duration(current)),
		TradeOff:    "a consumer that pauses for " + format.Duration(shorter) + " loses its partitions, and records are processed again",
		Overrides:   []scenario.Override{consumerConfigOverride(fc.group, "session.timeout.ms", shorter)},
	}}
}

// suggestShorterMetadataAge suggests a shorter metadata_min_age, so that franz-go consumers find a
// new leader sooner.
func suggestShorterMetadataAge(fc *fixContext) []Fix {
	const shortMetadataAge = 250 * time.Millisecond
	if fc.group == nil || fc.group.Client != scenario.FranzGo || fc.group.Config.MetadataMinAge <= shortMetadataAge {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("lower client_options.metadata_min_age from %[3]s to %[1]s for %[2]s: its consumers find a new leader sooner", format.Duration(shortMetadataAge), fc.group.Name, format.Duration(fc.group.Config.MetadataMinAge)),
		TradeOff:    "more metadata requests during an outage",
		Overrides:   fc.groupOverrides("client_options.metadata_min_age", "250 ms"),
	}}
}

// suggestCooperativeRebalancing suggests the cooperative protocol, which lets consumers keep
// processing while partitions move.
func suggestCooperativeRebalancing(fc *fixContext) []Fix {
	if fc.group == nil || fc.group.Protocol != scenario.Eager {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("use the cooperative-sticky assignor for %s: consumers keep processing during a rebalance", fc.group.Name),
		TradeOff:    "switching takes two rolling restarts of the group", Overrides: fc.groupOverrides("protocol", "cooperative"),
	}}
}
