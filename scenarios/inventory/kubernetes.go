package inventory

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/configfile"
	"github.com/kafkasim/kafkasim/scenarios/keda"
	"github.com/kafkasim/kafkasim/scenarios/strimzi"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

func nameOf(resource *yamltree.Node) string { return resource.Get("metadata", "name").TrimmedText() }

// kindOf returns the kind of a resource, qualified by its vendor where kinds are ambiguous.
func kindOf(resource *yamltree.Node) string {
	kind := resource.Get("kind").TrimmedText()
	if strings.HasPrefix(resource.Get("apiVersion").TrimmedText(), "platform.confluent.io/") {
		return "confluent/" + kind
	}
	return kind
}

// importKubernetes imports all Kubernetes resources. Clusters come first, because other resources
// refer to them.
func (r *reader) importKubernetes() {
	r.importStrimziClusters()
	var mounted []*yamltree.Node
	for _, n := range r.resources {
		switch kindOf(n) {
		case "confluent/Kafka":
			r.importConfluentCluster(n)
		case "KafkaTopic", "confluent/KafkaTopic":
			r.importKafkaTopic(n)
		case "KafkaCluster":
			r.note(configfile.LocationOf(n), true,
				"Koperator's KafkaCluster resource is not supported; pass the output of `kafka-topics --describe`, or use --from-cluster")
		case "KafkaConnect", "KafkaConnector", "KafkaMirrorMaker2", "KafkaBridge":
			r.addApplication(Application{
				Name: nameOf(n), Location: configfile.LocationOf(n),
				Properties: configfile.Flatten(n), Replicas: configfile.ValueAt(n, "spec", "replicas"),
			})
		case "Deployment", "StatefulSet", "DeploymentConfig", "ReplicationController", "Rollout":
			mounted = append(mounted, r.importWorkload(n)...)
		case "ScaledObject":
			r.importScaledObject(n)
		case "PrometheusRule":
			r.addAlertFile(n.File)
		case "HelmRelease":
			r.importHelmValues(File{Path: n.File}, n.Get("spec", "values"))
		}
	}
	for _, n := range r.resources {
		if kindOf(n) == "ConfigMap" && !slices.Contains(mounted, n) {
			r.importUnusedConfigMap(n)
		}
	}
}

// importUnusedConfigMap imports a ConfigMap whose workload is not among the files.
func (r *reader) importUnusedConfigMap(n *yamltree.Node) {
	all := configfile.Flatten(n.Get("data"))
	if !isBrokerConfig(all) {
		r.addApplication(Application{Name: nameOf(n), Location: configfile.LocationOf(n), Properties: all})
		return
	}
	c := &Cluster{Name: nameOf(n), Format: "ConfigMap", Location: configfile.LocationOf(n)}
	c.describeSettings([]node{{configfile.LocationOf(n), brokerSettings(all)}})
	r.addCluster(c)
}

// importWorkload imports a workload as a cluster or an application, and returns its ConfigMaps.
func (r *reader) importWorkload(n *yamltree.Node) (configMaps []*yamltree.Node) {
	pod := n.Get("spec", "template", "spec")
	configMaps = r.configMapsOf(n, pod)
	var files []Property
	for _, configMap := range configMaps {
		files = configfile.Override(files, configfile.Flatten(configMap.Get("data")))
	}
	replicas := firstPresent(configfile.ValueAt(n, "spec", "replicas"), countAt(1, configfile.LocationOf(n)))
	all := files
	for _, container := range pod.Get("containers").Values() {
		own := slices.Concat(configfile.FlattenAs(container.Get("env"), "env"), r.referencedVariables(n, container),
			configfile.Flatten(container.Get("command")), configfile.Flatten(container.Get("args")))
		broker := node{
			configfile.LocationOf(n),
			brokerSettings(slices.Concat(files, own, overrideArguments(container.Get("command"), container.Get("args")))),
		}
		image := configfile.ValueAt(container, "image")
		isServer := broker.get("process.roles", "listeners", "advertised.listeners", "inter.broker.listener.name").Name != ""
		if !strings.Contains(nameOf(n)+container.Get("name").TrimmedText(), "zoo") &&
			(isServer || isBrokerImage(image.Value) && !runsClientTool(container) &&
				(kindOf(n) == "StatefulSet" || len(broker.settings) > 0)) {
			r.importBrokerWorkload(n, broker, replicas, image)
			return configMaps
		}
		all = configfile.Override(all, own)
	}
	r.addApplication(Application{Name: nameOf(n), Location: configfile.LocationOf(n), Properties: all, Replicas: replicas})
	return configMaps
}

// runsClientTool reports whether a container runs one of the tools in a Kafka image, and no broker.
func runsClientTool(container *yamltree.Node) bool {
	var command strings.Builder
	for _, word := range slices.Concat(container.Get("command").Values(), container.Get("args").Values()) {
		command.WriteString(word.TrimmedText() + " ")
	}
	return regexp.MustCompile(`kafka-(console|producer|consumer|verifiable|mirror)-|connect-(distributed|standalone|mirror)|^(sleep|tail) `).MatchString(command.String()) &&
		!strings.Contains(command.String(), "kafka-server-start")
}

// importBrokerWorkload adds the pods of a workload to the cluster with the same quorum, or to a new one.
func (r *reader) importBrokerWorkload(n *yamltree.Node, broker node, replicas, image Property) {
	if r.imported[n.File] = true; !broker.isBroker() {
		return // The brokers list their controllers.
	}
	quorum := func(n node) string { return n.get("zookeeper.connect", "controller.quorum.voters").Value }
	for _, c := range r.Clusters {
		before, isKnown := Count(c.Brokers)
		added, _ := Count(replicas)
		if c.Format == kindOf(n) && isKnown && c.Name != nameOf(n) && quorum(broker) != "" && quorum(broker) == quorum(node{settings: c.Settings}) &&
			sharedPathLength(c.File, n.File) >= strings.Count(n.File, "/") {
			c.Brokers, c.Files = countAt(before+added, c.Brokers.Location), append(c.Files, n.File)
			c.describeSettings([]node{{c.Location, c.Settings}, broker})
			return
		}
	}
	c := &Cluster{Name: nameOf(n), Format: kindOf(n), Location: configfile.LocationOf(n), Brokers: replicas, Version: versionOfImage(image)}
	if c.describeSettings([]node{broker}); c.Controllers.Value == "1" && broker.get("zookeeper.connect").Value != "" {
		c.Controllers = Property{} // The address of a Service stands for any number of pods.
	}
	if c.Controllers.Value == "" {
		c.Controllers = r.zooKeeperReplicas(n.File)
	}
	for _, claim := range n.Get("spec", "volumeClaimTemplates").Values() {
		c.DiskSize = firstPresent(c.DiskSize, sumOfSizes(configfile.ValueAt(claim, "spec", "resources", "requests", "storage")))
	}
	r.addCluster(c)
}

// zooKeeperReplicas returns the size of the ZooKeeper workload in or next to a file, or else of the
// only one among all files.
func (r *reader) zooKeeperReplicas(file string) Property {
	name := regexp.MustCompile(`zookeeper|\bzk\b|zoo$`)
	found := slices.DeleteFunc(slices.Clone(r.resources), func(n *yamltree.Node) bool {
		return n.Get("spec", "template") == nil || !name.MatchString(nameOf(n))
	})
	if len(found) > 1 {
		found = slices.DeleteFunc(found, func(n *yamltree.Node) bool { return sharedPathLength(n.File, file) < strings.Count(file, "/") })
	}
	if len(found) != 1 {
		return Property{}
	}
	return firstPresent(configfile.ValueAt(found[0], "spec", "replicas"), countAt(1, configfile.LocationOf(found[0])))
}

// configMapsOf returns the ConfigMaps that a pod mounts or takes its environment from, and the one
// with the workload's own name.
func (r *reader) configMapsOf(workload, pod *yamltree.Node) (found []*yamltree.Node) {
	names := []string{nameOf(workload)}
	for _, volume := range pod.Get("volumes").Values() {
		names = append(names, volume.Get("configMap", "name").TrimmedText())
	}
	for _, container := range pod.Get("containers").Values() {
		for _, source := range container.Get("envFrom").Values() {
			names = append(names, source.Get("configMapRef", "name").TrimmedText())
		}
	}
	for _, name := range names {
		if n := r.nearestResource("ConfigMap", name, workload.File); n != nil && name != "" && !slices.Contains(found, n) {
			found = append(found, n)
		}
	}
	return found
}

// referencedVariables returns the environment variables that a container takes from elsewhere. A
// value that is not among the files becomes a placeholder.
func (r *reader) referencedVariables(workload, container *yamltree.Node) (found []Property) {
	for _, variable := range container.Get("env").Values() {
		if name := variable.Get("name").TrimmedText(); variable.Get("valueFrom") != nil {
			reference := variable.Get("valueFrom", "configMapKeyRef")
			configMap := r.nearestResource("ConfigMap", cmp.Or(reference.Get("name").TrimmedText(), "?"), workload.File)
			value := configMap.Get("data", reference.Get("key").TrimmedText())
			found = append(found, firstPresent(configfile.PropertyOf(value, name),
				Property{Name: name, Value: "${valueFrom}", Location: configfile.LocationOf(variable)}))
		}
	}
	return found
}

// nearestResource returns the resource of a kind that is nearest to a file. name may be "" for any.
func (r *reader) nearestResource(kind, name, file string) (nearest *yamltree.Node) {
	for _, n := range r.resources {
		if kindOf(n) == kind && (name == "" || nameOf(n) == name) && (nearest == nil || sharedPathLength(n.File, file) > sharedPathLength(nearest.File, file)) {
			nearest = n
		}
	}
	return nearest
}

func (r *reader) importScaledObject(n *yamltree.Node) {
	if targets := keda.Targets(n.Get("spec", "triggers")); len(targets) > 0 {
		r.Autoscalers = append(r.Autoscalers, Autoscaler{targets[0].Group, targets[0].Topic, configfile.LocationOf(n)})
	}
}

// importKafkaTopic imports a KafkaTopic of Strimzi, Confluent for Kubernetes or Koperator.
func (r *reader) importKafkaTopic(n *yamltree.Node) {
	spec := n.Get("spec")
	get := func(keys ...string) (p Property) {
		for _, key := range keys {
			p = firstPresent(p, configfile.PropertyOf(spec.Get(key), key))
		}
		return p
	}
	r.addTopic(Topic{
		Name:        cmp.Or(get("name").Value, strimzi.TopicName(n).TrimmedText(), nameOf(n)),
		ClusterName: cmp.Or(strimzi.ClusterOf(n), spec.Get("kafkaClusterRef", "name").TrimmedText()),
		Location:    configfile.LocationOf(n),
		Partitions:  get("partitions", "partitionCount"), ReplicationFactor: get("replicas", "replicationFactor"),
		Settings: slices.Concat(configfile.Flatten(spec.Get("config")), configfile.Flatten(spec.Get("configs"))),
	})
}

// importConfluentCluster imports a Kafka resource of Confluent for Kubernetes.
func (r *reader) importConfluentCluster(n *yamltree.Node) {
	spec := n.Get("spec")
	c := &Cluster{
		Name: nameOf(n), Format: "Confluent for Kubernetes", Location: configfile.LocationOf(n),
		Brokers:  configfile.ValueAt(spec, "replicas"),
		Version:  versionOfImage(configfile.ValueAt(spec, "image", "application")),
		DiskSize: sumOfSizes(configfile.ValueAt(spec, "dataVolumeCapacity")),
	}
	var overrides []Property
	for _, line := range spec.Get("configOverrides", "server").Values() {
		setting, _ := configfile.ReadEmbedded(line, "") // One line cannot exceed the limits.
		overrides = append(overrides, setting...)
	}
	c.Settings = brokerSettings(overrides)
	quorum := r.nearestResource("confluent/KRaftController", "", n.File)
	if quorum == nil || spec.Get("dependencies", "zookeeper") != nil {
		quorum = r.nearestResource("confluent/Zookeeper", "", n.File)
	}
	if quorum != nil && sharedPathLength(quorum.File, n.File) >= strings.Count(n.File, "/") {
		c.Controllers = configfile.ValueAt(quorum, "spec", "replicas")
		if kind := configfile.ValueAt(quorum, "kind"); kind.Value == "Zookeeper" {
			c.ZooKeeper = kind
		}
	}
	if racks := spec.Get("rackAssignment"); racks != nil {
		c.RackAwareness = Property{Value: "true", Location: configfile.LocationOf(racks)}
		c.RackCount = configfile.ValueAt(racks, "availabilityZoneCount")
	}
	r.addCluster(c)
}
