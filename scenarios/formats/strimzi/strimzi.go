// Package strimzi reads the fields of Strimzi's resources (kafka.strimzi.io, v1beta2 and v1) that both
// a scenario's from: key and the inventory need. It returns YAML nodes, so that callers can report
// positions, and it marks what it reads as used, so that a scenario stores those parts of a manifest.
package strimzi

import "github.com/kafkasim/kafkasim/scenarios/formats/yamltree"

// ClusterOf returns the name of the cluster to which a node pool, topic or user belongs, or "".
func ClusterOf(resource *yamltree.Node) string {
	return resource.Use("metadata", "labels", "strimzi.io/cluster").TrimmedText()
}

// TopicName returns the name in Kafka of a KafkaTopic resource, or nil. It is the name of the resource,
// unless spec.topicName replaces it.
func TopicName(resource *yamltree.Node) *yamltree.Node {
	name := resource.Use("metadata", "name")
	if own := resource.Get("spec", "topicName"); own != nil && own.Kind != yamltree.Empty {
		return resource.Use("spec", "topicName")
	}
	return name
}

// A NodePool is a KafkaNodePool resource. Spec and Replicas are nil if the manifest lacks them.
type NodePool struct {
	Resource, Spec, Replicas *yamltree.Node
	IsBroker, IsController   bool
}

// ReadNodePool reads the size and the roles of a KafkaNodePool resource.
func ReadNodePool(resource *yamltree.Node) NodePool {
	spec := resource.Use("spec")
	pool := NodePool{Resource: resource, Spec: spec, Replicas: spec.Use("replicas")}
	for _, role := range spec.Use("roles").ItemsOrNil() {
		role.MarkAllUsed()
		pool.IsBroker = pool.IsBroker || role.HasText("broker")
		pool.IsController = pool.IsController || role.HasText("controller")
	}
	return pool
}

// VolumeSizes returns the size of each volume of a storage definition, which has several if its
// type is jbod.
func VolumeSizes(storage *yamltree.Node) (sizes []*yamltree.Node) {
	if size := storage.Use("size"); size != nil {
		sizes = append(sizes, size)
	}
	for _, volume := range storage.Use("volumes").ItemsOrNil() {
		sizes = append(sizes, VolumeSizes(volume)...)
	}
	return sizes
}

// AllowedNodeLabelValues returns the values that the required node affinity of a pod template allows
// for a node label, such as the zone or the instance type.
func AllowedNodeLabelValues(pod *yamltree.Node, label string) (allowed []*yamltree.Node) {
	terms := pod.Use("affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms")
	for _, term := range terms.ItemsOrNil() {
		for _, e := range term.Use("matchExpressions").ItemsOrNil() {
			values := e.Use("values")
			if e.Use("key").HasText(label) && e.Use("operator").HasText("In") {
				values.MarkAllUsed()
				allowed = append(allowed, values.ItemsOrNil()...)
			}
		}
	}
	return allowed
}

// ZoneAwareness returns the rack block of a Kafka resource, or nil if it has none or its racks are single machines.
func ZoneAwareness(kafka *yamltree.Node) *yamltree.Node {
	rack := kafka.Use("spec", "kafka", "rack")
	if rack.Use("topologyKey").HasText("kubernetes.io/hostname") {
		return nil
	}
	return rack
}

// Zones returns the zones to which the pool's nodes are assigned in turn, and the minimum number of zones that
// they spread over. Each is nil if the manifests do not give it. The pool's template takes precedence over the
// template of the Kafka resource (KafkaPool.java).
func (p NodePool) Zones(kafka *yamltree.Node) (zones []*yamltree.Node, minCount *yamltree.Node) {
	rack := kafka.Use("spec", "kafka", "rack")
	template := func(part string) *yamltree.Node {
		if own := p.Spec.Use("template", part); own != nil {
			return own
		}
		return kafka.Use("spec", "kafka", "template", part)
	}
	if variable := rack.Use("envVarName"); variable != nil {
		for _, e := range template("kafkaContainer").Use("env").ItemsOrNil() {
			if value := e.Use("value"); e.Use("name").HasText(variable.Text) && value != nil {
				zones = []*yamltree.Node{value}
			}
		}
	}
	if label := rack.Use("topologyKey"); label != nil {
		return AllowedNodeLabelValues(template("pod"), label.Text), minTopologyDomains(template("pod"), label.Text)
	}
	return zones, nil
}

// minTopologyDomains returns the minimum number of zones that a pod template spreads over, or nil.
func minTopologyDomains(pod *yamltree.Node, label string) *yamltree.Node {
	for _, c := range pod.Use("topologySpreadConstraints").ItemsOrNil() {
		if c.Use("topologyKey").HasText(label) && c.Use("minDomains") != nil {
			return c.Use("minDomains")
		}
	}
	return nil
}
