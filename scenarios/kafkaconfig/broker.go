package kafkaconfig

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// BrokerConfig holds the broker settings that the models use. BrokerSettingRules maps each setting
// to its field. New fields are tagged omitempty and are left out of the scenario hash at their
// default value, so that existing hashes do not change.
type BrokerConfig struct {
	ReplicaFetchers              int
	ReplicaFetchWaitMax          time.Duration
	ReplicaFetchMinBytes         unit.Bytes
	ReplicaFetchMaxBytes         unit.Bytes // fetch size limit per partition (replica.fetch.max.bytes)
	ReplicaFetchResponseMax      unit.Bytes
	ReplicaFetchBackoff          time.Duration
	ReplicaLagTimeMax            time.Duration
	ReplicaSocketTimeout         time.Duration
	HWCheckpointInterval         time.Duration
	HeartbeatInterval            time.Duration
	SessionTimeout               time.Duration
	AutoLeaderRebalance          bool
	LeaderImbalanceInterval      time.Duration
	UncleanElectionInterval      time.Duration
	ControlledShutdown           bool
	QuorumElectionTimeout        time.Duration
	QuorumFetchTimeout           time.Duration
	QuorumAppendLinger           time.Duration
	NetworkThreads               int
	IOThreads                    int
	RecoveryThreads              int
	OffsetsPartitions            int
	OffsetsReplicationFactor     int
	OffsetsCommitTimeout         time.Duration
	GroupInitialRebalance        time.Duration
	GroupMinSessionTimeout       time.Duration
	GroupMaxSessionTimeout       time.Duration
	OffsetsMinInsyncReplicas     int           // the cluster's min.insync.replicas, which __consumer_offsets inherits
	OffsetsUncleanElection       bool          // the cluster's unclean.leader.election.enable, which __consumer_offsets inherits
	RegistrationTimeout          time.Duration `json:",omitempty"`
	OffsetsFlushMessages         int64         `json:",omitempty"` // the cluster's log.flush.interval.messages, which __consumer_offsets inherits; Unbounded by default
	OffsetsFlushTime             time.Duration `json:",omitempty"` // the cluster's log.flush.interval.ms, which __consumer_offsets inherits; Forever by default
	FlushCheckInterval           time.Duration `json:",omitempty"`
	TransactionTimeoutMax        time.Duration `json:",omitempty"`
	TransactionsReplicated       int           `json:",omitempty"` // replication factor of __transaction_state
	TransactionsMinISR           int           `json:",omitempty"`
	TransactionsPartitions       int           `json:",omitempty"`
	OffsetsRetention             time.Duration `json:"-"` // offsets.retention.minutes; used only for a warning, not simulated
	TransactionCheckInterval     time.Duration `json:",omitempty"`
	RetentionCheckInterval       time.Duration
	ConsumerHeartbeat            time.Duration       `json:",omitempty"` // heartbeat interval of groups that use the KIP-848 consumer protocol
	ConsumerSession              time.Duration       `json:",omitempty"`
	ConsumerAssignment           time.Duration       `json:",omitempty"`
	ConsumerProtocolTimingBounds [3][2]time.Duration `json:"-"` // allowed minimum and maximum of the KIP-848 heartbeat interval, session timeout and assignment interval
	QuotaWindows                 int                 `json:",omitempty"`
	QuotaWindow                  time.Duration       `json:",omitempty"`
	// ReplicaDeleteDelay is how long a replica still occupies a broker's disk after it was
	// reassigned to another broker. It is always the cluster's log.segment.delete.delay.ms, and
	// topic settings do not override it (LogManager.deleteLogs).
	ReplicaDeleteDelay time.Duration `json:",omitempty"`
}

// BrokerSettingRules returns the name, default and parser of each broker or controller setting that
// the models use. Defaults and ranges are those of Kafka 4.3: ReplicationConfigs, ServerLogConfigs,
// KRaftConfigs, QuorumConfig, GroupCoordinatorConfig, TransactionLogConfig and SocketServerConfigs.
// The minimum is 1 where Kafka has no range, or where Kafka's minimum would make a periodic task
// run continuously.
func BrokerSettingRules(c *BrokerConfig) []SettingRule {
	return []SettingRule{
		{"auto.leader.rebalance.enable", "true", "preferred leaders get their partitions back", BindBool(&c.AutoLeaderRebalance)},
		{"broker.heartbeat.interval.ms", "2000", "how often a broker tells the controller that it lives", bindMillis(intRangeAtLeast(1), &c.HeartbeatInterval)},
		{"broker.session.timeout.ms", "9000", "for how long it may send no heartbeat before it is fenced", bindMillis(intRangeAtLeast(1), &c.SessionTimeout)},
		{"controlled.shutdown.enable", "true", "a broker that is asked to stop hands its leaders over first", BindBool(&c.ControlledShutdown)},
		{"controller.quorum.append.linger.ms", "25", "how long the controller collects changes before it writes them", bindMillis(intRangeAtLeast(0), &c.QuorumAppendLinger)},
		{"controller.quorum.election.timeout.ms", "1000", "how long a controller waits for votes before it tries again", bindMillis(intRangeAtLeast(1), &c.QuorumElectionTimeout)},
		{"controller.quorum.fetch.timeout.ms", "2000", "for how long the active controller may not respond before another one is elected", bindMillis(intRangeAtLeast(1), &c.QuorumFetchTimeout)},
		{"group.consumer.assignment.interval.ms", "1000", "in the consumer protocol: how soon partitions are assigned again after the last time; releases before 4.3 do not wait", bindMillis(intRangeAtLeast(0), &c.ConsumerAssignment)},
		{"group.consumer.heartbeat.interval.ms", "5000", "how often its members tell that they live, and hear of their partitions", bindMillis(intRangeAtLeast(1), &c.ConsumerHeartbeat)},
		{"group.consumer.max.assignment.interval.ms", "15000", "the longest group.consumer.assignment.interval.ms", bindMillis(intRangeAtLeast(0), &c.ConsumerProtocolTimingBounds[2][1])},
		{"group.consumer.max.heartbeat.interval.ms", "15000", "the longest group.consumer.heartbeat.interval.ms", bindMillis(intRangeAtLeast(1), &c.ConsumerProtocolTimingBounds[0][1])},
		{"group.consumer.max.session.timeout.ms", "60000", "the longest group.consumer.session.timeout.ms", bindMillis(intRangeAtLeast(1), &c.ConsumerProtocolTimingBounds[1][1])},
		{"group.consumer.min.assignment.interval.ms", "0", "the shortest group.consumer.assignment.interval.ms", bindMillis(intRangeAtLeast(0), &c.ConsumerProtocolTimingBounds[2][0])},
		{"group.consumer.min.heartbeat.interval.ms", "5000", "the shortest group.consumer.heartbeat.interval.ms", bindMillis(intRangeAtLeast(1), &c.ConsumerProtocolTimingBounds[0][0])},
		{"group.consumer.min.session.timeout.ms", "45000", "the shortest group.consumer.session.timeout.ms", bindMillis(intRangeAtLeast(1), &c.ConsumerProtocolTimingBounds[1][0])},
		{"group.consumer.session.timeout.ms", "45000", "for how long such a member may send no heartbeat before its partitions go to others", bindMillis(intRangeAtLeast(1), &c.ConsumerSession)},
		{"group.initial.rebalance.delay.ms", "3000", "how long a new group waits for more members", bindMillis(intRangeAtLeast(0), &c.GroupInitialRebalance)},
		{"group.max.session.timeout.ms", "1800000", "the longest session.timeout.ms that a member may ask for", bindMillis(intRangeAtLeast(1), &c.GroupMaxSessionTimeout)},
		{"group.min.session.timeout.ms", "6000", "the shortest", bindMillis(intRangeAtLeast(1), &c.GroupMinSessionTimeout)},
		{"initial.broker.registration.timeout.ms", "60000", "for how long a broker that starts tries to register", bindMillis(intRangeAtLeast(1), &c.RegistrationTimeout)},
		{"leader.imbalance.check.interval.seconds", "300", "how often leaders are brought back to preferred replicas", bindDuration(longRangeAtLeast(1), time.Second, &c.LeaderImbalanceInterval)},
		{"log.flush.scheduler.interval.ms", JavaLongMaxText, "how often a broker looks for logs that flush.ms wants synced", bindMillis(longRangeAtLeast(1), &c.FlushCheckInterval)},
		{"log.retention.check.interval.ms", "300000", "how often it looks for segments to delete", bindMillis(longRangeAtLeast(1), &c.RetentionCheckInterval)},
		{"num.io.threads", "8", "threads that process requests", BindInt(intRangeAtLeast(1), &c.IOThreads)},
		{"num.network.threads", "3", "threads that read requests and write answers", BindInt(intRangeAtLeast(1), &c.NetworkThreads)},
		{"num.recovery.threads.per.data.dir", "2", "threads that check logs after an unclean stop", BindInt(intRangeAtLeast(1), &c.RecoveryThreads)},
		// kafkasim limits num.replica.fetchers to 1,000, because more fetcher threads per source
		// broker are unrealistic. Kafka itself has no limit.
		{"num.replica.fetchers", "1", "threads that replicate from each other broker", BindInt(IntRange{1, 1000}, &c.ReplicaFetchers)},
		{"offsets.commit.timeout.ms", "5000", "how long a commit of offsets may wait for its replicas", bindMillis(intRangeAtLeast(1), &c.OffsetsCommitTimeout)},
		{"offsets.retention.minutes", "10080", "for how long a group without members keeps its committed offsets", bindDuration(intRangeAtLeast(1), time.Minute, &c.OffsetsRetention)},
		// kafkasim limits offsets.topic.num.partitions to 100,000, because more partitions would
		// fully occupy a broker. Kafka itself has no limit.
		{"offsets.topic.num.partitions", "50", "partitions of __consumer_offsets", BindInt(IntRange{1, 100_000}, &c.OffsetsPartitions)},
		{"offsets.topic.replication.factor", "3", "its replicas; with fewer brokers no group starts", BindInt(IntRange{1, 32767}, &c.OffsetsReplicationFactor)},
		// Kafka does not limit the quota window settings. The simulation needs limits because a
		// broker keeps one counter per window for each client.
		{"quota.window.num", "11", "over how many windows a broker takes the rate of a client with a quota", BindInt(IntRange{1, 10_000}, &c.QuotaWindows)},
		{"quota.window.size.seconds", "1", "how long each is", bindDuration(IntRange{1, 86_400}, time.Second, &c.QuotaWindow)},
		{"replica.fetch.backoff.ms", "1000", "how long a follower waits after a failed fetch", bindMillis(intRangeAtLeast(0), &c.ReplicaFetchBackoff)},
		{"replica.fetch.max.bytes", "1048576", "how much it takes of a partition at once", BindInt(intRangeAtLeast(0), &c.ReplicaFetchMaxBytes)},
		{"replica.fetch.min.bytes", "1", "how much there must be before a leader answers it", BindInt(intRangeAtLeast(0), &c.ReplicaFetchMinBytes)},
		{"replica.fetch.response.max.bytes", "10485760", "how much it takes of all partitions at once", BindInt(intRangeAtLeast(0), &c.ReplicaFetchResponseMax)},
		{"replica.fetch.wait.max.ms", "500", "how long a leader lets it wait for that", bindMillis(intRangeAtLeast(0), &c.ReplicaFetchWaitMax)},
		{"replica.high.watermark.checkpoint.interval.ms", "5000", "how often high watermarks are saved", bindMillis(longRangeAtLeast(1), &c.HWCheckpointInterval)},
		{"replica.lag.time.max.ms", "30000", "for how long a follower may not have caught up before it leaves the ISR", bindMillis(longRangeAtLeast(1), &c.ReplicaLagTimeMax)},
		{"replica.socket.timeout.ms", "30000", "how long a follower waits for an answer", bindMillis(intRangeAtLeast(1), &c.ReplicaSocketTimeout)},
		{"transaction.abort.timed.out.transaction.cleanup.interval.ms", "10000", "how often transactions that have timed out are looked for", bindMillis(intRangeAtLeast(1), &c.TransactionCheckInterval)},
		{"transaction.max.timeout.ms", "900000", "the longest transaction.timeout.ms that a producer may ask for", bindMillis(intRangeAtLeast(1), &c.TransactionTimeoutMax)},
		{"transaction.state.log.min.isr", "2", "replicas of __transaction_state that must be in sync before a transaction goes on", BindInt(intRangeAtLeast(1), &c.TransactionsMinISR)},
		{"transaction.state.log.num.partitions", "50", "its partitions", BindInt(IntRange{1, 100_000}, &c.TransactionsPartitions)},
		{"transaction.state.log.replication.factor", "3", "replicas of __transaction_state; with fewer brokers no transactional producer starts", BindInt(IntRange{1, 32767}, &c.TransactionsReplicated)},
		{"unclean.leader.election.interval.ms", "300000", "how often an unclean election is tried where it is allowed", bindMillis(longRangeAtLeast(1), &c.UncleanElectionInterval)},
	}
}

// rejectedBrokerSettings returns the broker settings that affect results but are not modelled.
// Setting one to anything but its default is an error. To model one, move its row to
// BrokerSettingRules.
func rejectedBrokerSettings() []RejectedSetting {
	const (
		connecting = "brokers take longer, or less long, to connect to each other after a fault"
		quorum     = "another controller takes over sooner or later than the model says"
	)
	return []RejectedSetting{
		{"client.quota.callback.class", "", "it gives clients quotas by rules of its own (producer_byte_rate and the like in a client's config are taken)"},
		{"compression.type", "producer", recompressionEffectMessage},
		{"controller.quorum.election.backoff.max.ms", "1000", quorum},
		{"controller.quorum.request.timeout.ms", "2000", quorum},
		{"controller.quorum.retry.backoff.ms", "20", quorum},
		{"controller.socket.timeout.ms", "30000", "brokers wait longer, or less long, for a controller that is silent"},
		{"fetch.max.bytes", "57671680", "brokers answer consumers with no more than that"},
		{"group.consumer.assignors", "uniform,range", "brokers divide partitions in another way where members ask for none (group.remote.assignor is taken)"},
		{"group.consumer.max.size", "2147483647", "a group takes in no more members than that"},
		{"group.max.size", "2147483647", "a group takes in no more members than that"},
		{"log.cleanup.policy", "delete", "topics are compacted unless they say otherwise (a topic's cleanup.policy is taken)"},
		{"metadata.max.idle.interval.ms", "500", quorum},
		{"queued.max.requests", "500", "an overloaded broker takes in more requests, or fewer, before it stops reading"},
		{"replica.selector.class", "", "consumers read from followers in their own rack"},
		{"socket.connection.setup.timeout.max.ms", "30000", connecting},
		{"socket.connection.setup.timeout.ms", "10000", connecting},
	}
}

// DefaultBrokerConfig returns the config of a broker that has only Kafka's defaults.
func DefaultBrokerConfig() BrokerConfig {
	config := defaultConfig(BrokerSettingRules)
	config.inheritTopicDefaults(DefaultTopicConfig())
	return config
}

// inheritTopicDefaults applies the cluster's topic defaults to __consumer_offsets. That topic
// inherits all of them except the segment size, compression and cleanup policy, which
// GroupCoordinatorConfig overrides. The method also sets ReplicaDeleteDelay from the default file
// deletion delay.
func (c *BrokerConfig) inheritTopicDefaults(topics TopicConfig) {
	c.OffsetsMinInsyncReplicas, c.OffsetsUncleanElection = topics.MinInsyncReplicas, topics.UncleanElection
	c.OffsetsFlushMessages, c.OffsetsFlushTime = topics.FlushMessages, topics.FlushTime
	c.ReplicaDeleteDelay = topics.FileDeleteDelay
}

// DecodeBrokerConfig decodes a cluster's broker and controller settings. It also validates the
// cluster's topic defaults, which ClusterTopicDefaults decodes.
func DecodeBrokerConfig(settings []Setting) (BrokerConfig, []diag.Problem) {
	config := DefaultBrokerConfig()
	rules := append(BrokerSettingRules(&config), topicDefaultRules(settings, &TopicConfig{})...)
	problems := applySettings(BrokerScope, settings, rules)
	config.inheritTopicDefaults(ClusterTopicDefaults(settings))
	if len(problems) == 0 {
		problems = brokerSettingConflicts(config, settings)
	}
	return config, problems
}

// brokerSettingConflicts checks the constraints between broker settings that KafkaConfig.validateValues
// and GroupCoordinatorConfig enforce. It also requires a session timeout of at least the heartbeat
// interval, which Kafka does not check.
func brokerSettingConflicts(c BrokerConfig, settings []Setting) []diag.Problem {
	var problems []diag.Problem
	if c.SessionTimeout < c.HeartbeatInterval {
		problems = append(problems, conflictProblem(settings, []string{"broker.session.timeout.ms", "broker.heartbeat.interval.ms"},
			"broker.session.timeout.ms (%g s) is shorter than the heartbeat interval (%g s): brokers are fenced all the time; let a session be several heartbeats long",
			c.SessionTimeout.Seconds(), c.HeartbeatInterval.Seconds()))
	}
	if c.ReplicaFetchWaitMax > c.ReplicaSocketTimeout {
		problems = append(problems, conflictProblem(settings, []string{"replica.socket.timeout.ms", "replica.fetch.wait.max.ms"},
			"replica.socket.timeout.ms (%v) must be at least replica.fetch.wait.max.ms (%v)",
			c.ReplicaSocketTimeout, c.ReplicaFetchWaitMax))
	}
	if c.ReplicaFetchWaitMax > c.ReplicaLagTimeMax {
		problems = append(problems, conflictProblem(settings, []string{"replica.lag.time.max.ms", "replica.fetch.wait.max.ms"},
			"replica.lag.time.max.ms (%v) must be at least replica.fetch.wait.max.ms (%v)",
			c.ReplicaLagTimeMax, c.ReplicaFetchWaitMax))
	}
	if c.GroupMinSessionTimeout > c.GroupMaxSessionTimeout {
		problems = append(problems, conflictProblem(settings, []string{"group.max.session.timeout.ms", "group.min.session.timeout.ms"},
			"group.max.session.timeout.ms (%v) must be at least group.min.session.timeout.ms (%v)",
			c.GroupMaxSessionTimeout, c.GroupMinSessionTimeout))
	}
	return append(problems, consumerProtocolConflicts(&c, settings)...)
}

// consumerProtocolConflicts checks the constraints that GroupCoordinatorConfig places on the
// settings of the KIP-848 consumer protocol.
func consumerProtocolConflicts(c *BrokerConfig, settings []Setting) []diag.Problem {
	var problems []diag.Problem
	for i, value := range []time.Duration{c.ConsumerHeartbeat, c.ConsumerSession, c.ConsumerAssignment} {
		least, most := c.ConsumerProtocolTimingBounds[i][0], c.ConsumerProtocolTimingBounds[i][1]
		if value >= least && value <= most {
			continue
		}
		suffix := []string{"heartbeat.interval.ms", "session.timeout.ms", "assignment.interval.ms"}[i]
		problems = append(problems, conflictProblem(settings, []string{"group.consumer." + suffix, "group.consumer.min." + suffix, "group.consumer.max." + suffix},
			"group.consumer.%s (%v) is outside group.consumer.min.%s (%v) … group.consumer.max.%s (%v), and no broker starts with that", suffix, value, suffix, least, suffix, most))
	}
	if c.ConsumerHeartbeat >= c.ConsumerSession {
		problems = append(problems, conflictProblem(settings, []string{"group.consumer.heartbeat.interval.ms", "group.consumer.session.timeout.ms"},
			"group.consumer.heartbeat.interval.ms (%v) must be less than group.consumer.session.timeout.ms (%v)", c.ConsumerHeartbeat, c.ConsumerSession))
	}
	return problems
}
