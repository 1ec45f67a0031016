package explain

import (
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// blameProduceStall determines why a partition accepted no writes from a producer between from and
// to, and picks the cause that lasted longest. It adds the relevant Kafka rules and fixes to the
// explanation and returns the failure mode. It does not add timeline events; addClusterSteps does
// that.
func (ex *explainer) blameProduceStall(p int32, producer *scenario.Producer, from, to time.Duration) string {
	p = ex.partitionBlockingCommit(p, producer, from, to)
	isAcksAll := producer.Config.Acks == scenario.AcksAll
	causes := ex.measureStallCauses(p, from, to)
	ex.measureProducerLinkFaults(&causes, p, producer, from, to)
	if ex.isTransactionState(p) {
		return ex.blameTransactionCoordinator(p, &causes, from, to)
	}
	if !isAcksAll {
		causes.timeFollowerDown, causes.timeFollowerUnreachable, causes.timeBelowMinISR = 0, 0, 0
	}
	var failureMode string
	switch longest := causes.longest(); {
	case causes.timeWithoutController > (to-from)/2 && (ex.Spec.Clusters[0].VoterCount() < safeReplicationFactor || causes.timeWithoutController > ex.brokerConfig().SessionTimeout):
		failureMode = "no controller"
	case ex.topicOf(p).NeedsAllReplicasForMinISR() && causes.timeBelowMinISR > 0 && 4*causes.timeBelowMinISR >= longest: // Blame min.insync.replicas even if another cause, such as a failover, lasted up to four times as long.
		failureMode = ex.blameUnderMinISR(p)
	case longest == 0:
		failureMode = ex.blameDelayOnHealthyPartition(p, producer, &causes, timeWindow{from, to})
	case (longest == causes.timeLeaderCrashed || longest == causes.timeLeaderStopped) && isUnreplicated(ex.topicOf(p)): // Blame the missing replicas, because with one replica faster fencing would not yield a new leader.
		failureMode = ex.blameLeaderlessPartition(p)
	case longest == causes.timeLeaderCrashed && causes.timeLeaderMachineLost == causes.timeLeaderCrashed && producer.Config.RequestTimeout > ex.brokerConfig().SessionTimeout:
		failureMode = ex.blameLostMachine(producer, &causes)
	case longest == causes.timeLeaderCrashed:
		failureMode = ex.blameDeadLeader(producer)
	case longest == causes.timeLeaderPaused:
		failureMode = ex.blamePausedLeader(producer, &causes)
	case longest == causes.timeLeaderless:
		failureMode = ex.blameLeaderlessPartition(p)
	case longest == causes.timeBelowMinISR:
		failureMode = ex.blameUnderMinISR(p)
	case longest == causes.timeLeaderUnreachable:
		failureMode = ex.blameUnreachableLeader(producer, &causes)
	case longest == causes.timeFollowerStalled():
		failureMode = ex.blameStalledFollower(producer, &causes)
	default:
		failureMode = ex.blameStoppedLeader(producer)
	}
	ex.markBlamedFaults(p, from, to)
	if causes.timeWithoutController > 0 && failureMode != failureModeLoad && failureMode != "slow" {
		ex.addKafkaRule("While no controller is active (for "+format.RoundedDuration(causes.timeWithoutController)+" of the time that these writes waited), brokers are not fenced or unfenced, leaders are not elected and ISRs cannot change.",
			"raft/.../KafkaRaftClient.java; metadata/.../controller/QuorumController.java")
		ex.addCommonFixes(nil, suggestMoreControllers)
	}
	return failureMode
}

// blameDelayOnHealthyPartition determines why writes were delayed although the partition's leader and ISR
// were running and reachable.
func (ex *explainer) blameDelayOnHealthyPartition(p int32, producer *scenario.Producer, causes *stallCauseDurations, during timeWindow) string {
	from, to := during.from, during.to
	isAcksAll, isReReplicating := producer.Config.Acks == scenario.AcksAll, ex.isReReplicating(from, to)
	// Check whether the wait is too long to blame on a leader election, which delays followers by
	// only one fetch backoff.
	outlastsElection := to-from > 2*ex.brokerConfig().ReplicaFetchBackoff+producer.Config.MetadataMinAge
	switch {
	case ex.wasThrottled(&producer.Config.Quota, from, to):
		return ex.blameQuota("producer "+producer.Name, &producer.Config.Quota)
	case isReReplicating && !causes.hadSlowHardwareOrNetwork && outlastsElection:
		return ex.blameReplicationTraffic(from, to)
	case isAcksAll && ex.hasUnfencedReplicaOutsideISR(p, from, to):
		return ex.blameRejoinedBroker()
	case causes.leaderChanged:
		ex.blameLeaderChange(isAcksAll)
		return "election"
	case causes.hadSlowHardwareOrNetwork:
		return ex.blameSlowdownFault(producer)
	case isReReplicating:
		return ex.blameReplicationTraffic(from, to)
	}
	return ex.blameProducerQueueing(producer, to-from)
}

// markBlamedFaults records the start time of the first injected fault of each kind that affects a
// partition between from and to, so that these faults are not omitted from a long timeline.
func (ex *explainer) markBlamedFaults(p int32, from, to time.Duration) {
	var kinds []scenario.FaultKind
	for i := range ex.Faults {
		f := &ex.Faults[i]
		kind := ex.Spec.Faults[f.ScenarioFaultIndex].Kind
		if f.IsStart && f.At <= to && !ex.hasFaultEnded(i, from) && !slices.Contains(kinds, kind) && (ex.faultNeedsTimelineStep(p, f) || f.Node != eventlog.NoIndex && ex.isReplicaOrController(p, f.Node)) {
			kinds, ex.blamedFaultStartTimes = append(kinds, kind), append(ex.blamedFaultStartTimes, f.At)
		}
	}
}

// stallCauseDurations holds how long each possible cause of a stall affected a partition.
type stallCauseDurations struct {
	timeLeaderless, timeBelowMinISR, timeLeaderPaused, timeLeaderCrashed, timeLeaderStopped, timeLeaderUnreachable, timeWithoutController time.Duration
	// timeFollowerDown is the time for which an in-sync follower was down, paused or cut off from the
	// controller. timeFollowerUnreachable is the time for which it was cut off from the leader.
	timeFollowerDown, timeFollowerUnreachable time.Duration
	// timeLeaderMachineLost is the part of timeLeaderCrashed in which the leader's machine was lost, so
	// that its connections were not closed.
	timeLeaderMachineLost                   time.Duration
	leaderChanged, hadSlowHardwareOrNetwork bool
	// isProducerCutOff is true if the network fault targeted the producer, and other clients could
	// reach the leader.
	isProducerCutOff bool
}

// longest returns how long the main cause lasted.
func (d *stallCauseDurations) longest() time.Duration {
	return max(d.timeLeaderless, d.timeBelowMinISR, d.timeLeaderPaused, d.timeLeaderCrashed, d.timeLeaderStopped, d.timeFollowerStalled(), d.timeLeaderUnreachable)
}

// timeFollowerStalled returns how long an in-sync follower did not fetch, for any reason.
func (d *stallCauseDurations) timeFollowerStalled() time.Duration {
	return max(d.timeFollowerDown, d.timeFollowerUnreachable)
}

// measureStallCauses measures how long problems with a partition's leader, followers and network
// links lasted between from and to.
func (ex *explainer) measureStallCauses(p int32, from, to time.Duration) stallCauseDurations {
	var causes stallCauseDurations
	state, at := ex.PartitionStateAt(p, from), from
	measureUntil := func(until time.Duration) {
		if state.Leader == eventlog.NoIndex {
			causes.timeLeaderless += until - at
		} else {
			ex.measureReplicaOutages(p, &state, at, until, &causes)
			if bits.OnesCount32(state.ISR) < ex.minISR(p) {
				causes.timeBelowMinISR += until - at
			}
		}
		at = until
	}
	for i := range ex.PartitionChanges {
		e := &ex.PartitionChanges[i]
		if e.Partition != p || e.At > to {
			continue
		}
		// Also count a leader change just before the period, because followers back off for
		// replica.fetch.backoff.ms after an election.
		causes.leaderChanged = causes.leaderChanged || e.After.LeaderEpoch != e.Before.LeaderEpoch && e.At > from-ex.brokerConfig().ReplicaFetchBackoff
		if e.At > from {
			measureUntil(e.At)
			state = e.After
		}
	}
	measureUntil(to)
	causes.hadSlowHardwareOrNetwork = ex.hasSlowdownFault(p, from, to)
	for i := range ex.ControllerChanges {
		if c := &ex.ControllerChanges[i]; c.Node == eventlog.NoIndex {
			end := ex.EndTime
			if i+1 < len(ex.ControllerChanges) {
				end = ex.ControllerChanges[i+1].At
			}
			causes.timeWithoutController += max(0, min(end, to)-max(c.At, from))
		}
	}
	return causes
}

// hasSlowdownFault reports whether the network, or a disk or CPU of the partition's brokers, was
// slow between from and to.
func (ex *explainer) hasSlowdownFault(p int32, from, to time.Duration) bool {
	for i := range ex.Faults {
		f := &ex.Faults[i]
		if !f.IsStart || f.At > to || ex.hasFaultEnded(i, from) {
			continue
		}
		switch ex.Spec.Faults[f.ScenarioFaultIndex].Kind { //nolint:exhaustive // other faults show up as changes in the state of a process
		case scenario.NetworkDelay, scenario.NetworkLoss:
			if !ex.targetsSpecificClients(f) {
				return true
			}
		case scenario.SlowCPU:
			if ex.isReplicaOrController(p, f.Node) {
				return true
			}
		case scenario.SlowDisk:
			if ex.isReplicaOrController(p, f.Node) || ex.Spec.Clusters[0].Brokers[f.Node].Hardware.DiskShared {
				return true
			}
		}
	}
	return false
}

// minISR returns the effective min.insync.replicas of a partition.
func (ex *explainer) minISR(p int32) int {
	replicas := len(ex.Partitions[p].Replicas)
	if topic := ex.topicOf(p); topic != nil {
		return scenario.EffectiveMinISR(topic.Config.MinInsyncReplicas, replicas)
	}
	if ex.isTransactionState(p) {
		return scenario.EffectiveMinISR(ex.brokerConfig().TransactionsMinISR, replicas)
	}
	return scenario.EffectiveMinISR(ex.brokerConfig().OffsetsMinInsyncReplicas, replicas)
}

// measureReplicaOutages adds to causes the outages of a partition's leader and in-sync followers.
// The leader and the ISR must not change between from and to.
func (ex *explainer) measureReplicaOutages(p int32, state *eventlog.PartitionState, from, to time.Duration, causes *stallCauseDurations) {
	for _, b := range ex.Partitions[p].Replicas {
		switch {
		case b == state.Leader:
			ex.forEachOutage(b, from, to, func(kind eventlog.ProcessEventKind, d time.Duration) {
				switch {
				case kind == eventlog.Paused:
					causes.timeLeaderPaused += d
				case (kind == eventlog.Stopping || kind == eventlog.Exited) && ex.brokerConfig().ControlledShutdown:
					causes.timeLeaderStopped += d
				default:
					causes.timeLeaderCrashed += d
				}
				if kind == eventlog.MachineLost {
					causes.timeLeaderMachineLost += d
				}
			})
			causes.timeLeaderUnreachable += ex.networkPartitionDuration(b, eventlog.AllClients, from, to)
		case ex.Partitions[p].ReplicaSetContains(state.ISR, b):
			downtime := time.Duration(0)
			ex.forEachOutage(b, from, to, func(_ eventlog.ProcessEventKind, d time.Duration) { downtime += d })
			causes.timeFollowerDown = max(causes.timeFollowerDown, downtime, ex.timeCutOffFromController(b, from, to))
			causes.timeFollowerUnreachable = max(causes.timeFollowerUnreachable, ex.networkPartitionDuration(state.Leader, b, from, to))
		}
	}
}

// timeCutOffFromController returns how long a broker was cut off from every node that could be the
// active controller.
func (ex *explainer) timeCutOffFromController(broker int32, from, to time.Duration) time.Duration {
	shortest := to - from
	for node := range ex.ProducerNode(0) {
		if dedicated := node >= ex.BrokerCount; node != broker && (dedicated || ex.ControllerCount == 0) {
			shortest = min(shortest, ex.networkPartitionDuration(broker, node, from, to))
		}
	}
	return shortest
}

// networkPartitionDuration returns how long the network was partitioned between a and b, each of which is a node
// or eventlog.AllClients.
func (ex *explainer) networkPartitionDuration(a, b int32, from, to time.Duration) time.Duration {
	sum := time.Duration(0)
	for i := range ex.Faults {
		f := &ex.Faults[i]
		kind := ex.Spec.Faults[f.ScenarioFaultIndex].Kind
		if !f.IsStart || kind != scenario.NetworkPartition && (kind != scenario.NetworkLoss || ex.Spec.Faults[f.ScenarioFaultIndex].Loss < 1) || !f.AffectsLink(a, b) {
			continue
		}
		end := ex.EndTime
		for k := i + 1; k < len(ex.Faults); k++ {
			if o := &ex.Faults[k]; o.ScenarioFaultIndex == f.ScenarioFaultIndex && !o.IsStart {
				end = o.At
				break
			}
		}
		sum = max(sum, min(end, to)-max(f.At, from))
	}
	return sum
}

// forEachOutage calls visit for each period between from and to in which a node was down or paused.
func (ex *explainer) forEachOutage(broker int32, from, to time.Duration, visit func(kind eventlog.ProcessEventKind, d time.Duration)) {
	outage, isDown := ex.outageAt(broker, from)
	since := from
	for i := range ex.ProcessEvents {
		l := &ex.ProcessEvents[i]
		if l.Node != broker || l.At <= from || l.At >= to {
			continue
		}
		switch l.Kind {
		case eventlog.Stopping, eventlog.Exited, eventlog.Killed, eventlog.MachineLost, eventlog.Paused:
			if isDown && l.At > since {
				visit(outage.Kind, l.At-since)
			}
			outage, isDown, since = *l, true, l.At
		case eventlog.Serving, eventlog.Resumed:
			if isDown {
				visit(outage.Kind, l.At-since)
			}
			isDown = false
		case eventlog.Started:
		}
	}
	if isDown && to > since {
		visit(outage.Kind, to-since)
	}
}

// hasUnfencedReplicaOutsideISR reports whether a replica of the partition that was not in the ISR was unfenced
// between from and to, or shortly before.
func (ex *explainer) hasUnfencedReplicaOutsideISR(p int32, from, to time.Duration) bool {
	for i := range ex.BrokerRegistrationChanges {
		b := &ex.BrokerRegistrationChanges[i]
		if b.Kind == eventlog.Unfenced && b.At > from-ex.brokerConfig().ReplicaLagTimeMax && b.At < to && b.Broker < ex.BrokerCount &&
			ex.Partitions[p].ReplicaSetContains(^uint32(0), b.Broker) && !ex.Partitions[p].ReplicaSetContains(ex.PartitionStateAt(p, b.At).ISR, b.Broker) {
			return true
		}
	}
	return false
}

func (ex *explainer) blameRejoinedBroker() string {
	ex.addKafkaRule("A broker that rejoins without a restart counts as caught up for replica.lag.time.max.ms ("+format.Duration(ex.brokerConfig().ReplicaLagTimeMax)+
		"), even before it fetches. The high watermark waits for it, although it is not yet in the ISR.",
		"core/.../cluster/Partition.scala, maybeIncrementLeaderHW and isReplicaIsrEligible")
	ex.suggestShorterReplicaLagTime()
	return "rejoined broker"
}

func (ex *explainer) suggestShorterReplicaLagTime() {
	current := ex.brokerConfig().ReplicaLagTimeMax
	ex.addFix(fmt.Sprintf("lower replica.lag.time.max.ms from %s: a follower that stops fetching leaves the ISR sooner", format.Duration(current)),
		"slow followers drop out of the ISR more often", ex.brokerConfigOverride("replica.lag.time.max.ms", current/2))
}

func (ex *explainer) blameLeaderlessPartition(p int32) string {
	ex.addKafkaRule("Only a live replica in the ISR or ELR can become the leader. Without one, the partition is offline for producers and consumers.",
		"metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader; KIP-966")
	ex.addCommonFixes(nil, suggestRollingRestartPause)
	topic := ex.topicOf(p)
	ex.addFix("raise replication_factor, with replicas in separate racks", "each extra replica adds a full copy of the topic's traffic and disk usage",
		ex.replicationFactorOverrides(topic, topic.ReplicationFactor+1)...)
	if !topic.Config.UncleanElection && topic.ReplicationFactor > 1 {
		ex.addFix("set unclean.leader.election.enable=true: any live replica can then become the leader", "records that the new leader lacks are lost, even if they were acknowledged",
			topicConfigOverride(topic, "unclean.leader.election.enable", true))
	}
	if isUnreplicated(topic) {
		ex.explanation.RootCause = "the replication factor of " + topic.Name + " is 1, so a partition has no leader while its broker is down"
	}
	return "no leader"
}

func (ex *explainer) blameUnderMinISR(p int32) string {
	minISR := ex.minISR(p)
	ex.explanation.Rules = append(ex.explanation.Rules, minISRRule())
	ex.addCommonFixes(nil, suggestRollingRestartPause)
	topic := ex.topicOf(p)
	ex.suggestExtraReplica(topic)
	if minISR > 1 {
		ex.addFix(fmt.Sprintf("lower min.insync.replicas to %d", minISR-1), "acknowledged records may be on fewer brokers, so they are easier to lose",
			topicConfigOverride(topic, "min.insync.replicas", minISR-1))
	}
	if topic.NeedsAllReplicasForMinISR() {
		ex.explanation.RootCause = describeNoSpareReplica(topic, writesRejectedText)
	}
	return failureModeUnderMinISR
}

// suggestExtraReplica suggests one more replica, so that enough replicas stay in sync while one is
// down.
func (ex *explainer) suggestExtraReplica(topic *scenario.Topic) {
	ex.addFix(fmt.Sprintf("raise replication_factor by 1 and keep min.insync.replicas at %d", topic.Config.MinInsyncReplicas), "each extra replica adds a full copy of the topic's traffic and disk usage",
		ex.replicationFactorOverrides(topic, topic.ReplicationFactor+1)...)
}

func (ex *explainer) blamePausedLeader(producer *scenario.Producer, causes *stallCauseDurations) string {
	c := &producer.Config
	ex.addKafkaRule("A paused broker keeps its connections open, so clients get no error and do not look for a new leader. They wait until the broker resumes or the request times out.",
		"clients/.../NetworkClient.java, handleTimedOutRequests; pkg/kgo/config.go of franz-go")
	ex.addFencingRule()
	timeout := c.RequestTimeout + c.RequestOverhead
	shorter := min(timeout, causes.timeLeaderPaused)/2 - (timeout - requestTimeoutSetting(producer))
	switch {
	case !causes.leaderChanged && causes.timeLeaderPaused < ex.brokerConfig().SessionTimeout:
		ex.addManualFix("find out why the broker paused: the pause is too short for any safe timeout to detect", "time to investigate the broker's host")
	case timeout < ex.brokerConfig().SessionTimeout:
		ex.suggestFasterFencing()
	case shorter > 0:
		ex.suggestProducerRequestTimeout(producer, shorter)
	}
	return "silent leader"
}

// suggestProducerRequestTimeout suggests lowering the producer's request timeout to shorter.
func (ex *explainer) suggestProducerRequestTimeout(producer *scenario.Producer, shorter time.Duration) {
	const setting = "request.timeout.ms, or produce_request_timeout in franz-go"
	if hasLongSocketTimeout(producer) {
		ex.explanation.Fixes = append(ex.explanation.Fixes, shorterSocketTimeoutFix(producer))
	}
	if producer.Client == scenario.Librdkafka {
		return
	}
	ex.addFix(fmt.Sprintf("lower the producer's request timeout from %s: set %s", format.Duration(producer.Config.RequestTimeout+producer.Config.RequestOverhead), setting),
		"slow requests time out and are retried, which can cause duplicates without idempotence",
		requestTimeoutOverride(producer, shorter))
}

// blameLostMachine attributes a stall to a leader whose machine was lost without closing its
// connections.
func (ex *explainer) blameLostMachine(producer *scenario.Producer, causes *stallCauseDurations) string {
	ex.addKafkaRule("A host that fails does not close its connections. Clients get no error and wait for their request timeout, even if a new leader was elected long before.",
		"clients/.../NetworkClient.java, handleTimedOutRequests")
	ex.addFencingRule()
	ex.suggestProducerRequestTimeout(producer, max(time.Second, min(requestTimeoutSetting(producer), causes.timeLeaderMachineLost)/4).Round(time.Second))
	ex.suggestFasterFencing()
	return "lost machine"
}

func (ex *explainer) blameDeadLeader(producer *scenario.Producer) string {
	ex.addFencingRule()
	ex.addMetadataRefreshRule(producer)
	ex.suggestFasterFencing()
	ex.suggestFasterMetadataRefresh(producer)
	return "dead leader"
}

func (ex *explainer) blameStoppedLeader(producer *scenario.Producer) string {
	ex.addKafkaRule("In a controlled shutdown, the controller first moves leadership off the broker. Clients find the new leaders after an error and a metadata refresh.",
		"metadata/.../controller/BrokerHeartbeatManager.java, calculateNextBrokerState")
	ex.addMetadataRefreshRule(producer)
	ex.addManualFix("stop brokers one at a time with controlled.shutdown.enable=true, and wait for full ISRs in between", "maintenance takes longer")
	ex.suggestFasterMetadataRefresh(producer)
	return "stopped leader"
}

// addMetadataRefreshRule adds to the explanation the Kafka rule that describes how the producer's
// client discovers a new leader.
func (ex *explainer) addMetadataRefreshRule(producer *scenario.Producer) {
	if producer.Client == scenario.FranzGo {
		ex.addKafkaRule("franz-go refreshes its metadata when a produce request fails, but at most once per metadata_min_age ("+format.Duration(producer.Config.MetadataMinAge)+").",
			"pkg/kgo/metadata.go of franz-go")
		return
	}
	if producer.Client == scenario.Librdkafka {
		ex.addKafkaRule("librdkafka refreshes its metadata when a connection fails, and then once per second while a leader is unreachable.", "src/rdkafka_topic.c of librdkafka, rd_kafka_topic_scan_all")
		return
	}
	ex.addKafkaRule("The Java client refreshes its metadata when a request fails, after a backoff of at least retry.backoff.ms ("+format.Duration(producer.Config.RetryBackoff)+").",
		"clients/.../producer/internals/Sender.java")
}

func (ex *explainer) suggestFasterMetadataRefresh(producer *scenario.Producer) {
	if producer.Client == scenario.FranzGo && producer.Config.MetadataMinAge > 250*time.Millisecond {
		ex.addFix(fmt.Sprintf("lower client_options.metadata_min_age from %s", format.Duration(producer.Config.MetadataMinAge)),
			"more metadata requests during an outage",
			franzGoOptionOverride(producer, "metadata_min_age", 250*time.Millisecond))
	}
}

func (ex *explainer) blameStalledFollower(producer *scenario.Producer, causes *stallCauseDurations) string {
	ex.addAcksAllRule()
	if causes.timeFollowerUnreachable > causes.timeFollowerDown {
		ex.suggestShorterReplicaLagTime()
	} else {
		ex.addFencingRule()
		ex.suggestFasterFencing()
	}
	if !producer.Config.Transactional { // Transactions require acks=all.
		ex.addFix("use acks=1: writes no longer wait for followers", "acknowledged records are lost if the leader dies before they are replicated", acks1Overrides(producer)...)
	}
	return "silent follower"
}

func (ex *explainer) blameUnreachableLeader(producer *scenario.Producer, causes *stallCauseDurations) string {
	if causes.isProducerCutOff {
		ex.explanation.RootCause = "producer " + producer.Name + " was cut off from the partition's leader"
	}
	ex.addKafkaRule("Dropped packets cause no error. The client waits for its timeout, and then until a new connection succeeds.",
		"clients/.../NetworkClient.java; the kernel's TCP retransmissions")
	timeout := producer.Config.RequestTimeout + producer.Config.RequestOverhead
	if shorter := producer.Config.RequestTimeout / 2; causes.timeLeaderUnreachable < timeout && ex.explanation.Metric != eventlog.LostExpired.MetricName() {
		ex.addFix(fmt.Sprintf("lower the producer's request timeout from %s: it is longer than the network outage", format.Duration(timeout)),
			"slow requests time out and are retried, which can cause duplicates without idempotence", requestTimeoutOverride(producer, shorter))
	}
	if ex.explanation.Metric != MetricStall && producer.Keys.Count == 0 && producer.Partitioner != scenario.AvoidUnavailable {
		ex.addFix("use the avoid_unavailable partitioner: records without a key go to responsive partitions", "uneven partition load, and no ordering across partitions",
			scenario.Override{Path: "producers." + producer.Name + ".partitioner", Value: "avoid_unavailable"})
	}
	return "network"
}

func (ex *explainer) blameLeaderChange(isAcksAll bool) {
	if isAcksAll {
		ex.addKafkaRule("A follower that fetches before the new leader has processed its election gets UNKNOWN_LEADER_EPOCH, and backs off for replica.fetch.backoff.ms ("+
			format.Duration(ex.brokerConfig().ReplicaFetchBackoff)+"). Writes with acks=all wait for that follower.", "core/.../server/AbstractFetcherThread.scala, delayPartitions")
		ex.addFix(fmt.Sprintf("lower replica.fetch.backoff.ms from %s", format.Duration(ex.brokerConfig().ReplicaFetchBackoff)), "followers retry failed fetches more often",
			ex.brokerConfigOverride("replica.fetch.backoff.ms", ex.brokerConfig().ReplicaFetchBackoff/10))
		return
	}
	ex.addKafkaRule("After a leader election, each client gets an error and has to refresh its metadata.", "clients/.../producer/internals/Sender.java")
}

func (ex *explainer) blameSlowdownFault(producer *scenario.Producer) string {
	ex.addKafkaRule("A broker processes one request per connection at a time, so a slow disk or network delays every later request.",
		"core/.../network/SocketServer.scala (a channel is muted while its request is processed)")
	ex.suggestLargerBatches(producer)
	return "slow"
}

// failureModeLoad is the failure mode of writes that queued in the producer although no fault was
// injected.
const failureModeLoad = "load"

func (ex *explainer) blameProducerQueueing(producer *scenario.Producer, waited time.Duration) string {
	ex.addKafkaRule("Even in a healthy cluster, batches wait in the producer for linger.ms, for earlier batches or for a retry backoff.",
		"clients/.../producer/internals/RecordAccumulator.java")
	if linger := producer.Config.Linger; linger > waited/2 {
		ex.explanation.RootCause = fmt.Sprintf("producer %s holds each batch for linger.ms (%s)", producer.Name, format.Duration(linger))
		ex.addFix(fmt.Sprintf("lower linger.ms from %s", format.Duration(linger)), "smaller batches and more requests", producerConfigOverride(producer, "linger.ms", linger/4))
	} else {
		ex.suggestLargerBatches(producer)
	}
	return failureModeLoad
}

// suggestLargerBatches suggests sending more records per request. That raises throughput but
// delivers no single record sooner, so it is not suggested for a stall.
func (ex *explainer) suggestLargerBatches(producer *scenario.Producer) {
	if ex.explanation.Metric == MetricStall {
		return
	}
	const growthFactor = 4
	ex.addFix("raise linger.ms and batch.size: each request then carries more records", "higher latency, and more memory in the producers",
		producerConfigOverride(producer, "linger.ms", max(100*time.Millisecond, growthFactor*producer.Config.Linger)),
		producerConfigOverride(producer, "batch.size", growthFactor*int64(producer.Config.BatchSize)))
}
