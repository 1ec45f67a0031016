package kafkaconfig

import (
	"math"
	"strconv"
	"strings"
	"time"
)

// The settings that enable tiered storage (KIP-405) for a cluster and for a topic.
const (
	TieredClusterSetting = "remote.log.storage.system.enable"
	TieredTopicSetting   = "remote.storage.enable"
)

const tieredPluginExplanation = "It configures the plugins and caches of tiered storage, " +
	"whose speed is given by the cluster's object_store"

// TopicTieredConfig holds a topic's settings for tiered storage.
type TopicTieredConfig struct {
	Enabled      bool
	CopyDisabled bool
	// The local limits are negative if they equal the total ones. See TopicConfig.LocalRetention.
	LocalRetentionTime  time.Duration
	LocalRetentionBytes int64
}

// BrokerTieredConfig holds a broker's settings for tiered storage.
type BrokerTieredConfig struct {
	Enabled                   bool
	TaskInterval              time.Duration
	CopierThreads             int
	CopyBytesPerSecond        int64
	ReaderThreads             int
	MaxPendingReads           int
	FetchBytesPerSecond       int64
	FetchMaxWait              time.Duration
	FetchFromLastTieredOffset bool
}

// IsTiered reports whether leaders upload the topic's segments to the object store.
func (c *TopicConfig) IsTiered() bool { return c.Tiered.Enabled && !c.Tiered.CopyDisabled }

// LocalRetention returns the limits on the age and size of the log on a broker's disk. They equal the
// total retention unless a tiered topic sets its own (LogConfig.localRetentionMs, localRetentionBytes).
func (c *TopicConfig) LocalRetention() (age time.Duration, bytes int64) {
	age = c.RetentionTime
	bytes = c.RetentionBytes
	if c.IsTiered() && c.Tiered.LocalRetentionTime >= 0 {
		age = c.Tiered.LocalRetentionTime
	}
	if c.IsTiered() && c.Tiered.LocalRetentionBytes >= 0 {
		bytes = c.Tiered.LocalRetentionBytes
	}
	return age, bytes
}

// IsTieredSetting reports whether a broker or topic setting applies only to tiered storage.
func IsTieredSetting(name string) bool {
	return strings.HasPrefix(name, "remote.") || strings.Contains(name, "local.retention.") ||
		strings.Contains(name, ".tiered.")
}

func topicTieredSettingRules(c *TopicTieredConfig) []SettingRule {
	return []SettingRule{
		{
			"local.retention.bytes",
			"-2",
			"tiered storage: size of a partition on a broker's disk; -2 means retention.bytes",
			bindLocalLimit(&c.LocalRetentionBytes, 1),
		},
		{
			"local.retention.ms",
			"-2",
			"tiered storage: how long records stay on a broker's disk; -2 means retention.ms",
			bindLocalLimit(&c.LocalRetentionTime, time.Millisecond),
		},
		{
			"remote.log.copy.disable",
			"false",
			"tiered storage: stops uploads, so that the brokers keep the whole log",
			BindBool(&c.CopyDisabled),
		},
		{
			TieredTopicSetting,
			"false",
			"tiered storage: whether closed segments are uploaded to the object store",
			BindBool(&c.Enabled),
		},
	}
}

// brokerTieredSettingRules has the defaults of RemoteLogManagerConfig and ReplicationConfigs.
func brokerTieredSettingRules(c *BrokerTieredConfig) []SettingRule {
	return []SettingRule{
		{
			"follower.fetch.last.tiered.offset.enable",
			"false",
			"tiered storage: an empty replica copies only the data that has not been uploaded (from Kafka 4.3)",
			BindBool(&c.FetchFromLastTieredOffset),
		},
		{
			"remote.fetch.max.wait.ms",
			"500",
			"tiered storage: how long a fetch waits for the object store",
			bindMillis(intRangeAtLeast(1), &c.FetchMaxWait),
		},
		{
			"remote.log.manager.copier.thread.pool.size",
			"10",
			"tiered storage: number of segments that a broker uploads at once",
			BindInt(intRangeAtLeast(1), &c.CopierThreads),
		},
		{
			"remote.log.manager.copy.max.bytes.per.second",
			JavaLongMaxText,
			"tiered storage: a broker's upload quota",
			BindInt(longRangeAtLeast(1), &c.CopyBytesPerSecond),
		},
		{
			"remote.log.manager.fetch.max.bytes.per.second",
			JavaLongMaxText,
			"tiered storage: a broker's quota for reads from the object store",
			BindInt(longRangeAtLeast(1), &c.FetchBytesPerSecond),
		},
		{
			"remote.log.manager.task.interval.ms",
			"30000",
			"tiered storage: how often a leader checks for segments to upload or expire",
			bindMillis(longRangeAtLeast(1), &c.TaskInterval),
		},
		{
			"remote.log.reader.max.pending.tasks",
			"100",
			"tiered storage: number of reads that can wait for a reader thread",
			BindInt(intRangeAtLeast(1), &c.MaxPendingReads),
		},
		{
			"remote.log.reader.threads",
			"10",
			"tiered storage: number of reads from the object store that a broker runs at once",
			BindInt(intRangeAtLeast(1), &c.ReaderThreads),
		},
		{TieredClusterSetting, "false", "whether topics can use tiered storage", BindBool(&c.Enabled)},
	}
}

// bindLocalLimit binds a local retention limit in the given unit. -1 means no limit, and -2 stays
// negative.
func bindLocalLimit[T ~int64](field *T, unit T) Binding {
	b := bindIntFunc(longRangeAtLeast(-2), func(v int64) {
		*field = T(ScaleDuration(v, time.Duration(unit)))
		if v == -1 {
			*field = math.MaxInt64
		}
	})
	b.Get = func() string {
		if *field == math.MaxInt64 {
			return "-1"
		}
		return strconv.FormatInt(int64(*field/unit), 10)
	}
	return b
}

// TieredConflict explains why a broker would reject the topic's settings for tiered storage, or
// returns "" (LogConfig.validateTopicLogConfigValues).
func (c *TopicConfig) TieredConflict(broker *BrokerTieredConfig) string {
	t := &c.Tiered
	switch {
	case !t.Enabled:
	case !broker.Enabled:
		return TieredTopicSetting + " requires tiered storage on the brokers; add " + TieredClusterSetting +
			": true to the cluster's config"
	case c.IsCompacted():
		return TieredTopicSetting + " is not supported for a compacted topic; remove it, or set cleanup.policy: delete"
	case t.LocalRetentionTime > c.RetentionTime:
		return "local.retention.ms must not exceed retention.ms; lower it, or raise retention.ms"
	case t.LocalRetentionBytes > c.RetentionBytes:
		return "local.retention.bytes must not exceed retention.bytes; lower it, or raise retention.bytes"
	case t.CopyDisabled && ((t.LocalRetentionTime >= 0 && t.LocalRetentionTime != c.RetentionTime) ||
		(t.LocalRetentionBytes >= 0 && t.LocalRetentionBytes != c.RetentionBytes)):
		return "with remote.log.copy.disable, the brokers keep the whole log; " +
			"set local.retention.ms and local.retention.bytes to -2"
	}
	return ""
}
