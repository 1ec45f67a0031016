package parse

import (
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *resolver) clusters() {
	f := s.file
	if !f.kafka && !f.cluster.given() && !f.clusters.given() && !f.topics.given() { // services alone: a broker that nobody uses
		f.cluster.node, f.cluster.known = s.root, true
		f.cluster.is.brokers.set(s.root, 1)
	}
	switch {
	case f.cluster.given() && f.clusters.given():
		s.problem(f.clusters.node.at, "both cluster and clusters are given; keep one")
	case !f.cluster.given() && !f.clusters.given():
		if s.root.get("cluster") == nil && s.root.get("clusters") == nil {
			s.problem(s.root.at, "cluster is missing in the scenario; add one, as in cluster: {brokers: 3}")
		}
	case f.clusters.known && len(f.clusters.is) == 0:
		s.problem(f.clusters.node.at, "clusters has no entry; add one, as in clusters: {primary: {brokers: 3}}")
	}
	if f.cluster.given() {
		s.spec.Clusters = append(s.spec.Clusters, s.cluster("", &f.cluster))
	}
	for i := range f.clusters.is {
		c := &f.clusters.is[i]
		s.spec.Clusters = append(s.spec.Clusters, s.cluster(c.name, &c.of))
	}
	brokers := 0
	for i := range s.spec.Clusters {
		brokers += len(s.spec.Clusters[i].Brokers)
	}
	if brokers > maxBrokers {
		s.problem(s.root.at, "the clusters have %s brokers together; at most %s are possible", quantity.FormatInt(int64(brokers)), quantity.FormatInt(maxBrokers))
	}
	if len(s.spec.Clusters) == 0 { // a problem is reported: an empty one, so that the rest can be checked
		s.spec.Clusters = []scenario.Cluster{{}}
	}
}

func (s *resolver) cluster(name string, v *value[fileCluster]) scenario.Cluster {
	f := &v.is
	c := scenario.Cluster{Name: name, Version: f.kafka.or(scenario.V43), Strimzi: s.strimziNames[name]}
	s.warnOfVersion(&f.kafka)
	c.ELR = f.features.is.eligible(c.Version)
	if !s.tooMany() {
		var problems []scenario.Problem
		c.Settings, c.Others = f.config.is, f.config.node.rest()
		c.Config, problems = kafkaconfig.DecodeBrokerConfig(f.config.is)
		s.adopt(f.config.node, problems)
	}
	machine := s.hardware(&f.hardware, nil)
	c.Brokers = make([]scenario.Broker, max(f.brokers.is, len(f.brokerList.is)))
	if f.brokerList.known && len(f.brokerList.is) == 0 {
		s.problem(f.brokerList.node.at, "brokers has no entry; a cluster has at least one broker")
	}
	racks := s.racks(f, len(c.Brokers))
	for i := range c.Brokers {
		b := scenario.Broker{ID: i + 1, Hardware: machine}
		if len(racks) > 0 {
			b.Rack = racks[i%len(racks)]
		}
		if i < len(f.brokerList.is) {
			own := &f.brokerList.is[i].is
			b.Rack = own.rack.or(b.Rack)
			b.Hardware = s.hardware(&own.hardware, machine)
		}
		c.Brokers[i] = b
	}
	s.controllers(&c, f, racks)
	return c
}

// racks are the names of a cluster's racks: 1, 2, 3 where only their number is
// given.
func (s *resolver) racks(f *fileCluster, brokers int) []string {
	var names []string
	for i := range f.racks.is {
		names = append(names, strconv.Itoa(i+1))
	}
	var given []*value[string]
	for i := range f.rackNames.is {
		given = append(given, &f.rackNames.is[i])
		names = append(names, f.rackNames.is[i].is)
	}
	s.uniqueNames("rack", given)
	at := f.racks.node
	if f.rackNames.given() {
		at = f.rackNames.node
	}
	if brokers > 0 && len(names) > max(brokers+len(f.controllerList.is), f.controllers.is) {
		s.problem(at.at, "racks: %d racks for %s; each rack needs at least one", len(names), quantity.FormatCount(brokers, "broker"))
	}
	return names
}

// hardware finds a machine: otherwise, or the default profile if that is nil,
// where the file names none.
func (s *resolver) hardware(f *fileHardware, otherwise *scenario.Hardware) *scenario.Hardware {
	const standard = "container"
	switch {
	case f.name.known:
		return s.profile(f.name.is, f.name.node.at)
	case f.inline.known:
		base := otherwise
		if base == nil {
			base = s.profile(standard, place{})
		}
		for _, setting := range f.inline.is {
			if setting.Name == "profile" {
				base = s.profile(setting.Value, s.valuePlace(setting))
			}
		}
		machine, problems := scenario.DecodeHardware(base, f.inline.is)
		s.adopt(f.inline.node, problems)
		return machine
	case otherwise != nil:
		return otherwise
	}
	return s.profile(standard, place{})
}

// profile finds a machine by its profile's name: a shipped one, or a file such as a
// calibration writes.
func (s *resolver) profile(name string, at place) *scenario.Hardware {
	if machine, ok := s.profiles[name]; ok {
		return machine
	}
	machine, ok := scenario.HardwareByName(name)
	switch {
	case strings.HasSuffix(name, ".yaml") || strings.HasSuffix(name, ".yml"):
		if machine = s.profileFile(name, at); machine == nil {
			return nil
		}
	case !ok:
		s.problem(at, "hardware: there is no profile %s; %s", quantity.Quote(name), s.near(name, scenario.HardwareNames(), "profiles"))
		return nil
	}
	s.profiles[name] = machine
	return machine
}

// profileFile reads a machine from a file, or reports why it cannot and returns nil.
func (s *resolver) profileFile(name string, at place) *scenario.Hardware {
	if s.read == nil {
		s.problem(at, "hardware: the file %s cannot be read where the scenario has no place of its own; write its figures as a map", quantity.Quote(name))
		return nil
	}
	source, err := s.read(name)
	if err != nil {
		s.problem(at, "hardware: %v", err)
		return nil
	}
	machine, _, problems := ParseHardware(name, source)
	if len(problems) > 0 {
		s.problem(at, "hardware: %v", problems[0])
		return nil
	}
	return machine
}

// valuePlace is where a setting's value was written.
func (s *resolver) valuePlace(setting scenario.Setting) place {
	at := place{line: setting.ValueLine, column: setting.ValueColumn}
	if at.line < 0 {
		at.override = s.overrides[-at.line-1].Path
	}
	return at
}

func (s *resolver) topics() {
	f := s.file
	if f.topics.known && len(f.topics.is) == 0 {
		s.problem(f.topics.node.at, "topics has no entry; add one, as in topics: [{name: events, partitions: 12, replication_factor: 3}]")
	}
	first := make(map[string]place)
	total := 0
	for i := range f.topics.is {
		v := &f.topics.is[i]
		t := s.topicOf(v)
		if v.is.name.known {
			key := strconv.Itoa(t.Cluster) + " " + t.Name
			if before, again := first[key]; again {
				s.problem(v.is.name.node.at, "the topic %s is defined twice, first %s; names must be unique", t.Name, before.where())
			} else {
				first[key] = v.is.name.node.at
			}
		} else {
			s.noteNoName(&v.is.name)
		}
		before := total
		total += t.Partitions
		if total > maxPartitions && before <= maxPartitions {
			s.problem(v.node.at, "the topics up to this one have %s partitions; at most %s are possible", quantity.FormatInt(int64(total)), quantity.FormatInt(maxPartitions))
		}
		s.noteAlike(&v.is.alike, len(s.spec.Topics), t.Cluster)
		s.spec.Topics = append(s.spec.Topics, t)
	}
	s.topicsNamed = make(map[string][]int, len(s.spec.Topics))
	for i, t := range s.spec.Topics {
		s.topicsNamed[t.Name] = append(s.topicsNamed[t.Name], i)
	}
}

func (s *resolver) topicOf(v *value[fileTopic]) scenario.Topic {
	f := &v.is
	cluster, good := s.clusterOf(&f.cluster)
	if good && cluster < 0 && len(s.spec.Clusters) > 1 {
		s.problem(v.node.at, "cluster is missing in %s; with several clusters each topic names its own, as in cluster: %s", topicName(f), s.clusterNames()[0])
	}
	t := scenario.Topic{
		Name: f.name.is, Cluster: max(0, cluster),
		Partitions: f.partitions.is, ReplicationFactor: f.replicationFactor.is,
	}
	s.assignment(&t, v)
	if v.known && !f.assignment.given() {
		if !f.partitions.given() {
			s.problem(v.node.at, "partitions is missing in %s; add partitions: 12, say, or an assignment", topicName(f))
		}
		if !f.replicationFactor.given() {
			s.problem(v.node.at, "replication_factor is missing in %s; add replication_factor: 3, say, or an assignment", topicName(f))
		}
	}
	c := &s.spec.Clusters[t.Cluster]
	if f.replicationFactor.known && len(c.Brokers) > 0 && t.ReplicationFactor > len(c.Brokers) {
		s.problem(f.replicationFactor.node.at, "replication_factor: %d is more than the %s of the cluster", t.ReplicationFactor, quantity.FormatCount(len(c.Brokers), "broker"))
	}
	if !s.tooMany() {
		var problems []scenario.Problem
		t.Settings, t.Others = f.config.is, f.config.node.rest()
		t.Config, problems = kafkaconfig.DecodeTopicConfig(kafkaconfig.TopicDefaults(s.clusterConfig(t.Cluster)), f.config.is)
		s.adopt(f.config.node, problems)
	}
	return t
}

func topicName(f *fileTopic) string {
	if f.name.known {
		return "the topic " + f.name.is
	}
	return "a topic"
}

// clusterConfig is the config: map of a cluster as written.
func (s *resolver) clusterConfig(cluster int) []scenario.Setting {
	if f := s.fileOfCluster(cluster); f != nil {
		return f.is.config.is
	}
	return nil
}

// assignment checks an explicit placement and takes the number of partitions
// and replicas from it where they are not given.
func (s *resolver) assignment(t *scenario.Topic, v *value[fileTopic]) {
	f := &v.is
	if !f.assignment.known {
		return
	}
	at := f.assignment.node.at
	lists := f.assignment.is
	if len(lists) == 0 {
		s.problem(at, "assignment has no entry; write a list of brokers for each partition, as in [[1, 2, 3], [2, 3, 1]]")
		return
	}
	if f.partitions.known && f.partitions.is != len(lists) {
		s.problem(at, "assignment has %s for %s; write one list of brokers for each", quantity.FormatCount(len(lists), "list"), quantity.FormatCount(f.partitions.is, "partition"))
	}
	t.Partitions = len(lists)
	if !f.replicationFactor.given() {
		t.ReplicationFactor = len(lists[0].is)
	}
	brokers := len(s.spec.Clusters[t.Cluster].Brokers)
	for p := range lists {
		if lists[p].known {
			t.Assignment = append(t.Assignment, s.replicas(t, &lists[p], brokers))
		}
	}
}

// replicas checks the brokers of one partition.
func (s *resolver) replicas(t *scenario.Topic, v *value[[]value[int]], brokers int) []int {
	var ids []int
	seen := make(map[int]bool, len(v.is))
	for i := range v.is {
		id := &v.is[i]
		switch {
		case !id.known:
		case brokers > 0 && id.is > brokers:
			s.problem(id.node.at, "assignment: there is no broker %d; %s", id.is, brokerRange(brokers))
		case seen[id.is]:
			s.problem(id.node.at, "assignment: broker %d is given twice; a broker holds one replica of a partition", id.is)
		}
		seen[id.is] = true
		ids = append(ids, id.is)
	}
	if len(ids) != t.ReplicationFactor && t.ReplicationFactor > 0 || len(ids) == 0 {
		s.problem(v.node.at, "assignment: %s where every partition has %s; list as many brokers", quantity.FormatCount(len(ids), "replica"), quantity.FormatCount(max(1, t.ReplicationFactor), "replica"))
	}
	return ids
}

// eligible reports whether a cluster has eligible leader replicas.
func (f *fileFeatures) eligible(v scenario.Version) bool {
	if f.level.known {
		return f.elr.or(f.level.is == 1)
	}
	return f.elr.or(f.metadata.or(true) && v >= scenario.V41)
}
