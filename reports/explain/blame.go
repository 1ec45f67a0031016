package explain

import (
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// blameProduceStall determines why a partition accepted no writes from a producer between from and
// to. It adds the relevant rules and fixes and returns the class. The cause that lasted longest is
// blamed. The events themselves are added by addClusterSteps.
func (t *explainer) blameProduceStall(p int32, producer *scenario.Producer, from, to time.Duration) string {
	isAcksAll := producer.Config.Acks == scenario.AcksAll
	w := t.measureStallCauses(p, from, to)
	t.measureProducerLinkFaults(&w, p, producer, from, to)
	if !isAcksAll {
		w.followerDown, w.followerUnreachable, w.belowMinISR = 0, 0, 0
	}
	var class string
	switch longest := max(w.leaderless, w.belowMinISR, w.leaderPaused, w.leaderCrashed, w.leaderStopped, w.followerStall(), w.leaderUnreachable); {
	case w.noController > (to-from)/2 && t.Spec.Clusters[0].VoterCount() < safeReplicationFactor:
		class = "no controller"
	case t.topicOf(p).LacksSpareReplica() && w.belowMinISR > 0 && 4*w.belowMinISR >= longest: // the preceding failover is only the start of the stall
		class = t.blameMinISR(p)
	case longest == 0:
		class = t.blameHealthyPartition(p, producer, &w, timeWindow{from, to})
	case (longest == w.leaderCrashed || longest == w.leaderStopped) && isUnreplicated(t.topicOf(p)): // fencing the broker sooner would not elect a leader
		class = t.blameLeaderless(p)
	case longest == w.leaderCrashed && w.leaderMachineLost == w.leaderCrashed && producer.Config.RequestTimeout > t.brokerConfig().SessionTimeout:
		class = t.blameLostMachine(producer, &w)
	case longest == w.leaderCrashed:
		class = t.blameDeadLeader(producer)
	case longest == w.leaderPaused:
		class = t.blamePausedLeader(producer, &w)
	case longest == w.leaderless:
		class = t.blameLeaderless(p)
	case longest == w.belowMinISR:
		class = t.blameMinISR(p)
	case longest == w.leaderUnreachable:
		class = t.blameNetwork(producer, &w)
	case longest == w.followerStall():
		class = t.blameFollower(producer, &w)
	default:
		class = t.blameStoppedLeader(producer)
	}
	t.markCauseFaults(p, from, to)
	if w.noController > 0 && class != classLoad && class != "slow" {
		t.addRule("While no controller is active (here for "+formatDuration(w.noController)+" of that time) nobody is fenced, elected, unfenced or taken out of an ISR.",
			"raft/.../KafkaRaftClient.java; metadata/.../controller/QuorumController.java")
		t.addCommonFixes(nil, suggestMoreControllers)
	}
	return class
}

// blameHealthyPartition determines why writes were delayed although the partition's leader and ISR
// were running and reachable.
func (t *explainer) blameHealthyPartition(p int32, producer *scenario.Producer, w *stallCauses, during timeWindow) string {
	from, to := during.from, during.to
	isAcksAll, copying := producer.Config.Acks == scenario.AcksAll, t.isReReplicating(from, to)
	// An election delays followers by one fetch backoff, so it cannot account for a much longer wait.
	outlastsElection := to-from > 2*t.brokerConfig().ReplicaFetchBackoff+producer.Config.MetadataMinAge
	switch {
	case t.wasThrottled(&producer.Config.Quota, from, to):
		return t.blameQuota("producer "+producer.Name, &producer.Config.Quota)
	case copying && !w.hasSlowdown && outlastsElection:
		return t.blameReplicationTraffic(from, to)
	case isAcksAll && t.hasRejoinedBroker(p, from, to):
		return t.blameRejoinedBroker()
	case w.leaderChanged:
		t.blameLeaderChange(isAcksAll)
		return "election"
	case w.hasSlowdown:
		return t.blameSlowdown(producer)
	case copying:
		return t.blameReplicationTraffic(from, to)
	}
	return t.blameLoad(producer, to-from)
}

// markCauseFaults marks the first fault of each kind that affects a partition between from and to,
// so that it is not omitted from a long explanation.
func (t *explainer) markCauseFaults(p int32, from, to time.Duration) {
	var kinds []scenario.FaultKind
	for i := range t.Faults {
		f := &t.Faults[i]
		kind := t.Spec.Faults[f.Index].Kind
		if f.IsStart && f.At <= to && !t.hasFaultEnded(i, from) && !slices.Contains(kinds, kind) && (t.needsFaultStep(p, f) || f.Node != eventlog.None && t.isReplicaOrController(p, f.Node)) {
			kinds, t.causeTimes = append(kinds, kind), append(t.causeTimes, f.At)
		}
	}
}

// stallCauses holds how long each possible cause of a stall affected a partition.
type stallCauses struct {
	leaderless, belowMinISR, leaderPaused, leaderCrashed, leaderStopped, leaderUnreachable, noController time.Duration
	// followerDown is the time for which an in-sync follower was down, paused or cut off from the
	// controller. followerUnreachable is the time for which it was cut off from the leader.
	followerDown, followerUnreachable time.Duration
	// leaderMachineLost is the part of leaderCrashed in which the leader's machine was lost, so
	// that its connections were not closed.
	leaderMachineLost          time.Duration
	leaderChanged, hasSlowdown bool
	// isProducerCutOff is true if the network fault targeted the producer, and other clients could
	// reach the leader.
	isProducerCutOff bool
}

// followerStall returns how long an in-sync follower did not fetch, for any reason.
func (w *stallCauses) followerStall() time.Duration {
	return max(w.followerDown, w.followerUnreachable)
}

// measureStallCauses measures how long problems with a partition's leader, followers and network
// links lasted between from and to.
func (t *explainer) measureStallCauses(p int32, from, to time.Duration) stallCauses {
	var w stallCauses
	state, at := t.StateAt(p, from), from
	consider := func(until time.Duration) {
		if state.Leader == eventlog.None {
			w.leaderless += until - at
		} else {
			t.measureReplicaOutages(p, &state, at, until, &w)
			if bits.OnesCount32(state.ISR) < t.minISR(p) {
				w.belowMinISR += until - at
			}
		}
		at = until
	}
	for i := range t.PartitionChanges {
		e := &t.PartitionChanges[i]
		if e.Partition != p || e.At > to {
			continue
		}
		// An election delays followers for the duration of their fetch backoff.
		w.leaderChanged = w.leaderChanged || e.After.Epoch != e.Before.Epoch && e.At > from-t.brokerConfig().ReplicaFetchBackoff
		if e.At > from {
			consider(e.At)
			state = e.After
		}
	}
	consider(to)
	w.hasSlowdown = t.hasSlowdownFault(p, from, to)
	for i := range t.ControllerChanges {
		if c := &t.ControllerChanges[i]; c.Node == eventlog.None {
			end := t.End
			if i+1 < len(t.ControllerChanges) {
				end = t.ControllerChanges[i+1].At
			}
			w.noController += max(0, min(end, to)-max(c.At, from))
		}
	}
	return w
}

// hasSlowdownFault reports whether the network, or a disk or CPU of the partition's brokers, was
// slow between from and to.
func (t *explainer) hasSlowdownFault(p int32, from, to time.Duration) bool {
	for i := range t.Faults {
		f := &t.Faults[i]
		if !f.IsStart || f.At > to || t.hasFaultEnded(i, from) {
			continue
		}
		switch t.Spec.Faults[f.Index].Kind { //nolint:exhaustive // the others are seen by what becomes of a process
		case scenario.NetworkDelay, scenario.NetworkLoss:
			if !t.targetsSpecificClients(f) {
				return true
			}
		case scenario.SlowCPU:
			if t.isReplicaOrController(p, f.Node) {
				return true
			}
		case scenario.SlowDisk:
			if t.isReplicaOrController(p, f.Node) || t.Spec.Clusters[0].Brokers[f.Node].Hardware.DiskShared {
				return true
			}
		}
	}
	return false
}

// minISR returns the effective min.insync.replicas of a partition.
func (t *explainer) minISR(p int32) int {
	replicas := len(t.Partitions[p].Replicas)
	if topic := t.topicOf(p); topic != nil {
		return scenario.EffectiveMinISR(topic.Config.MinInsyncReplicas, replicas)
	}
	return scenario.EffectiveMinISR(t.brokerConfig().OffsetsMinInsyncReplicas, replicas)
}

// measureReplicaOutages adds to w the outages of a partition's leader and in-sync followers during
// a period in which its leader and ISR did not change.
func (t *explainer) measureReplicaOutages(p int32, state *eventlog.PartitionState, from, to time.Duration, w *stallCauses) {
	for _, b := range t.Partitions[p].Replicas {
		switch {
		case b == state.Leader:
			t.forEachOutage(b, from, to, func(kind eventlog.ProcessEventKind, d time.Duration) {
				switch {
				case kind == eventlog.Paused:
					w.leaderPaused += d
				case (kind == eventlog.Stopping || kind == eventlog.Exited) && t.brokerConfig().ControlledShutdown:
					w.leaderStopped += d
				default:
					w.leaderCrashed += d
				}
				if kind == eventlog.MachineLost {
					w.leaderMachineLost += d
				}
			})
			w.leaderUnreachable += t.timeCutOff(b, eventlog.AllClients, from, to)
		case t.Partitions[p].SetContains(state.ISR, b):
			downtime := time.Duration(0)
			t.forEachOutage(b, from, to, func(_ eventlog.ProcessEventKind, d time.Duration) { downtime += d })
			w.followerDown = max(w.followerDown, downtime, t.timeCutOffFromController(b, from, to))
			w.followerUnreachable = max(w.followerUnreachable, t.timeCutOff(state.Leader, b, from, to))
		}
	}
}

// timeCutOffFromController returns how long a broker was cut off from every node that could be the
// active controller.
func (t *explainer) timeCutOffFromController(broker int32, from, to time.Duration) time.Duration {
	shortest := to - from
	for node := range t.ProducerNode(0) {
		if dedicated := node >= t.BrokerCount; node != broker && (dedicated || t.ControllerCount == 0) {
			shortest = min(shortest, t.timeCutOff(broker, node, from, to))
		}
	}
	return shortest
}

// timeCutOff returns how long the network was partitioned between a and b, each of which is a node
// or eventlog.AllClients.
func (t *explainer) timeCutOff(a, b int32, from, to time.Duration) time.Duration {
	sum := time.Duration(0)
	for i := range t.Faults {
		f := &t.Faults[i]
		kind := t.Spec.Faults[f.Index].Kind
		if !f.IsStart || kind != scenario.NetworkPartition && (kind != scenario.NetworkLoss || t.Spec.Faults[f.Index].Loss < 1) || !f.AffectsLink(a, b) {
			continue
		}
		end := t.End
		for k := i + 1; k < len(t.Faults); k++ {
			if o := &t.Faults[k]; o.Index == f.Index && !o.IsStart {
				end = o.At
				break
			}
		}
		sum = max(sum, min(end, to)-max(f.At, from))
	}
	return sum
}

// forEachOutage calls visit for each period between from and to in which a node was down or paused.
func (t *explainer) forEachOutage(broker int32, from, to time.Duration, visit func(kind eventlog.ProcessEventKind, d time.Duration)) {
	outage, isDown := t.outageAt(broker, from)
	since := from
	for i := range t.ProcessEvents {
		l := &t.ProcessEvents[i]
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

// hasRejoinedBroker reports whether a replica of the partition that was not in the ISR was unfenced
// between from and to, or shortly before.
func (t *explainer) hasRejoinedBroker(p int32, from, to time.Duration) bool {
	for i := range t.BrokerChanges {
		b := &t.BrokerChanges[i]
		if b.Kind == eventlog.Unfenced && b.At > from-t.brokerConfig().ReplicaLagTimeMax && b.At < to && b.Broker < t.BrokerCount &&
			t.Partitions[p].SetContains(^uint32(0), b.Broker) && !t.Partitions[p].SetContains(t.StateAt(p, b.At).ISR, b.Broker) {
			return true
		}
	}
	return false
}

func (t *explainer) blameRejoinedBroker() string {
	t.addRule("A broker that is back without a restart, unfenced and not yet fetching, still counts as caught up for replica.lag.time.max.ms ("+formatDuration(t.brokerConfig().ReplicaLagTimeMax)+
		"), and may join the ISR: so the high watermark waits for it, though it is not in the ISR.",
		"core/.../cluster/Partition.scala, maybeIncrementLeaderHW and isReplicaIsrEligible")
	t.suggestShorterReplicaLagTime()
	return "rejoined broker"
}

func (t *explainer) suggestShorterReplicaLagTime() {
	current := t.brokerConfig().ReplicaLagTimeMax
	t.addFix(fmt.Sprintf("a shorter replica.lag.time.max.ms than %s: a follower that sends heartbeats and does not fetch leaves the ISR sooner", formatDuration(current)),
		"a slow follower leaves it too, and comes back: ISR changes, and fewer replicas meanwhile", t.brokerSetting("replica.lag.time.max.ms", current/2))
}

func (t *explainer) blameLeaderless(p int32) string {
	t.addRule("Only a living member of the ISR (or of the ELR) may lead. Without one a partition has no leader, and nobody can write to it or read from it.",
		"metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader; KIP-966")
	t.addCommonFixes(nil, suggestRestartPause)
	topic := t.topicOf(p)
	t.addFix("more replicas that do not fail together (replication_factor, racks)", "each further one is the inbound traffic once more, on the network and on a disk",
		t.replicationFactorOverrides(topic, topic.ReplicationFactor+1)...)
	if !topic.Config.UncleanElection && topic.ReplicationFactor > 1 {
		t.addFix("unclean.leader.election.enable=true: any live replica may lead then", "what it lacks is lost, acknowledged or not",
			topicSetting(topic, "unclean.leader.election.enable", true))
	}
	if isUnreplicated(topic) {
		t.explanation.RootCause = "the replication factor of " + topic.Name + " is 1, so a partition has no leader while its broker is down"
	}
	return "no leader"
}

func (t *explainer) blameMinISR(p int32) string {
	minISR := t.minISR(p)
	t.explanation.Rules = append(t.explanation.Rules, minISRRule())
	t.addCommonFixes(nil, suggestRestartPause)
	topic := t.topicOf(p)
	t.suggestExtraReplica(topic)
	if minISR > 1 {
		t.addFix(fmt.Sprintf("min.insync.replicas=%d", minISR-1), "an acknowledged record may then be on so few brokers, and is lost with them",
			topicSetting(topic, "min.insync.replicas", minISR-1))
	}
	if topic.LacksSpareReplica() {
		t.explanation.RootCause = describeNoSpareReplica(topic, writesRejected)
	}
	return classMinISR
}

// suggestExtraReplica suggests one more replica, so that enough replicas stay in sync while one is
// down.
func (t *explainer) suggestExtraReplica(topic *scenario.Topic) {
	t.addFix(fmt.Sprintf("one replica more (replication_factor), with min.insync.replicas as it is (%d)", topic.Config.MinInsyncReplicas), "the inbound traffic once more, on the network and on a disk",
		t.replicationFactorOverrides(topic, topic.ReplicationFactor+1)...)
}

func (t *explainer) blamePausedLeader(producer *scenario.Producer, w *stallCauses) string {
	c := &producer.Config
	t.addRule("A paused broker keeps its connections: the client has no error and does not look for another leader. It waits until the broker resumes, or its own request timeout is over.",
		"clients/.../NetworkClient.java, handleTimedOutRequests; pkg/kgo/config.go of franz-go")
	t.addFencingRule()
	timeout := c.RequestTimeout + c.RequestOverhead
	shorter := min(timeout, w.leaderPaused)/2 - c.RequestOverhead
	switch {
	case !w.leaderChanged && w.leaderPaused < t.brokerConfig().SessionTimeout:
		t.addManualFix("finding what paused the broker: no timeout should be as short as this pause", "work on the machines")
	case timeout < t.brokerConfig().SessionTimeout:
		t.suggestFasterFencing()
	case shorter > 0:
		t.suggestRequestTimeout(producer, shorter)
	}
	return "silent leader"
}

// suggestRequestTimeout suggests lowering the producer's request timeout to shorter.
func (t *explainer) suggestRequestTimeout(producer *scenario.Producer, shorter time.Duration) {
	t.addFix(fmt.Sprintf("a shorter request timeout of the client than %s (request.timeout.ms; produce_request_timeout of franz-go)", formatDuration(producer.Config.RequestTimeout+producer.Config.RequestOverhead)),
		"a slow answer is taken for a lost one: the batch is sent again, which without idempotence may write it twice",
		requestTimeoutOverride(producer, shorter))
}

// blameLostMachine attributes a stall to a leader whose machine was lost without closing its
// connections.
func (t *explainer) blameLostMachine(producer *scenario.Producer, w *stallCauses) string {
	t.addRule("A machine that is lost closes no connection: the client has no error, and waits until its own request timeout is over, though another leader may long be elected.",
		"clients/.../NetworkClient.java, handleTimedOutRequests")
	t.addFencingRule()
	t.suggestRequestTimeout(producer, max(time.Second, min(producer.Config.RequestTimeout, w.leaderMachineLost)/4).Round(time.Second))
	t.suggestFasterFencing()
	return "lost machine"
}

func (t *explainer) blameDeadLeader(producer *scenario.Producer) string {
	t.addFencingRule()
	t.addMetadataRefreshRule(producer)
	t.suggestFasterFencing()
	t.suggestFasterMetadataRefresh(producer)
	return "dead leader"
}

func (t *explainer) blameStoppedLeader(producer *scenario.Producer) string {
	t.addRule("A broker that is asked to stop asks the controller to move its leaders first; clients learn of the new ones by an error and a refresh of their metadata.",
		"metadata/.../controller/BrokerHeartbeatManager.java, calculateNextBrokerState")
	t.addMetadataRefreshRule(producer)
	t.addManualFix("brokers that are stopped one at a time, each when every ISR is whole again, with controlled.shutdown.enable=true", "maintenance takes longer")
	t.suggestFasterMetadataRefresh(producer)
	return "stopped leader"
}

// addMetadataRefreshRule adds the rule that describes how the producer's client discovers a new
// leader.
func (t *explainer) addMetadataRefreshRule(producer *scenario.Producer) {
	if producer.Client == scenario.FranzGo {
		t.addRule("franz-go asks for new metadata when a produce request fails, but not more often than every metadata_min_age ("+formatDuration(producer.Config.MetadataMinAge)+").",
			"pkg/kgo/metadata.go of franz-go")
		return
	}
	t.addRule("A Java client asks for new metadata when a request fails, with a back-off of retry.backoff.ms ("+formatDuration(producer.Config.RetryBackoff)+") and more.",
		"clients/.../producer/internals/Sender.java")
}

func (t *explainer) suggestFasterMetadataRefresh(producer *scenario.Producer) {
	if producer.Client == scenario.FranzGo && producer.Config.MetadataMinAge > 250*time.Millisecond {
		t.addFix(fmt.Sprintf("a shorter client_options.metadata_min_age than %s", formatDuration(producer.Config.MetadataMinAge)),
			"more metadata requests while something is broken; each is small",
			franzGoOption(producer, "metadata_min_age", 250*time.Millisecond))
	}
}

func (t *explainer) blameFollower(producer *scenario.Producer, w *stallCauses) string {
	t.addAcksAllRule()
	if w.followerUnreachable > w.followerDown {
		t.suggestShorterReplicaLagTime()
	} else {
		t.addFencingRule()
		t.suggestFasterFencing()
	}
	t.addFix("acks=1: nobody waits for a follower", "what a leader has acknowledged and not replicated when it dies is lost", acks1Overrides(producer)...)
	return "silent follower"
}

func (t *explainer) blameNetwork(producer *scenario.Producer, w *stallCauses) string {
	if w.isProducerCutOff {
		t.explanation.RootCause = "producer " + producer.Name + " was cut off from the partition's leader"
	}
	t.addRule("Packets that are dropped are no error: a client waits for its own timeout, and then for the next attempt to connect that gets through.",
		"clients/.../NetworkClient.java; the kernel's TCP retransmissions")
	timeout := producer.Config.RequestTimeout + producer.Config.RequestOverhead
	if shorter := producer.Config.RequestTimeout / 2; w.leaderUnreachable < timeout && t.explanation.Metric != eventlog.LostExpired.Metric() {
		t.addFix(fmt.Sprintf("a shorter request timeout of the client than %s, which is longer than the network was cut", formatDuration(timeout)),
			"a slow answer is taken for a lost one, and the batch is sent again", requestTimeoutOverride(producer, shorter))
	}
	if t.explanation.Metric != MetricStall && producer.Keys.Count == 0 && producer.Partitioner != scenario.AvoidUnavailable {
		t.addFix("partitioner avoid_unavailable: records without a key go to partitions that answer", "an uneven spread, and no order across partitions",
			scenario.Override{Path: "producers." + producer.Name + ".partitioner", Value: "avoid_unavailable"})
	}
	return "network"
}

func (t *explainer) blameLeaderChange(isAcksAll bool) {
	if isAcksAll {
		t.addRule("A follower that asks a new leader before that one has heard of its election gets UNKNOWN_LEADER_EPOCH, and leaves the partition alone for replica.fetch.backoff.ms ("+
			formatDuration(t.brokerConfig().ReplicaFetchBackoff)+"); acks=all waits for it.", "core/.../server/AbstractFetcherThread.scala, delayPartitions")
		t.addFix(fmt.Sprintf("a shorter replica.fetch.backoff.ms than %s", formatDuration(t.brokerConfig().ReplicaFetchBackoff)), "more requests of followers to leaders that cannot answer",
			t.brokerSetting("replica.fetch.backoff.ms", t.brokerConfig().ReplicaFetchBackoff/10))
		return
	}
	t.addRule("An election costs each client an error and a refresh of its metadata.", "clients/.../producer/internals/Sender.java")
}

func (t *explainer) blameSlowdown(producer *scenario.Producer) string {
	t.addRule("Nothing was dead: a slow disk or network made each request late, and a connection's requests are processed one at a time.",
		"core/.../network/SocketServer.scala (a channel is muted while its request is processed)")
	t.suggestLargerBatches(producer)
	return "slow"
}

// classLoad is the class of writes that were delayed without any fault.
const classLoad = "load"

func (t *explainer) blameLoad(producer *scenario.Producer, waited time.Duration) string {
	t.addRule("No process, disk or link was broken: the partition got no batch, or its batches waited in the client, behind others or for its back-off.",
		"clients/.../producer/internals/RecordAccumulator.java")
	if linger := producer.Config.Linger; linger > waited/2 {
		t.explanation.RootCause = fmt.Sprintf("producer %s holds each batch for linger.ms (%s)", producer.Name, formatDuration(linger))
		t.addFix(fmt.Sprintf("a shorter linger.ms than %s", formatDuration(linger)), "smaller batches, and more requests", producerSetting(producer, "linger.ms", linger/4))
	} else {
		t.suggestLargerBatches(producer)
	}
	return classLoad
}

// suggestLargerBatches suggests sending more records per request. That raises throughput but
// delivers no single record sooner, so it is not suggested for a stall.
func (t *explainer) suggestLargerBatches(producer *scenario.Producer) {
	if t.explanation.Metric == MetricStall {
		return
	}
	const growthFactor = 4
	t.addFix("larger batches (linger.ms, batch.size): as many requests carry more records", "a longer wait of each record for its batch, and more memory in the clients",
		producerSetting(producer, "linger.ms", max(100*time.Millisecond, growthFactor*producer.Config.Linger)),
		producerSetting(producer, "batch.size", growthFactor*int64(producer.Config.BatchSize)))
}
