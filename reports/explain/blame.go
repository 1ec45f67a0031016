package explain

import (
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// blame finds why a partition took no writes of a producer between two instants,
// names the class, and adds the rule and what would have prevented it. What happened is
// told by cluster; here it is only weighed: what lasted longest counts.
func (t *teller) blame(p int32, producer *scenario.Producer, from, to time.Duration) string {
	all := producer.Config.Acks == scenario.AcksAll
	w := t.weigh(p, from, to)
	t.weighProducerLinks(&w, p, producer, from, to)
	if !all {
		w.silent, w.apart, w.refused = 0, 0, 0
	}
	var class string
	switch most := max(w.leaderless, w.refused, w.froze, w.crashed, w.stopped, w.follower(), w.cut); {
	case w.controller > (to-from)/2 && t.Spec.Clusters[0].Voters() < wholeReplication:
		class = "no controller"
	case t.topicOf(p).LacksSpareReplica() && w.refused > 0 && 4*w.refused >= most: // the failover before it is only the beginning
		class = t.blameMinISR(p)
	case most == 0:
		class = t.blameHealthy(p, producer, &w, window{from, to})
	case (most == w.crashed || most == w.stopped) && isUnreplicated(t.topicOf(p)): // fencing the broker sooner elects no leader
		class = t.blameLeaderless(p)
	case most == w.crashed && w.vanished == w.crashed && producer.Config.RequestTimeout > t.config().SessionTimeout:
		class = t.blameLostMachine(producer, &w)
	case most == w.crashed:
		class = t.blameDeadLeader(producer)
	case most == w.froze:
		class = t.blameSilentLeader(producer, &w)
	case most == w.leaderless:
		class = t.blameLeaderless(p)
	case most == w.refused:
		class = t.blameMinISR(p)
	case most == w.cut:
		class = t.blameNetwork(producer, &w)
	case most == w.follower():
		class = t.blameFollower(producer, &w)
	default:
		class = t.blameStoppedLeader(producer)
	}
	t.keepCauses(p, from, to)
	if w.controller > 0 && class != classLoad && class != "slow" {
		t.rule("While no controller is active (here for "+span(w.controller)+" of that time) nobody is fenced, elected, unfenced or taken out of an ISR.",
			"raft/.../KafkaRaftClient.java; metadata/.../controller/QuorumController.java")
		t.usual(nil, moreControllers)
	}
	return class
}

// blameHealthy finds why writes waited although the partition's leader and ISR were running and reachable.
func (t *teller) blameHealthy(p int32, producer *scenario.Producer, w *weight, during window) string {
	from, to := during.from, during.to
	all, copying := producer.Config.Acks == scenario.AcksAll, t.isCopying(from, to)
	// An election delays followers by one fetch backoff, so it cannot account for a much longer wait.
	outlastsElection := to-from > 2*t.config().ReplicaFetchBackoff+producer.Config.MetadataMinAge
	switch {
	case t.throttled(&producer.Config.Quota, from, to):
		return t.blameQuota("producer "+producer.Name, &producer.Config.Quota)
	case copying && !w.slow && outlastsElection:
		return t.blameCopying(from, to)
	case all && t.rejoined(p, from, to):
		return t.blameRejoined()
	case w.moved:
		t.blameMove(all)
		return "election"
	case w.slow:
		return t.blameSlow(producer)
	case copying:
		return t.blameCopying(from, to)
	}
	return t.blameLoad(producer, to-from)
}

// keepCauses marks the first fault of each kind that affects a partition between two times, so that a long explanation
// still shows it.
func (t *teller) keepCauses(p int32, from, to time.Duration) {
	var kinds []scenario.FaultKind
	for i := range t.Faults {
		f := &t.Faults[i]
		kind := t.Spec.Faults[f.Index].Kind
		if f.Begin && f.At <= to && !t.healed(i, from) && !slices.Contains(kinds, kind) && (t.tellsFault(p, f) || f.Node != eventlog.Nobody && t.concerns(p, f.Node)) {
			kinds, t.causes = append(kinds, kind), append(t.causes, f.At)
		}
	}
}

// A weight is what was the matter with a partition, and for how long.
type weight struct {
	leaderless, refused, froze, crashed, stopped, cut, controller time.Duration
	// A follower of the ISR that is not at work is silent; one that is, and that the
	// leader does not hear, is apart.
	silent, apart time.Duration
	// What vanished crashed with its machine: nobody closed its connections.
	vanished    time.Duration
	moved, slow bool
	// producerCut is true if the cut was aimed at the producer, and other clients reached the leader.
	producerCut bool
}

// follower is for how long a follower did not fetch, for whatever reason.
func (w *weight) follower() time.Duration { return max(w.silent, w.apart) }

// weigh looks at a partition's leader, followers and links.
func (t *teller) weigh(p int32, from, to time.Duration) weight {
	var w weight
	state, at := t.StateAt(p, from), from
	consider := func(until time.Duration) {
		if state.Leader == eventlog.Nobody {
			w.leaderless += until - at
		} else {
			t.weighBrokers(p, &state, at, until, &w)
			if bits.OnesCount32(state.ISR) < t.minISR(p) {
				w.refused += until - at
			}
		}
		at = until
	}
	for i := range t.Elections {
		e := &t.Elections[i]
		if e.Partition != p || e.At > to {
			continue
		}
		// What an election costs followers lasts for their back-off.
		w.moved = w.moved || e.After.Epoch != e.Before.Epoch && e.At > from-t.config().ReplicaFetchBackoff
		if e.At > from {
			consider(e.At)
			state = e.After
		}
	}
	consider(to)
	w.slow = t.slowed(p, from, to)
	for i := range t.Controllers {
		if c := &t.Controllers[i]; c.Node == eventlog.Nobody {
			end := t.End
			if i+1 < len(t.Controllers) {
				end = t.Controllers[i+1].At
			}
			w.controller += max(0, min(end, to)-max(c.At, from))
		}
	}
	return w
}

// slowed says whether a disk of the partition's brokers, or the network, was slow.
func (t *teller) slowed(p int32, from, to time.Duration) bool {
	for i := range t.Faults {
		f := &t.Faults[i]
		if !f.Begin || f.At > to || t.healed(i, from) {
			continue
		}
		switch t.Spec.Faults[f.Index].Kind { //nolint:exhaustive // the others are seen by what becomes of a process
		case scenario.NetworkDelay, scenario.NetworkLoss:
			if !t.hitsOnlyNamedClients(f) {
				return true
			}
		case scenario.SlowCPU:
			if t.concerns(p, f.Node) {
				return true
			}
		case scenario.SlowDisk:
			if t.concerns(p, f.Node) || t.Spec.Clusters[0].Brokers[f.Node].Hardware.DiskShared {
				return true
			}
		}
	}
	return false
}

// minISR is the effective min ISR of a partition.
func (t *teller) minISR(p int32) int {
	replicas := len(t.Partitions[p].Replicas)
	if topic := t.topicOf(p); topic != nil {
		return scenario.EffectiveMinISR(topic.Config.MinInsyncReplicas, replicas)
	}
	return scenario.EffectiveMinISR(t.config().OffsetsMinInsyncReplicas, replicas)
}

// weighBrokers looks at the brokers of a partition while it had one registration.
func (t *teller) weighBrokers(p int32, state *eventlog.State, from, to time.Duration, w *weight) {
	for _, b := range t.Partitions[p].Replicas {
		switch {
		case b == state.Leader:
			t.absences(b, from, to, func(what eventlog.LifeKind, d time.Duration) {
				switch {
				case what == eventlog.Froze:
					w.froze += d
				case (what == eventlog.Stopping || what == eventlog.Exited) && t.config().ControlledShutdown:
					w.stopped += d
				default:
					w.crashed += d
				}
				if what == eventlog.MachineDied {
					w.vanished += d
				}
			})
			w.cut += t.parted(b, eventlog.Clients, from, to)
		case t.Partitions[p].Has(state.ISR, b):
			away := time.Duration(0)
			t.absences(b, from, to, func(_ eventlog.LifeKind, d time.Duration) { away += d })
			w.silent = max(w.silent, away, t.partedFromController(b, from, to))
			w.apart = max(w.apart, t.parted(state.Leader, b, from, to))
		}
	}
}

// partedFromController is for how long the network was cut between a broker and every
// node that the active controller could be.
func (t *teller) partedFromController(broker int32, from, to time.Duration) time.Duration {
	least := to - from
	for node := range t.ProducerNode(0) {
		if dedicated := node >= t.BrokerCount; node != broker && (dedicated || t.ControllerCount == 0) {
			least = min(least, t.parted(broker, node, from, to))
		}
	}
	return least
}

// parted is for how long the network was cut between two classes of nodes.
func (t *teller) parted(a, b int32, from, to time.Duration) time.Duration {
	sum := time.Duration(0)
	for i := range t.Faults {
		f := &t.Faults[i]
		kind := t.Spec.Faults[f.Index].Kind
		if !f.Begin || kind != scenario.NetworkPartition && (kind != scenario.NetworkLoss || t.Spec.Faults[f.Index].Loss < 1) || !f.Parts(a, b) {
			continue
		}
		end := t.End
		for k := i + 1; k < len(t.Faults); k++ {
			if o := &t.Faults[k]; o.Index == f.Index && !o.Begin {
				end = o.At
				break
			}
		}
		sum = max(sum, min(end, to)-max(f.At, from))
	}
	return sum
}

// absences visits the spans between two instants in which a broker was not at work.
func (t *teller) absences(broker int32, from, to time.Duration, visit func(what eventlog.LifeKind, d time.Duration)) {
	away, is := t.awayAt(broker, from)
	since := from
	for i := range t.Lives {
		l := &t.Lives[i]
		if l.Node != broker || l.At <= from || l.At >= to {
			continue
		}
		switch l.What {
		case eventlog.Stopping, eventlog.Exited, eventlog.Died, eventlog.MachineDied, eventlog.Froze:
			if is && l.At > since {
				visit(away.What, l.At-since)
			}
			away, is, since = *l, true, l.At
		case eventlog.Serves, eventlog.Resumed:
			if is {
				visit(away.What, l.At-since)
			}
			is = false
		case eventlog.Started:
		}
	}
	if is && to > since {
		visit(away.What, to-since)
	}
}

// rejoined says whether a broker of the partition, not in its ISR, was unfenced shortly
// before or in a span.
func (t *teller) rejoined(p int32, from, to time.Duration) bool {
	for i := range t.Brokers {
		b := &t.Brokers[i]
		if b.What == eventlog.Unfenced && b.At > from-t.config().ReplicaLagTimeMax && b.At < to && b.Broker < t.BrokerCount &&
			t.Partitions[p].Has(^uint32(0), b.Broker) && !t.Partitions[p].Has(t.StateAt(p, b.At).ISR, b.Broker) {
			return true
		}
	}
	return false
}

func (t *teller) blameRejoined() string {
	t.rule("A broker that is back without a restart, unfenced and not yet fetching, still counts as caught up for replica.lag.time.max.ms ("+span(t.config().ReplicaLagTimeMax)+
		"), and may join the ISR: so the high watermark waits for it, though it is not in the ISR.",
		"core/.../cluster/Partition.scala, maybeIncrementLeaderHW and isReplicaIsrEligible")
	t.cureLagTime()
	return "rejoined broker"
}

func (t *teller) cureLagTime() {
	now := t.config().ReplicaLagTimeMax
	t.cure(fmt.Sprintf("a shorter replica.lag.time.max.ms than %s: a follower that sends heartbeats and does not fetch leaves the ISR sooner", span(now)),
		"a slow follower leaves it too, and comes back: ISR changes, and fewer replicas meanwhile", t.brokerSetting("replica.lag.time.max.ms", now/2))
}

func (t *teller) blameLeaderless(p int32) string {
	t.rule("Only a living member of the ISR (or of the ELR) may lead. Without one a partition has no leader, and nobody can write to it or read from it.",
		"metadata/.../controller/PartitionChangeBuilder.java, electAnyLeader; KIP-966")
	t.usual(nil, pauseBetweenRestarts)
	topic := t.topicOf(p)
	t.cure("more replicas that do not fail together (replication_factor, racks)", "each further one is the inbound traffic once more, on the network and on a disk",
		t.replicas(topic, topic.ReplicationFactor+1)...)
	if !topic.Config.UncleanElection && topic.ReplicationFactor > 1 {
		t.cure("unclean.leader.election.enable=true: any live replica may lead then", "what it lacks is lost, acknowledged or not",
			topicSetting(topic, "unclean.leader.election.enable", true))
	}
	if isUnreplicated(topic) {
		t.told.Why = "the replication factor of " + topic.Name + " is 1, so a partition has no leader while its broker is down"
	}
	return "no leader"
}

func (t *teller) blameMinISR(p int32) string {
	least := t.minISR(p)
	t.told.Rules = append(t.told.Rules, minISRRule())
	t.usual(nil, pauseBetweenRestarts)
	topic := t.topicOf(p)
	t.cureReplica(topic)
	if least > 1 {
		t.cure(fmt.Sprintf("min.insync.replicas=%d", least-1), "an acknowledged record may then be on so few brokers, and is lost with them",
			topicSetting(topic, "min.insync.replicas", least-1))
	}
	if topic.LacksSpareReplica() {
		t.told.Why = noSpareReplicaWords(topic, writesRejected)
	}
	return classMinISR
}

// cureReplica keeps enough replicas in sync while one is away.
func (t *teller) cureReplica(topic *scenario.Topic) {
	t.cure(fmt.Sprintf("one replica more (replication_factor), with min.insync.replicas as it is (%d)", topic.Config.MinInsyncReplicas), "the inbound traffic once more, on the network and on a disk",
		t.replicas(topic, topic.ReplicationFactor+1)...)
}

func (t *teller) blameSilentLeader(producer *scenario.Producer, w *weight) string {
	c := &producer.Config
	t.rule("A paused broker keeps its connections: the client has no error and does not look for another leader. It waits until the broker resumes, or its own request timeout is over.",
		"clients/.../NetworkClient.java, handleTimedOutRequests; pkg/kgo/config.go of franz-go")
	t.ruleFencing()
	waits := c.RequestTimeout + c.RequestOverhead
	shorter := min(waits, w.froze)/2 - c.RequestOverhead
	switch {
	case !w.moved && w.froze < t.config().SessionTimeout:
		t.advise("finding what paused the broker: no timeout should be as short as this pause", "work on the machines")
	case waits < t.config().SessionTimeout:
		t.cureSession()
	case shorter > 0:
		t.cureWaiting(producer, shorter)
	}
	return "silent leader"
}

// cureWaiting lets a client wait no longer than so for an answer.
func (t *teller) cureWaiting(producer *scenario.Producer, shorter time.Duration) {
	t.cure(fmt.Sprintf("a shorter request timeout of the client than %s (request.timeout.ms; produce_request_timeout of franz-go)", span(producer.Config.RequestTimeout+producer.Config.RequestOverhead)),
		"a slow answer is taken for a lost one: the batch is sent again, which without idempotence may write it twice",
		requestTimeout(producer, shorter))
}

// blameLostMachine is a leader that is gone without closing its connections.
func (t *teller) blameLostMachine(producer *scenario.Producer, w *weight) string {
	t.rule("A machine that is lost closes no connection: the client has no error, and waits until its own request timeout is over, though another leader may long be elected.",
		"clients/.../NetworkClient.java, handleTimedOutRequests")
	t.ruleFencing()
	t.cureWaiting(producer, max(time.Second, min(producer.Config.RequestTimeout, w.vanished)/4).Round(time.Second))
	t.cureSession()
	return "lost machine"
}

func (t *teller) blameDeadLeader(producer *scenario.Producer) string {
	t.ruleFencing()
	t.refreshRule(producer)
	t.cureSession()
	t.cureRefresh(producer)
	return "dead leader"
}

func (t *teller) blameStoppedLeader(producer *scenario.Producer) string {
	t.rule("A broker that is asked to stop asks the controller to move its leaders first; clients learn of the new ones by an error and a refresh of their metadata.",
		"metadata/.../controller/BrokerHeartbeatManager.java, calculateNextBrokerState")
	t.refreshRule(producer)
	t.advise("brokers that are stopped one at a time, each when every ISR is whole again, with controlled.shutdown.enable=true", "maintenance takes longer")
	t.cureRefresh(producer)
	return "stopped leader"
}

// refreshRule is how a client hears of a new leader.
func (t *teller) refreshRule(producer *scenario.Producer) {
	if producer.Client == scenario.FranzGo {
		t.rule("franz-go asks for new metadata when a produce request fails, but not more often than every metadata_min_age ("+span(producer.Config.MetadataMinAge)+").",
			"pkg/kgo/metadata.go of franz-go")
		return
	}
	t.rule("A Java client asks for new metadata when a request fails, with a back-off of retry.backoff.ms ("+span(producer.Config.RetryBackoff)+") and more.",
		"clients/.../producer/internals/Sender.java")
}

func (t *teller) cureRefresh(producer *scenario.Producer) {
	if producer.Client == scenario.FranzGo && producer.Config.MetadataMinAge > 250*time.Millisecond {
		t.cure(fmt.Sprintf("a shorter client_options.metadata_min_age than %s", span(producer.Config.MetadataMinAge)),
			"more metadata requests while something is broken; each is small",
			producerOption(producer, "metadata_min_age", 250*time.Millisecond))
	}
}

func (t *teller) blameFollower(producer *scenario.Producer, w *weight) string {
	t.ruleAllISR()
	if w.apart > w.silent {
		t.cureLagTime()
	} else {
		t.ruleFencing()
		t.cureSession()
	}
	t.cure("acks=1: nobody waits for a follower", "what a leader has acknowledged and not replicated when it dies is lost", acks1(producer)...)
	return "silent follower"
}

func (t *teller) blameNetwork(producer *scenario.Producer, w *weight) string {
	if w.producerCut {
		t.told.Why = "producer " + producer.Name + " was cut off from the partition's leader"
	}
	t.rule("Packets that are dropped are no error: a client waits for its own timeout, and then for the next attempt to connect that gets through.",
		"clients/.../NetworkClient.java; the kernel's TCP retransmissions")
	waits := producer.Config.RequestTimeout + producer.Config.RequestOverhead
	if shorter := producer.Config.RequestTimeout / 2; w.cut < waits && t.told.Metric != eventlog.LostExpired.Metric() {
		t.cure(fmt.Sprintf("a shorter request timeout of the client than %s, which is longer than the network was cut", span(waits)),
			"a slow answer is taken for a lost one, and the batch is sent again", requestTimeout(producer, shorter))
	}
	if t.told.Metric != Stall && producer.Keys.Count == 0 && producer.Partitioner != scenario.AvoidUnavailable {
		t.cure("partitioner avoid_unavailable: records without a key go to partitions that answer", "an uneven spread, and no order across partitions",
			scenario.Override{Path: "producers." + producer.Name + ".partitioner", Value: "avoid_unavailable"})
	}
	return "network"
}

func (t *teller) blameMove(all bool) {
	if all {
		t.rule("A follower that asks a new leader before that one has heard of its election gets UNKNOWN_LEADER_EPOCH, and leaves the partition alone for replica.fetch.backoff.ms ("+
			span(t.config().ReplicaFetchBackoff)+"); acks=all waits for it.", "core/.../server/AbstractFetcherThread.scala, delayPartitions")
		t.cure(fmt.Sprintf("a shorter replica.fetch.backoff.ms than %s", span(t.config().ReplicaFetchBackoff)), "more requests of followers to leaders that cannot answer",
			t.brokerSetting("replica.fetch.backoff.ms", t.config().ReplicaFetchBackoff/10))
		return
	}
	t.rule("An election costs each client an error and a refresh of its metadata.", "clients/.../producer/internals/Sender.java")
}

func (t *teller) blameSlow(producer *scenario.Producer) string {
	t.rule("Nothing was dead: a slow disk or network made each request late, and a connection's requests are processed one at a time.",
		"core/.../network/SocketServer.scala (a channel is muted while its request is processed)")
	t.cureBatches(producer)
	return "slow"
}

// classLoad is a wait of writes while nothing is broken.
const classLoad = "load"

func (t *teller) blameLoad(producer *scenario.Producer, waited time.Duration) string {
	t.rule("No process, disk or link was broken: the partition got no batch, or its batches waited in the client, behind others or for its back-off.",
		"clients/.../producer/internals/RecordAccumulator.java")
	if linger := producer.Config.Linger; linger > waited/2 {
		t.told.Why = fmt.Sprintf("producer %s holds each batch for linger.ms (%s)", producer.Name, span(linger))
		t.cure(fmt.Sprintf("a shorter linger.ms than %s", span(linger)), "smaller batches, and more requests", producerSetting(producer, "linger.ms", linger/4))
	} else {
		t.cureBatches(producer)
	}
	return classLoad
}

// cureBatches is more records in a request. It carries more in all, and no single one
// sooner.
func (t *teller) cureBatches(producer *scenario.Producer) {
	if t.told.Metric == Stall {
		return
	}
	const more = 4
	t.cure("larger batches (linger.ms, batch.size): as many requests carry more records", "a longer wait of each record for its batch, and more memory in the clients",
		producerSetting(producer, "linger.ms", max(100*time.Millisecond, more*producer.Config.Linger)),
		producerSetting(producer, "batch.size", more*int64(producer.Config.BatchSize)))
}
