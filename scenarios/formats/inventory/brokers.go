package inventory

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// A node is a broker or controller process with its settings under Kafka's names.
type node struct {
	configfile.Location
	settings    []Property
	ineffective []IneffectiveSetting
	opaque      []configfile.Location // see Cluster.OpaqueLines
	// missingVolume is set only for a Docker container; see Cluster.MissingVolume.
	missingVolume Property
}

func (n node) get(names ...string) Property {
	p, _ := configfile.Find(n.settings, names...)
	p.Value = configfile.WithDefaults(p.Value)
	return p
}

// isController reports whether the node has the controller role. If its image sets the roles, the
// list of voters shows it. A broker that uses ZooKeeper is never a controller.
func (n node) isController() bool {
	if n.get("zookeeper.connect").Value != "" && n.isBroker() {
		return false
	}
	if roles := n.get("process.roles").Value; roles != "" {
		return strings.Contains(roles, "controller")
	}
	id := n.get("node.id", "broker.id").Value
	return id != "" && strings.Contains(","+n.get("controller.quorum.voters").Value, ","+id+"@")
}

func (n node) isBroker() bool {
	roles := n.get("process.roles").Value
	return !strings.Contains(roles, "controller") || strings.Contains(roles, "broker")
}

// quorumList returns the setting that lists the node's ZooKeeper servers or controllers.
func (n node) quorumList() Property {
	return firstPresent(n.get("zookeeper.connect"), n.get("controller.quorum.voters"),
		n.get("controller.quorum.bootstrap.servers"))
}

// quorumSize returns the number of controllers or ZooKeeper servers that the node lists. It is
// missing if the list is unresolved, or is a single bootstrap address that may stand for several.
func (n node) quorumSize() Property {
	list := n.quorumList()
	count := len(splitList(list.Value))
	if count == 0 || strings.ContainsAny(list.Value, "${") ||
		(count == 1 && list.Name == "controller.quorum.bootstrap.servers") {
		return Property{}
	}
	return countAt(count, list.Location)
}

func splitList(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return c == ',' || c == ' ' || c == '\n' })
}

// brokerSettings returns the broker settings among properties, under Kafka's names. It accepts the
// environment variables of the Apache, Confluent and Bitnami images, which take precedence.
func brokerSettings(all []Property) []Property {
	var plain, variables []Property
	for _, p := range all {
		list := &plain
		if name, ok := strings.CutPrefix(p.Name, "KAFKA_"); ok {
			p.Name = configfile.DottedName(strings.TrimPrefix(name, "CFG_"))
			list = &variables
		}
		if kafkaconfig.BrokerScope.DefinesSetting(p.Name) || kafkaconfig.IsRemovedInKafka4(p.Name) {
			*list = configfile.Override(*list, []Property{p})
		}
	}
	return configfile.Override(plain, variables)
}

// isBrokerConfig reports whether properties configure a broker and not a client.
func isBrokerConfig(all []Property) bool {
	_, isClient := configfile.Find(all, "bootstrap.servers", "metadata.broker.list", "group.id", "clusters",
		"KAFKA_BOOTSTRAP_SERVERS",
		"kafkastore.bootstrap.servers", "kafkastore.connection.url")
	if isClient {
		return false
	}
	return slices.ContainsFunc(all, func(p Property) bool {
		if strings.HasPrefix(p.Name, kafkaPrefix) {
			p.Name = settingOfVariable(p.Name)
		}
		return isTypicalOfBrokers(p.Name) && kafkaconfig.BrokerScope.DefinesSetting(p.Name)
	})
}

// isTypicalOfBrokers reports whether a broker setting is one that other programs rarely have.
func isTypicalOfBrokers(name string) bool {
	switch name {
	case "process.roles", "node.id", "broker.id", "broker.rack", "listeners", "advertised.listeners", "log.dir",
		"log.dirs", "num.partitions",
		minISRSetting, "auto.create.topics.enable":
		return true
	}
	return strings.HasSuffix(name, "replication.factor") ||
		(strings.HasPrefix(name, "num.") && strings.HasSuffix(name, ".threads")) ||
		slices.ContainsFunc([]string{"log.retention.", "unclean.", "replica.", "controller.quorum."},
			func(prefix string) bool {
				return strings.HasPrefix(name, prefix)
			})
}

// describeNodes fills in a cluster from all of its brokers and controllers.
func (c *Cluster) describeNodes(nodes []node) {
	brokers := filter(nodes, node.isBroker)
	if len(brokers) == 0 {
		return
	}
	c.Brokers = countAt(len(brokers), brokers[0].Location)
	c.describeSettings(brokers)
	controllers := filter(nodes, node.isController)
	c.controllers = controllers
	if len(controllers) > 0 {
		c.setControllers(countAt(len(controllers),
			firstPresent(controllers[0].get("process.roles"), c.Controllers).Location),
			!slices.ContainsFunc(controllers, func(n node) bool { return !n.isBroker() }))
	}
	for _, b := range brokers {
		if rack := b.get("broker.rack"); rack.Value != "" && !strings.ContainsAny(rack.Value, "${") {
			c.BrokerRacks = append(c.BrokerRacks, rack)
		}
	}
	if len(c.BrokerRacks) < len(brokers) {
		c.BrokerRacks = nil
	}
}

// describeSettings fills in what the settings of some of a cluster's brokers reveal.
func (c *Cluster) describeSettings(brokers []node) {
	first := brokers[0]
	c.Settings = first.settings
	c.OpaqueLines = first.opaque
	c.RackAwareness = firstPresent(c.RackAwareness, first.get("broker.rack"))
	for _, other := range brokers[1:] {
		for _, p := range slices.Concat(first.settings, other.settings) {
			_, isKnown := configfile.Find(c.Conflicts, p.Name)
			if !isKnown && first.get(p.Name).Value != other.get(p.Name).Value {
				c.Conflicts = append(c.Conflicts, p)
			}
		}
	}
	for _, n := range brokers {
		c.addIneffective(n.ineffective...)
		c.MissingVolume = firstPresent(c.MissingVolume, n.missingVolume)
	}
	c.setControllers(first.quorumSize(), first.isController())
	if first.isController() {
		c.Controllers.Location = firstPresent(first.get("process.roles"), first.quorumSize()).Location
	}
}

// applyControllerMinimum gives a cluster the min.insync.replicas of its dedicated controllers. With eligible leader
// replicas, which are assumed from Kafka 4.1, the active controller stores its own value as the cluster's dynamic
// default, and that overrides the brokers' files (KIP-966; ActivationRecordsGenerator.recordsForEmptyLog and
// ConfigurationControlManager.maybeGenerateElrSafetyRecords).
func (c *Cluster) applyControllerMinimum() {
	version := configfile.WithDefaults(c.Version.Value)
	own := node{settings: c.Settings}.get(minISRSetting)
	_, hasZooKeeper := c.FindZooKeeper()
	if !slices.ContainsFunc(c.controllers, func(n node) bool { return !n.isBroker() }) || hasZooKeeper ||
		(version != "" && version < "4.1") || own.Value == unresolvedValue ||
		(c.controllers[0].get(minISRSetting).Value == unresolvedValue && own.Value <= "1") {
		return
	}
	c.ControllerRole = c.controllers[0].get("process.roles")
	fallback := implied("Kafka's default on the controllers, which overrides the brokers' value",
		Property{Name: minISRSetting, Value: "1", Location: cmp.Or(c.ControllerRole.Location, c.Controllers.Location)})
	minimum := firstPresent(c.controllers[0].get(minISRSetting), fallback)
	c.Conflicts = slices.DeleteFunc(c.Conflicts, func(p Property) bool { return p.Name == minISRSetting })
	if slices.ContainsFunc(c.controllers, func(n node) bool {
		return firstPresent(n.get(minISRSetting), fallback).Value != minimum.Value
	}) {
		c.Conflicts = append(c.Conflicts, minimum)
	}
	if minimum != own && (own.Value != "" || minimum != fallback) {
		c.Settings = configfile.Override(c.Settings, []Property{minimum})
	}
	if minimum.Value != firstPresent(own, fallback).Value && minimum.Value != unresolvedValue {
		c.Assumptions = append(c.Assumptions, "The cluster is assumed to have eligible leader replicas, "+
			"so the controllers' min.insync.replicas="+minimum.Value+" overrides the brokers' value.")
	}
}

// setControllerSettings records what an installer gives its dedicated controllers.
func (c *Cluster) setControllerSettings(defaults, written []Property) {
	role := Property{Name: "process.roles", Value: "controller"}
	c.controllers = []node{{settings: append(configfile.Override(defaults, written), role)}}
}

// setControllers records the number of controllers, and whether they are also brokers.
func (c *Cluster) setControllers(count Property, isCombined bool) {
	c.Controllers = count
	c.Voters = Property{}
	if isCombined {
		c.Controllers.Value = "0"
		c.Voters = count
	}
}

func (r *reader) addServerProperties(f File, all []Property) {
	n := node{
		Location: f.At(0), settings: brokerSettings(all), ineffective: findMisnamed(all),
	}
	r.imported[f.Path] = true
	if strings.HasPrefix(path.Base(f.Path), "meta.properties") { // It has a broker's ID, but no settings.
		return
	}
	for i, nodes := range r.serverSets {
		if n.canJoin(nodes) {
			r.serverSets[i] = append(nodes, n)
			return
		}
	}
	r.serverSets = append(r.serverSets, []node{n})
}

// canJoin reports whether a node lists the same quorum as other nodes, and has an ID of its own.
func (n node) canJoin(others []node) bool {
	quorum := n.quorumList().Value
	id, isNumber := Count(n.get("node.id", "broker.id"))
	mayHaveSameID := func(other node) bool {
		otherID, isKnown := Count(other.get("node.id", "broker.id"))
		return !isKnown || otherID == id
	}
	return quorum != "" && isNumber && quorum == others[0].quorumList().Value &&
		!slices.ContainsFunc(others, mayHaveSameID)
}

// importServerProperties adds a cluster for each set of server.properties files. One file usually
// serves as the template for all brokers, so it does not give their number.
func (r *reader) importServerProperties() {
	for _, nodes := range r.serverSets {
		brokers := filter(nodes, node.isBroker)
		if len(brokers) == 0 && len(r.files) == 1 {
			brokers = nodes
		}
		if len(brokers) == 0 ||
			slices.ContainsFunc(r.Clusters, func(c *Cluster) bool {
				return slices.Contains(c.Files, brokers[0].File)
			}) {
			continue
		}
		c := &Cluster{Name: path.Base(brokers[0].File), Format: ServerProperties, Location: brokers[0].Location}
		c.describeSettings(brokers)
		c.controllers = filter(nodes, node.isController)
		if len(brokers) > 1 {
			quorum := firstPresent(c.Voters, c.Controllers)
			c.describeNodes(nodes)
			c.setControllers(quorum, brokers[0].isController())
		}
		for _, n := range nodes {
			c.Files = append(c.Files, n.File)
		}
		c.MinBrokers, _ = Count(c.Voters)
		if !isJinjaFile(c.File) {
			r.addCluster(c)
			continue
		}
		c.Format = ansibleFormat // The file is the template of an Ansible role.
		r.addAnsibleCluster(c)
	}
}

// sumOfSizes returns the total of Kubernetes quantities such as 500Gi, in a scenario's syntax.
func sumOfSizes(sizes ...Property) Property {
	var total Property
	mebibytes := 0
	for _, size := range sizes {
		if n, ok := quantity.KubernetesMebibytes(size.Value); ok {
			mebibytes += n
			if total.Value != "" {
				size.Basis = "the sum of the volumes"
			}
			total = size
			total.Value = strconv.Itoa(mebibytes) + " MiB"
			if mebibytes%1024 == 0 {
				total.Value = strconv.Itoa(mebibytes/1024) + " GiB"
			}
		}
	}
	return total
}

// FindZooKeeper reports whether a cluster uses ZooKeeper, and where its files show that. Kafka 4 ignores
// what is left of a ZooKeeper configuration.
func (c *Cluster) FindZooKeeper() (at configfile.Location, found bool) {
	if strings.HasPrefix(configfile.WithDefaults(c.Version.Value), "4.") {
		return at, false
	}
	if connect, isSet := configfile.Find(c.Settings, "zookeeper.connect"); isSet {
		return connect.Location, true
	}
	return c.ZooKeeper.Location, c.ZooKeeper.Value != ""
}

// zooKeeperOfMSK returns an MSK version if it selects ZooKeeper. The 3.x versions with KRaft are named
// like 3.7.x.kraft.
func zooKeeperOfMSK(version Property) Property {
	v := version.Value
	if !strings.Contains(v, "kraft") && (strings.HasPrefix(v, "2.") || strings.HasPrefix(v, "3.")) {
		return version
	}
	return Property{}
}
