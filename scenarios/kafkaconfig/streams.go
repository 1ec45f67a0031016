package kafkaconfig

import "time"

// StreamsConfig holds the settings that control how Kafka Streams places stateful tasks (KIP-441).
// It is zero for a group that is not a Kafka Streams application.
type StreamsConfig struct {
	AcceptableLag   int64 // in changelog records
	MaxWarmups      int
	Standbys        int
	ProbingInterval time.Duration
}

// DefaultStreamsConfig returns the defaults of StreamsConfig.java.
func DefaultStreamsConfig() StreamsConfig {
	return StreamsConfig{AcceptableLag: 10_000, MaxWarmups: 2, ProbingInterval: 10 * time.Minute}
}

// StreamsRules returns the rules for the settings in StreamsConfig, with the ranges of
// StreamsConfig.java. Setting any of them makes a group a Kafka Streams application, with the
// defaults for the others.
func StreamsRules(c *StreamsConfig) []Rule {
	enabling := func(s Binding) Binding {
		return Binding{Get: s.Get, Set: func(text string) error {
			if *c == (StreamsConfig{}) {
				*c = DefaultStreamsConfig()
			}
			return s.Set(text)
		}}
	}
	return []Rule{
		{"acceptable.recovery.lag", "", "Kafka Streams: how many changelog records an instance may be behind and still get the task; 10000", enabling(BindInt(longAtLeast(0), &c.AcceptableLag))},
		{"max.warmup.replicas", "", "Kafka Streams: how many tasks can warm up on other instances at a time; 2", enabling(BindInt(intAtLeast(1), &c.MaxWarmups))},
		{"num.standby.replicas", "", "Kafka Streams: how many other instances keep a replica of each task's state; 0", enabling(BindInt(intAtLeast(0), &c.Standbys))},
		{"probing.rebalance.interval.ms", "", "Kafka Streams: how often a rebalance checks whether warm-up replicas have caught up; 600000", enabling(bindMillis(longAtLeast(60_000), &c.ProbingInterval))},
	}
}
