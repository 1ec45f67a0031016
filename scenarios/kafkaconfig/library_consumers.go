package kafkaconfig

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// LibraryConsumerConfig holds the consumer settings of the tabled libraries that the Java client lacks.
type LibraryConsumerConfig struct {
	RebalanceTimeout time.Duration `json:",omitempty"` // the library's own setting; 0 if it derives the timeout from another one
}

// withoutPollInterval sets the fields of a library that has no max.poll.interval.ms.
func (c *ConsumerConfig) withoutPollInterval() {
	c.MaxPollInterval, c.RebalanceTimeout, c.ReceiveBuffer = quantity.Forever, c.Library.RebalanceTimeout, AutotunedBuffer
}

const rebalanceTimeoutDescription = "how long the coordinator waits for the member to rejoin in a rebalance"

// saramaConsumer follows NewConfig in config.go of Sarama 1.62.0.
func saramaConsumer() *libraryTable[ConsumerConfig] {
	return &libraryTable[ConsumerConfig]{
		common: []commonSetting{
			{"Consumer.Fetch.Default", "max.partition.fetch.bytes", "1048576", sameSyntax()},
			{"Consumer.Fetch.MaxBytes", "fetch.max.bytes", "52428800", sameSyntax()},
			{"Consumer.Fetch.Min", "fetch.min.bytes", "1", sameSyntax()},
			{"Consumer.Group.Heartbeat.Interval", "heartbeat.interval.ms", "3s", goDuration()},
			{"Consumer.Group.InstanceId", "group.instance.id", "", sameSyntax()},
			{"Consumer.Group.Rebalance.GroupStrategies", "partition.assignment.strategy", "", sameSyntax()},
			{"Consumer.Group.Session.Timeout", "session.timeout.ms", "10s", goDuration()},
			{"Consumer.IsolationLevel", "isolation.level", "ReadUncommitted", isolationLevelNames()},
			{"Consumer.MaxWaitTime", "fetch.max.wait.ms", "500ms", goDuration()},
			{"Consumer.Offsets.AutoCommit.Enable", "enable.auto.commit", "true", sameSyntax()},
			{"Consumer.Offsets.AutoCommit.Interval", "auto.commit.interval.ms", "1s", goDuration()},
			{"Consumer.Offsets.Initial", "auto.offset.reset", "OffsetNewest", namedValues("OffsetNewest", "latest", "OffsetOldest", "earliest")},
			{"Consumer.Retry.Backoff", "retry.backoff.ms", "2s", goDuration()},
			{"Metadata.RefreshFrequency", "metadata.max.age.ms", "10m", goDuration()},
			{"Net.DialTimeout", "socket.connection.setup.timeout.ms", "30s", goDuration()},
			{"Net.ReadTimeout", "request.timeout.ms", "30s", goDuration()},
			{"RackID", "client.rack", "", sameSyntax()},
		},
		own: func(c *ConsumerConfig) []SettingRule {
			return []SettingRule{{"Consumer.Group.Rebalance.Timeout", "1m", rebalanceTimeoutDescription, bindGoDuration(&c.Library.RebalanceTimeout)}}
		},
		derive: func(c *ConsumerConfig, _ []Setting) { c.withoutPollInterval() },
	}
}

func isolationLevelNames() valueSyntax {
	return namedValues("ReadUncommitted", "read_uncommitted", "ReadCommitted", "read_committed")
}

// kafkaGoConsumer follows ReaderConfig and NewReader in reader.go of kafka-go 0.4.51.
func kafkaGoConsumer() *libraryTable[ConsumerConfig] {
	return &libraryTable[ConsumerConfig]{
		common: []commonSetting{
			{"CommitInterval", "auto.commit.interval.ms", "0s", goDuration()},
			{"GroupBalancers", "partition.assignment.strategy", "", namedValues("RangeGroupBalancer", "range", "RoundRobinGroupBalancer", "roundrobin")},
			{"HeartbeatInterval", "heartbeat.interval.ms", "3s", goDuration()},
			{"IsolationLevel", "isolation.level", "ReadUncommitted", isolationLevelNames()},
			{"MaxBytes", "max.partition.fetch.bytes", "1000000", sameSyntax()},
			{"MaxWait", "fetch.max.wait.ms", "10s", goDuration()},
			{"MinBytes", "fetch.min.bytes", "1", sameSyntax()},
			{"ReadBackoffMax", "retry.backoff.max.ms", "1s", goDuration()},
			{"ReadBackoffMin", "retry.backoff.ms", "100ms", goDuration()},
			{"SessionTimeout", "session.timeout.ms", "30s", goDuration()},
			{"StartOffset", "auto.offset.reset", "FirstOffset", namedValues("FirstOffset", "earliest", "LastOffset", "latest")},
		},
		own: func(c *ConsumerConfig) []SettingRule {
			return []SettingRule{{"RebalanceTimeout", "30s", rebalanceTimeoutDescription, bindGoDuration(&c.Library.RebalanceTimeout)}}
		},
		derive: func(c *ConsumerConfig, _ []Setting) { c.withoutPollInterval() },
	}
}

// kafkaJSConsumer follows src/index.js and src/consumer/index.js of KafkaJS 2.2.4.
func kafkaJSConsumer() *libraryTable[ConsumerConfig] {
	return &libraryTable[ConsumerConfig]{
		common: []commonSetting{
			{"autoCommit", "enable.auto.commit", "true", sameSyntax()},
			{"connectionTimeout", "socket.connection.setup.timeout.ms", "1000", sameSyntax()},
			{"fromBeginning", "auto.offset.reset", "false", namedValues("true", "earliest", "false", "latest")},
			{"heartbeatInterval", "heartbeat.interval.ms", "3000", sameSyntax()},
			{"maxBytes", "fetch.max.bytes", "10485760", sameSyntax()},
			{"maxBytesPerPartition", "max.partition.fetch.bytes", "1048576", sameSyntax()},
			{"maxWaitTimeInMs", "fetch.max.wait.ms", "5000", sameSyntax()},
			{"metadataMaxAge", "metadata.max.age.ms", "300000", sameSyntax()},
			{"minBytes", "fetch.min.bytes", "1", sameSyntax()},
			{"rackId", "client.rack", "", sameSyntax()},
			{"readUncommitted", "isolation.level", "false", namedValues("true", "read_uncommitted", "false", "read_committed")},
			{"requestTimeout", "request.timeout.ms", "30000", sameSyntax()},
			{"retry.initialRetryTime", "retry.backoff.ms", "300", sameSyntax()},
			{"retry.maxRetryTime", "retry.backoff.max.ms", "30000", sameSyntax()},
			{"sessionTimeout", "session.timeout.ms", "30000", sameSyntax()},
		},
		own: func(c *ConsumerConfig) []SettingRule {
			return []SettingRule{{"rebalanceTimeout", "60000", rebalanceTimeoutDescription, bindMillis(intRangeAtLeast(1), &c.Library.RebalanceTimeout)}}
		},
		derive: func(c *ConsumerConfig, _ []Setting) { c.withoutPollInterval() },
	}
}

// pythonConsumerSettings returns the settings that kafka-python and aiokafka share.
func pythonConsumerSettings() []commonSetting {
	return []commonSetting{
		{"auto_commit_interval_ms", "auto.commit.interval.ms", "5000", sameSyntax()},
		{"auto_offset_reset", "auto.offset.reset", "latest", sameSyntax()},
		{"client_rack", "client.rack", "", sameSyntax()},
		{"enable_auto_commit", "enable.auto.commit", "true", sameSyntax()},
		{"fetch_max_bytes", "fetch.max.bytes", "52428800", sameSyntax()},
		{"fetch_max_wait_ms", "fetch.max.wait.ms", "500", sameSyntax()},
		{"fetch_min_bytes", "fetch.min.bytes", "1", sameSyntax()},
		{"group_instance_id", "group.instance.id", "", sameSyntax()},
		{"heartbeat_interval_ms", "heartbeat.interval.ms", "3000", sameSyntax()},
		{"isolation_level", "isolation.level", "read_uncommitted", sameSyntax()},
		{"max_partition_fetch_bytes", "max.partition.fetch.bytes", "1048576", sameSyntax()},
		{"max_poll_interval_ms", "max.poll.interval.ms", "300000", sameSyntax()},
		{"metadata_max_age_ms", "metadata.max.age.ms", "300000", sameSyntax()},
		{"partition_assignment_strategy", "partition.assignment.strategy", "", namedValues(
			"RangePartitionAssignor", "range", "RoundRobinPartitionAssignor", "roundrobin", "StickyPartitionAssignor", "sticky")},
		{"retry_backoff_ms", "retry.backoff.ms", "100", sameSyntax()},
		{"security_protocol", "security.protocol", "PLAINTEXT", sameSyntax()},
	}
}

// kafkaPythonConsumer follows DEFAULT_CONFIG in kafka/consumer/group.py of kafka-python 3.0.13.
func kafkaPythonConsumer() *libraryTable[ConsumerConfig] {
	return &libraryTable[ConsumerConfig]{
		common: slices.Concat(pythonConsumerSettings(), []commonSetting{
			{"max_poll_records", "max.poll.records", "500", sameSyntax()},
			{"reconnect_backoff_max_ms", "reconnect.backoff.max.ms", "30000", sameSyntax()},
			{"reconnect_backoff_ms", "reconnect.backoff.ms", "50", sameSyntax()},
			{"request_timeout_ms", "request.timeout.ms", "30000", sameSyntax()},
			{"session_timeout_ms", "session.timeout.ms", "45000", sameSyntax()},
		}),
		derive: func(c *ConsumerConfig, _ []Setting) {
			c.RetryBackoffMax, c.ReceiveBuffer = c.RetryBackoff, AutotunedBuffer
		},
		earlier: []earlierDefaults{
			{LibraryVersion{2, 1}, "reconnect.backoff.max.ms=1000"},
			{LibraryVersion{3}, "session.timeout.ms=10000 request.timeout.ms=305000"},
		},
	}
}

// aiokafkaConsumer follows AIOKafkaConsumer in aiokafka/consumer/consumer.py of aiokafka 0.15.0.
func aiokafkaConsumer() *libraryTable[ConsumerConfig] {
	return &libraryTable[ConsumerConfig]{
		common: slices.Concat(pythonConsumerSettings(), []commonSetting{
			{"max_poll_records", "max.poll.records", "2147483647", sameSyntax()},
			{"request_timeout_ms", "request.timeout.ms", "40000", sameSyntax()},
			{"session_timeout_ms", "session.timeout.ms", "10000", sameSyntax()},
		}),
		own: func(c *ConsumerConfig) []SettingRule {
			return []SettingRule{
				{"rebalance_timeout_ms", "", rebalanceTimeoutDescription + "; session_timeout_ms unless it is set", bindMillis(intRangeAtLeast(1), &c.Library.RebalanceTimeout)},
			}
		},
		derive: func(c *ConsumerConfig, settings []Setting) {
			setUnlessExplicit(settings, "rebalance_timeout_ms", &c.Library.RebalanceTimeout, c.SessionTimeout)
			c.RebalanceTimeout, c.RetryBackoffMax, c.ReceiveBuffer = c.Library.RebalanceTimeout, c.RetryBackoff, AutotunedBuffer
		},
	}
}
