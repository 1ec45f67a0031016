package lossbound

import "github.com/kafkasim/kafkasim/sim/stats"

// A disruptionCase holds the disruptions of a cluster for one combination of targets, in time order.
type disruptionCase struct {
	disruptions []disruption
	// Brokers with the same role are affected by the same disruptions. Those with role 0 are affected by none.
	roleByBroker []int
}

func newDisruptionCase(disruptions []disruption) disruptionCase {
	var roles []int
	lastRole := 0
	for i := range disruptions {
		newRoles := map[int]int{} // of the brokers that this disruption affects, by their previous role
		for _, b := range disruptions[i].nodes {
			if b < 0 { // A dedicated controller hosts no replicas.
				continue
			}
			for len(roles) <= int(b) {
				roles = append(roles, 0)
			}
			if newRoles[roles[b]] == 0 {
				lastRole++
				newRoles[roles[b]] = lastRole
			}
			roles[b] = newRoles[roles[b]]
		}
	}
	return disruptionCase{disruptions, roles}
}

func (c *disruptionCase) roleOf(broker node) int {
	if int(broker) >= len(c.roleByBroker) {
		return 0
	}
	return c.roleByBroker[broker]
}

func (c *disruptionCase) disruptedBrokerCount() int {
	return stats.CountFunc(c.roleByBroker, func(role int) bool { return role != 0 })
}

// A partitionClass is a set of partitions of one topic whose replicas have the same roles in the same order.
// They have the same episodes.
type partitionClass struct {
	first          *partition
	partitionCount int
	episodes       []episode
	impairments    []impairment
}

// classify divides a topic's partitions into classes, which have no episodes yet. A partition that is
// reassigned has a class of its own.
func (c *disruptionCase) classify(partitions []partition) (classes []partitionClass, classByPartition []int) {
	classByPartition = make([]int, len(partitions))
	var root roleTrie
	for i := range partitions {
		p := &partitions[i]
		class := len(classes)
		replicas := p.assignments[0].replicas
		count := 1
		if p.spread != nil {
			replicas = replicas[:1]
			count = p.spread.LeadersPerBroker
		}
		if len(p.assignments) == 1 {
			t := &root
			for _, b := range replicas {
				t = t.child(c.roleOf(b))
			}
			if t.class == noClass {
				t.class = class
			}
			class = t.class
		}
		if class == len(classes) {
			classes = append(classes, partitionClass{first: p})
		}
		classes[class].partitionCount += count
		classByPartition[i] = class
	}
	return classes, classByPartition
}

// A roleTrie maps sequences of roles to the indexes of classes.
type roleTrie struct {
	role, class int
	children    []roleTrie
}

const noClass = -1

// child returns the subtree for the next role of a sequence, and adds it if it is missing.
func (t *roleTrie) child(role int) *roleTrie {
	for i := range t.children {
		if t.children[i].role == role {
			return &t.children[i]
		}
	}
	t.children = append(t.children, roleTrie{role: role, class: noClass})
	return &t.children[len(t.children)-1]
}
