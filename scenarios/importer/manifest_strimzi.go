package importer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/strimzi"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A cluster and its topics can be imported from Strimzi's Kafka, KafkaNodePool and KafkaTopic
// resources (kafka.strimzi.io, v1beta2 and v1). The manifests are translated into scenario keys.
// Keys next to from: take precedence.

// importStrimziCluster merges the manifest that a cluster's from: key refers to into the cluster.
// If the file has several Kafka resources, it uses the one with the cluster's name.
func (r *Importer) importStrimziCluster(cluster *node, name string) {
	from := cluster.Use("from")
	if from == nil {
		return
	}
	found, ok := r.loadStrimziResources(from, "Kafka", "KafkaNodePool")
	if !ok {
		return
	}
	kafka, duplicate := selectKafkaResource(found, name)
	if duplicate != nil {
		r.errorf(
			duplicate.Position,
			"from: the file contains more than one Kafka resource; save each in its own file, "+
				"or select them by name: clusters: {%s: {from: …}}", resourceName(duplicate),
		)
		r.importFailed = true
		return
	}
	m := &manifestImport{scenarioNode: cluster}
	m.hasZones = r.hasZones(kafka)
	switch {
	case kafka != nil:
		m.translateKafkaResource(kafka)
	case cluster.Use("kafka") == nil && cluster.Use("config") == nil:
		m.warnings.add(found[0].Position,
			"the file contains node pools but no Kafka resource, so the newest Kafka version and its defaults "+
				"are simulated")
	}
	pools, otherClusters := selectNodePools(found, kafka)
	for _, pool := range pools {
		r.checkReplicaCount(pool.Replicas)
	}
	r.checkReplicaCount(kafka.Use("spec", "kafka", "replicas"))
	m.translateNodePools(pools, kafka)
	r.Cluster(name).Strimzi = readStrimziNames(kafka, pools)
	r.reportUnmodelledKeys(m, from)
	merged := withDefaults(cluster, m.translatedEntries)
	if zookeeper := zooKeeperReplicas(kafka); zookeeper != nil && zookeeper.Kind == scalarNode {
		// An invalid replica count parses as 0, which later becomes one server.
		servers, _ := strconv.Atoi(zookeeper.Text)
		r.convertZooKeeperToKRaft(merged, name, zookeeper.Position, servers, true)
	} else {
		r.Cluster(name).UsesKRaft = true
	}
	switch {
	case merged.Use("brokers") != nil:
	case len(otherClusters) > 0:
		r.errorf(kafka.Position, "from: no KafkaNodePool has the label strimzi.io/cluster: %s; the pools belong to %s",
			resourceName(kafka), strings.Join(otherClusters, ", "))
		r.importFailed = true
	default:
		r.errorf(
			from.Position,
			"from: the file does not give the number of brokers; "+
				"add its KafkaNodePools (`kubectl get kafka,kafkanodepools -o yaml`), "+
				"or add the number next to from, such as `brokers: 3`",
		)
		r.importFailed = true
	}
	applyVolumeSize(merged, kafka, pools)
	*cluster = *merged
}

// hasZones reports whether the racks of a Kafka resource count as zones, and warns if they are single hosts.
func (r *Importer) hasZones(kafka *node) bool {
	rack := kafka.Use("spec", "kafka", "rack")
	if rack == nil || strimzi.ZoneAwareness(kafka) != nil {
		return rack != nil
	}

	r.HasHostRacks = true
	warning := positionedMessage{
		pos: rack.Position, text: "each host counts as a rack, so all replicas of a partition can be in one zone",
	}
	if r.KeepsHostRacks {
		warning.kind = diag.HostsAsZones
	}
	r.addCaveat(warning)
	return r.KeepsHostRacks
}

// selectNodePools returns the node pools that belong to a Kafka resource, and the cluster names of
// the remaining pools.
func selectNodePools(manifests []*node, kafka *node) (pools []strimzi.NodePool, others []string) {
	for _, n := range manifests {
		clusterName := strimzi.ClusterOf(n)
		switch {
		case !n.Use("kind").HasText("KafkaNodePool"):
		case kafka == nil, clusterName == "", resourceName(kafka) == "", clusterName == resourceName(kafka):
			pools = append(pools, strimzi.ReadNodePool(n))
		case !slices.Contains(others, clusterName):
			others = append(others, clusterName)
		}
	}
	return pools, others
}

// checkReplicaCount reports a replicas field that is not an integer. replicas may be nil.
func (r *Importer) checkReplicaCount(replicas *node) {
	if _, err := strconv.Atoi(replicas.TrimmedText()); replicas != nil && err != nil {
		r.errorf(replicas.Position, "replicas: %s is not a whole number", scenariotree.Describe(replicas))
		r.importFailed = true
	}
}

// selectKafkaResource returns the Kafka resource with the given name, or else the first one. If no
// name matches and there are several Kafka resources, secondCandidate is the second one.
func selectKafkaResource(manifests []*node, name string) (kafka, secondCandidate *node) {
	for _, n := range manifests {
		switch {
		case !n.Use("kind").HasText("Kafka"):
		case resourceName(n) == name && name != "":
			return n, nil
		case kafka == nil:
			kafka = n
		case secondCandidate == nil:
			secondCandidate = n
		}
	}
	return kafka, secondCandidate
}

// loadStrimziResources returns the resources of the given kinds in the file that from refers to.
func (r *Importer) loadStrimziResources(from *node, kinds ...string) (found []*node, ok bool) {
	for _, file := range from.Items {
		resources, ok := r.loadStrimziResources(file, kinds...)
		if !ok {
			return nil, false
		}
		found = append(found, resources...)
	}
	if len(from.Items) > 0 {
		return found, true
	}
	name, source, ok := r.readReferencedFile("from", from)
	if !ok {
		return nil, false
	}
	wanted := func(kind string) bool { return slices.Contains(kinds, kind) }
	roots, others, ok := r.loadManifests(name, from.Position, source, func(_ string, documentKinds []string) bool {
		return slices.ContainsFunc(documentKinds, wanted)
	})
	for _, root := range roots {
		found = appendManifestsOfKind(root, found, wanted)
	}
	if slices.ContainsFunc(found, func(n *node) bool {
		return strings.HasPrefix(n.TextAt("apiVersion"), "platform.confluent.io/")
	}) {
		r.errorf(
			from.Position,
			"from: %s has resources of Confluent for Kubernetes, not of Strimzi; "+
				"import it with `kafkasim init --from %[1]s`", name,
		)
		found = nil
		ok = false
	}
	if ok && len(found) == 0 {
		suffix := ""
		if len(others) > 0 {
			suffix = ", only " + strings.Join(slices.Compact(others), ", ")
		}
		r.errorf(from.Position, "from: %s contains no %s%s", name, strings.Join(kinds, " or "), suffix)
	}
	for _, other := range others {
		i := slices.IndexFunc(kinds, func(kind string) bool { return strings.EqualFold("a "+kind, other) })
		if i >= 0 {
			r.caveats.add(from.Position,
				fmt.Sprintf("%s: %s is ignored because Kubernetes has no such kind; did you mean %s?",
					name, other, kinds[i]))
		}
	}
	r.importFailed = r.importFailed || len(found) == 0
	return found, len(found) > 0
}

// appendManifestsOfKind appends the manifests whose kind is wanted to found, descending into lists.
func appendManifestsOfKind(n *node, found []*node, wanted func(string) bool) []*node {
	if n.Kind == listNode {
		for _, item := range n.Items {
			found = appendManifestsOfKind(item, found, wanted)
		}
		return found
	}
	if items := n.Use("items"); items != nil {
		return appendManifestsOfKind(items, found, wanted)
	}
	if kind := n.Use("kind"); kind != nil && wanted(kind.Text) {
		found = append(found, n)
	}
	return found
}

// resourceName returns the metadata.name of a manifest, or "".
func resourceName(n *node) string { return n.Use("metadata", "name").TrimmedText() }

// withDefaults returns a copy of the map n with each entry of defaults that n lacks. The config
// maps are merged setting by setting.
func withDefaults(n *node, defaults []mapEntry) *node {
	merged := *n
	merged.Entries = slices.Clone(n.Entries)
	for _, e := range defaults {
		i := slices.IndexFunc(merged.Entries, func(existing mapEntry) bool { return existing.Key == e.Key })
		switch {
		case i < 0:
			merged.Entries = append(merged.Entries, e)
		case e.Key == "config" && merged.Entries[i].Value.Kind == mapNode:
			merged.Entries[i].Value = withDefaults(merged.Entries[i].Value, e.Value.Entries)
		}
	}
	return &merged
}

// addIgnoredKeys adds a nil handler for each of the space-separated manifest keys, which do not affect
// the results.
func addIgnoredKeys(handlers map[string]keyHandler, keys string) map[string]keyHandler {
	for key := range strings.FieldsSeq(keys) {
		handlers[key] = nil
	}
	return handlers
}

// copyConfig copies a manifest's map of Kafka settings to the config key.
func (m *manifestImport) copyConfig(config *node) {
	clone := *config
	clone.Entries = slices.Clone(config.Entries)
	m.setKey("config", &clone)
}

// ignoredHardwareKeys are the manifest keys that describe hardware. They are ignored in favor of the
// scenario's hardware: key.
const ignoredHardwareKeys = " resources jvmOptions "

// translateKafkaResource translates the versions and settings of a Strimzi Kafka resource.
func (m *manifestImport) translateKafkaResource(n *node) {
	// Start with the versions in status; versions in spec override them below.
	version := n.Use("status", "kafkaVersion")
	metadata := n.Use("status", "kafkaMetadataVersion")
	m.handleKeys(n.Use("spec"), "spec.", addIgnoredKeys(map[string]keyHandler{
		"kafka": func(kafka *node) {
			if config := withTieredStorage(kafka.Use("config"), kafka.Use("tieredStorage")); config != nil {
				m.copyConfig(config)
			}
			m.handleKeys(kafka, "spec.kafka.", addIgnoredKeys(map[string]keyHandler{
				"version":         func(n *node) { version = n },
				"metadataVersion": func(n *node) { metadata = n },
				"listeners":       m.warnAboutTLSListener,
			}, "config tieredStorage replicas storage rack template authorization logging jmxOptions metricsConfig "+
				"metrics image livenessProbe readinessProbe brokerRackInitImage"+ignoredHardwareKeys))
		},
	}, `clusterCa clientsCa entityOperator kafkaExporter maintenanceTimeWindows zookeeper cruiseControl jmxTrans`))
	if version != nil {
		m.setScalarKey("kafka", version.Text, version.Position)
	}
	if metadata != nil {
		entry := mapEntry{Key: "metadata.version", Position: metadata.Position, Value: metadata}
		m.setKey("features", yamltree.NewMap(metadata.Position, entry))
	}
}

// zooKeeperReplicas returns the number of ZooKeeper servers of a Kafka resource. It returns nil for
// a KRaft cluster, even if the manifest still contains a number (KafkaMetadataStateManager.java in
// Strimzi 0.45).
func zooKeeperReplicas(n *node) *node {
	if n == nil || n.Use("metadata", "annotations", "strimzi.io/kraft").HasText("enabled") ||
		n.Use("spec", "kafka", "version").TrimmedText() >= "4" {
		return nil
	}
	return n.Use("spec", "zookeeper", "replicas")
}

// translateStorage sets the storage key if any broker loses its logs with its pod.
func (m *manifestImport) translateStorage(pools []placedNodePool) {
	ephemeral := lists.Filter(
		pools,
		func(p placedNodePool) bool { return p.nodeCount > 0 && isEphemeralStorage(p.storage) },
	)
	if p, found := lists.Find(ephemeral, func(p placedNodePool) bool { return p.IsBroker }); found {
		m.setScalarKey("storage", "ephemeral", p.storage.Position)
	} else if len(ephemeral) > 0 {
		m.warnings.add(ephemeral[0].storage.Position,
			"the controllers lose their metadata logs with their pods, which is not simulated; use persistent volumes")
	}
}

// warnAboutTLSListener warns about the first of a Kafka resource's listeners that uses TLS.
func (m *manifestImport) warnAboutTLSListener(listeners *node) {
	for _, listener := range listeners.ItemsOrNil() {
		if tls := listener.Use("tls"); tls.HasText("true") {
			m.warnings = append(m.warnings, positionedMessage{
				pos: tls.Position, isAboutTLS: true,
				text: "this listener uses TLS, but its CPU cost is simulated only for clients with " +
					"security.protocol=SSL or SASL_SSL",
			})
			return
		}
	}
}

func isEphemeralStorage(n *node) bool {
	return n.Use("type").HasText("ephemeral") || slices.ContainsFunc(n.Use("volumes").ItemsOrNil(), isEphemeralStorage)
}

// A placedNodePool is a node pool with the zones of its nodes.
type placedNodePool struct {
	strimzi.NodePool
	nodeCount    int
	pos          position
	storage      *node    // may be nil
	racks        []string // zones to which the pool's nodes are assigned in turn; empty if the manifest names none
	minZoneCount *node    // minimum number of zones that the pool spreads over; nil if unspecified
}

// placeNodePool determines the zones of a node pool, and warns about its keys that are not modelled.
func (m *manifestImport) placeNodePool(pool strimzi.NodePool, kafka *node) placedNodePool {
	p := placedNodePool{NodePool: pool, pos: pool.Resource.Position}
	if pool.Replicas != nil && pool.Replicas.Kind != emptyNode {
		p.pos = pool.Replicas.Position
		p.nodeCount, _ = strconv.Atoi(pool.Replicas.Text) // An invalid replica count parses as 0 nodes.
	}
	ignored := addIgnoredKeys(map[string]keyHandler{}, "replicas roles storage template"+ignoredHardwareKeys)
	m.handleKeys(pool.Spec, "spec.", ignored)
	p.storage = pool.Spec.Use("storage")
	m.assignRacks(&p, kafka)
	return p
}

// assignRacks determines the zones of a pool's nodes.
func (m *manifestImport) assignRacks(p *placedNodePool, kafka *node) {
	if !m.hasZones {
		return
	}

	var zones []*node
	zones, p.minZoneCount = p.Zones(kafka)
	for _, zone := range zones {
		p.racks = append(p.racks, zone.Text)
	}
}

// translateNodePools counts the brokers and controllers in the node pools, and assigns racks if a
// pool is pinned to zones. A Kafka resource without node pools is treated as one pool of brokers.
func (m *manifestImport) translateNodePools(declared []strimzi.NodePool, kafka *node) {
	pools := lists.Map(declared, func(pool strimzi.NodePool) placedNodePool { return m.placeNodePool(pool, kafka) })
	if replicas := kafka.Use("spec", "kafka", "replicas"); len(pools) == 0 && replicas != nil {
		implicit := placedNodePool{IsBroker: true, pos: replicas.Position}
		implicit.nodeCount, _ = strconv.Atoi(replicas.Text)
		m.assignRacks(&implicit, kafka)
		implicit.storage = kafka.Use("spec", "kafka", "storage")
		pools = append(pools, implicit)
	}
	m.translateStorage(pools)

	if m.scenarioNode.Use("racks") != nil ||
		!slices.ContainsFunc(pools, func(p placedNodePool) bool { return p.IsBroker && len(p.racks) > 0 }) {
		m.setRackCount(pools, kafka)
	}
	if len(pools) == 0 {
		return
	}
	m.setNodesOfRole("brokers", pools, func(p placedNodePool) bool { return p.IsBroker })
	combinedCount := 0
	for _, p := range pools {
		if p.IsBroker && p.IsController {
			combinedCount += p.nodeCount
		}
	}
	switch dedicated := slices.ContainsFunc(pools, func(p placedNodePool) bool {
		return p.IsController && !p.IsBroker
	}); {
	case dedicated:
		if combinedCount > 0 {
			m.warnings.add(pools[0].pos,
				"only some controllers are also brokers; all of them are simulated as dedicated controllers")
		}
		m.setNodesOfRole("controllers", pools, func(p placedNodePool) bool { return p.IsController })
	case combinedCount > 0:
		m.setScalarKey("controllers", "0", pools[0].pos)
		m.setScalarKey("voters", strconv.Itoa(combinedCount), pools[0].pos)
	}
}

// setRackCount sets the number of racks from a topology spread constraint, for clusters whose
// broker pools are not pinned to zones.
func (m *manifestImport) setRackCount(pools []placedNodePool, kafka *node) {
	rack := kafka.Use("spec", "kafka", "rack")
	i := slices.IndexFunc(pools, func(p placedNodePool) bool { return p.IsBroker && p.minZoneCount != nil })
	switch {
	case m.scenarioNode.Use("zones") != nil: // This alias of racks overrides the manifest.
	case i >= 0:
		m.setKey("racks", pools[i].minZoneCount)
	case m.hasZones && m.scenarioNode.Use("racks") == nil:
		m.warnings = append(m.warnings, positionedMessage{
			pos: rack.Position, kind: diag.ZonesNotListed,
			text: "the manifest is rack-aware but does not list its zones; add their number next to from, " +
				"such as `racks: 3`",
		})
	}
	for i := range pools {
		pools[i].racks = nil
	}
}

// setNodesOfRole sets key to the number of nodes with a role, or to a list of the nodes if their
// racks are known.
func (m *manifestImport) setNodesOfRole(key string, pools []placedNodePool, hasRole func(placedNodePool) bool) {
	total := 0
	racks := false
	pos := pools[0].pos
	for _, p := range slices.Backward(pools) {
		if hasRole(p) {
			total += p.nodeCount
			racks = racks || len(p.racks) > 0
			pos = p.pos
		}
	}
	if !racks || total > scenariotree.MaxBrokers {
		m.setScalarKey(key, strconv.Itoa(total), pos)
		return
	}
	list := &node{Kind: listNode, Position: pos}
	for _, p := range pools {
		if !hasRole(p) {
			continue
		}
		for i := range p.nodeCount {
			item := yamltree.NewMap(p.pos)
			if len(p.racks) > 0 {
				scenariotree.SetDefault(item, "rack", p.racks[i%len(p.racks)], p.pos)
			}
			list.Items = append(list.Items, item)
		}
	}
	m.setKey(key, list)
}

// reportUnmodelledKeys turns the warnings from a manifest import into caveats, which are printed
// before the results. All ignored keys of a file are combined into one message.
func (r *Importer) reportUnmodelledKeys(m *manifestImport, from *node) {
	var unknown []string
	for _, n := range m.warnings {
		if n.key == "" {
			r.caveats = append(r.caveats, n)
		} else if !slices.Contains(unknown, n.key) {
			unknown = append(unknown, n.key)
		}
	}
	pos := from.Position
	pos.ImportedFrom = append(slices.Clone(from.Items), from)[0].Text
	for _, name := range unknown {
		i := slices.IndexFunc(r.caveats, func(n positionedMessage) bool {
			return n.pos == pos && n.kind == diag.ManifestKeysIgnored
		})
		if i < 0 {
			i = len(r.caveats)
			r.caveats = append(r.caveats, positionedMessage{pos: pos, kind: diag.ManifestKeysIgnored})
		}
		if n := &r.caveats[i]; !slices.Contains(n.listedKeys, name) {
			n.listedKeys = append(n.listedKeys, name)
			n.text = "not modelled and ignored: " + strings.Join(n.listedKeys, ", ")
		}
	}
}
