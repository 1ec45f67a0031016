package parse

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func hasRack(c *scenario.Cluster, name string) bool {
	return name != "" && (slices.ContainsFunc(c.Brokers, func(b scenario.Broker) bool { return b.Rack == name }) || slices.Contains(c.ControllerRacks, name))
}

// targetForms is how targets are written, for messages.
func targetForms() string {
	return "broker 2, controller 101, leader of TOPIC-P, follower of TOPIC-P, active controller, " +
		"member 1 of GROUP, members of GROUP, node of GROUP, producer NAME, instance 1 of SERVICE, rack NAME, cluster NAME, clients, random or each"
}

// written is a target's text taken apart, before its names are looked up.
type written struct {
	kind   scenario.TargetKind
	number int    // broker, controller, member, partition, instance
	name   string // topic, group, producer, rack, cluster, service
}

// splitTarget takes a target's text apart. The error continues a sentence that
// began with the text.
func splitTarget(text string) (written, error) {
	words := strings.Fields(text)
	switch {
	case slices.Equal(words, []string{"active", "controller"}):
		return written{kind: scenario.TargetActiveController}, nil
	case slices.Equal(words, []string{"random"}):
		return written{kind: scenario.TargetRandomBroker}, nil
	case slices.Equal(words, []string{"each"}):
		return written{kind: scenario.TargetEach}, nil
	case slices.Equal(words, []string{"clients"}):
		return written{kind: scenario.TargetClients}, nil
	case len(words) >= 3 && words[1] == "of" && (words[0] == "leader" || words[0] == "follower"):
		return splitReplica(words[0], strings.Join(words[2:], " "))
	case len(words) >= 3 && words[0] == "members" && words[1] == "of":
		return written{kind: scenario.TargetMember, name: strings.Join(words[2:], " ")}, nil
	case len(words) >= 3 && words[0] == "node" && words[1] == "of":
		return written{kind: scenario.TargetNode, number: 1, name: strings.Join(words[2:], " ")}, nil
	case len(words) >= 4 && words[0] == "member" && words[2] == "of":
		number, err := strconv.Atoi(words[1])
		if err != nil || number < 1 {
			return written{}, fmt.Errorf("names no member; members count from 1, as in member 1 of GROUP")
		}
		return written{kind: scenario.TargetMember, number: number, name: strings.Join(words[3:], " ")}, nil
	case len(words) == 4 && words[0] == "instance" && words[2] == "of":
		number, err := strconv.Atoi(words[1])
		if err != nil || number < 1 {
			return written{}, fmt.Errorf("names no instance; instances count from 1, as in instance 1 of SERVICE")
		}
		return written{kind: scenario.TargetService, number: number, name: words[3]}, nil
	case len(words) >= 2:
		return splitNamed(words[0], strings.Join(words[1:], " "))
	}
	return written{}, fmt.Errorf("is not a target; write one of %s", targetForms())
}

func splitNamed(what, name string) (written, error) {
	number, err := strconv.Atoi(name)
	switch what {
	case "broker":
		if err != nil {
			return written{}, fmt.Errorf("names no broker; brokers are numbered from 1, as in broker 2")
		}
		return written{kind: scenario.TargetBroker, number: number}, nil
	case "controller":
		if err != nil {
			return written{}, fmt.Errorf("names no controller; dedicated controllers are numbered from 101, as in controller 101")
		}
		return written{kind: scenario.TargetController, number: number}, nil
	case "producer":
		return written{kind: scenario.TargetProducer, name: name}, nil
	case "service":
		return written{kind: scenario.TargetService, name: name}, nil
	case "rack", "zone", "az":
		return written{kind: scenario.TargetRack, name: name}, nil
	case "cluster":
		return written{kind: scenario.TargetCluster, name: name}, nil
	}
	return written{}, fmt.Errorf("is not a target; write one of %s", targetForms())
}

// splitReplica cuts TOPIC-P at its last hyphen, as topics may have hyphens too.
func splitReplica(role, partition string) (written, error) {
	kind := scenario.TargetLeaderOf
	if role == "follower" {
		kind = scenario.TargetFollowerOf
	}
	i := strings.LastIndexByte(partition, '-')
	if i < 1 {
		return written{}, fmt.Errorf("names no partition; write the topic, a hyphen and the partition, as in %s of events-0", role)
	}
	number, err := strconv.Atoi(partition[i+1:])
	if err != nil || number < 0 {
		return written{}, fmt.Errorf("names no partition; write the topic, a hyphen and the partition, as in %s of events-0", role)
	}
	return written{kind: kind, number: number, name: partition[:i]}, nil
}

// target resolves the text of a target. The fault's own cluster is -1 where it
// names none. The error continues a sentence that began with the text.
func (s *resolver) target(text string, cluster int) (scenario.Target, error) {
	w, err := splitTarget(text)
	if err != nil {
		return scenario.Target{}, err
	}
	t := scenario.Target{Kind: w.kind, Cluster: max(0, cluster)}
	switch w.kind {
	case scenario.TargetLeaderOf, scenario.TargetFollowerOf:
		return s.replicaTarget(t, w, cluster)
	case scenario.TargetMember:
		return s.memberTarget(t, w)
	case scenario.TargetNode:
		return s.nodeTargetOf(t, w)
	case scenario.TargetProducer:
		return s.producerTarget(t, w)
	case scenario.TargetCluster:
		return s.clusterTarget(t, w)
	case scenario.TargetService:
		return s.serviceTarget(t, w)
	case scenario.NoTarget, scenario.TargetClients:
		t.OneCluster = cluster >= 0 && len(s.spec.Clusters) > 1
		return t, nil
	case scenario.TargetBroker, scenario.TargetController, scenario.TargetActiveController, scenario.TargetRack, scenario.TargetRandomBroker, scenario.TargetEach:
	}
	if cluster < 0 && len(s.spec.Clusters) > 1 {
		return t, fmt.Errorf("leaves open which cluster it is in; add cluster: NAME to the fault")
	}
	return s.nodeTarget(t, w)
}

// nodeTarget looks up what is numbered or named within one cluster.
func (s *resolver) nodeTarget(t scenario.Target, w written) (scenario.Target, error) {
	c := &s.spec.Clusters[t.Cluster]
	if len(c.Brokers) == 0 {
		return t, errFollows // what the cluster says of them could not be read
	}
	switch w.kind { //nolint:exhaustive // the others name nothing in a cluster
	case scenario.TargetBroker:
		if w.number < 1 || w.number > len(c.Brokers) {
			return t, fmt.Errorf("does not exist; %s", brokerRange(len(c.Brokers)))
		}
		t.Node = w.number
	case scenario.TargetController:
		first, last := 101, 100+c.Controllers
		if c.Controllers == 0 {
			first, last = 1, len(c.Brokers)
		}
		if w.number < first || w.number > last {
			if first == last {
				return t, fmt.Errorf("does not exist; the only controller is %d", first)
			}
			return t, fmt.Errorf("does not exist; controllers are %d to %d", first, last)
		}
		t.Node = w.number
	case scenario.TargetRack:
		if !hasRack(c, w.name) {
			return t, fmt.Errorf("does not exist; %s", s.near(w.name, c.AllRacks(), "racks"))
		}
		t.Rack = w.name
	}
	return t, nil
}

// brokerRange says which brokers there are.
func brokerRange(n int) string {
	if n == 1 {
		return "the only broker is 1"
	}
	return "brokers are 1 to " + quantity.FormatInt(int64(n))
}

func (s *resolver) replicaTarget(t scenario.Target, w written, cluster int) (scenario.Target, error) {
	topic, err := s.topic(w.name, cluster)
	if err != nil {
		return t, fmt.Errorf("names a topic that %w", err)
	}
	partitions := s.spec.Topics[topic].Partitions
	if partitions > 0 && w.number >= partitions {
		return t, fmt.Errorf("does not exist; the partitions of %s are 0 to %d", w.name, partitions-1)
	}
	t.Topic, t.Partition, t.Cluster = topic, w.number, s.spec.Topics[topic].Cluster
	return t, nil
}

func (s *resolver) memberTarget(t scenario.Target, w written) (scenario.Target, error) {
	i, ok := s.groupsNamed[w.name]
	if !ok && s.noNames[w.name] {
		return t, errFollows
	}
	if !ok {
		return t, fmt.Errorf("names a group that does not exist; %s", s.near(w.name, firstNames(s.spec.Groups, groupName), "groups"))
	}
	g := &s.spec.Groups[i]
	most := g.Members
	if g.Autoscaler != nil {
		most = g.Autoscaler.Max * g.PerPod()
	}
	if most > 0 && w.number > most {
		return t, fmt.Errorf("does not exist; the members of %s are 1 to %d", w.name, most)
	}
	t.Group, t.Node, t.Cluster = i, w.number, g.Cluster
	return t, nil
}

func (s *resolver) producerTarget(t scenario.Target, w written) (scenario.Target, error) {
	i, ok := s.producersNamed[w.name]
	if !ok && s.noNames[w.name] {
		return t, errFollows
	}
	if !ok {
		return t, fmt.Errorf("does not exist; %s", s.near(w.name, firstNames(s.spec.Producers, producerName), "producers"))
	}
	t.Producer = i
	if topic := s.spec.Producers[i].Topic; topic < len(s.spec.Topics) {
		t.Cluster = s.spec.Topics[topic].Cluster
	}
	return t, nil
}

func (s *resolver) clusterTarget(t scenario.Target, w written) (scenario.Target, error) {
	i := slices.Index(s.clusterNames(), w.name)
	if i < 0 {
		return t, fmt.Errorf("does not exist; %s", didYouMean(w.name, s.clusterNames(), "clusters"))
	}
	t.Cluster = i
	return t, nil
}
