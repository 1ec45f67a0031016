// Package keda reads the fields of KEDA's ScaledObject (keda.sh/v1alpha1) that both a scenario's from:
// key and the inventory need.
package keda

import "github.com/kafkasim/kafkasim/scenarios/yamltree"

// A Target is the consumer group whose lag a trigger watches. Topic is "" for all topics of the group.
type Target struct{ Group, Topic string }

// Targets returns the targets below n in the order of the file. It searches at any depth, so that it
// also finds a consumerGroup label in the metric selector of a HorizontalPodAutoscaler.
func Targets(n *yamltree.Node) (targets []Target) {
	if group := n.Get("consumerGroup").TrimmedText(); group != "" {
		targets = append(targets, Target{group, n.Get("topic").TrimmedText()})
	}
	for _, value := range n.Values() {
		targets = append(targets, Targets(value)...)
	}
	return targets
}
