package load

import (
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// fillLibrdkafkaConsumerConfig configures the Python consumer. It replaces the Java client's
// assignor class in settings with librdkafka's name for the assignor.
func fillLibrdkafkaConsumerConfig(j *containerClientConfig, g *scenario.Group, settings map[string]string) {
	j.RecordsPerCall = g.Config.MaxPollRecords
	j.StoresOffsets = !g.Config.Librdkafka.AutoOffsetStore
	if j.StoresOffsets {
		settings["enable.auto.offset.store"] = "false"
	}
	switch {
	case g.Protocol == scenario.Cooperative:
		settings[assignmentStrategyKey] = "cooperative-sticky"
	case g.Protocol == scenario.Eager && g.Config.Assignor == scenario.RoundRobinAssignor:
		settings[assignmentStrategyKey] = "roundrobin"
	default: // The default is range.
		delete(settings, assignmentStrategyKey)
	}
}
