package explain

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A Fix is a change that would have prevented or reduced a problem, together with its trade-off.
type Fix struct {
	Description      string
	Overrides        []scenario.Override // scenario settings that apply the fix, like --set flags; empty if the fix cannot be simulated
	TradeOff         string
	StartsShareGroup bool // see FixProposal
}

// addFix adds a fix and its trade-off to the explanation. The description must be a string literal
// at the call site, because a test scans the source for these descriptions and checks that every
// fix has an effect.
func (ex *explainer) addFix(description, tradeOff string, overrides ...scenario.Override) {
	ex.explanation.Fixes = append(ex.explanation.Fixes, Fix{Description: description, Overrides: overrides, TradeOff: tradeOff})
}

// addCommonFixes adds the fixes that the given functions suggest. group is the affected consumer
// group, or nil.
func (ex *explainer) addCommonFixes(group *scenario.Group, suggesters ...func(*fixContext) []Fix) {
	for _, suggest := range suggesters {
		ex.explanation.Fixes = append(ex.explanation.Fixes, suggest(newFixContext(ex.Spec, group))...)
	}
}

// addManualFix adds a fix that is neither a Kafka setting nor part of a scenario, such as a change
// to the application. Its effect cannot be simulated.
func (ex *explainer) addManualFix(description, tradeOff string) {
	ex.explanation.Fixes = append(ex.explanation.Fixes, Fix{Description: description, TradeOff: tradeOff})
}

// clusterOverride returns a scenario override that sets a key of a cluster.
func clusterOverride(c *scenario.Cluster, key string, value any) scenario.Override {
	path := "cluster."
	if c.Name != "" {
		path = "clusters." + c.Name + "."
	}
	return scenario.Override{Path: path + key, Value: formatSettingValue(value)}
}

// brokerConfigOverride returns an override for a Kafka setting of all brokers.
func (ex *explainer) brokerConfigOverride(name string, value any) scenario.Override {
	return clusterOverride(&ex.Spec.Clusters[0], "config."+name, value)
}

// topicOf returns the topic whose settings apply to a partition, or nil for an internal partition.
func (ex *explainer) topicOf(p int32) *scenario.Topic {
	if topic := ex.Partitions[p].Topic; int(topic) < len(ex.Spec.Topics) {
		return &ex.Spec.Topics[topic]
	}
	return ex.Partitions[p].RetrySourceTopic
}

// topicConfigOverride returns an override for a Kafka setting of a topic.
func topicConfigOverride(topic *scenario.Topic, name string, value any) scenario.Override {
	return scenario.Override{Path: "topics." + topic.Name + ".config." + name, Value: formatSettingValue(value)}
}

// producerConfigOverride returns an override for a Kafka setting of a producer, under its client's name.
func producerConfigOverride(p *scenario.Producer, name string, value any) scenario.Override {
	return scenario.Override{Path: "producers." + p.Name + ".config." + producerSettingName(p, name), Value: formatSettingValue(value)}
}

// franzGoOptionOverride returns an override for a producer option that is specific to franz-go.
func franzGoOptionOverride(p *scenario.Producer, name string, value any) scenario.Override {
	if d, ok := value.(time.Duration); ok {
		value = formatSettingValue(d) + " ms"
	}
	return scenario.Override{Path: "producers." + p.Name + ".client_options." + name, Value: fmt.Sprint(value)}
}

// consumerConfigOverride returns an override for a Kafka setting of a group's consumers.
func consumerConfigOverride(g *scenario.Group, name string, value any) scenario.Override {
	if g.Client == scenario.Librdkafka && name == "max.poll.records" {
		return scenario.Override{Path: "consumers." + g.Name + ".processing.batch", Value: formatSettingValue(value)}
	}
	return scenario.Override{Path: "consumers." + g.Name + ".config." + consumerSettingName(g, name), Value: formatSettingValue(value)}
}

// formatSettingValue formats the value of a Kafka setting. Durations are written in milliseconds.
func formatSettingValue(value any) string {
	if d, ok := value.(time.Duration); ok {
		return fmt.Sprint(max(1, d.Milliseconds()))
	}
	return fmt.Sprint(value)
}

// roundUpTimeout rounds a suggested timeout up to two significant digits of milliseconds.
func roundUpTimeout(d time.Duration) time.Duration {
	return min(maxKafkaTimeout, time.Duration(format.RoundUpToTwoDigits(min(d, maxKafkaTimeout).Milliseconds()))*time.Millisecond)
}

// requestTimeoutOverride returns the override that sets a producer's request timeout in its client
// library.
func requestTimeoutOverride(p *scenario.Producer, d time.Duration) scenario.Override {
	if p.Client == scenario.FranzGo {
		return franzGoOptionOverride(p, "produce_request_timeout", d)
	}
	return producerConfigOverride(p, "request.timeout.ms", d)
}

// deliveryTimeoutOverride returns the override that sets a producer's delivery timeout in its
// client library.
func deliveryTimeoutOverride(p *scenario.Producer, d time.Duration) scenario.Override {
	if p.Client == scenario.FranzGo {
		return franzGoOptionOverride(p, "record_delivery_timeout", d)
	}
	return producerConfigOverride(p, "delivery.timeout.ms", d)
}

// maxKafkaTimeout is the longest timeout that a 32-bit Kafka setting can hold.
const maxKafkaTimeout = math.MaxInt32 * time.Millisecond

// replicationFactorOverrides returns the overrides that set a topic's replication factor and add
// brokers if necessary. It returns nil if the scenario assigns the replicas explicitly.
func (ex *explainer) replicationFactorOverrides(topic *scenario.Topic, factor int) []scenario.Override {
	if topic == nil || topic.Assignment != nil {
		return nil
	}
	overrides := []scenario.Override{{Path: "topics." + topic.Name + ".replication_factor", Value: fmt.Sprint(factor)}}
	if c := &ex.Spec.Clusters[topic.Cluster]; len(c.Brokers) < factor {
		overrides = append(overrides, clusterOverride(c, "brokers", factor))
	}
	return overrides
}

// durabilityOverrides returns the overrides that add a replica to a topic, for a total of at least
// three, and set min.insync.replicas to one less than the replication factor.
func (ex *explainer) durabilityOverrides(topic *scenario.Topic) []scenario.Override {
	factor := max(safeReplicationFactor, topic.ReplicationFactor+1)
	overrides := ex.replicationFactorOverrides(topic, factor)
	if overrides == nil {
		return nil
	}
	return append(overrides, topicConfigOverride(topic, "min.insync.replicas", factor-1))
}

// acks1Overrides returns the overrides that change a producer from acks=all to acks=1. Idempotence
// requires acks=all, so it is disabled if it was enabled explicitly or the client is franz-go.
func acks1Overrides(p *scenario.Producer) []scenario.Override {
	overrides := []scenario.Override{producerConfigOverride(p, "acks", 1)}
	isExplicit := slices.ContainsFunc(p.Settings, func(s scenario.Setting) bool { return s.Name == "enable.idempotence" })
	if p.Config.Idempotence && (isExplicit || p.Client == scenario.FranzGo) {
		overrides = append(overrides, producerConfigOverride(p, "enable.idempotence", false))
	}
	return overrides
}

// acksAllOverrides returns the overrides that set acks=all for a producer, and raise the
// replication factor and min.insync.replicas of its topics enough to make that effective.
func (ex *explainer) acksAllOverrides(p *scenario.Producer) []scenario.Override {
	overrides := append([]scenario.Override{producerConfigOverride(p, "acks", "all")}, acksAllQueueOverrides(p)...)
	for _, index := range p.TopicIndexes() {
		topic := &ex.Spec.Topics[index]
		if topic.ReplicationFactor < safeReplicationFactor {
			more := ex.replicationFactorOverrides(topic, safeReplicationFactor)
			if more == nil {
				return nil
			}
			overrides = append(overrides, more...)
		}
		if topic.Config.MinInsyncReplicas < safeReplicationFactor-1 {
			overrides = append(overrides, topicConfigOverride(topic, "min.insync.replicas", safeReplicationFactor-1))
		}
	}
	return overrides
}

// safeReplicationFactor is the smallest replication factor that keeps a record on two brokers while
// one broker is down.
const safeReplicationFactor = 3
