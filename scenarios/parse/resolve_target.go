package parse

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

func hasRack(c *scenario.Cluster, name string) bool {
	return name != "" && (slices.ContainsFunc(c.Brokers, func(b scenario.Broker) bool { return b.Rack == name }) ||
		slices.Contains(c.ControllerRacks, name))
}

// errNotATarget is returned for a text that has none of the forms of a fault target.
var errNotATarget = errors.New("is not a valid target; use one of broker 2, controller 101, leader of TOPIC-P, " +
	"follower of TOPIC-P, " +
	"active controller, member 1 of GROUP, members of GROUP, node of GROUP, producer NAME, instance 1 of SERVICE, " +
	"rack NAME, zone NAME, cluster NAME, clients, random or each")

var errInstanceCanOnlyCrash = errors.New("is only valid in a producer_crash; name the whole producer")

var targetPrefixRegex = regex.Lazy(`^([a-z]+)[-_:=]? *`)

// suggestTarget returns the valid target that a bare name or number most likely means, such as zone a for
// a, or "" if there is none. If allowed is nil, every kind of target is valid.
func (s *resolver) suggestTarget(text string, cluster int, allowed []scenario.TargetKind, prefersZone bool) string {
	rack := "rack %s"
	if prefersZone {
		rack = "zone %s"
	}
	// As in broker-1.
	candidates := []string{targetPrefixRegex().ReplaceAllString(strings.ToLower(text), "$1 ")}
	for _, format := range []string{
		rack, "broker %s", "controller %s", "cluster %s", "members of %s", "node of %s", "producer %s", "service %s",
		"leader of %s", "leader of %s-0",
	} {
		candidates = append(candidates, fmt.Sprintf(format, text))
	}
	for _, candidate := range candidates {
		if t, err := s.resolveTarget(candidate, cluster); err == nil &&
			(allowed == nil || slices.Contains(allowed, t.Kind)) {
			return strings.TrimSpace(candidate)
		}
	}
	return ""
}

// parsedTarget is a fault target whose text has been parsed but whose names are not yet resolved.
type parsedTarget struct {
	kind      scenario.TargetKind
	idOrIndex int    // broker or controller ID, partition number, or 1-based member or instance number
	name      string // name of a topic, group, producer, rack, cluster or service
}

var targetsWithoutName = map[string]scenario.TargetKind{
	"active controller": scenario.TargetActiveController,
	"random":            scenario.TargetRandomBroker,
	"each":              scenario.TargetEachBroker,
	"clients":           scenario.TargetClients,
}

// parseTarget parses the text of a fault target, such as "broker 2". An error's text is a sentence
// fragment; the caller puts the quoted target in front of it.
func parseTarget(text string) (parsedTarget, error) {
	words := strings.Fields(text)
	if kind, found := targetsWithoutName[strings.Join(words, " ")]; found {
		return parsedTarget{kind: kind}, nil
	}
	switch {
	case len(words) >= 3 && words[1] == "of" && (words[0] == "leader" || words[0] == "follower"):
		return parseReplicaTarget(words[0], strings.Join(words[2:], " "))
	case len(words) >= 3 && words[0] == "members" && words[1] == "of":
		return parsedTarget{kind: scenario.TargetGroupMember, name: strings.Join(words[2:], " ")}, nil
	case len(words) >= 3 && words[0] == "node" && words[1] == "of":
		return parsedTarget{kind: scenario.TargetConsumerNode, idOrIndex: 1, name: strings.Join(words[2:], " ")}, nil
	case len(words) >= 4 && (words[0] == "member" || words[0] == "instance") && words[2] == "of":
		return parseNumberedTarget(words[0], words[1], words[3:])
	case len(words) >= 2:
		return parseNamedTarget(words[0], strings.Join(words[1:], " "))
	}
	return parsedTarget{}, errNotATarget
}

// parseNumberedTarget parses a member of a GROUP, or an instance of a SERVICE or of producer NAME.
func parseNumberedTarget(noun, numberText string, owner []string) (parsedTarget, error) {
	number, err := strconv.Atoi(numberText)
	switch {
	case err != nil || number < 1:
		return parsedTarget{}, fmt.Errorf(
			"has no valid %[1]s number; %[1]ss are numbered from 1, as in %[1]s 1 of %[2]s",
			noun,
			map[string]string{"member": "GROUP", "instance": "SERVICE"}[noun],
		)
	case noun == "member":
		return parsedTarget{kind: scenario.TargetGroupMember, idOrIndex: number, name: strings.Join(owner, " ")}, nil
	case len(owner) == 1:
		return parsedTarget{kind: scenario.TargetService, idOrIndex: number, name: owner[0]}, nil
	case owner[0] == "producer":
		return parsedTarget{kind: scenario.TargetProducer, idOrIndex: number, name: strings.Join(owner[1:], " ")}, nil
	}
	return parsedTarget{}, errNotATarget
}

func parseNamedTarget(kind, name string) (parsedTarget, error) {
	number, err := strconv.Atoi(name)
	switch kind {
	case "broker":
		if err != nil {
			return parsedTarget{}, fmt.Errorf("has no valid broker ID; brokers are numbered from 1, as in broker 2")
		}
		return parsedTarget{kind: scenario.TargetBroker, idOrIndex: number}, nil
	case "controller":
		if err != nil {
			return parsedTarget{},
				fmt.Errorf(
					"has no valid controller ID; dedicated controllers are numbered from 101, as in controller 101",
				)
		}
		return parsedTarget{kind: scenario.TargetController, idOrIndex: number}, nil
	case "producer":
		return parsedTarget{kind: scenario.TargetProducer, name: name}, nil
	case "group":
		return parsedTarget{kind: scenario.TargetGroupMember, name: name}, nil
	case "service":
		return parsedTarget{kind: scenario.TargetService, name: name}, nil
	case "rack", "zone", "az":
		return parsedTarget{kind: scenario.TargetRack, name: name}, nil
	case "cluster":
		return parsedTarget{kind: scenario.TargetCluster, name: name}, nil
	}
	return parsedTarget{}, errNotATarget
}

// parseReplicaTarget parses TOPIC-PARTITION. It splits at the last hyphen, because topic names may
// contain hyphens.
func parseReplicaTarget(role, partition string) (parsedTarget, error) {
	kind := scenario.TargetLeaderOf
	if role == "follower" {
		kind = scenario.TargetFollowerOf
	}
	i := strings.LastIndexByte(partition, '-')
	number, err := strconv.Atoi(partition[i+1:])
	if i < 1 || err != nil || number < 0 {
		return parsedTarget{}, fmt.Errorf("has no valid partition; write TOPIC-PARTITION, as in %s of events-0", role)
	}
	return parsedTarget{kind: kind, idOrIndex: number, name: partition[:i]}, nil
}

// resolveTarget parses and resolves the target of a fault. cluster is the index of the cluster that
// the fault names, or -1. An error's text is a sentence fragment; the caller puts the quoted target
// in front of it.
func (s *resolver) resolveTarget(text string, cluster int) (scenario.Target, error) {
	w, err := parseTarget(text)
	if err != nil {
		return scenario.Target{}, err
	}
	t := scenario.Target{Kind: w.kind, Cluster: max(0, cluster)}
	switch w.kind {
	case scenario.TargetLeaderOf, scenario.TargetFollowerOf:
		return s.resolveReplicaTarget(t, w, cluster)
	case scenario.TargetGroupMember:
		return s.resolveMemberTarget(t, w)
	case scenario.TargetConsumerNode:
		return s.resolveGroupNodeTarget(t, w)
	case scenario.TargetProducer:
		return s.resolveProducerTarget(t, w)
	case scenario.TargetCluster:
		return s.resolveClusterTarget(t, w)
	case scenario.TargetService:
		return s.resolveServiceTarget(t, w)
	case scenario.NoTarget, scenario.TargetClients:
		t.OneCluster = cluster >= 0 && len(s.spec.Clusters) > 1
		return t, nil
	case scenario.TargetBroker, scenario.TargetController, scenario.TargetActiveController, scenario.TargetRack,
		scenario.TargetRandomBroker, scenario.TargetEachBroker:
	}
	if cluster < 0 && len(s.spec.Clusters) > 1 {
		return t, fmt.Errorf("is ambiguous because there are several clusters; add cluster: NAME to the fault")
	}
	return s.resolveTargetInCluster(t, w)
}

// resolveTargetInCluster resolves a broker, controller or rack within the cluster t.Cluster.
func (s *resolver) resolveTargetInCluster(t scenario.Target, w parsedTarget) (scenario.Target, error) {
	c := &s.spec.Clusters[t.Cluster]
	if len(c.Brokers) == 0 {
		return t, errAlreadyReported // Without brokers, the brokers: key is invalid and already has an error.
	}
	switch w.kind { //nolint:exhaustive // other targets do not refer to a part of a cluster
	case scenario.TargetBroker:
		if w.idOrIndex < 1 || w.idOrIndex > len(c.Brokers) {
			return t, fmt.Errorf("does not exist; %s", describeBrokerRange(len(c.Brokers)))
		}
		t.Node = w.idOrIndex
	case scenario.TargetController:
		first := scenario.FirstControllerID
		last := scenario.FirstControllerID + c.Controllers - 1
		if c.Controllers == 0 {
			first, last = 1, len(c.Brokers)
		}
		if w.idOrIndex < first || w.idOrIndex > last {
			if first == last {
				return t, fmt.Errorf("does not exist; the only controller is %d", first)
			}
			return t, fmt.Errorf("does not exist; controllers are %d to %d", first, last)
		}
		t.Node = w.idOrIndex
	case scenario.TargetRack:
		if !hasRack(c, w.name) {
			return t, fmt.Errorf("does not exist; %s", s.suggestName(w.name, c.AllRacks(), "racks"))
		}
		t.Rack = w.name
	}
	return t, nil
}

// describeBrokerRange describes the valid broker IDs of a cluster with n brokers, for error
// messages.
func describeBrokerRange(n int) string {
	if n == 1 {
		return "the only broker is 1"
	}
	return "brokers are 1 to " + format.Int(n)
}

func (s *resolver) resolveReplicaTarget(t scenario.Target, w parsedTarget, cluster int) (scenario.Target, error) {
	topic, err := s.lookupTopic(w.name, cluster)
	if err != nil {
		return t, fmt.Errorf("refers to a topic that %w", err)
	}
	partitions := s.spec.Topics[topic].Partitions
	if partitions > 0 && w.idOrIndex >= partitions {
		return t, fmt.Errorf("does not exist; the partitions of %s are 0 to %d", w.name, partitions-1)
	}
	t.Topic = topic
	t.Partition = w.idOrIndex
	t.Cluster = s.spec.Topics[topic].Cluster
	return t, nil
}

func (s *resolver) resolveMemberTarget(t scenario.Target, w parsedTarget) (scenario.Target, error) {
	i, ok := s.groupIndexByName[w.name]
	if !ok && s.invalidNames[w.name] {
		return t, errAlreadyReported
	}
	if !ok {
		return t, fmt.Errorf("refers to a group that does not exist; %s",
			s.suggestName(w.name, candidateNames(s.spec.Groups, groupName), "groups"))
	}
	g := &s.spec.Groups[i]
	maxMembers := g.Members
	if g.Autoscaler != nil {
		maxMembers = g.Autoscaler.Max * g.ConsumersPerPod()
	}
	if maxMembers > 0 && w.idOrIndex > maxMembers {
		return t, fmt.Errorf("does not exist; the members of %s are 1 to %d", w.name, maxMembers)
	}
	t.Group = i
	t.Node = w.idOrIndex
	t.Cluster = g.Cluster
	return t, nil
}

func (s *resolver) resolveProducerTarget(t scenario.Target, w parsedTarget) (scenario.Target, error) {
	i, ok := s.producerIndexByName[w.name]
	if !ok && s.invalidNames[w.name] {
		return t, errAlreadyReported
	}
	if !ok {
		return t, fmt.Errorf("does not exist; %s",
			s.suggestName(w.name, candidateNames(s.spec.Producers, producerName), "producers"))
	}
	if instances := s.spec.Producers[i].Instances; w.idOrIndex > instances {
		return t, fmt.Errorf("does not exist; the instances of %s are 1 to %d", w.name, instances)
	}
	t.Producer = i
	t.Node = w.idOrIndex
	if topic := s.spec.Producers[i].Topic; topic < len(s.spec.Topics) {
		t.Cluster = s.spec.Topics[topic].Cluster
	}
	return t, nil
}

func (s *resolver) resolveClusterTarget(t scenario.Target, w parsedTarget) (scenario.Target, error) {
	i := slices.Index(s.clusterNames(), w.name)
	if i < 0 {
		return t, fmt.Errorf("does not exist; %s", didYouMean(w.name, s.clusterNames(), "clusters"))
	}
	t.Cluster = i
	return t, nil
}
