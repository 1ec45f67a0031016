package fixes

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// heartbeatsPerSession is the usual ratio of a session timeout to its heartbeat interval.
const heartbeatsPerSession = 3

const repeatsUncommitted = "a crash repeats the records since the last commit, so processing must be idempotent"

func isClassic(t *target) bool    { return !t.group.Protocol.IsBrokerAssigned() }
func isShareGroup(t *target) bool { return t.group.IsShareGroup() }
func isEager(t *target) bool      { return t.group.Protocol == scenario.Eager }

func recordsPerPoll(t *target) float64 { return float64(t.group.Config.MaxPollRecords) }

func pollSettings() []setting {
	larger := setting{
		events:  events{wait.SyncCommit},
		scope:   ofGroup,
		key:     "config.max.poll.records",
		current: recordsPerPoll,
		when: func(t *target) bool {
			return !t.group.FlushesTasks() &&
				(!commitsInEachCall(t) || t.group.Commit != scenario.CommitAfterProcessing)
		},
		ladder:   up(20, 100, 500),
		benefit:  "each commit then covers more records",
		tradeOff: "a crash repeats more records",
	}
	largerBatch := larger
	largerBatch.key = recordsPerCallKey // The smaller of the two keys applies.

	return []setting{
		{
			events: append(slices.Clip(evictions), wait.RebalanceAfterRestart, wait.RebalanceAfterScaling,
				wait.RebalanceAfterFailure),
			ways: ways{way.PollIntervalExceeded}, keepsMembers: true, scope: ofGroup,
			key: "config.max.poll.records", current: recordsPerPoll, ladder: down(100, 20, 5, 1).first(2),
			benefit: "each poll then finishes sooner", tradeOff: "more polls and commits",
		},
		{
			events:       evictions,
			ways:         ways{way.PollIntervalExceeded, way.RebalanceTimeout},
			keepsMembers: true,
			scope:        ofGroup,
			key:          "config.max.poll.interval.ms",
			unit:         millis,
			ladder:       times(2, 4, 10),
			with:         pollSingleSlowRecords,
			benefit:      "a slow poll then finishes in time",
			tradeOff:     "a hung consumer keeps its partitions longer, and rebalances wait longer for busy consumers",
		},
		{
			events: events{wait.StuckMember}, scope: ofGroup,
			key: "config.max.poll.interval.ms", unit: millis, ladder: down(2*minute, 1*minute, 30*second, 10*second),
			with: func(t *target, v value) overrides { // librdkafka requires a session that is no longer.
				if t.group.Config.SessionTimeout.Seconds() > v.number &&
					t.rejects("max.poll.interval.ms", millis.write(v)) {
					return overrides{t.override("config.session.timeout.ms", millis, v)}
				}
				return nil
			},
			benefit: "the partitions of a hung consumer are reassigned sooner",
			tradeOff: "a consumer that needs longer for one poll loses its partitions, " +
				"and its records are processed again",
		},
		{
			events: events{wait.SyncCommit, wait.BlockedCommit},
			scope:  ofGroup,
			when: func(t *target) bool {
				return t.group.Commit == scenario.CommitAfterEachPoll && !commitsEarlyByDefault(t) &&
					!commitsInEachCall(t)
			},
			key:    "config.enable.auto.commit",
			ladder: to("true"),
			with: func(t *target, v value) overrides { // A scenario can use either key.
				return append(storeOffsetsAfterProcessing(t, v), t.set("commit", "after_processing"))
			},
			benefit:  "offsets are then committed in the background",
			tradeOff: "a crash repeats the records since the last automatic commit",
		},
		larger, largerBatch,
		{
			events:   events{wait.SyncCommit},
			scope:    ofGroup,
			when:     func(t *target) bool { return t.group.FlushesTasks() },
			key:      "config." + kafkaconfig.StreamsCacheSetting,
			ladder:   to("0"),
			benefit:  "a commit then flushes all tasks at once",
			tradeOff: "every update is written to the changelog and sent downstream",
		},
	}
}

// pollSingleSlowRecords limits a poll to one record if even that exceeds today's interval.
func pollSingleSlowRecords(t *target, _ value) overrides {
	isSlow := t.group.Processing.TotalTimePerRecord() > t.group.Config.MaxPollInterval
	if isSlow && recordsPerPoll(t) > 1 && !t.rejects("max.poll.records", "1") {
		return overrides{t.setNumber("config.max.poll.records", count, 1)}
	}
	return nil
}

// commitLoadSettings repeats the rows that avoid synchronous commits, for a coordinator whose CPU they keep busy.
func commitLoadSettings() []setting {
	rows := slices.DeleteFunc(slices.Concat(libraryCommitSettings, pollSettings()), func(row setting) bool {
		return !slices.Contains(row.events, wait.SyncCommit) || row.key == "config."+kafkaconfig.StreamsCacheSetting
	})
	for i := range rows {
		row := &rows[i]
		applies := row.when
		row.events = nil
		row.metrics = metrics{metricname.BrokerUtilization}
		row.when = func(t *target) bool {
			return applies(t) && brokerload.PollCommitsOf(t.spec, t.group).CPUShare >= minShare
		}
		row.benefit = "its coordinator then handles fewer commits"
	}
	return rows
}

// storeOffsetsAfterProcessing keeps librdkafka from committing records that are still being processed.
func storeOffsetsAfterProcessing(t *target, _ value) overrides {
	if t.group.Config.Librdkafka.AutoOffsetStore {
		return overrides{t.set("config.enable.auto.offset.store", "false")}
	}
	return nil
}

// brokerSideSetting returns a row for a timing of groups that the brokers set, together with its lower limit.
func brokerSideSetting(
	governed events,
	protocol scenario.Protocol,
	name string,
	values ladder,
	benefit, tradeOff string,
) setting {
	prefix := "group.consumer."
	if protocol == scenario.ShareProtocol {
		prefix = "group.share."
	}

	return setting{
		events: governed,
		scope:  ofGroup,
		when:   func(t *target) bool { return t.group.Protocol == protocol },
		unit:   millis,
		ladder: values,
		current: func(t *target) float64 {
			return (&setting{key: "config." + prefix + name, unit: millis}).valueIn(t.brokers())
		},
		with: func(t *target, v value) overrides {
			all := overrides{t.brokers().override("config."+prefix+name, millis, v)}
			least := (setting{key: "config." + prefix + "min." + name, unit: millis})
			if least.valueIn(t.brokers()) > v.number {
				all = append(all, t.brokers().override(least.key, millis, v))
			}
			return all
		},
		action:   "lower the brokers' " + prefix + name + " from {from} to {to}",
		benefit:  benefit,
		tradeOff: tradeOff,
	}
}

// stopsPods reports whether an autoscaler or a fault can shut down a pod of the group.
func stopsPods(t *target) bool {
	return isAutoscaled(t) || slices.ContainsFunc(t.spec.Faults, func(f scenario.Fault) bool {
		return (f.Kind == scenario.ConsumerStop || f.Kind == scenario.RollingRestart) && t.spec.TargetsGroup(&f, t.name)
	})
}

// canBeKilledInPoll reports whether a poll can outlast the grace period of a stopping pod.
func canBeKilledInPoll(t *target) bool {
	fullPoll := recordsPerPoll(t) * t.group.Processing.TotalTimePerRecord().Seconds()
	isSlow := fullPoll >= t.group.Pods.TerminationGrace.Seconds() || t.spec.HasFaultOfKind(scenario.SlowDownstream)
	return isSlow && stopsPods(t)
}

func membershipSettings() []setting {
	const sooner = "the partitions of a dead consumer are reassigned sooner"
	const pauses = "a consumer that pauses that long loses its partitions, and records are processed again"
	deadMember := events{wait.SessionTimeout}

	leave := setting{
		events:   events{wait.SessionTimeout, wait.MembersDown},
		scope:    ofGroup,
		when:     func(t *target) bool { return t.group.Config.StaysOnClose && !t.group.NeedsCloseOptions() },
		key:      "config.internal.leave.group.on.close",
		ladder:   to("true"),
		benefit:  "the partitions of a closing consumer are reassigned immediately",
		tradeOff: "partitions and their state move at every restart",
	}
	leaveInCode := leave
	leaveInCode.when = func(t *target) bool { return t.group.Config.StaysOnClose && t.group.NeedsCloseOptions() }
	leaveInCode.action = "close the application of {target} with CloseOptions and LEAVE_GROUP"
	leaveInCode.tradeOff += ". The flag only simulates that call, because Kafka 4.2 removed the setting"
	leaveInCode.isEmulated = true

	return []setting{
		leave, leaveInCode,
		{
			events: deadMember, scope: ofGroup, key: "pods.kind", ladder: to("stateful_set"),
			when:    func(t *target) bool { return t.group.ChangesInstanceIDs() && stopsPods(t) },
			action:  "run {target} as a StatefulSet",
			benefit: "a restarted pod then keeps its group.instance.id, and resumes its partitions at once",
			tradeOff: "Kubernetes does not replace the pods of an unreachable node until they are deleted by force. " +
				"To keep the Deployment, try removing group.instance.id instead; restarts then cause rebalances",
		},
		{
			events: events{wait.SessionTimeout, wait.ReprocessingAfterFailure}, ways: ways{way.GracePeriodExceeded},
			scope: ofGroup, when: canBeKilledInPoll, key: "pods.termination_grace", unit: duration,
			current:  func(t *target) float64 { return t.group.Pods.TerminationGrace.Seconds() },
			ladder:   up(1*minute, 2*minute, 5*minute, 10*minute),
			action:   "raise terminationGracePeriodSeconds of {target} from {from} to {to}",
			benefit:  "a stopping pod can then finish its poll and commit",
			tradeOff: "rollouts and node drains take longer",
		},
		{
			events: deadMember, metrics: metrics{metricname.RebalancePause}, scope: ofGroup, when: isClassic,
			key: "config.session.timeout.ms", unit: millis,
			ladder: down(45*second, 20*second, 10*second, 6*second),
			with: func(t *target, v value) overrides {
				heartbeat := v.number / heartbeatsPerSession
				if t.group.Config.HeartbeatInterval.Seconds() > heartbeat {
					return overrides{t.setNumber("config.heartbeat.interval.ms", millis, millis.round(heartbeat))}
				}
				return nil
			},
			benefit: sooner, tradeOff: pauses,
		},
		brokerSideSetting(deadMember, scenario.ConsumerProtocol, "session.timeout.ms",
			down(30*second, 20*second, 10*second), sooner, pauses),
		brokerSideSetting(deadMember, scenario.ShareProtocol, "session.timeout.ms",
			down(30*second, 20*second, 10*second), sooner, pauses),
		{
			ways:         ways{way.SessionExpired},
			keepsMembers: true,
			scope:        ofGroup,
			when:         func(t *target) bool { return isClassic(t) && !heartbeatsBetweenRecords(t) },
			key:          "config.session.timeout.ms",
			unit:         millis,
			ladder:       times(2, 4),
			benefit:      "a consumer then keeps its partitions through a pause",
			tradeOff:     "the partitions of a dead consumer wait longer",
		},
		{
			reasons:  reasons{wait.DeadMember, wait.NoMember, wait.Rebalance},
			scope:    ofGroup,
			key:      "config.scheduled.rebalance.max.delay.ms",
			unit:     millis,
			ladder:   down(1*minute, 30*second, 10*second),
			benefit:  "the tasks of a lost worker restart sooner",
			tradeOff: "tasks move even if the worker only restarts",
		},
		{
			events: events{wait.UnknownPartition}, scope: ofGroup,
			key: "config.metadata.max.age.ms", unit: millis, ladder: down(1*minute, 30*second, 10*second),
			benefit: "the group discovers new partitions sooner", tradeOff: "more metadata requests",
		},
		{
			events: events{wait.FormerLeader}, scope: ofGroup,
			key: "config.metadata.max.age.ms", unit: millis, ladder: down(1*minute, 30*second, 10*second),
			benefit: "its consumers leave a replaced leader sooner", tradeOff: "more metadata requests",
		},
	}
}

// outlastRestart returns the override with which the session of a static member lasts until its pod has restarted.
func outlastRestart(t *target, _ value) overrides {
	const margin = 1.5 // The session starts at the last heartbeat, and startup times vary.
	var downtime time.Duration
	for i := range t.spec.Faults {
		if f := &t.spec.Faults[i]; f.Kind == scenario.RollingRestart && t.spec.TargetsGroup(f, t.name) {
			downtime = max(downtime, f.Duration+t.group.Startup)
		}
	}
	if !isClassic(t) || downtime+t.group.Config.HeartbeatInterval < t.group.Config.SessionTimeout {
		return nil
	}
	session := max(margin*downtime.Seconds(), minChange*t.group.Config.SessionTimeout.Seconds())
	return overrides{t.setNumber("config.session.timeout.ms", millis, millis.round(session))}
}

func rebalanceSettings() []setting {
	rebalances := events{
		wait.RebalanceAfterEviction, wait.RebalanceAfterFailure, wait.RebalanceAfterRestart, wait.RebalanceAfterScaling,
	}
	const noticed, heartbeats = "consumers notice a rebalance sooner", "more heartbeat requests"
	const spreadsTopics = "it spreads the partitions of several topics evenly"
	hasTopics := func(t *target) bool { return len(t.group.Topics) > 1 }
	isLibrdkafka := func(t *target) bool { return t.group.Client == scenario.Librdkafka }

	cooperative := setting{
		events:  rebalances,
		metrics: metrics{metricname.RebalancePause},
		scope:   ofGroup,
		when:    func(t *target) bool { return isEager(t) && !isLibrdkafka(t) },
		key:     "protocol",
		ladder:  to("cooperative"),
		action:  "use the cooperative-sticky assignor for {target}",
		benefit: "consumers keep processing during a rebalance",
		// The Java client's default list already has the cooperative-sticky assignor (KIP-726).
		tradeOff: "switching takes two rolling restarts of the group, or one from Java's default assignors",
	}
	cooperativeAfterStop := cooperative
	cooperativeAfterStop.when = func(t *target) bool { return isEager(t) && isLibrdkafka(t) }
	cooperativeAfterStop.tradeOff = "all consumers must stop for the switch, " +
		"because librdkafka cannot combine eager and cooperative assignors"

	return []setting{
		cooperative,
		cooperativeAfterStop,
		{
			events:   rebalances,
			scope:    ofGroup,
			when:     isClassic,
			key:      "config.heartbeat.interval.ms",
			unit:     millis,
			ladder:   down(3*second, 1*second),
			benefit:  noticed,
			tradeOff: heartbeats,
		},
		brokerSideSetting(rebalances, scenario.ConsumerProtocol, "heartbeat.interval.ms",
			down(5*second, 2*second, 1*second), noticed, heartbeats),
		brokerSideSetting(rebalances, scenario.ShareProtocol, "heartbeat.interval.ms",
			down(5*second, 2*second, 1*second), noticed, heartbeats),
		{
			reasons: reasons{wait.Rebalance}, scope: ofCluster,
			key: "config.group.initial.rebalance.delay.ms", unit: millis, ladder: down(3*second, 0).first(1),
			benefit: "an empty group starts sooner", tradeOff: "members that start together cause several rebalances",
		},
		{
			events:  events{wait.RebalanceAfterRestart, wait.StateRestore},
			metrics: metrics{metricname.Rebalances, metricname.RebalancePause},
			scope:   ofGroup,
			when: func(t *target) bool {
				return !t.group.Config.StaticMembership && !isShareGroup(t) && len(t.spec.Faults) > 0
			},
			key:      "config.group.instance.id",
			ladder:   to("pod-name"),
			with:     outlastRestart,
			action:   "give each consumer of {target} a fixed <group.instance.id>",
			benefit:  "a restart then causes no rebalance",
			tradeOff: "the partitions of a stopped consumer wait until it returns or its session expires",
		},
		{
			ways:     ways{way.Rebalance},
			scope:    ofGroup,
			when:     func(t *target) bool { return t.group.Protocol == scenario.Cooperative },
			key:      "protocol",
			ladder:   to("eager"),
			action:   "use eager rebalancing for {target}",
			benefit:  "consumers commit and stop before their partitions move",
			tradeOff: "all partitions pause during each rebalance",
		},
		{
			events:   events{wait.ProcessingRecords},
			scope:    ofGroup,
			when:     func(t *target) bool { return isEager(t) && t.group.Client == scenario.Java && hasTopics(t) },
			key:      cooperative.key,
			ladder:   cooperative.ladder,
			action:   cooperative.action,
			benefit:  spreadsTopics,
			tradeOff: cooperative.tradeOff,
		},
		{
			events: events{wait.ProcessingRecords},
			scope:  ofGroup,
			when: func(t *target) bool {
				return isEager(t) && t.group.Client != scenario.Java && hasTopics(t) &&
					t.group.Config.Assignor == scenario.RangeAssignor
			},
			key:      "config.partition.assignment.strategy",
			ladder:   to("roundrobin"),
			action:   "use the round-robin assignor for {target}",
			benefit:  spreadsTopics,
			tradeOff: "more partitions move in each rebalance. To switch without a stop, list both assignors for one rollout",
		},
		{
			events: events{wait.ProcessingRecords, wait.DownstreamCall},
			scope:  ofGroup,
			when: func(t *target) bool {
				return clientrules.KeepsWholeTopics(t.group) && t.group.Config.Assignor == kafkaconfig.StickyAssignor &&
					len(t.group.Topics) > 1
			},
			key:       "config.partition.assignment.strategy",
			ladder:    to("org.apache.kafka.clients.consumer.RangeAssignor"),
			with:      func(t *target, _ value) overrides { return overrides{t.set("protocol", "eager")} },
			action:    "use the range assignor for {target}",
			benefit:   "it spreads each topic over the consumers, unlike the sticky assignors before Java client 3.7.1",
			tradeOff:  "all partitions pause during each rebalance, and more of them move",
			namedKeys: []string{"protocol"},
		},
	}
}

// hasQueueBackoffSetting reports whether the version of librdkafka has fetch.queue.backoff.ms (CHANGELOG.md, v2.2.0).
func hasQueueBackoffSetting(t *target) bool {
	return !t.group.ClientVersion.IsBefore(kafkaconfig.LibraryVersion{2, 2})
}

func fetchSettings() []setting {
	deadBroker := events{wait.RequestTimeout, wait.StaleMetadata, wait.CoordinatorFailover, wait.BlockedCommit}
	readsFollowers := func(t *target) bool { return t.group.Config.Rack != "" }
	const smallerFetches = "more fetch requests, each with fewer records"

	return []setting{
		{
			events:   events{wait.FetchMinBytes},
			scope:    ofGroup,
			key:      "config.fetch.max.wait.ms",
			unit:     millis,
			ladder:   down(500*ms, 100*ms, 20*ms).first(2),
			benefit:  "brokers hold a fetch for less time",
			tradeOff: smallerFetches,
		},
		{
			events:   events{wait.FetchMinBytes},
			scope:    ofGroup,
			key:      "config.fetch.min.bytes",
			unit:     bytes,
			ladder:   down(1),
			benefit:  "brokers answer as soon as there is a record",
			tradeOff: smallerFetches,
		},
		{
			events:   events{wait.FullBatch},
			scope:    ofGroup,
			key:      "processing.batch",
			current:  recordsPerPoll,
			ladder:   down(100, 10, 1),
			benefit:  "each call then waits for fewer records",
			tradeOff: "more calls and commits",
		},
		{
			events:   events{wait.PrefetchBackoff},
			scope:    ofGroup,
			when:     hasQueueBackoffSetting,
			key:      "config.fetch.queue.backoff.ms",
			unit:     millis,
			ladder:   down(100*ms, 10*ms),
			benefit:  "fetching resumes before the prefetch queue runs empty",
			tradeOff: "slightly more CPU time while the queue is full",
		},
		{
			events:   events{wait.PrefetchBackoff},
			scope:    ofGroup,
			key:      "config.queued.max.messages.kbytes",
			ladder:   up(4096, 65536, 262144, 1048576).first(2),
			benefit:  "the prefetch queue then lasts until fetching resumes",
			tradeOff: "more memory in each consumer",
		},
		{
			events: events{wait.RoundTrip, wait.EarlierRequests, wait.RemoteRead, wait.FetchMinBytes}, scope: ofGroup,
			key: "config.max.partition.fetch.bytes", unit: bytes, ladder: up(1*mib, 4*mib, 16*mib),
			benefit: "each fetch then carries more records", tradeOff: "more memory in brokers and consumers",
		},
		{
			events:   events{wait.RoundTrip, wait.EarlierRequests},
			scope:    ofGroup,
			key:      "config.fetch.max.bytes",
			unit:     bytes,
			ladder:   up(50 * mib),
			benefit:  "each fetch then carries more records",
			tradeOff: "more memory in brokers and consumers",
		},
		{
			events: deadBroker,
			scope:  ofGroup,
			key:    "config.request.timeout.ms",
			unit:   millis,
			ladder: down(10*second, 5*second).where(func(t *target, n float64) bool {
				return n >= 2*t.group.Config.FetchMaxWait.Seconds()
			}),
			benefit:  "its consumers stop waiting for an unresponsive broker sooner",
			tradeOff: "slow fetches time out and are repeated",
		},
		{
			events: append(deadBroker, wait.LeaderFailover), scope: ofGroup, when: hasSetting("metadata_min_age"),
			key: "client_options.metadata_min_age", unit: duration, ladder: down(1*second, 250*ms),
			current: func(t *target) float64 { return t.group.Config.MetadataMinAge.Seconds() },
			benefit: "its consumers find a new leader sooner", tradeOff: "more metadata requests during an outage",
		},
		{
			reasons: reasons{wait.DeadConnection, wait.Replication}, scope: ofGroup, when: readsFollowers,
			key: "config.metadata.max.age.ms", unit: millis, ladder: down(30 * second),
			benefit: "its consumers leave a stale follower sooner", tradeOff: "more metadata requests and redirects",
		},
		{
			reasons: reasons{wait.DeadConnection, wait.Replication}, scope: ofGroup, when: readsFollowers,
			key: "config.client.rack", ladder: to(`""`), with: keepZones, action: "let {target} fetch from leaders",
			tradeOff: "more traffic between zones", isPaid: true,
		},
	}
}

func commitSettings() []setting {
	repeats := events{wait.ReprocessingAfterFailure}
	resumed := ways{
		way.ConsumerCrash, way.GracePeriodExceeded, way.SessionExpired, way.RebalanceTimeout, way.CoordinatorLost,
		way.Rebalance,
	}
	commits := func(mode scenario.CommitMode) func(*target) bool {
		return func(t *target) bool {
			return t.group.CommitTiming() == mode && t.group.State == nil && !isShareGroup(t)
		}
	}

	return []setting{
		{
			events: repeats, ways: resumed, scope: ofGroup, when: commits(scenario.CommitAfterProcessing),
			key: "config.auto.commit.interval.ms", unit: millis, ladder: down(5*second, 1*second, 200*ms).first(2),
			benefit: "a new owner then repeats fewer records", tradeOff: "more writes to __consumer_offsets",
		},
		{
			events: repeats, ways: resumed, scope: ofGroup, when: commits(scenario.CommitAfterProcessing),
			key: "commit", ladder: to("after_each_poll"), action: "commit after each poll in {target}",
			benefit: "a new owner then repeats at most one poll", tradeOff: "each poll waits for its commit",
		},
		{
			events: repeats, ways: resumed, scope: ofGroup, when: commits(scenario.CommitAfterEachPoll),
			key: "config.max.poll.records", current: recordsPerPoll, ladder: down(50, 10, 1).first(2),
			benefit: "a new owner then repeats fewer records", tradeOff: "more polls and commits",
		},
		{
			events: repeats, ways: resumed, scope: ofGroup, when: func(t *target) bool { return t.group.State != nil },
			key: "state.checkpoint", unit: duration, ladder: down(1*minute, 30*second, 10*second, 2*second).first(3),
			current: func(t *target) float64 { return t.group.State.Checkpoint.Seconds() },
			action:  "checkpoint the state of {target} every {to} instead of every {from}",
			benefit: "a new owner then repeats fewer records", tradeOff: "more checkpoints to write",
		},
	}
}

func offsetSettings() []setting {
	resets := ways{
		way.NewPartitions,
		way.NoCommittedOffset,
		way.OffsetsExpired,
		way.OffsetOutOfRange,
		way.ResetAfterRetention,
		way.UntranslatedOffsets,
	}

	const minutesPerDay = 24 * 60

	return []setting{
		{
			ways:     ways{way.OffsetsExpired},
			scope:    ofCluster,
			key:      "config.offsets.retention.minutes",
			ladder:   up(7*minutesPerDay, 14*minutesPerDay, 30*minutesPerDay, 90*minutesPerDay),
			benefit:  "a group keeps its offsets through a longer outage",
			tradeOff: "coordinators keep the offsets of unused groups for longer",
		},
		{
			ways:     resets,
			scope:    ofGroup,
			when:     func(t *target) bool { return !t.group.Config.ResetEarliest && !isShareGroup(t) },
			key:      "config.auto.offset.reset",
			ladder:   to("earliest"),
			benefit:  "a partition without a valid offset is read from its start",
			tradeOff: "consumers may reread the log from the start, so processing must be idempotent",
		},
		{
			ways:     resets,
			scope:    ofGroup,
			when:     func(t *target) bool { return !t.group.Config.ResetEarliest && isShareGroup(t) },
			key:      "config.share.auto.offset.reset",
			ladder:   to("earliest"),
			tradeOff: "a new group reads the whole topic",
		},
		{
			ways: ways{way.CommittedBeforeProcessing}, scope: ofGroup, ladder: to("after_processing"),
			when: func(t *target) bool { return !commitsEarlyByDefault(t) },
			with: func(t *target, v value) overrides {
				if t.group.Delivery == scenario.AtMostOnce {
					return append(overrides{t.set("delivery", "at_least_once")}, storeOffsetsAfterProcessing(t, v)...)
				}
				return append(overrides{t.override("commit", count, v)}, storeOffsetsAfterProcessing(t, v)...)
			},
			action: "commit offsets after processing instead of before in {target}", tradeOff: repeatsUncommitted,
		},
		{
			ways:     ways{way.StoredBeforeProcessing},
			scope:    ofGroup,
			key:      "config.enable.auto.offset.store",
			ladder:   to("false"),
			action:   "set enable.auto.offset.store=false for {target}, and store each offset after processing",
			tradeOff: "the application must call store_offsets (StoreOffset in .NET), and " + repeatsUncommitted,
		},
	}
}
