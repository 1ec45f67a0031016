package kafkaconfig

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// BrokerConfig holds the broker settings that the models use. BrokerSettingRules maps each setting
// to its field.
type BrokerConfig struct {
	ReplicaFetchers          int
	ReplicationTLS           bool // whether security.inter.broker.protocol is SSL or SASL_SSL
	ReplicaFetchWaitMax      time.Duration
	ReplicaFetchMinBytes     unit.Bytes
	ReplicaFetchMaxBytes     unit.Bytes // fetch size limit per partition (replica.fetch.max.bytes)
	ReplicaFetchResponseMax  unit.Bytes
	ReplicaFetchBackoff      time.Duration
	ReplicaLagTimeMax        time.Duration
	ReplicaSocketTimeout     time.Duration
	HWCheckpointInterval     time.Duration
	HeartbeatInterval        time.Duration
	SessionTimeout           time.Duration
	AutoLeaderRebalance      bool
	LeaderImbalanceInterval  time.Duration
	UncleanElectionInterval  time.Duration
	ControlledShutdown       bool
	QuorumElectionTimeout    time.Duration
	QuorumFetchTimeout       time.Duration
	QuorumAppendLinger       time.Duration
	NetworkThreads           int
	IOThreads                int
	RecoveryThreads          int
	OffsetsPartitions        int
	OffsetsReplicationFactor int
	OffsetsCommitTimeout     time.Duration
	GroupInitialRebalance    time.Duration
	GroupMinSessionTimeout   time.Duration
	GroupMaxSessionTimeout   time.Duration
	OffsetsMinInsyncReplicas int // the cluster's min.insync.replicas, which __consumer_offsets inherits
	// the cluster's unclean.leader.election.enable, which __consumer_offsets inherits
	OffsetsUncleanElection bool
	RegistrationTimeout    time.Duration
	// the cluster's log.flush.interval.messages, which __consumer_offsets inherits; Unbounded by default
	OffsetsFlushMessages int64
	// the cluster's log.flush.interval.ms, which __consumer_offsets inherits; Forever by default
	OffsetsFlushTime              time.Duration
	FlushCheckInterval            time.Duration
	TransactionTimeoutMax         time.Duration
	TransactionsReplicated        int // replication factor of __transaction_state
	TransactionsMinISR            int
	TransactionsPartitions        int
	OffsetsRetention              time.Duration
	OffsetsRetentionCheckInterval time.Duration
	TransactionCheckInterval      time.Duration
	SendBuffer                    SocketBuffer
	ReceiveBuffer                 SocketBuffer
	ReplicaReceiveBuffer          SocketBuffer
	// whether replica.selector.class is RackAwareReplicaSelector
	RackAwareSelector      bool
	RetentionCheckInterval time.Duration
	// heartbeat interval of groups that use the KIP-848 consumer protocol
	ConsumerHeartbeat  time.Duration
	ConsumerSession    time.Duration
	ConsumerAssignment time.Duration
	// allowed minimum and maximum of the KIP-848 heartbeat interval, session timeout and assignment interval
	ConsumerProtocolTimingBounds [3][2]time.Duration `json:"-"`
	QuotaWindows                 int
	QuotaWindow                  time.Duration
	// ReplicaDeleteDelay is how long a replica still occupies a broker's disk after it was
	// reassigned to another broker. It is always the cluster's log.segment.delete.delay.ms, and
	// topic settings do not override it (LogManager.deleteLogs).
	ReplicaDeleteDelay time.Duration
	Cleaner            CleanerConfig
	// Share is not hashed, because each share group has the values that apply to it.
	Share BrokerShareConfig `json:"-"`

	Tiered BrokerTieredConfig
}

// BrokerSettingRules returns the name, default and parser of each broker or controller setting that
// the models use. Defaults and ranges are those of Kafka 4.3: ReplicationConfigs, ServerLogConfigs,
// KRaftConfigs, QuorumConfig, GroupCoordinatorConfig, TransactionLogConfig and SocketServerConfigs.
// The minimum is 1 where Kafka has no range, or where Kafka's minimum would make a periodic task
// run continuously.
func BrokerSettingRules(c *BrokerConfig) []SettingRule {
	return slices.Concat([]SettingRule{
		{
			"auto.leader.rebalance.enable",
			"true",
			"whether leadership returns to the preferred replicas automatically",
			BindBool(&c.AutoLeaderRebalance),
		},
		{
			"broker.heartbeat.interval.ms",
			"2000",
			"how often a broker sends a heartbeat to the controller",
			bindMillis(intRangeAtLeast(1), &c.HeartbeatInterval),
		},
		{
			"broker.session.timeout.ms",
			"9000",
			"how long a broker can miss heartbeats before it is fenced",
			bindMillis(intRangeAtLeast(1), &c.SessionTimeout),
		},
		{
			"controlled.shutdown.enable",
			"true",
			"whether a broker transfers its leadership before it shuts down",
			BindBool(&c.ControlledShutdown),
		},
		{
			"controller.quorum.append.linger.ms",
			"25",
			"how long the controller batches metadata changes before it writes them",
			bindMillis(intRangeAtLeast(0), &c.QuorumAppendLinger),
		},
		{
			"controller.quorum.election.timeout.ms",
			"1000",
			"how long a controller waits for votes before it starts a new election",
			bindMillis(intRangeAtLeast(1), &c.QuorumElectionTimeout),
		},
		{
			"controller.quorum.fetch.timeout.ms",
			"2000",
			"how long the active controller can be unresponsive before another one is elected",
			bindMillis(intRangeAtLeast(1), &c.QuorumFetchTimeout),
		},
		{
			"group.consumer.assignment.interval.ms",
			"1000",
			"consumer protocol: minimum time between two assignments; releases before 4.3 do not wait",
			bindMillis(intRangeAtLeast(0), &c.ConsumerAssignment),
		},
		{
			"group.consumer.heartbeat.interval.ms",
			"5000",
			"consumer protocol: how often consumers send a heartbeat and receive their assignment",
			bindMillis(intRangeAtLeast(1), &c.ConsumerHeartbeat),
		},
		{
			"group.consumer.max.assignment.interval.ms",
			"15000",
			"upper limit for group.consumer.assignment.interval.ms",
			bindMillis(intRangeAtLeast(0), &c.ConsumerProtocolTimingBounds[2][1]),
		},
		{
			"group.consumer.max.heartbeat.interval.ms",
			"15000",
			"upper limit for group.consumer.heartbeat.interval.ms",
			bindMillis(intRangeAtLeast(1), &c.ConsumerProtocolTimingBounds[0][1]),
		},
		{
			"group.consumer.max.session.timeout.ms",
			"60000",
			"upper limit for group.consumer.session.timeout.ms",
			bindMillis(intRangeAtLeast(1), &c.ConsumerProtocolTimingBounds[1][1]),
		},
		{
			"group.consumer.min.assignment.interval.ms",
			"0",
			"lower limit for group.consumer.assignment.interval.ms",
			bindMillis(intRangeAtLeast(0), &c.ConsumerProtocolTimingBounds[2][0]),
		},
		{
			"group.consumer.min.heartbeat.interval.ms",
			"5000",
			"lower limit for group.consumer.heartbeat.interval.ms",
			bindMillis(intRangeAtLeast(1), &c.ConsumerProtocolTimingBounds[0][0]),
		},
		{
			"group.consumer.min.session.timeout.ms",
			"45000",
			"lower limit for group.consumer.session.timeout.ms",
			bindMillis(intRangeAtLeast(1), &c.ConsumerProtocolTimingBounds[1][0]),
		},
		{
			"group.consumer.session.timeout.ms",
			"45000",
			"consumer protocol: how long a consumer can miss heartbeats before its partitions are reassigned",
			bindMillis(intRangeAtLeast(1), &c.ConsumerSession),
		},
		{
			"group.initial.rebalance.delay.ms",
			"3000",
			"how long a new group waits for more consumers before its first rebalance",
			bindMillis(intRangeAtLeast(0), &c.GroupInitialRebalance),
		},
		{
			"group.max.session.timeout.ms",
			"1800000",
			"upper limit for a consumer's session.timeout.ms",
			bindMillis(intRangeAtLeast(1), &c.GroupMaxSessionTimeout),
		},
		{
			"group.min.session.timeout.ms",
			"6000",
			"lower limit for a consumer's session.timeout.ms",
			bindMillis(intRangeAtLeast(1), &c.GroupMinSessionTimeout),
		},
		{
			"initial.broker.registration.timeout.ms",
			"60000",
			"how long a starting broker tries to register with the controller",
			bindMillis(intRangeAtLeast(1), &c.RegistrationTimeout),
		},
		{
			"leader.imbalance.check.interval.seconds",
			"300",
			"how often leadership is moved back to the preferred replicas",
			bindDuration(longRangeAtLeast(1), time.Second, &c.LeaderImbalanceInterval),
		},
		{
			"log.flush.scheduler.interval.ms",
			JavaLongMaxText,
			"how often a broker checks whether flush.ms requires a flush",
			bindMillis(longRangeAtLeast(1), &c.FlushCheckInterval),
		},
		{
			"log.retention.check.interval.ms",
			"300000",
			"how often a broker checks for segments to delete",
			bindMillis(longRangeAtLeast(1), &c.RetentionCheckInterval),
		},
		{"num.io.threads", "8", "number of threads that process requests", BindInt(intRangeAtLeast(1), &c.IOThreads)},
		{
			"num.network.threads",
			"3",
			"number of threads that read requests and send responses",
			BindInt(intRangeAtLeast(1), &c.NetworkThreads),
		},
		{
			"num.recovery.threads.per.data.dir",
			"2",
			"number of threads that recover logs after an unclean shutdown",
			BindInt(intRangeAtLeast(1), &c.RecoveryThreads),
		},
		// kafkasim limits num.replica.fetchers to 1,000, because more fetcher threads per source
		// broker are unrealistic. Kafka itself has no limit.
		{
			"num.replica.fetchers",
			"1",
			"number of fetcher threads per source broker",
			BindInt(IntRange{1, 1000}, &c.ReplicaFetchers),
		},
		{
			"offsets.commit.timeout.ms",
			"5000",
			"how long an offset commit waits for its replicas",
			bindMillis(intRangeAtLeast(1), &c.OffsetsCommitTimeout),
		},
		{
			"offsets.retention.check.interval.ms",
			"600000",
			"how often a group coordinator deletes expired offsets",
			bindMillis(longRangeAtLeast(1), &c.OffsetsRetentionCheckInterval),
		},
		{
			"offsets.retention.minutes",
			"10080",
			"how long an empty group keeps its committed offsets; afterwards auto.offset.reset applies",
			bindDuration(intRangeAtLeast(1), time.Minute, &c.OffsetsRetention),
		},
		// kafkasim limits offsets.topic.num.partitions to 100,000, because more partitions would
		// fully occupy a broker. Kafka itself has no limit.
		{
			"offsets.topic.num.partitions",
			"50",
			"number of partitions of __consumer_offsets",
			BindInt(IntRange{1, 100_000}, &c.OffsetsPartitions),
		},
		{
			"offsets.topic.replication.factor",
			"3",
			"replication factor of __consumer_offsets; with fewer brokers, no group can start",
			BindInt(IntRange{1, 32767}, &c.OffsetsReplicationFactor),
		},
		// Kafka does not limit the quota window settings. The simulation needs limits because a
		// broker keeps one counter per window for each client.
		{
			"quota.window.num",
			"11",
			"number of windows over which a client's rate is measured for quotas",
			BindInt(IntRange{1, 10_000}, &c.QuotaWindows),
		},
		{
			"quota.window.size.seconds",
			"1",
			"length of each quota window",
			bindDuration(IntRange{1, 86_400}, time.Second, &c.QuotaWindow),
		},
		{
			"replica.fetch.backoff.ms",
			"1000",
			"how long a follower waits after a failed fetch",
			bindMillis(intRangeAtLeast(0), &c.ReplicaFetchBackoff),
		},
		{
			"replica.fetch.max.bytes",
			"1048576",
			"maximum bytes per partition in a follower's fetch",
			BindInt(intRangeAtLeast(0), &c.ReplicaFetchMaxBytes),
		},
		{
			"replica.fetch.min.bytes",
			"1",
			"minimum bytes that a leader collects before it responds to a follower's fetch",
			BindInt(intRangeAtLeast(0), &c.ReplicaFetchMinBytes),
		},
		{
			"replica.fetch.response.max.bytes",
			"10485760",
			"maximum total bytes in a follower's fetch",
			BindInt(intRangeAtLeast(0), &c.ReplicaFetchResponseMax),
		},
		{
			"replica.fetch.wait.max.ms",
			"500",
			"maximum time that a leader waits for replica.fetch.min.bytes",
			bindMillis(intRangeAtLeast(0), &c.ReplicaFetchWaitMax),
		},
		{
			"replica.high.watermark.checkpoint.interval.ms",
			"5000",
			"how often high watermarks are written to disk",
			bindMillis(longRangeAtLeast(1), &c.HWCheckpointInterval),
		},
		{
			"replica.lag.time.max.ms",
			"30000",
			"how long a follower can be behind before it is removed from the ISR",
			bindMillis(longRangeAtLeast(1), &c.ReplicaLagTimeMax),
		},
		{
			"replica.socket.timeout.ms",
			"30000",
			"how long a follower waits for a response",
			bindMillis(intRangeAtLeast(1), &c.ReplicaSocketTimeout),
		},
		securityProtocolRule("security.inter.broker.protocol", "replica traffic", &c.ReplicationTLS),
		{
			"transaction.abort.timed.out.transaction.cleanup.interval.ms",
			"10000",
			"how often the coordinator checks for timed-out transactions",
			bindMillis(intRangeAtLeast(1), &c.TransactionCheckInterval),
		},
		{
			"transaction.max.timeout.ms",
			"900000",
			"upper limit for a producer's transaction.timeout.ms",
			bindMillis(intRangeAtLeast(1), &c.TransactionTimeoutMax),
		},
		{
			"transaction.state.log.min.isr",
			"2",
			"min.insync.replicas of __transaction_state",
			BindInt(intRangeAtLeast(1), &c.TransactionsMinISR),
		},
		{
			"transaction.state.log.num.partitions",
			"50",
			"number of partitions of __transaction_state",
			BindInt(IntRange{1, 100_000}, &c.TransactionsPartitions),
		},
		{
			"transaction.state.log.replication.factor",
			"3",
			"replication factor of __transaction_state; with fewer brokers, no transactional producer can start",
			BindInt(IntRange{1, 32767}, &c.TransactionsReplicated),
		},
		{
			"unclean.leader.election.interval.ms",
			"300000",
			"how often an unclean election is attempted, if it is enabled",
			bindMillis(longRangeAtLeast(1), &c.UncleanElectionInterval),
		},
	}, brokerNetworkRules(c), brokerShareSettingRules(&c.Share), cleanerSettingRules(&c.Cleaner),
		brokerTieredSettingRules(&c.Tiered))
}

// rejectedBrokerSettings holds the broker settings that affect results but are not modelled.
// Setting one to anything but its default is an error. To model one, move its row to
// BrokerSettingRules.
var rejectedBrokerSettings = []RejectedSetting{
	{
		"client.quota.callback.class",
		"",
		"a plugin assigns the quotas (quotas such as producer_byte_rate in a client's config are supported)",
	},
	{"compression.type", "producer", recompressionEffectMessage},
	{"controller.quorum.election.backoff.max.ms", "1000", quorumEffectMessage},
	{"controller.quorum.request.timeout.ms", "2000", quorumEffectMessage},
	{"controller.quorum.retry.backoff.ms", "20", quorumEffectMessage},
	{"controller.socket.timeout.ms", "30000", "it changes how long brokers wait for an unresponsive controller"},
	{"fetch.max.bytes", "57671680", "it limits the size of fetch responses to consumers"},
	{
		"group.consumer.assignors",
		"uniform,range",
		"it changes the default server-side assignor (group.remote.assignor is supported)",
	},
	{"group.consumer.max.size", "2147483647", "it limits the number of consumers in a group"},
	{"group.max.size", "2147483647", "it limits the number of consumers in a group"},
	{"metadata.max.idle.interval.ms", "500", quorumEffectMessage},
	{
		"queued.max.requests",
		"500",
		"it changes how many requests an overloaded broker queues before it stops reading",
	},
	{"socket.connection.setup.timeout.max.ms", "30000", reconnectEffectMessage},
	{"socket.connection.setup.timeout.ms", "10000", reconnectEffectMessage},
}

const (
	reconnectEffectMessage = "it changes how long brokers take to reconnect to each other after a fault"
	quorumEffectMessage    = "it changes how long a controller failover takes"
)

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
	c.OffsetsMinInsyncReplicas = topics.MinInsyncReplicas
	c.OffsetsUncleanElection = topics.UncleanElection
	c.OffsetsFlushMessages = topics.FlushMessages
	c.OffsetsFlushTime = topics.FlushTime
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
		problems = append(problems,
			ConflictProblem(settings, []string{"broker.session.timeout.ms", "broker.heartbeat.interval.ms"},
				"broker.session.timeout.ms (%g s) is shorter than the heartbeat interval (%g s), "+
					"so brokers would be fenced constantly; set it to several heartbeat intervals",
				c.SessionTimeout.Seconds(), c.HeartbeatInterval.Seconds()))
	}
	if c.ReplicaFetchWaitMax > c.ReplicaSocketTimeout {
		problems = append(problems,
			ConflictProblem(settings, []string{"replica.socket.timeout.ms", "replica.fetch.wait.max.ms"},
				"replica.socket.timeout.ms (%v) must be at least replica.fetch.wait.max.ms (%v)",
				c.ReplicaSocketTimeout, c.ReplicaFetchWaitMax))
	}
	if c.ReplicaFetchWaitMax > c.ReplicaLagTimeMax {
		problems = append(problems,
			ConflictProblem(settings, []string{"replica.lag.time.max.ms", "replica.fetch.wait.max.ms"},
				"replica.lag.time.max.ms (%v) must be at least replica.fetch.wait.max.ms (%v)",
				c.ReplicaLagTimeMax, c.ReplicaFetchWaitMax))
	}
	if c.GroupMinSessionTimeout > c.GroupMaxSessionTimeout {
		problems = append(problems,
			ConflictProblem(settings, []string{"group.max.session.timeout.ms", "group.min.session.timeout.ms"},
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
		least := c.ConsumerProtocolTimingBounds[i][0]
		most := c.ConsumerProtocolTimingBounds[i][1]
		if value >= least && value <= most {
			continue
		}
		suffix := []string{"heartbeat.interval.ms", "session.timeout.ms", "assignment.interval.ms"}[i]
		problems = append(problems,
			ConflictProblem(settings,
				[]string{"group.consumer." + suffix, "group.consumer.min." + suffix, "group.consumer.max." + suffix},
				"group.consumer.%s (%v) must be between group.consumer.min.%s (%v) and group.consumer.max.%s (%v), "+
					"or the broker fails to start", suffix, value, suffix, least, suffix, most))
	}
	if c.ConsumerHeartbeat >= c.ConsumerSession {
		problems = append(problems,
			ConflictProblem(settings,
				[]string{"group.consumer.heartbeat.interval.ms", "group.consumer.session.timeout.ms"},
				"group.consumer.heartbeat.interval.ms (%v) must be less than group.consumer.session.timeout.ms (%v)",
				c.ConsumerHeartbeat, c.ConsumerSession))
	}
	return problems
}
