// Package keda reads the fields of KEDA's ScaledObject (keda.sh/v1alpha1) that both a scenario's from:
// key and the inventory need.
package keda

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// A Target is the consumer group whose lag a trigger watches. Topic is nil for all topics of the group.
type Target struct {
	Group string
	Topic *yamltree.Node
}

// Targets returns the targets below n in the order of the file. It searches at any depth, so that it
// also finds a consumerGroup label in the metric selector of a HorizontalPodAutoscaler.
func Targets(n *yamltree.Node) (targets []Target) {
	if group := n.TextAt("consumerGroup"); group != "" {
		targets = append(targets, Target{group, n.Get("topic")})
	}
	for _, value := range n.Values() {
		targets = append(targets, Targets(value)...)
	}
	return targets
}

// IsKafkaTrigger reports whether a trigger reads the lag from Kafka itself.
func IsKafkaTrigger(trigger *yamltree.Node) bool {
	kind := trigger.Use("type")
	return kind.HasText("kafka") || kind.HasText("apache-kafka")
}

// TriggerSettings lists the keys in the metadata of a Kafka trigger that are also keys of a scenario's autoscaler.
var TriggerSettings = []string{
	"lagThreshold", "activationLagThreshold", "offsetResetPolicy", "allowIdleConsumers",
	"scaleToZeroOnInvalidOffset",
	"excludePersistentLag", "limitToPartitionsWithLag", "ensureEvenDistributionOfPartitions",
}

// Settings returns the values in the spec of a ScaledObject and in its first Kafka trigger, under the keys of a
// scenario's autoscaler.
func Settings(spec *yamltree.Node) (all []yamltree.Entry) {
	add := func(n *yamltree.Node, keys ...string) {
		for _, key := range keys {
			if value := n.Get(key); value != nil {
				all = append(all, yamltree.Entry{
					Key:   strings.NewReplacer("minReplicaCount", "min", "maxReplicaCount", "max").Replace(key),
					Value: value,
				})
			}
		}
	}
	add(spec, "minReplicaCount", "maxReplicaCount", "idleReplicaCount", "pollingInterval", "cooldownPeriod")
	add(spec.Get("advanced", "horizontalPodAutoscalerConfig"), "behavior")
	triggers := spec.ItemsAt("triggers")
	if i := slices.IndexFunc(triggers, IsKafkaTrigger); i >= 0 {
		add(triggers[i], "metricType", "useCachedMetrics")
		add(triggers[i].Get("metadata"), TriggerSettings...)
	}
	return all
}
