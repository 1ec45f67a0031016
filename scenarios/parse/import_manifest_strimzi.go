package parse

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A cluster and its topics may be what an operator runs already: Kafka, KafkaNodePool and
// KafkaTopic of Strimzi (kafka.strimzi.io, v1beta2 and v1). As with autoscalers, what they say is
// turned into the language's own keys, and keys beside from: come first.

// clusterFrom adds to a cluster what the manifest says that it names. Of several Kafkas in a file
// it is the one that is called as the cluster.
func (r *reader) clusterFrom(cluster *node, name string) {
	from := cluster.get("from")
	if from == nil {
		return
	}
	found, ok := r.strimzi(from, "Kafka", "KafkaNodePool")
	if !ok {
		return
	}
	kafka, others := ofKafka(found, name)
	if others != nil {
		r.problem(others.at, "from: the file has a second Kafka, and a cluster is one; save each in a file of its own, or name the clusters as it does: clusters: {%s: {from: …}}", others.named())
		r.lacking = true
		return
	}
	m := &manifest{own: cluster}
	switch {
	case kafka != nil:
		m.kafka(kafka)
	case cluster.get("kafka") == nil && cluster.get("config") == nil:
		m.notes = append(m.notes, note{found[0].at, "there is no Kafka beside these node pools, so the cluster has the newest version with Kafka's own defaults"})
	}
	pools, of := poolsOf(found, kafka)
	r.wholeReplicas(append(pools, kafka.below("spec", "kafka")))
	m.pools(pools, kafka)
	if r.strimziNames == nil {
		r.strimziNames = map[string]*scenario.StrimziNames{}
	}
	r.strimziNames[name] = strimziNames(kafka, pools)
	r.without(m, from)
	merged := cluster.beside(m.entries)
	if zookeeper := kafka.zookeeper(); zookeeper != nil && zookeeper.kind == scalarNode {
		servers, _ := strconv.Atoi(zookeeper.text) // one, if it is no number
		r.withZooKeeper(merged, zookeeper.at, servers)
	}
	switch {
	case merged.get("brokers") != nil:
	case len(of) > 0:
		r.problem(kafka.at, "from: no KafkaNodePool belongs to the Kafka %s by its label strimzi.io/cluster; they are of %s", kafka.named(), strings.Join(of, ", "))
		r.lacking = true
	default:
		r.problem(from.at, "from: the file does not say how many brokers there are; add its KafkaNodePools, as `kubectl get kafka,kafkanodepools -o yaml` prints them, or write brokers: 3, say, beside from")
		r.lacking = true
	}
	*cluster = *merged
}

// poolsOf are the node pools of a Kafka, and the clusters that others among the manifests belong to.
func poolsOf(manifests []*node, kafka *node) (own []*node, others []string) {
	for _, n := range manifests {
		of := n.cluster()
		switch {
		case !n.get("kind").is("KafkaNodePool"):
		case kafka == nil, of == "", kafka.named() == "", of == kafka.named():
			own = append(own, n)
		case !slices.Contains(others, of):
			others = append(others, of)
		}
	}
	return own, others
}

// wholeReplicas reports numbers of nodes that are none, in manifests or what there is of them.
func (r *reader) wholeReplicas(manifests []*node) {
	for _, n := range manifests {
		if spec := n.below("spec"); spec != nil {
			n = spec
		}
		if replicas := n.below("replicas"); replicas != nil {
			if _, err := strconv.Atoi(replicas.text); err != nil {
				r.problem(replicas.at, "replicas: %s is not a whole number", replicas.noun())
				r.lacking = true
			}
		}
	}
}

// ofKafka finds the Kafka among manifests that is called so, or the only one; another is returned
// where both are meant alike.
func ofKafka(manifests []*node, name string) (kafka, another *node) {
	for _, n := range manifests {
		switch {
		case !n.get("kind").is("Kafka"):
		case n.named() == name && name != "":
			return n, nil
		case kafka == nil:
			kafka = n
		case another == nil:
			another = n
		}
	}
	return kafka, another
}

// strimzi finds the manifests of some kinds in a file.
func (r *reader) strimzi(from *node, kinds ...string) (found []*node, ok bool) {
	name, source, ok := r.otherFile("from", from)
	if !ok {
		return nil, false
	}
	wanted := func(kind string) bool { return slices.Contains(kinds, kind) }
	roots, others, ok := r.manifestFile(name, from.at, source, func(_ string, there []string) bool { return slices.ContainsFunc(there, wanted) })
	for _, root := range roots {
		found = root.ofKind(found, wanted)
	}
	if ok && len(found) == 0 {
		but := ""
		if len(others) > 0 {
			but = ", but " + strings.Join(slices.Compact(others), ", ")
		}
		r.problem(from.at, "from: %s has no %s%s", name, strings.Join(kinds, " and no "), but)
	}
	for _, other := range others {
		if i := slices.IndexFunc(kinds, func(kind string) bool { return strings.EqualFold("a "+kind, other) }); i >= 0 {
			r.doubts = append(r.doubts, note{from.at, fmt.Sprintf("%s: %s is left out, as Kubernetes has no such kind; it is written %s", name, other, kinds[i])})
		}
	}
	r.lacking = r.lacking || len(found) == 0
	return found, len(found) > 0
}

// ofKind finds what is of a wanted kind, in lists too.
func (n *node) ofKind(found []*node, wanted func(string) bool) []*node {
	if n.kind == listNode {
		for _, item := range n.items {
			found = item.ofKind(found, wanted)
		}
		return found
	}
	if items := n.get("items"); items != nil {
		return items.ofKind(found, wanted)
	}
	if kind := n.get("kind"); kind != nil && wanted(kind.text) {
		found = append(found, n)
	}
	return found
}

// below is the value that a path leads to; nil without one.
func (n *node) below(path ...string) *node {
	for _, key := range path {
		if n == nil {
			return nil
		}
		n = n.get(key)
	}
	return n
}

// named is what a manifest is called.
func (n *node) named() string {
	if name := n.below("metadata", "name"); name != nil {
		return name.text
	}
	return ""
}

// cluster is the Kafka that a manifest belongs to.
func (n *node) cluster() string {
	if name := n.below("metadata", "labels", "strimzi.io/cluster"); name != nil {
		return name.text
	}
	return ""
}

// beside is a map with what a file says added, where the map does not say it itself; of
// config, setting by setting.
func (n *node) beside(said []entry) *node {
	both := *n
	both.entries = slices.Clone(n.entries)
	for _, e := range said {
		i := slices.IndexFunc(both.entries, func(own entry) bool { return own.key == e.key })
		switch {
		case i < 0:
			both.entries = append(both.entries, e)
		case e.key == "config" && both.entries[i].value.kind == mapNode:
			both.entries[i].value = both.entries[i].value.beside(e.value.entries)
		}
	}
	return &both
}

// ignored are keys of a manifest that change no answer.
func ignored(parts map[string]part, keys string) map[string]part {
	for key := range strings.FieldsSeq(keys) {
		parts[key] = nil
	}
	return parts
}

// settings copies a map of settings.
func (m *manifest) settings(config *node) {
	own := *config
	own.entries = slices.Clone(config.entries)
	m.set("config", &own)
}

// part hands a map that may not be there to each.
func (m *manifest) part(n *node, path string, parts map[string]part) {
	if n != nil {
		m.each(n, path, parts)
	}
}

// hardwareKeys are parts of manifests about the machines, which a scenario's hardware: says.
const hardwareKeys = " resources jvmOptions "

// kafka translates a Kafka.
func (m *manifest) kafka(n *node) {
	version, metadata := n.below("status", "kafkaVersion"), n.below("status", "kafkaMetadataVersion") // where it names none itself
	m.part(n.get("spec"), "spec.", ignored(map[string]part{
		"kafka": func(kafka *node) {
			m.each(kafka, "spec.kafka.", ignored(map[string]part{
				"version":         func(n *node) { version = n },
				"metadataVersion": func(n *node) { metadata = n },
				"config":          m.settings,
			}, "replicas storage rack template listeners authorization logging jmxOptions metricsConfig metrics image livenessProbe readinessProbe brokerRackInitImage"+hardwareKeys))
		},
	}, `clusterCa clientsCa entityOperator kafkaExporter maintenanceTimeWindows zookeeper cruiseControl jmxTrans`))
	if version != nil {
		m.say("kafka", version.text, version.at)
	}
	if metadata != nil {
		m.set("features", &node{kind: mapNode, at: metadata.at, entries: []entry{{"metadata.version", metadata.at, metadata}}})
	}
}

// zookeeper is how many servers of ZooKeeper a Kafka has; nil for one without, which may say a number
// all the same (KafkaMetadataStateManager.java of Strimzi 0.45).
func (n *node) zookeeper() *node {
	if n == nil || n.below("metadata", "annotations", "strimzi.io/kraft").is("enabled") || textOf(n.below("spec", "kafka", "version")) >= "4" {
		return nil
	}
	return n.below("spec", "zookeeper", "replicas")
}

// storage tells of disks that are gone with a pod.
func (m *manifest) storage(n *node) {
	const lost = "ephemeral storage is lost when Strimzi restarts a broker, which keeps its logs here; a fault of kind disk_loss takes them"
	if n != nil && n.ephemeral() && !slices.ContainsFunc(m.notes, func(n note) bool { return n.text == lost }) {
		m.notes = append(m.notes, note{n.at, lost})
	}
}

func (n *node) ephemeral() bool {
	return n.get("type").is("ephemeral") || slices.ContainsFunc(n.get("volumes").list(), (*node).ephemeral)
}

// list are the entries of a list that may not be there.
func (n *node) list() []*node {
	if n == nil {
		return nil
	}
	return n.items
}

// textOf is the text of a value that may not be there.
func textOf(n *node) string {
	if n == nil {
		return ""
	}
	return n.text
}

// A pool is nodes that are alike.
type pool struct {
	nodes              int
	at                 place
	broker, controller bool
	racks              []string // in turn; none where the manifest does not say
	domains            *node    // how many there are at least; nil where it does not say
}

// pool reads one KafkaNodePool.
func (m *manifest) pool(n, kafka *node) pool {
	p := pool{at: n.at}
	spec := n.get("spec")
	m.part(spec, "spec.", ignored(map[string]part{
		"replicas": func(n *node) {
			p.at = n.at
			p.nodes, _ = strconv.Atoi(n.text) // none, if it is no number
		},
		"roles": func(roles *node) {
			for _, role := range roles.items {
				role.used = true
				p.broker, p.controller = p.broker || role.text == "broker", p.controller || role.text == "controller"
			}
		},
		"storage": m.storage,
	}, "template"+hardwareKeys))
	p.place(spec, kafka)
	return p
}

// place finds in which zones nodes stand. What a pool's template does not say, the Kafka's does
// (KafkaPool.java).
func (p *pool) place(spec, kafka *node) {
	rack := kafka.below("spec", "kafka", "rack")
	if rack == nil {
		return
	}
	template := func(part string) *node {
		if own := spec.below("template", part); own != nil {
			return own
		}
		return kafka.below("spec", "kafka", "template", part)
	}
	if variable := rack.get("envVarName"); variable != nil {
		for _, e := range template("kafkaContainer").below("env").list() {
			if value := e.get("value"); e.get("name").is(variable.text) && value != nil {
				p.racks = []string{value.text}
			}
		}
	}
	if label := rack.get("topologyKey"); label != nil {
		p.racks, p.domains = template("pod").zones(label.text), template("pod").domains(label.text)
	}
}

// pools counts the brokers and controllers of a Kafka's node pools, and finds their racks where a
// pool is bound to zones. A Kafka without pools is one itself.
func (m *manifest) pools(manifests []*node, kafka *node) {
	var pools []pool
	for _, n := range manifests {
		pools = append(pools, m.pool(n, kafka))
	}
	if replicas := kafka.below("spec", "kafka", "replicas"); len(pools) == 0 && replicas != nil {
		one := pool{at: replicas.at, broker: true}
		one.nodes, _ = strconv.Atoi(replicas.text)
		one.place(nil, kafka)
		m.storage(kafka.below("spec", "kafka", "storage"))
		pools = append(pools, one)
	}
	if m.own.get("racks") != nil || !slices.ContainsFunc(pools, func(p pool) bool { return p.broker && len(p.racks) > 0 }) {
		m.spread(pools, kafka.below("spec", "kafka", "rack"))
	}
	if len(pools) == 0 {
		return
	}
	m.count("brokers", pools, func(p pool) bool { return p.broker })
	both := 0
	for _, p := range pools {
		if p.broker && p.controller {
			both += p.nodes
		}
	}
	switch dedicated := slices.ContainsFunc(pools, func(p pool) bool { return p.controller && !p.broker }); {
	case dedicated:
		if both > 0 {
			m.notes = append(m.notes, note{pools[0].at, "some controllers are brokers too, and others are not; all are simulated as nodes of their own"})
		}
		m.count("controllers", pools, func(p pool) bool { return p.controller })
	case both > 0:
		m.say("controllers", "0", pools[0].at)
		m.say("voters", strconv.Itoa(both), pools[0].at)
	}
}

// spread says how many racks there are where no pool of brokers is bound to its own.
func (m *manifest) spread(pools []pool, rack *node) {
	i := slices.IndexFunc(pools, func(p pool) bool { return p.broker && p.domains != nil })
	switch {
	case i >= 0:
		m.set("racks", pools[i].domains)
	case rack != nil && m.own.get("racks") == nil:
		m.notes = append(m.notes, note{rack.at, "the brokers stand in several zones, and no pool says in which; write racks: 3, say, beside from"})
	}
	for i := range pools {
		pools[i].racks = nil
	}
}

// count says how many nodes of a role there are, one by one where racks are known.
func (m *manifest) count(key string, pools []pool, has func(pool) bool) {
	total, racks := 0, false
	at := pools[0].at
	for _, p := range slices.Backward(pools) {
		if has(p) {
			total, racks, at = total+p.nodes, racks || len(p.racks) > 0, p.at
		}
	}
	if !racks || total > maxBrokers {
		m.say(key, strconv.Itoa(total), at)
		return
	}
	list := &node{kind: listNode, at: at}
	for _, p := range pools {
		for i := range p.nodes {
			one := &node{kind: mapNode, at: p.at}
			if has(p) && len(p.racks) > 0 {
				one.entries = []entry{{"rack", p.at, &node{kind: scalarNode, at: p.at, text: p.racks[i%len(p.racks)]}}}
			}
			if has(p) {
				list.items = append(list.items, one)
			}
		}
	}
	m.set(key, list)
}

// zones are those to which a template binds its pods: the values that node affinity
// wants for the label.
func (n *node) zones(label string) []string {
	terms := n.below("affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms")
	var zones []string
	for _, term := range terms.list() {
		for _, e := range term.get("matchExpressions").list() {
			if key, values := e.get("key"), e.get("values"); key.is(label) && e.get("operator").is("In") && values != nil {
				values.useAll()
				for _, value := range values.items {
					zones = append(zones, value.text)
				}
			}
		}
	}
	return zones
}

// domains is over how many zones a template spreads its pods; nil where it does not say.
func (n *node) domains(label string) *node {
	for _, c := range n.below("topologySpreadConstraints").list() {
		if c.get("topologyKey").is(label) && c.get("minDomains") != nil {
			return c.get("minDomains")
		}
	}
	return nil
}

// without tells, before the result, what a manifest says and the model does not know: in one
// sentence for all of a file's keys.
func (r *reader) without(m *manifest, from *node) {
	var unknown []string
	for _, n := range m.notes {
		name, isKey := strings.CutSuffix(n.text, notModelled)
		if !isKey {
			r.doubts = append(r.doubts, n)
		} else if !slices.Contains(unknown, name) {
			unknown = append(unknown, name)
		}
	}
	at := from.at
	at.within = from.text
	const begins = "not modelled, and left out: "
	for _, name := range unknown {
		i := slices.IndexFunc(r.doubts, func(n note) bool { return n.at == at && strings.HasPrefix(n.text, begins) })
		if i < 0 {
			r.doubts = append(r.doubts, note{at, begins + name})
		} else if !strings.Contains(r.doubts[i].text+",", " "+name+",") {
			r.doubts[i].text += ", " + name
		}
	}
}
