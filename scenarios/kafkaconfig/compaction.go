package kafkaconfig

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// CleanupPolicy is the value of cleanup.policy.
type CleanupPolicy uint8

// The cleanup policies.
const (
	CleanupDelete CleanupPolicy = iota
	CleanupCompact
	CleanupCompactAndDelete
)

// String returns the policy in Kafka's syntax.
func (p CleanupPolicy) String() string {
	return [...]string{"delete", "compact", "compact,delete"}[p]
}

// CompactionConfig holds the topic settings that determine when a log is compacted.
type CompactionConfig struct {
	Policy          CleanupPolicy
	MinDirtyRatio   float64
	MinLag, MaxLag  time.Duration
	DeleteRetention time.Duration
}

// CleanerConfig holds the settings of a broker's log cleaner.
type CleanerConfig struct {
	Enabled           bool
	Threads           int
	Backoff           time.Duration
	DedupeBuffer      unit.Bytes // memory for the offset maps of all threads
	LoadFactor        float64
	MaxBytesPerSecond float64 // limit on the reads and writes of all threads together
}

// IsRunning reports whether brokers clean their logs at all.
func (c *CleanerConfig) IsRunning() bool { return c.Enabled && c.Threads > 0 }

// IsCompacted reports whether cleanup.policy includes compact.
func (c *TopicConfig) IsCompacted() bool { return c.Compaction.Policy != CleanupDelete }

// MaxSegmentTime returns the age at which the active segment rolls (LogConfig.maxSegmentMs).
func (c *TopicConfig) MaxSegmentTime() time.Duration {
	if c.IsCompacted() {
		return min(c.SegmentTime, c.Compaction.MaxLag)
	}
	return c.SegmentTime
}

// applyCleanupPolicy removes the retention limits of a topic that is only compacted
// (UnifiedLog.deleteOldSegments).
func (c *TopicConfig) applyCleanupPolicy() {
	if c.Compaction.Policy == CleanupCompact {
		c.RetentionTime = quantity.Forever
		c.RetentionBytes = math.MaxInt64
	}
}

// IsCompactionSetting reports whether a broker or topic setting applies only to compacted topics.
func IsCompactionSetting(name string) bool {
	return strings.HasPrefix(name, "log.cleaner.") || strings.HasSuffix(name, ".compaction.lag.ms") ||
		name == "min.cleanable.dirty.ratio" || name == "delete.retention.ms"
}

// compactionSettingRules has the defaults and ranges of LogConfig in Kafka 4.3.
func compactionSettingRules(c *CompactionConfig) []SettingRule {
	return []SettingRule{
		{
			"cleanup.policy",
			"delete",
			"delete applies retention, compact keeps the latest record of each key, and compact,delete does both",
			bindCleanupPolicy(&c.Policy),
		},
		{
			"delete.retention.ms",
			"86400000",
			"how long the cleaner keeps a tombstone; a slower consumer can miss the delete (see tombstones.overrun)",
			bindMillis(longRangeAtLeast(0), &c.DeleteRetention),
		},
		{
			"max.compaction.lag.ms",
			JavaLongMaxText,
			"age of a record at which its log is compacted regardless of the dirty ratio",
			bindMillis(longRangeAtLeast(1), &c.MaxLag),
		},
		{
			"min.cleanable.dirty.ratio",
			"0.5",
			"uncompacted fraction of a log above which it is compacted",
			bindDouble(0, 1, &c.MinDirtyRatio),
		},
		{
			"min.compaction.lag.ms",
			"0",
			"how long a record is protected from compaction",
			bindMillis(longRangeAtLeast(0), &c.MinLag),
		},
	}
}

// cleanerSettingRules has the defaults of CleanerConfig in Kafka 4.3. Kafka itself does not limit
// the thread count, the buffer size, the load factor or the throttle.
func cleanerSettingRules(c *CleanerConfig) []SettingRule {
	return []SettingRule{
		{
			"log.cleaner.backoff.ms",
			"15000",
			"how long a cleaner thread sleeps when no log needs compaction",
			bindMillis(longRangeAtLeast(0), &c.Backoff),
		},
		{
			"log.cleaner.dedupe.buffer.size",
			"134217728",
			"memory of all cleaner threads for the keys of a pass, at 24 bytes per key",
			BindInt(longRangeAtLeast(1), &c.DedupeBuffer),
		},
		{"log.cleaner.enable", "true", "whether brokers compact logs", BindBool(&c.Enabled)},
		{
			"log.cleaner.io.buffer.load.factor",
			"0.9",
			"fraction of the dedupe buffer that a pass can fill",
			bindDouble(0, 1, &c.LoadFactor),
		},
		{
			"log.cleaner.io.max.bytes.per.second",
			javaDoubleMaxText,
			"limit on the reads and writes of a broker's cleaner threads",
			bindDouble(1, math.MaxFloat64, &c.MaxBytesPerSecond),
		},
		{
			"log.cleaner.threads",
			"1",
			"number of logs that a broker can compact at the same time",
			BindInt(IntRange{0, 1000}, &c.Threads),
		},
	}
}

const javaDoubleMaxText = "1.7976931348623157E308"

func bindCleanupPolicy(field *CleanupPolicy) Binding {
	return Binding{Get: func() string { return field.String() }, Set: func(text string) error {
		var compacts, deletes bool
		for word := range strings.SplitSeq(strings.Trim(text, "[]"), ",") {
			switch strings.TrimSpace(word) {
			case "compact":
				compacts = true
			case "delete":
				deletes = true
			default:
				return fmt.Errorf("%s is not a valid value; use delete, compact or compact,delete",
					quantity.Quote(text))
			}
		}
		switch {
		case !compacts:
			*field = CleanupDelete
		case deletes:
			*field = CleanupCompactAndDelete
		default:
			*field = CleanupCompact
		}
		return nil
	}}
}

// bindDouble binds a setting of Kafka's type DOUBLE, with an inclusive range, to field.
func bindDouble(least, most float64, field *float64) Binding {
	return Binding{
		Get: func() string {
			if *field == math.MaxFloat64 {
				return javaDoubleMaxText
			}
			return format.Decimal(*field)
		},
		Set: func(text string) error {
			switch v, err := strconv.ParseFloat(text, 64); {
			case err == nil && v >= least && v <= most:
				*field = v
				return nil
			case most == math.MaxFloat64:
				return fmt.Errorf("%q is not a valid value; write a number of at least %g, without a unit", text, least)
			}
			return fmt.Errorf("%q is not a valid value; write a number from %g to %g", text, least, most)
		},
	}
}
