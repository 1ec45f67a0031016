// Package keda reads the fields of KEDA's ScaledObject (keda.sh/v1alpha1) that both a scenario's from:
// key and the inventory need.
package keda

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// A Target is the consumer group whose lag a trigger watches. Topic is nil for all topics of the group.
type Target struct {
	Group   string
	Topic   *yamltree.Node
	Servers string // "" unless the trigger states them
}

// Targets returns the targets below n in the order of the file. It searches at any depth, so that it
// also finds a consumerGroup label in the metric selector of a HorizontalPodAutoscaler.
func Targets(n *yamltree.Node) (targets []Target) {
	if group := n.TextAt("consumerGroup"); group != "" {
		targets = append(targets, Target{group, n.Get("topic"), n.TextAt("bootstrapServers")})
	}
	for _, value := range n.Values() {
		targets = append(targets, Targets(value)...)
	}
	return targets
}

// AnnotationPrefix starts the names of KEDA's annotations.
const AnnotationPrefix = "autoscaling.keda.sh/"

// Annotation returns the value of a ScaledObject's annotation, or nil. name lacks AnnotationPrefix.
func Annotation(scaledObject *yamltree.Node, name string) *yamltree.Node {
	return scaledObject.Use("metadata", "annotations", AnnotationPrefix+name)
}

// FindPause returns the name of the annotation that keeps a ScaledObject from adding pods, or "" ("Pausing autoscaling"
// in KEDA's documentation).
func FindPause(scaledObject *yamltree.Node) string {
	for _, name := range []string{"paused", "paused-replicas", "paused-scale-out"} {
		if value := Annotation(scaledObject, name); value != nil && !value.HasText("false") {
			return name
		}
	}
	return ""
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

// FallbackKeys maps the keys of a ScaledObject's fallback to those of a scenario's autoscaler.
var FallbackKeys = map[string]string{
	"replicas": "fallbackReplicas", "failureThreshold": "fallbackFailureThreshold", "behavior": "fallbackBehavior",
}

// IsFormulaFallback reports whether a fallback leaves the size to the formula of scalingModifiers.
func IsFormulaFallback(fallback *yamltree.Node) bool {
	return fallback.Use("behavior").HasText("scalingModifiers")
}

// KafkaTriggers returns the Kafka triggers of one consumer group: the given one if a trigger names it, and otherwise
// that of the first Kafka trigger. It omits a further trigger that names neither a group nor a topic. KEDA rejects such
// a trigger, but a stored manifest has one where only the type was read.
func KafkaTriggers(triggers []*yamltree.Node, group string) []*yamltree.Node {
	groupOf := func(t *yamltree.Node) string {
		return cmp.Or(t.Use("metadata", "consumerGroup"), t.Use("metadata", "consumerGroupFromEnv")).TrimmedText()
	}
	own := slices.DeleteFunc(slices.Clone(triggers), func(t *yamltree.Node) bool { return !IsKafkaTrigger(t) })
	if len(own) < 2 {
		return own
	}
	first := own[0]
	own = slices.DeleteFunc(own, func(t *yamltree.Node) bool {
		return t != first && groupOf(t) == "" && t.Use("metadata", "topic") == nil
	})
	if !slices.ContainsFunc(own, func(t *yamltree.Node) bool { return groupOf(t) == group }) {
		group = groupOf(first)
	}
	return slices.DeleteFunc(own, func(t *yamltree.Node) bool { return groupOf(t) != group })
}

// TopicVariable returns the first topicFromEnv that determines the topic of a trigger, or nil.
func TopicVariable(triggers []*yamltree.Node) *yamltree.Node {
	for _, t := range triggers {
		if variable := t.Use("metadata", "topicFromEnv"); variable != nil && t.TextAt("metadata", "topic") == "" {
			return variable
		}
	}
	return nil
}

// DescribeTopicVariable returns the warning about a result of TopicVariable.
func DescribeTopicVariable(variable *yamltree.Node) string {
	return "the trigger's topic is in the environment variable " + variable.Text + ", which is not read. " +
		"All topics of the group are assumed, so the real group may have fewer pods; " +
		"add triggers: [{topic: NAME}] to the scenario's autoscaler"
}

// TriggerList returns the value of a scenario's key triggers, or nil if the default describes the Kafka triggers.
// The first trigger supplies the autoscaler's thresholds, so the others list only those that differ.
func TriggerList(triggers []*yamltree.Node) *yamltree.Node {
	if len(triggers) == 0 || (len(triggers) == 1 && triggers[0].TextAt("metadata", "topic") == "") {
		return nil
	}
	list := &yamltree.Node{Kind: yamltree.List, Position: triggers[0].Position}
	for _, t := range triggers {
		item := yamltree.NewMap(t.Position)
		add := func(key, text string) {
			value := &yamltree.Node{Kind: yamltree.Scalar, Position: t.Position, Text: text}
			item.Entries = append(item.Entries, yamltree.Entry{Key: key, Position: t.Position, Value: value})
		}
		addIfDifferent := func(key, manifestKey, defaultText string) {
			text := cmp.Or(t.TextAt("metadata", manifestKey), defaultText)
			if text != cmp.Or(triggers[0].TextAt("metadata", manifestKey), defaultText) {
				add(key, text)
			}
		}

		if topic := t.Use("metadata", "topic").TrimmedText(); topic != "" {
			add("topic", topic)
		}
		addIfDifferent("lag_threshold", "lagThreshold", "10")
		addIfDifferent("activation_lag_threshold", "activationLagThreshold", "0")
		list.Items = append(list.Items, item)
	}
	return list
}

// DifferingSettings returns a warning if the Kafka triggers differ in more than their topics and thresholds, and
// otherwise "".
func DifferingSettings(triggers []*yamltree.Node) string {
	differing := slices.DeleteFunc(slices.Concat(triggerOptions, TriggerSettings), func(key string) bool {
		valueIn := func(t *yamltree.Node) string { return cmp.Or(t.TextAt(key), t.TextAt("metadata", key), "false") }
		return key == "lagThreshold" || key == "activationLagThreshold" ||
			!slices.ContainsFunc(triggers, func(t *yamltree.Node) bool { return valueIn(t) != valueIn(triggers[0]) })
	})
	if len(differing) == 0 {
		return ""
	}
	return "the kafka triggers differ in " + strings.Join(differing, ", ") + "; the first one's value is used for all"
}

// triggerOptions lists the keys next to the metadata of a trigger that are also keys of a scenario's autoscaler.
var triggerOptions = []string{"metricType", "useCachedMetrics"}

// Settings returns the values in the spec of a ScaledObject and in its Kafka triggers, under the keys of a
// scenario's autoscaler.
func Settings(spec *yamltree.Node, triggers []*yamltree.Node) (all []yamltree.Entry) {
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
	for _, e := range spec.Get("fallback").EntriesOrNil() {
		if key, known := FallbackKeys[e.Key]; known && !IsFormulaFallback(spec.Get("fallback")) {
			all = append(all, yamltree.Entry{Key: key, Value: e.Value})
		}
	}
	add(spec.Get("advanced", "horizontalPodAutoscalerConfig"), "behavior")
	if len(triggers) > 0 {
		add(triggers[0], triggerOptions...)
		add(triggers[0].Get("metadata"), TriggerSettings...)
	}
	if list := TriggerList(triggers); list != nil {
		all = append(all, yamltree.Entry{Key: "triggers", Value: list})
	}
	return all
}
