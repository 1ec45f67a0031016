package inventory

import (
	"cmp"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/keda"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

const confluentFormat = "Confluent for Kubernetes"

// kindOf returns the kind of a resource, qualified by its vendor where kinds are ambiguous.
func kindOf(resource *yamltree.Node) string {
	kind := resource.TextAt("kind")
	version := resource.TextAt("apiVersion")
	switch {
	case strings.HasPrefix(version, "platform.confluent.io/"):
		return "confluent/" + kind
	case strings.HasPrefix(version, "aiven.io/"):
		return "aiven/" + kind
	case kind == "Kafka" && strings.Contains(version, ".") &&
		!clue.ContainsAny(version, "strimzi", "eventstreams.ibm.com"):
		return "other/" + kind
	}
	return kind
}

// A resourceKey selects resources. The name "" selects all of a kind.
type resourceKey struct{ kind, name string }

// importKubernetes imports all Kubernetes resources. Clusters come first, because other resources
// refer to them.
func (r *reader) importKubernetes() {
	for _, n := range r.resources {
		all := resourceKey{kindOf(n), ""}
		named := resourceKey{kindOf(n), nameOf(n)}
		r.resourceIndex[all] = append(r.resourceIndex[all], n)
		if named != all {
			r.resourceIndex[named] = append(r.resourceIndex[named], n)
		}
	}
	r.importStrimziClusters()
	var brokers []brokerWorkload
	isMounted := map[*yamltree.Node]bool{}
	for _, n := range r.resources {
		r.importResource(n)
		for _, configMap := range r.valuesConfigMapsOf(n) {
			isMounted[configMap] = true
		}
		for _, w := range workloadsOf(n) {
			r.findConfigMaps(&w)
			for _, configMap := range w.configMaps {
				isMounted[configMap] = true
			}
			if b, ok := r.readBrokerWorkload(&w); ok {
				brokers = append(brokers, b)
				continue
			}
			r.importApplicationWorkload(&w)
			if w.isZooKeeper() {
				r.zooKeepers = append(r.zooKeepers, w)
			}
		}
	}
	r.importBrokerWorkloads(brokers)
	for _, n := range r.resourceIndex[resourceKey{kind: "ConfigMap"}] {
		if !isMounted[n] {
			r.importUnusedConfigMap(n)
		}
	}
}

// importResource imports what a resource defines apart from pods.
func (r *reader) importResource(n *yamltree.Node) {
	switch at := n.Location(); kindOf(n) {
	case "confluent/Kafka":
		r.importConfluentCluster(n)
	case "aiven/Kafka":
		config := n.Get("spec", "userConfig")
		r.addAivenCluster(&Cluster{Name: nameOf(n), Location: at, Version: configfile.ValueAt(config, "kafka_version")},
			configfile.ValueAt(n, "spec", "plan"), configfile.Flatten(config.Get("kafka")))
	case "KafkaCluster", "other/Kafka":
		r.note(
			at, true, "this kind of Kafka cluster is not supported; pass the output of `kafka-topics --describe`, "+
				"or use --from-cluster",
		)
	case "KafkaConnect", "KafkaConnector", "KafkaMirrorMaker2", "KafkaBridge":
		r.addApplication(Application{
			Name:       nameOf(n),
			Location:   at,
			Properties: configfile.Flatten(n),
			Replicas:   configfile.ValueAt(n, "spec", "replicas"),
		})
	case "ScaledObject":
		r.importScaledObject(n)
	case "PrometheusRule":
		r.importAlertRules(n)
	case "HelmRelease", "Application", "ApplicationSet":
		r.importHelmRelease(n)
	default:
		r.importTopics(n)
	}
}

// importUnusedConfigMap imports a ConfigMap whose workload is not among the files.
func (r *reader) importUnusedConfigMap(n *yamltree.Node) {
	all := configfile.Flatten(n.Get("data"))
	if !isBrokerConfig(all) {
		r.addApplication(Application{Name: nameOf(n), Location: n.Location(), Properties: all})
		return
	}
	c := &Cluster{Name: nameOf(n), Format: "ConfigMap", Location: n.Location()}
	c.describeSettings([]node{{Location: c.Location, settings: brokerSettings(all)}})
	r.addCluster(c)
}

// nearestResource returns the resource of a kind that is nearest to a file. name may be "" for any.
func (r *reader) nearestResource(kind, name, file string) (nearest *yamltree.Node) {
	best := -1
	for _, n := range r.resourceIndex[resourceKey{kind, name}] {
		if shared := clue.Nearness(n.File, file); shared > best {
			nearest = n
			best = shared
		}
	}
	return nearest
}

func (r *reader) importScaledObject(n *yamltree.Node) {
	targets := keda.Targets(n.Get("spec", "triggers"))
	if len(targets) == 0 {
		return
	}

	a := Autoscaler{
		Group:     targets[0].Group,
		Workload:  scaleTargetOf(n),
		Location:  n.Location(),
		Settings:  r.renderedAutoscalerSettings(n),
		Namespace: n.TextAt("metadata", "namespace"),
		Servers:   targets[0].Servers,
		Pause:     describePause(n),
	}
	for _, t := range targets {
		switch topic := configfile.ValueAt(t.Topic); {
		case t.Group != a.Group:
		case topic.Value == "":
			a.HasUnnamedTopic = true
		default:
			a.Topics = append(a.Topics, topic)
		}
	}
	r.Autoscalers = append(r.Autoscalers, a)
}

// describePause returns the annotation that pauses a ScaledObject, with its value, or "".
func describePause(n *yamltree.Node) string {
	name := keda.FindPause(n)
	if name == "" {
		return ""
	}
	return name + ": " + formatFlow(keda.Annotation(n, name))
}

func scaleTargetOf(autoscaler *yamltree.Node) string {
	return nodeAt(autoscaler, "spec/scaleTargetRef/name spec/scaleTargetRef/deploymentName").TrimmedText()
}

// scales reports whether a resource fits an autoscaler's kind and namespace, and has no copy that is nearer to it.
func (r *reader) scales(autoscaler, n *yamltree.Node) bool {
	kind := autoscaler.Get("spec", "scaleTargetRef", "kind")
	nearest := cmp.Or(r.nearestResource(kindOf(n), nameOf(n), autoscaler.File), n)
	return (kind == nil || n.Get("kind").HasText(kind.Text)) &&
		MayBeSameNamespace(autoscaler.TextAt("metadata", "namespace"), n.TextAt("metadata", "namespace")) &&
		clue.Nearness(n.File, autoscaler.File) >= clue.Nearness(nearest.File, autoscaler.File)
}

// MayBeSameNamespace reports false only if two namespaces are known and differ. A variable is not known, and neither is
// the namespace that a chart gets if its release names none.
func MayBeSameNamespace(a, b string) bool {
	isUnknown := func(name string) bool { return name == "" || name == "default" || strings.Contains(name, "$") }
	return a == b || isUnknown(a) || isUnknown(b)
}

// replicasOf returns the number of a workload's pods, and why it may be another. An autoscaler overrides the
// workload's own number, and then its minimum is returned.
func (r *reader) replicasOf(w *workload) (replicas Property, doubt string) {
	for _, kind := range []string{"HorizontalPodAutoscaler", "ScaledObject"} {
		for _, n := range r.resourceIndex[resourceKey{kind: kind}] {
			if scaleTargetOf(n) != w.name || !r.scales(n, w.resource) {
				continue
			}
			if pods, isPaused := Count(configfile.ValueAt(keda.Annotation(n, "paused-replicas"))); isPaused {
				return countAt(max(1, pods), n.Location()), "has a paused " + kind
			}
			pods, _ := Count(configfile.ValueAt(nodeAt(n, "spec/minReplicas spec/minReplicaCount")))
			return countAt(max(1, pods), n.Location()), "has a " + kind + ", whose minimum is used"
		}
	}
	if nodeAt(w.resource, "spec/replicas spec/parallelism replicas") == nil {
		doubt = "sets no fixed number of replicas"
	}
	return w.replicas, doubt
}

func confluentOverrides(n *yamltree.Node) (all []Property) {
	for _, line := range n.Get("spec", "configOverrides", "server").Values() {
		setting, _ := configfile.ReadEmbedded(line, "") // One line cannot exceed the limits.
		all = append(all, setting...)
	}
	return all
}

func (r *reader) importConfluentCluster(n *yamltree.Node) {
	spec := n.Get("spec")
	c := &Cluster{
		Name: nameOf(n), Format: confluentFormat, Location: n.Location(),
		Brokers:  configfile.ValueAt(spec, "replicas"),
		Version:  versionOfImage(configfile.ValueAt(spec, "image", "application")),
		DiskSize: sumOfSizes(configfile.ValueAt(spec, "dataVolumeCapacity")),
	}
	c.applyPlatform(confluentOperator(c.Brokers), confluentOverrides(n))
	quorum := r.nearestResource("confluent/KRaftController", "", n.File)
	if quorum == nil || spec.Get("dependencies", "zookeeper") != nil {
		quorum = r.nearestResource("confluent/Zookeeper", "", n.File)
	}
	if quorum != nil && isNextTo(quorum.File, n.File) {
		c.Controllers = configfile.ValueAt(quorum, "spec", "replicas")
		if kind := configfile.ValueAt(quorum, "kind"); kind.Value == "Zookeeper" {
			c.ZooKeeper = kind
		} else {
			c.setControllerSettings(unresolvedSettings(kind.Location, minISRSetting), confluentOverrides(quorum))
		}
	}
	if racks := spec.Get("rackAssignment"); racks != nil {
		c.RackAwareness = Property{Value: "true", Location: racks.Location()}
		c.RackCount = configfile.ValueAt(racks, "availabilityZoneCount")
	}
	r.addCluster(c)
}

func nameOf(resource *yamltree.Node) string { return resource.TextAt("metadata", "name") }
