package fixes

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/formats/platform"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const extraReplica = "each extra replica adds a full copy of the topic's traffic and disk usage"

func failoverSettings() []setting {
	hasSmallQuorum := func(t *target) bool { return t.cluster.VoterCount() < safeReplicationFactor }
	return []setting{
		{
			events: events{
				wait.LeaderFailover,
				wait.SilentFollower,
				wait.RequestTimeout,
				wait.CoordinatorFailover,
				wait.BlockedCommit,
			},
			metrics: metrics{metricname.LeaderFailover, metricname.LeaderlessTime},
			scope:   ofCluster,
			key:     "config.broker.session.timeout.ms",
			unit:    millis,
			ladder: down(18*second, 9*second, 6*second, 4500*ms).where(func(t *target, n float64) bool {
				return n >= 2*t.cluster.Config.HeartbeatInterval.Seconds()
			}),
			benefit:  "a dead broker is fenced sooner",
			tradeOff: "a broker that pauses that long (GC, a slow disk) is fenced and loses leadership",
		},
		{
			events:   events{wait.LeaderFailover},
			scope:    ofCluster,
			when:     func(t *target) bool { return !t.cluster.Config.ControlledShutdown },
			key:      "config.controlled.shutdown.enable",
			ladder:   to("true"),
			benefit:  "a broker hands over its partitions before it stops",
			tradeOff: "a shutdown takes longer",
		},
		{
			events:    events{wait.NoQuorum, wait.FrozenISR},
			followers: events{wait.FrozenISR},
			scope:     ofCluster,
			when: func(t *target) bool {
				return t.cluster.Controllers == 0 && len(t.cluster.InitialBrokers()) >= safeReplicationFactor
			},
			key:     "voters",
			current: func(t *target) float64 { return float64(t.cluster.VoterCount()) },
			ladder: up(3, 5).where(func(t *target, n float64) bool {
				return int(n) <= len(t.cluster.InitialBrokers())
			}),
			action:   "make {to} brokers of {target} controllers instead of {from}",
			benefit:  "the quorum then survives more failures",
			tradeOff: "more brokers spend time on metadata",
		},
		{
			events:    events{wait.NoQuorum, wait.FrozenISR, wait.LeaderFailover},
			followers: events{wait.FrozenISR}, scope: ofCluster,
			when: func(t *target) bool { return hasSmallQuorum(t) || t.cluster.Controllers == 0 },
			key:  "controllers", ladder: to("3"), action: "run three dedicated controllers for {target}",
			benefit: "the quorum then survives the loss of one", tradeOff: "more instances to run", isPaid: true,
		},
		{
			events:    events{wait.NoQuorum, wait.FrozenISR},
			followers: events{wait.FrozenISR},
			scope:     ofCluster,
			when:      func(t *target) bool { return t.cluster.Controllers == safeReplicationFactor },
			key:       "controllers",
			ladder:    to("5"),
			action:    "run five dedicated controllers for {target}",
			benefit:   "the quorum then survives the loss of two",
			tradeOff:  "more instances to run",
			isPaid:    true,
		},
		{
			events:    events{wait.NoQuorum, wait.FrozenISR},
			followers: events{wait.FrozenISR},
			scope:     ofCluster,
			when:      func(t *target) bool { return !hasSmallQuorum(t) },
			key:       "config.controller.quorum.fetch.timeout.ms",
			unit:      millis,
			ladder:    down(2*second, 1*second).first(1),
			benefit:   "a dead controller is replaced sooner",
			tradeOff:  "a short pause of the active controller causes an election",
		},
	}
}

func internalTopicSettings() []setting {
	replicate := func(row setting, topic, coordinator string, isUsed func(*scenario.Spec) bool) setting {
		row.scope = ofCluster
		row.when = func(t *target) bool {
			return isUsed(t.spec) && len(t.cluster.InitialBrokers()) >= safeReplicationFactor
		}
		row.ladder = up(safeReplicationFactor)
		row.benefit = "another broker can then take over as " + coordinator + " coordinator"
		row.tradeOff = "a little disk space, and an existing " + topic + " topic has to be reassigned"
		return row
	}

	return []setting{
		replicate(setting{
			events:  events{wait.CoordinatorFailover, wait.SyncCommit, wait.BlockedCommit, wait.RequestTimeout},
			ways:    ways{way.NoCommittedOffset, way.CoordinatorLost, way.SessionExpired},
			metrics: metrics{metricname.LagCommitted},
			key:     "config.offsets.topic.replication.factor",
		}, "__consumer_offsets", "group", func(spec *scenario.Spec) bool { return len(spec.Groups) > 0 }),
		{
			events: events{wait.CoordinatorFailover},
			scope:  ofCluster,
			when:   func(t *target) bool { return !t.cluster.CanCreateOffsetsTopic() },
			key:    "config.offsets.topic.replication.factor",
			ladder: func(t *target, _ float64, _ valueUnit) []value {
				return []value{{number: float64(len(t.cluster.InitialBrokers()))}}
			},
			benefit:  "Kafka can then create the __consumer_offsets topic",
			tradeOff: "committed offsets survive fewer broker failures",
		},
		replicate(setting{
			events:  events{wait.NoReplica, wait.TooFewReplicas},
			reasons: reasons{wait.Transaction},
			ways:    ways{way.TransactionTimeout},
			key:     "config.transaction.state.log.replication.factor",
		}, "__transaction_state", "transaction", func(spec *scenario.Spec) bool {
			return slices.ContainsFunc(allProducers(spec), func(p *scenario.Producer) bool {
				return p.Config.Transactional
			})
		}),
		replicate(setting{
			events: events{wait.NoReplica, wait.TooFewReplicas, wait.SyncCommit},
			ways:   ways{way.AcknowledgementLost},
			key:    "config.share.coordinator.state.topic.replication.factor",
		}, "__share_group_state", "share", func(spec *scenario.Spec) bool {
			return len(pointersIf(spec.Groups, (*scenario.Group).IsShareGroup)) > 0
		}),
	}
}

var availabilitySettings = []setting{
	{
		events:   events{wait.NoReplica, wait.TooFewReplicas},
		metrics:  metrics{metricname.UnderMinISRTime},
		scope:    ofTopic,
		when:     hasAutomaticAssignment,
		key:      "replication_factor",
		current:  replicationFactor,
		ladder:   moreReplicas,
		with:     brokersFor,
		action:   "raise replication_factor of {target} from {from} to {to}",
		benefit:  "enough replicas then remain when brokers are down",
		tradeOff: extraReplica,
	},
	{
		events: events{wait.NoReplica, wait.TooFewReplicas}, followers: events{wait.FollowerDown}, scope: ofCluster,
		when: func(t *target) bool {
			return t.spec.Duration.Seconds() >= hour || t.cluster.FullLogs // Only large logs take long to recover.
		},
		key: "config.num.recovery.threads.per.data.dir", ladder: times(2, 4),
		benefit: "a crashed broker recovers its logs sooner", tradeOff: "more disk traffic while a broker starts",
	},
	{
		events: events{wait.TooFewReplicas},
		scope:  ofTopic,
		when:   func(t *target) bool { return t.topic.NeedsAllReplicasForMinISR() },
		choices: []setting{
			{
				when: func(t *target) bool { return t.topic.ReplicationFactor < safeReplicationFactor },
				key:  "replication_factor", current: replicationFactor, ladder: up(safeReplicationFactor),
				action: "raise replication_factor of {target} to {to}",
			},
			{
				key:     "config.min.insync.replicas",
				current: replicationFactor,
				action:  "lower min.insync.replicas of {target} by 1",
				ladder:  func(_ *target, from float64, _ valueUnit) []value { return []value{{number: from - 1}} },
			},
		},
		weakens:      "writes are acknowledged with fewer replicas, so they are easier to lose",
		tradeOff:     extraReplica,
		losesRecords: true,
	},
	{
		events:       events{wait.TooFewReplicas},
		metrics:      metrics{metricname.UnderMinISRTime},
		scope:        ofTopic,
		key:          "config.min.insync.replicas",
		current:      func(t *target) float64 { return float64(t.topic.EffectiveMinISR()) },
		ladder:       down(4, 3, 2, 1).first(2),
		benefit:      "writes continue with fewer replicas",
		losesRecords: true,
		weakens:      "writes are acknowledged with fewer replicas, so they are easier to lose",
	},
	{
		events: events{wait.NoReplica},
		scope:  ofTopic,
		when: func(t *target) bool {
			return !t.topic.Config.UncleanElection && t.topic.ReplicationFactor > 1
		},
		key:          "config.unclean.leader.election.enable",
		ladder:       to("true"),
		benefit:      "any live replica can then become the leader",
		weakens:      "records that the new leader lacks are lost, even if they were acknowledged",
		losesRecords: true,
	},
	{
		events: events{wait.SilentFollower, wait.FollowerFetch, wait.TooFewReplicas, wait.ReplicaCatchUp},
		scope:  ofProducer,
		when: func(t *target) bool {
			return t.producer.Config.Acks == scenario.AcksAll && !t.producer.Config.Transactional
		},
		key:    "config.acks",
		ladder: to("1"),
		with: func(t *target, _ value) overrides {
			if kafkaconfig.HasSetting(t.producer.Settings, "enable.idempotence") || t.rejects("acks", "1") {
				return overrides{t.set("config.enable.idempotence", "false")}
			}
			return nil
		},
		benefit:      "writes no longer wait for followers",
		losesRecords: true,
		weakens:      "acknowledged records are lost if the leader dies before they are replicated",
	},
}

func hasAutomaticAssignment(t *target) bool { return t.topic.Assignment == nil }

func replicationFactor(t *target) float64 { return float64(t.topic.ReplicationFactor) }

func moreReplicas(_ *target, from float64, _ valueUnit) []value {
	return []value{{number: from + 1}, {number: from + 2}}
}

// brokersFor returns the overrides that give a cluster enough brokers for a replication factor. If each broker has
// its own rack, so do the new ones, up to the usual number of zones. A platform with fixed zones grows all of them.
func brokersFor(t *target, replicas value) overrides {
	brokers := len(t.cluster.InitialBrokers())
	racks := t.cluster.Racks()
	if int(replicas.number) <= brokers {
		return nil
	}

	if p := platform.Of(t.cluster); p != nil && p.HasFixedZones {
		zones := float64(len(racks))
		return overrides{t.brokers().setNumber("brokers", count, zones*math.Ceil(replicas.number/zones))}
	}

	all := overrides{t.brokers().override("brokers", count, replicas)}
	if len(racks) != brokers || racks[0] == "" || brokers >= safeReplicationFactor {
		return all
	}

	if racks[0] == "1" {
		return append(all, t.brokers().setNumber("racks", count, min(replicas.number, safeReplicationFactor)))
	}
	for len(racks) < min(int(replicas.number), safeReplicationFactor) {
		racks = append(racks, "new-"+strconv.Itoa(len(racks)+1))
	}
	return append(all, t.brokers().set("racks", "["+strings.Join(racks, ",")+"]"))
}

var replicationSettings = []setting{
	{
		events:   events{wait.SilentFollower, wait.FollowerFetch},
		ways:     ways{way.LaggingFollower},
		scope:    ofCluster,
		key:      "config.replica.lag.time.max.ms",
		unit:     millis,
		ladder:   down(15*second, 10*second, 5*second),
		benefit:  "a follower that falls behind leaves the ISR sooner",
		tradeOff: "slow followers drop out of the ISR more often",
	},
	{
		followers: events{wait.FollowerCutOff},
		scope:     ofCluster,
		key:       "config.replica.lag.time.max.ms",
		unit:      millis,
		ladder:    up(30*second, 1*minute),
		benefit:   "a follower stays in the ISR during a brief interruption",
		weakens:   "writes and consumers wait longer for a silent follower, and a new leader can lack more records",
	},
	{
		events: events{wait.SilentFollower, wait.FollowerFetch}, scope: ofCluster,
		when: func(t *target) bool { return len(t.spec.Faults) > 0 },
		key:  "config.replica.fetch.backoff.ms", unit: millis, ladder: down(100 * ms),
		benefit: "a follower finds a new leader sooner", tradeOff: "followers retry failed fetches more often",
	},
	{
		events:   events{wait.FollowerFetch},
		scope:    ofCluster,
		key:      "config.replica.fetch.min.bytes",
		unit:     bytes,
		ladder:   down(1),
		benefit:  "the leader answers its followers at once",
		tradeOff: "more fetch requests",
	},
	{
		events:    events{wait.FollowerFetch, wait.ReplicaCatchUp},
		scope:     ofCluster,
		metrics:   metrics{metricname.UnderReplicatedTime, metricname.ReassignTime, metricname.RestartTime},
		followers: events{wait.FollowerFetch, wait.RoundTrip, wait.SocketBuffer, wait.PacketLoss},
		key:       "config.num.replica.fetchers",
		ladder:    up(2, 4, 8),
		benefit:   "followers fetch more partitions in parallel",
		tradeOff:  "more threads and connections on each broker",
	},
	{
		events:    events{wait.FollowerFetch},
		scope:     ofCluster,
		followers: events{wait.FollowerFetch, wait.RoundTrip},
		key:       "config.replica.fetch.max.bytes",
		unit:      bytes,
		ladder:    up(1*mib, 4*mib, 8*mib),
		benefit:   "each fetch of a follower carries more of a busy partition",
		tradeOff:  "more memory in the brokers",
	},
	{
		events:   events{wait.ReplicaCatchUp},
		scope:    ofCluster,
		key:      "config.replica.fetch.response.max.bytes",
		unit:     bytes,
		ladder:   down(1 * mib),
		benefit:  "new records wait behind less old data",
		tradeOff: "more fetch requests, and a restarted broker catches up more slowly",
	},
}

// operationSettings returns the rows for planned operations, which scenarios list as faults.
func operationSettings() []setting {
	restarts := func(ofConsumers bool) func(*target) bool {
		return func(t *target) bool {
			return t.fault.Kind == scenario.RollingRestart &&
				(t.fault.Target.Kind == scenario.TargetGroupMember) == ofConsumers
		}
	}
	pause := func(t *target) float64 { return t.fault.Pause.Seconds() }
	moves := func(t *target) bool { return t.fault.Move != nil }
	throttle := func(t *target) float64 { return float64(t.fault.Move.Throttle) }

	return []setting{
		{
			events:   events{wait.NoReplica, wait.TooFewReplicas, wait.ReplicaCatchUp},
			scope:    ofFault,
			when:     restarts(false),
			ways:     ways{way.UncleanElection, way.LastKnownLeader, way.LaggingFollower, way.ShrunkenISR},
			key:      "pause",
			unit:     duration,
			current:  pause,
			ladder:   up(30*second, 2*minute, 10*minute).where(leavesTimeForRestarts),
			action:   "pause for {to} between broker restarts",
			benefit:  "each broker rejoins the ISR before the next one stops",
			tradeOff: "the rolling restart takes longer",
		},
		{
			events:   events{wait.RebalanceAfterRestart, wait.StateRestore},
			scope:    ofFault,
			when:     restarts(true),
			key:      "pause",
			unit:     duration,
			current:  pause,
			ladder:   up(30*second, 2*minute).where(leavesTimeForRestarts),
			action:   "pause for {to} between the restarts of consumers",
			benefit:  "the group catches up between two rebalances",
			tradeOff: "the deploy takes longer",
		},
		{
			events:    events{wait.ReplicaCatchUp, wait.FollowerFetch},
			followers: events{wait.FollowerFetch, wait.SocketBuffer},
			reasons:   brokerResources,
			scope:     ofFault,
			when:      moves,
			key:       "throttle",
			unit:      byteRate,
			current:   throttle,
			ladder:    lowerThrottles,
			action:    "throttle the reassignment to {to}",
			benefit:   "it leaves bandwidth for clients",
			tradeOff:  "the reassignment takes longer",
		},
		{
			metrics:   copyMetrics,
			followers: events{wait.ReplicationThrottle},
			scope:     ofFault,
			when:      moves,
			key:       "throttle",
			unit:      byteRate,
			current:   throttle,
			ladder:    times(1.5, 2, 4, 8),
			action:    "raise the throttle of the reassignment from {from} to {to}",
			tradeOff:  "less bandwidth is left for clients",
		},
	}
}

// lowerThrottles is the ladder of a throttle that leaves capacity for clients. A replaced broker also receives its new
// records through the throttle, and would never catch up without more than their rate.
func lowerThrottles(t *target, from float64, u valueUnit) []value {
	f := cmp.Or(t.fault, &scenario.Fault{Kind: scenario.ReplaceBroker}) // An operator only replaces brokers.
	writes := 0.0
	if f.Kind == scenario.ReplaceBroker {
		writes = explain.BrokerWriteRate(t.spec, t.cluster, 0, f.At, t.spec.Duration)
	}
	highest := min(from, float64(min(t.hardware().NetworkBase, t.hardware().DiskWrite, t.hardware().DiskRead)))
	values := times(0.5, 0.25, 0.1)(t, highest-writes, u)
	for i := range values {
		values[i].number = format.RoundSignificant(values[i].number+writes, 3)
	}
	return values
}

// groupSwitchSettings returns the rows for groups that move to another cluster.
func groupSwitchSettings() []setting {
	switched := ways{way.ClusterSwitch, way.UntranslatedOffsets}
	every := func(t *target) float64 { return t.fault.Switch.Every.Seconds() }
	repeats := events{wait.ReprocessingAfterFailover}
	isSwitch := func(t *target) bool { return t.fault.Switch != nil }
	isFailover := func(t *target) bool {
		return slices.ContainsFunc(t.spec.Failovers(), func(x scenario.Failover) bool {
			return &t.spec.Faults[x.Fault] == t.fault
		})
	}

	return []setting{
		{
			events: repeats, ways: switched, scope: ofFault, key: "offsets", ladder: to("translated"),
			when: func(t *target) bool {
				return isFailover(t) && t.fault.Switch.Offsets != scenario.TranslatedOffsets
			},
			action:   "let {target} resume at the offsets that MirrorMaker 2 has translated",
			tradeOff: "the group processes the records since the last checkpoint again",
		},
		{
			ways:    switched,
			scope:   ofFault,
			when:    isSwitch,
			key:     "duration",
			unit:    duration,
			current: every,
			ladder:  times(2),
			with:    func(t *target, _ value) overrides { return overrides{t.set("offsets", "translated")} },
			action: "use translated offsets, and wait {to} between stopping the group and starting it on the " +
				"other cluster",
			tradeOff: "the wait adds to the group's lag",
		},
		{
			events: repeats,
			ways:   switched,
			scope:  ofFault,
			when: func(t *target) bool {
				return isSwitch(t) && t.fault.Switch.Offsets == scenario.TranslatedOffsets
			},
			key:     "every",
			unit:    duration,
			current: every,
			ladder:  down(10*second, 5*second, 1*second),
			action:  "let MirrorMaker 2 translate the offsets of {target} every {to} instead of {from}",
			benefit: "the last checkpoint is more recent",
			tradeOff: "lower values of emit.checkpoints.interval.seconds and sync.group.offsets.interval.seconds " +
				"cause more requests in both clusters",
		},
		{
			metrics:  metrics{metricname.RTOConsumers},
			reasons:  reasons{wait.NoMember},
			scope:    ofFault,
			when:     isFailover,
			key:      "duration",
			unit:     duration,
			current:  func(t *target) float64 { return t.fault.Duration.Seconds() },
			ladder:   down(5*minute, 2*minute, 1*minute, 30*second),
			action:   "start {target} on the standby within {to}",
			tradeOff: "the failover must be automated, and a short outage may then also move the group",
		},
	}
}

// degradedBrokerSettings returns the rows that take load off a degraded broker. In the table, they precede the
// timeouts and buffers with which a producer only waits for that broker for longer.
func degradedBrokerSettings() []setting {
	const responseTime = 2 * minute // for an alert to fire, and for an operator or a script to act
	return []setting{
		{
			reasons: append(slices.Clip(brokerResources), wait.Replication, wait.Link),
			scope:   ofSlowBroker,
			unit:    duration,
			with:    stopBroker,
			ladder: up(responseTime).where(func(t *target, n float64) bool {
				return 2*n <= min(t.fault.Duration, t.spec.Duration-t.fault.At).Seconds()
			}),
			action:  "stop {name} once it has been degraded for {to}",
			benefit: "its partitions then have healthy leaders and followers",
			tradeOff: "monitoring must detect the degraded broker in time, " +
				"and its partitions have one replica fewer until it has caught up",
		},
		demotionSetting,
	}
}

// operatorSettings returns the rows for the replacement of a failed broker.
func operatorSettings() []setting {
	return []setting{
		{
			events:   events{wait.ReplicaCatchUp},
			reasons:  brokerResources,
			scope:    ofCluster,
			when:     func(t *target) bool { return t.cluster.HasAutomaticBrokerReplacement() },
			key:      "operator.throttle",
			unit:     byteRate,
			ladder:   lowerThrottles,
			current:  func(t *target) float64 { return float64(t.cluster.Operator.Throttle) },
			action:   "throttle the re-replication of {target} to {to}",
			benefit:  "it leaves bandwidth for clients",
			tradeOff: "partitions stay under-replicated for longer",
		},
		{
			metrics:   copyMetrics,
			followers: events{wait.ReplicationThrottle},
			scope:     ofCluster,
			when:      func(t *target) bool { return t.cluster.HasAutomaticBrokerReplacement() },
			key:       "operator.throttle",
			unit:      byteRate,
			ladder:    times(1.5, 2, 4, 8),
			current:   func(t *target) float64 { return float64(t.cluster.Operator.Throttle) },
			action:    "raise the replication throttle of {target} from {from} to {to}",
			tradeOff:  "less bandwidth is left for clients",
		},
	}
}

// stopBroker returns the override that adds a controlled shutdown of a degraded broker, from some time after its fault
// begins until that ends.
func stopBroker(t *target, delay value) overrides {
	fault := "{at: " + duration.write(value{number: t.fault.At.Seconds() + delay.number}) +
		", kind: broker_stop, target: " + t.name
	if len(t.spec.Clusters) > 1 {
		fault += ", cluster: " + t.cluster.Name
	}
	if t.fault.Duration != scenario.Forever {
		fault += ", duration: " + duration.write(value{number: t.fault.Duration.Seconds() - delay.number})
	}
	return overrides{{Path: "faults." + strconv.Itoa(len(rerun.FaultEntries(t.spec))), Value: fault + "}"}}
}

// leavesTimeForRestarts reports whether a second restart still falls within the run, so that a pause cannot
// hide the problem by postponing it.
func leavesTimeForRestarts(t *target, pause float64) bool {
	return t.fault.At.Seconds()+2*pause < t.spec.Duration.Seconds()
}

// A socketEnd is the buffer at one end of a connection.
type socketEnd struct {
	owner *target
	key   string
	size  kafkaconfig.SocketBuffer
}

// socketSetting returns the row that enlarges the buffers of a connection, except for those that the operating
// system tunes.
func socketSetting(sc scope, governed events, action string, ends func(*target) []socketEnd) setting {
	configured := func(t *target) []socketEnd {
		return slices.DeleteFunc(ends(t), func(e socketEnd) bool { return e.size == kafkaconfig.AutotunedBuffer })
	}

	return setting{
		events: governed, scope: sc, unit: bytes, ladder: up(1*mib, 4*mib, 16*mib),
		current: func(t *target) float64 {
			smallest := float64(unlimited)
			for _, e := range configured(t) {
				smallest = min(smallest, float64(e.size))
			}
			return smallest
		},
		with: func(t *target, v value) (all overrides) {
			for _, e := range configured(t) {
				if float64(e.size) < v.number {
					all = append(all, e.owner.override(e.key, bytes, v))
				}
			}
			return all
		},
		action: action, benefit: "each round trip then carries more data",
		tradeOff: "more memory per connection, and the kernel must allow it (net.core.rmem_max and wmem_max)",
	}
}

func socketSettings() []setting {
	onLink := events{wait.SocketBuffer, wait.RoundTrip, wait.EarlierRequests}
	producer := socketSetting(ofProducer, onLink,
		"use socket buffers of {to} and larger batches for {target} and its brokers",
		func(t *target) []socketEnd {
			return []socketEnd{
				{t, "config.send.buffer.bytes", t.producer.Config.SendBuffer},
				{t.brokers(), "config.socket.receive.buffer.bytes", t.cluster.Config.ReceiveBuffer},
			}
		})
	buffers := producer.with
	producer.with = func(t *target, v value) overrides {
		// Five requests must fill the buffer.
		if batch := min(v.number/4, 512*kib); float64(t.producer.Config.BatchSize) < batch {
			return append(buffers(t, v), t.setNumber("config.batch.size", bytes, batch))
		}
		return buffers(t, v)
	}

	replicas := socketSetting(ofCluster, events{wait.FollowerFetch, wait.ReplicaCatchUp, wait.SocketBuffer},
		"use socket buffers of {to} between the brokers of {target}", func(t *target) []socketEnd {
			return []socketEnd{
				{t, "config.replica.socket.receive.buffer.bytes", t.cluster.Config.ReplicaReceiveBuffer},
				{t, "config.socket.send.buffer.bytes", t.cluster.Config.SendBuffer},
			}
		})
	replicas.followers = events{wait.SocketBuffer, wait.RoundTrip, wait.FollowerFetch}
	replicas.metrics = copyMetrics

	return []setting{
		producer,
		socketSetting(ofGroup, onLink, "use socket buffers of {to} for {target} and its brokers",
			func(t *target) []socketEnd {
				return []socketEnd{
					{t, "config.receive.buffer.bytes", t.group.Config.ReceiveBuffer},
					{t.brokers(), "config.socket.send.buffer.bytes", t.cluster.Config.SendBuffer},
				}
			}),
		replicas,
		{
			reasons: reasons{wait.Link, wait.Connection}, scope: ofForwarder, key: "location",
			ladder: func(t *target, _ float64, _ valueUnit) []value {
				if t.group.Forward == nil || len(t.spec.Links) == 0 {
					return nil
				}
				return []value{{text: t.spec.Clusters[t.spec.Topics[*t.group.Forward].Cluster].Name}}
			},
			action: "run {target} in the region of cluster {to}", benefit: "its writes then do not cross the link",
			tradeOff: "its fetches cross the link instead",
		},
	}
}

func quotaSetting(sc scope, name string, u valueUnit, limit func(*scenario.Quota) float64) setting {
	quota := func(t *target) *scenario.Quota {
		if t.producer != nil {
			return &t.producer.Config.Quota
		}
		return &t.group.Config.Quota
	}

	return setting{
		events:  events{wait.Throttled},
		metrics: metrics{metricname.ThrottledTime},
		scope:   sc,
		unit:    u,
		current: func(t *target) float64 { return limit(quota(t)) },
		ladder:  times(1.5, 2, 3, 5, 10),
		with: func(t *target, v value) overrides {
			owner := *t
			if user, isShared := strings.CutPrefix(quota(t).Of, "user "); isShared {
				owner.path = "users." + user
			}
			return overrides{owner.override("config."+name, u, v)}
		},
		action:   "raise the quota " + name + " of {target} from {from} to {to}",
		tradeOff: "less broker capacity is left for other clients",
	}
}

func quotaSettings() []setting {
	requestShare := func(q *scenario.Quota) float64 { return q.Request }
	return []setting{
		quotaSetting(ofProducer, "producer_byte_rate", byteRate, func(q *scenario.Quota) float64 {
			return float64(q.Produce)
		}),
		quotaSetting(ofGroup, "consumer_byte_rate", byteRate, func(q *scenario.Quota) float64 {
			return float64(q.Fetch)
		}),
		quotaSetting(ofProducer, "request_percentage", count, requestShare),
		quotaSetting(ofGroup, "request_percentage", count, requestShare),
	}
}
