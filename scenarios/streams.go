package scenarios

import (
	"slices"
	"time"
)

// StreamsConfig holds the settings that control how Kafka Streams places stateful tasks (KIP-441).
// It is zero for a group that is not a Kafka Streams application.
type StreamsConfig struct {
	AcceptableLag   int64 // in changelog records
	MaxWarmups      int
	Standbys        int
	ProbingInterval time.Duration
}

// defaultStreamsConfig has the defaults of StreamsConfig.java.
func defaultStreamsConfig() StreamsConfig {
	return StreamsConfig{AcceptableLag: 10_000, MaxWarmups: 2, ProbingInterval: 10 * time.Minute}
}

// streamsRules are the settings of StreamsConfig, with the ranges of StreamsConfig.java. Any one of
// them makes a group a Kafka Streams application, with the defaults for the others.
func streamsRules(c *StreamsConfig) []settingRule {
	enabling := func(s stored) stored {
		return stored{is: s.is, set: func(text string) error {
			if *c == (StreamsConfig{}) {
				*c = defaultStreamsConfig()
			}
			return s.set(text)
		}}
	}
	return []settingRule{
		{"acceptable.recovery.lag", "", "Kafka Streams: how many changelog records an instance may be behind and still get the task; 10000", enabling(integer(fromLong(0), &c.AcceptableLag))},
		{"max.warmup.replicas", "", "Kafka Streams: how many tasks can warm up on other instances at a time; 2", enabling(integer(fromInt(1), &c.MaxWarmups))},
		{"num.standby.replicas", "", "Kafka Streams: how many other instances keep a replica of each task's state; 0", enabling(integer(fromInt(0), &c.Standbys))},
		{"probing.rebalance.interval.ms", "", "Kafka Streams: how often a rebalance checks whether warm-up replicas have caught up; 600000", enabling(millis(fromLong(60_000), &c.ProbingInterval))},
	}
}

// HasWarmups reports whether the group has state and assigns it with the HighAvailabilityTaskAssignor
// of Kafka Streams. That assignor runs in the group's leader, so it needs the classic protocol.
func (g *Group) HasWarmups() bool {
	return g.State != nil && g.Config.Streams != StreamsConfig{} && g.Protocol != ConsumerProtocol
}

// warnOfStreams warns about settings of Kafka Streams that the user wrote and that have no effect.
func (s *resolver) warnOfStreams(g *Group, at place) {
	rules := streamsRules(new(StreamsConfig))
	i := slices.IndexFunc(g.Settings, func(written Setting) bool {
		_, found := ruleNamed(rules, written.Name)
		return found && written.By == "" && (written.Name != "num.standby.replicas" || g.Config.Streams.Standbys > 0)
	})
	switch {
	case i < 0 || g.HasWarmups():
	case g.State == nil:
		s.warn(at, "%s applies to stateful tasks, and group %s is simulated without state; add the size of its stores, as in state: {size: 20 GB}", g.Settings[i].Name, g.Name)
	default:
		s.doubt(at, "%s has no effect with protocol: consumer, where tasks move before their state is restored; use protocol: cooperative", g.Settings[i].Name)
	}
}
