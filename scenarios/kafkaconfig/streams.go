package kafkaconfig

import "time"

// StreamsConfig holds the settings that control how Kafka Streams places (KIP-441) and commits stateful tasks.
// It is zero for a group that is not a Kafka Streams application.
type StreamsConfig struct {
	AcceptableLag   int64 // acceptable.recovery.lag, in changelog records
	MaxWarmups      int
	Standbys        int
	ProbingInterval time.Duration
	IsUncached      bool // the state stores have no record cache
}

// StreamsCacheSetting is the name of the setting for the size of the state stores' record caches.
const StreamsCacheSetting = "statestore.cache.max.bytes"

// DefaultStreamsConfig returns the defaults of StreamsConfig.java.
func DefaultStreamsConfig() StreamsConfig {
	return StreamsConfig{AcceptableLag: 10_000, MaxWarmups: 2, ProbingInterval: 10 * time.Minute}
}

// StreamsSettingRules returns the rules for the Kafka Streams settings, with the ranges of
// StreamsConfig.java. Setting any one of them marks the consumer group as a Kafka Streams
// application and gives the remaining Streams settings their defaults.
func StreamsSettingRules(c *StreamsConfig) []SettingRule {
	enabling := func(s Binding) Binding {
		return Binding{Get: s.Get, Set: func(text string) error {
			if *c == (StreamsConfig{}) {
				*c = DefaultStreamsConfig()
			}
			return s.Set(text)
		}}
	}
	return []SettingRule{
		{
			"acceptable.recovery.lag",
			"",
			"Kafka Streams: how many changelog records an instance can be behind and still be assigned the task " +
				"(default: 10000)",
			enabling(BindInt(longRangeAtLeast(0), &c.AcceptableLag)),
		},
		{
			"max.warmup.replicas",
			"",
			"Kafka Streams: how many tasks can warm up on other instances at once (default: 2)",
			enabling(BindInt(intRangeAtLeast(1), &c.MaxWarmups)),
		},
		{
			"num.standby.replicas",
			"",
			"Kafka Streams: number of standby replicas of each task's state (default: 0)",
			enabling(BindInt(intRangeAtLeast(0), &c.Standbys)),
		},
		{
			"probing.rebalance.interval.ms",
			"",
			"Kafka Streams: how often a rebalance checks whether warm-up replicas have caught up (default: 600000)",
			enabling(bindMillis(longRangeAtLeast(60_000), &c.ProbingInterval)),
		},
		{
			StreamsCacheSetting,
			"",
			"Kafka Streams: with 0, a commit flushes all tasks at once; with any other size, " +
				"one after another (default: 10485760)",
			enabling(bindIntFunc(longRangeAtLeast(0), func(v int64) { c.IsUncached = v == 0 })),
		},
	}
}
