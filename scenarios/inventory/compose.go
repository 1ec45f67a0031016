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

// importCompose imports the brokers and applications of a Compose file, and reports whether n is one.
func (r *reader) importCompose(f File, n *yamltree.Node) bool {
	services := n.Get("services")
	if services == nil && n.Get("kafka", "image").TrimmedText() != "" && n.Get("kafka", "environment") != nil { // The first file format had no services key.
		services = n
	}
	if !services.IsMap() || !slices.ContainsFunc(services.Values(), func(s *yamltree.Node) bool {
		return s.Get("image") != nil || s.Get("build") != nil || s.Get("environment") != nil
	}) {
		return false
	}
	variables, _ := r.fileAt(f.Path, ".env")
	var clusters []brokerSet
	versions := map[string]Property{}
	for _, e := range services.Entries {
		service := e.Value
		if service == nil {
			continue
		}
		environment := r.composeEnvironment(f, services, service, variables)
		image := configfile.ValueAt(service, "image")
		replicas := firstPresent(configfile.ValueAt(service, "deploy", "replicas"), configfile.ValueAt(service, "scale"))
		image.Value = configfile.Interpolate(image.Value, variables)
		broker := node{
			configfile.LocationOf(service),
			brokerSettings(slices.Concat(r.mountedServerProperties(f, service), environment,
				overrideArguments(service.Get("command"), service.Get("entrypoint")))),
		}
		if !isComposeBroker(service, image.Value, broker) {
			r.addApplication(Application{
				Name: e.Key, Location: configfile.LocationOf(service), Properties: environment,
				Replicas: replicas,
			})
			continue
		}
		r.importCreateTopics(environment)
		count, ok := Count(replicas)
		if !ok {
			count = 1
		}
		for range min(count, maxComposeReplicas) {
			clusters = addToQuorum(clusters, broker)
		}
		versions[broker.Location.String()] = versionOfImage(image)
	}
	for _, set := range clusters {
		c := &Cluster{Name: f.Path, Format: Compose, Location: set.nodes[0].Location, Version: versions[set.nodes[0].String()]}
		if len(clusters) > 1 {
			c.Name = services.Entries[slices.IndexFunc(services.Entries, func(e yamltree.Entry) bool {
				return e.Value != nil && configfile.LocationOf(e.Value) == c.Location
			})].Key
		}
		r.addComposeCluster(c, set.nodes)
	}
	return true
}

// addComposeCluster adds a cluster. If each host has its own Compose file, it completes the cluster
// that lists the same quorum and has other node IDs.
func (r *reader) addComposeCluster(c *Cluster, nodes []node) {
	i := slices.IndexFunc(r.Clusters, func(other *Cluster) bool {
		return other.Format == Compose && !slices.ContainsFunc(nodes, func(n node) bool { return !n.canJoin(r.composeNodes[other]) })
	})
	if i >= 0 {
		file := c.File
		c, nodes = r.Clusters[i], slices.Concat(r.composeNodes[r.Clusters[i]], nodes)
		c.Files, c.BrokerRacks, r.imported[file] = append(c.Files, file), nil, true
	}
	if c.describeNodes(nodes); c.Brokers.Value == "" {
		return
	}
	voters, _ := Count(c.Voters)
	if listed, _ := Count(nodes[0].quorumSize()); voters > 0 && listed > voters { // The files lack some of the hosts.
		c.Brokers, c.BrokerRacks, c.MinBrokers, c.Voters = Property{}, nil, listed, nodes[0].quorumSize()
	}
	if r.composeNodes[c] = nodes; i < 0 {
		r.addCluster(c)
	}
}

// maxComposeReplicas limits the number of brokers that one service stands for.
const maxComposeReplicas = 1000

// isComposeBroker reports whether a service runs a broker or controller. Broker images are also
// used for jobs that create topics, so the image alone is not enough.
func isComposeBroker(service *yamltree.Node, image string, n node) bool {
	if regexp.MustCompile(`(?i)zookeeper|connect|rest|registry|ksql|ui\b|manager|exporter`).MatchString(path.Base(image)) && !isBrokerImage(image) {
		return false
	}
	if strings.EqualFold(n.get("broker.id").Value, "ignored") {
		return false
	}
	identity := n.get("node.id", "broker.id", "process.roles", "listeners", "advertised.listeners", "advertised.host.name")
	return identity.Name != "" || isBrokerImage(image) && service.Get("command") == nil && service.Get("entrypoint") == nil
}

// addToQuorum adds a node to the cluster whose controllers or ZooKeeper servers it lists.
func addToQuorum(clusters []brokerSet, n node) []brokerSet {
	servers := splitList(n.quorumList().Value)
	for i := range clusters {
		if clusters[i].key == "" || len(servers) == 0 || slices.ContainsFunc(splitList(clusters[i].key), func(s string) bool { return slices.Contains(servers, s) }) {
			clusters[i].nodes = append(clusters[i].nodes, n)
			return clusters
		}
	}
	return append(clusters, brokerSet{strings.Join(servers, ","), []node{n}})
}

// composeEnvironment returns the environment of a service, including its env_file and the service
// that it extends. A value that is just a variable gets the location of that variable.
func (r *reader) composeEnvironment(f File, services, service *yamltree.Node, variables []Property) (all []Property) {
	sources := []*yamltree.Node{service}
	if extends := service.Get("extends"); extends.Get("file") != nil {
		r.note(configfile.LocationOf(extends), true,
			"the service extends one in another file, which is not applied; pass the output of `docker compose config`")
	} else if base := services.Get(cmp.Or(extends.TrimmedText(), extends.Get("service").TrimmedText())); base != nil {
		sources = []*yamltree.Node{base, service}
	}
	for _, source := range sources {
		for _, file := range append([]*yamltree.Node{source.Get("env_file")}, source.Get("env_file").Values()...) {
			all = configfile.Override(all, r.readEnvFile(f, file, service))
		}
		all = configfile.Override(all,
			slices.Concat(configfile.FlattenAs(source.Get("environment"), "environment"),
				configfile.Flatten(source.Get("entrypoint")), configfile.Flatten(source.Get("command"))))
	}
	for i := range all {
		all[i].Value = configfile.Interpolate(all[i].Value, variables)
	}
	return all
}

func (r *reader) readEnvFile(f File, entry, service *yamltree.Node) []Property {
	name := cmp.Or(entry.TrimmedText(), entry.Get("path").TrimmedText())
	if name == "" {
		return nil
	}
	all, ok := r.fileAt(f.Path, name)
	if !ok && isBrokerImage(service.Get("image").TrimmedText()) {
		r.note(configfile.LocationOf(entry), true, "the broker's env_file %s is not among the files", name)
	}
	return all
}

// mountedServerProperties returns the properties of a server.properties that a service mounts.
func (r *reader) mountedServerProperties(f File, service *yamltree.Node) []Property {
	for _, volume := range service.Get("volumes").Values() {
		source, _, _ := strings.Cut(cmp.Or(volume.TrimmedText(), volume.Get("source").TrimmedText()), ":")
		if !strings.Contains(volume.TrimmedText()+volume.Get("target").TrimmedText(), "server.properties") {
			continue
		}
		all, ok := r.fileAt(f.Path, source)
		if !ok {
			r.note(configfile.LocationOf(volume), true, "the broker mounts %s, which is not among the files", source)
		}
		return all
	}
	return nil
}

// importCreateTopics imports KAFKA_CREATE_TOPICS, a list of NAME:PARTITIONS:REPLICAS that the
// wurstmeister image accepts.
func (r *reader) importCreateTopics(environment []Property) {
	list, _ := configfile.Find(environment, "KAFKA_CREATE_TOPICS")
	for _, entry := range splitList(configfile.WithDefaults(list.Value)) {
		if parts := strings.Split(entry, ":"); len(parts) >= 3 {
			r.addTopic(Topic{
				Name: parts[0], Location: list.Location,
				Partitions: Property{Value: parts[1], Location: list.Location}, ReplicationFactor: Property{Value: parts[2], Location: list.Location},
			})
		}
	}
}
