package inventory

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/configfile"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// importHelmValues imports the values of Bitnami's Kafka chart, at the top of a file or under the
// kafka key of an umbrella chart. It reports whether n holds such values.
func (r *reader) importHelmValues(f File, n *yamltree.Node) bool {
	n = n.MergedOver(r.baseValues(f))
	values := cmp.Or(n.Get("kafka"), n.Get("cp-kafka"))
	if !isBitnamiValues(values, true) || isBitnamiValues(n, false) && n.Get("controller") != nil {
		if values = n; !isBitnamiValues(n, strings.Contains(strings.ToLower(f.Path), "kafka")) {
			return false
		}
	}
	if values != n { // The other charts of an umbrella chart may be applications.
		for _, e := range n.Entries {
			if chart := e.Value; chart != values && chart != nil {
				r.addApplication(Application{
					Name: e.Key, Location: configfile.LocationOf(chart),
					Properties: configfile.Flatten(chart), Replicas: configfile.ValueAt(chart, "replicaCount"),
				})
			}
		}
	}
	if r.imported[f.Path] = true; values.Get("enabled").TrimmedText() == "false" {
		return true
	}
	c := &Cluster{Name: f.Path, Format: "Helm values", Location: configfile.LocationOf(values)}
	if tag := configfile.ValueAt(values, "image", "tag"); tag.Value != "" {
		tag.Value = ":" + tag.Value
		c.Version = versionOfImage(tag)
	}
	role := c.describeHelmNodes(values)
	c.Settings = r.helmSettings(values, role)
	c.DiskSize = sumOfSizes(firstPresent(configfile.ValueAt(role, "persistence", "size"),
		configfile.ValueAt(values, "persistence", "size")))
	c.RackAwareness = firstPresent(configfile.ValueAt(values, "brokerRackAssignment"), node{settings: c.Settings}.get("broker.rack"))
	if values.Get("brokerRackAwareness", "enabled").TrimmedText() == "true" {
		c.RackAwareness = configfile.ValueAt(values, "brokerRackAwareness", "enabled")
	}
	r.addCluster(c)
	r.importProvisionedTopics(values.Get("provisioning"))
	return true
}

// baseValues returns the values.yaml next to a file such as values-prod.yaml, or nil.
func (r *reader) baseValues(f File) *yamltree.Node {
	if !regexp.MustCompile(`^values[._-].+\.ya?ml$`).MatchString(path.Base(f.Path)) {
		return nil
	}
	for _, base := range r.files {
		if base.Path == path.Join(path.Dir(f.Path), "values"+path.Ext(f.Path)) {
			if documents, _ := configfile.ReadYAML(base.Text, configfile.Location{File: base.Path, Line: 1}); len(documents) > 0 { // Reading the base reports its errors.
				return documents[0]
			}
		}
	}
	return nil
}

// isBitnamiValues reports whether n has keys of Bitnami's Kafka chart. Keys that many charts have
// count only if the values are known to be for Kafka.
func isBitnamiValues(n *yamltree.Node, isNamedKafka bool) bool {
	has := func(paths ...string) bool {
		return slices.ContainsFunc(paths, func(keys string) bool { return n.Get(strings.Split(keys, ".")...) != nil })
	}
	repository := n.Get("image", "repository").TrimmedText()
	if repository != "" && !isBrokerImage(repository) {
		return false
	}
	return repository != "" || has("controller.controllerOnly", "kraft.enabled", "kraft.clusterId", "provisioning.topics", "defaultReplicationFactor", "offsetsTopicReplicationFactor", "listeners.client.protocol") ||
		has("controller.replicaCount") && has("broker.replicaCount") ||
		isNamedKafka && (has("controller.replicaCount", "broker.replicaCount", "extraConfig", "extraConfigYaml", "overrideConfiguration", "configurationOverrides",
			"externalAccess.enabled", "deleteTopicEnable", "autoCreateTopicsEnable", "metrics.jmx.enabled") || has("replicaCount", "replicas") && has("zookeeper", "externalZookeeper", "persistence"))
}

// describeHelmNodes counts the brokers and controllers, and returns the values of the pods that are
// brokers. Since version 24, the chart has three combined nodes by default (its values.yaml).
func (c *Cluster) describeHelmNodes(values *yamltree.Node) (role *yamltree.Node) {
	count := func(keys ...string) Property { return configfile.ValueAt(values, keys...) }
	zookeeper := count("zookeeper", "replicaCount")
	if values.Get("zookeeper", "enabled").TrimmedText() == "false" {
		zookeeper = Property{}
	}
	isRecent := cmp.Or(values.Get("controller"), values.Get("broker")) != nil || count("replicaCount").Value == "" && cmp.Or(values.Get("sasl"), values.Get("listeners", "client")) != nil
	c.ZooKeeper = zooKeeperOfHelmValues(values, isRecent)
	if !isRecent { // Older charts have one kind of pod.
		c.Brokers, c.Controllers = firstPresent(count("replicaCount"), count("replicas"), count("brokers")), zookeeper
		if values.Get("kraft", "enabled").TrimmedText() == "true" {
			c.setControllers(c.Brokers, true)
		}
		return nil
	}
	controllers := firstPresent(count("controller", "replicaCount"), countAt(3, configfile.LocationOf(values)))
	brokers := count("broker", "replicaCount")
	controllerCount, _ := Count(controllers)
	brokerCount, _ := Count(brokers)
	switch {
	case controllerCount == 0 || values.Get("kraft", "enabled").TrimmedText() == "false":
		c.Brokers, c.Controllers = firstPresent(brokers, count("replicaCount")), zookeeper
	case values.Get("controller", "controllerOnly").TrimmedText() == "true":
		c.Brokers, c.Controllers = brokers, controllers
	default:
		c.Brokers = countAt(controllerCount+brokerCount, controllers.Location)
		c.setControllers(controllers, true)
		if brokerCount == 0 {
			return values.Get("controller")
		}
	}
	return values.Get("broker")
}

// helmSettings returns the broker settings of a chart, in increasing order of precedence.
func (r *reader) helmSettings(values, role *yamltree.Node) []Property {
	var all []Property
	for _, e := range values.Entries { // Older charts have a value such as numPartitions for each common setting.
		p := configfile.PropertyOf(e.Value, strings.ToLower(regexp.MustCompile(`([A-Z])`).ReplaceAllString(e.Key, ".$1")))
		if p.Value != "" && strings.Contains(p.Name, ".") {
			p.Value = strings.TrimPrefix(p.Value, "_") // The underscore keeps Helm from formatting a large number as a float.
			all = append(all, p)
		}
	}
	for _, owner := range []*yamltree.Node{values, role} {
		for _, key := range []string{"config", "configurationOverrides", "extraConfig", "extraConfigYaml", "overrideConfiguration", "extraEnvVars"} {
			n := owner.Get(key)
			if embedded, err := configfile.ReadEmbedded(n, ""); n.TrimmedText() != "" && err == nil {
				all = append(all, embedded...)
			} else {
				all = append(all, configfile.Flatten(n)...)
			}
		}
		if name := owner.Get("existingConfigmap"); name.TrimmedText() != "" {
			r.note(configfile.LocationOf(name), true,
				"the broker settings are in the ConfigMap %s; pass it instead of the values", name.TrimmedText())
		}
	}
	return brokerSettings(all)
}

func (r *reader) importProvisionedTopics(provisioning *yamltree.Node) {
	if provisioning.Get("enabled").TrimmedText() == "false" {
		return
	}
	for _, topic := range provisioning.Get("topics").Values() {
		if topic.Get("name").TrimmedText() == "" {
			continue
		}
		one := countAt(1, configfile.LocationOf(topic)) // The chart's default for both values.
		r.addTopic(Topic{
			Name: topic.Get("name").TrimmedText(), Location: configfile.LocationOf(topic),
			Settings: configfile.Flatten(topic.Get("config")),
			Partitions: firstPresent(configfile.ValueAt(topic, "partitions"),
				configfile.ValueAt(provisioning, "numPartitions"), one),
			ReplicationFactor: firstPresent(configfile.ValueAt(topic, "replicationFactor"),
				configfile.ValueAt(provisioning, "replicationFactor"), one),
		})
	}
}
