// Package placement decides which brokers host the replicas of a scenario's topics: by an explicit
// assignment, by balancing, or by Kafka's own placement. The models and the harness share it.
package placement

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Assignments returns the replica assignment of each topic in the run with the given seed, in the
// form of Topic.Assignment. An entry is nil if Kafka places the topic.
//
// In a cluster with "leaders: balanced", topics without an explicit assignment meet these goals of
// Cruise Control (com.linkedin.kafka.cruisecontrol.analyzer.goals): RackAwareDistributionGoal,
// ReplicaDistributionGoal, TopicReplicaDistributionGoal and LeaderReplicaDistributionGoal. These
// goals balance counts, not bytes. Ties are broken at random, so that the partitions of a failed
// broker fail over to many others.
func Assignments(spec *scenario.Spec, seed uint64) [][][]int {
	assignments := make([][][]int, len(spec.Topics))
	for t := range spec.Topics {
		assignments[t] = spec.Topics[t].Assignment
	}
	for c := range spec.Clusters {
		if spec.Clusters[c].BalancedLeaders {
			newBalancer(&spec.Clusters[c], seed).placeTopics(spec, c, assignments)
		}
	}
	return assignments
}

// A balancer places the replicas of one cluster. Its slices are indexed by broker ID - 1.
type balancer struct {
	rackByBroker      []int
	leaders, replicas []int // number of preferred leaders and of replicas on each broker, over all topics
	topicReplicas     []int // number of replicas of the current topic on each broker
	replicasByRack    []int // number of replicas of the current partition in each rack
	random            rng.Stream
}

func newBalancer(c *scenario.Cluster, seed uint64) *balancer {
	racks := c.Racks()
	n := len(c.InitialBrokers())
	b := &balancer{
		leaders:        make([]int, n),
		replicas:       make([]int, n),
		topicReplicas:  make([]int, n),
		replicasByRack: make([]int, len(racks)),
		random:         rng.New(seed, "cluster/"+c.Name, "balanced placement"),
	}
	for _, broker := range c.InitialBrokers() {
		b.rackByBroker = append(b.rackByBroker, slices.Index(racks, broker.Rack))
	}
	return b
}

// placeTopics fills in the missing assignments of a cluster's topics. It counts the explicit
// assignments first, so that the other topics make up for their imbalance.
func (b *balancer) placeTopics(spec *scenario.Spec, cluster int, assignments [][][]int) {
	for t := range spec.Topics {
		if spec.Topics[t].Cluster == cluster {
			b.countExplicitAssignment(assignments[t])
		}
	}
	for t := range spec.Topics {
		if topic := &spec.Topics[t]; topic.Cluster == cluster && assignments[t] == nil {
			assignments[t] = b.placeTopic(topic.Partitions, topic.ReplicationFactor)
		}
	}
}

func (b *balancer) countExplicitAssignment(assignment [][]int) {
	for _, replicas := range assignment {
		for i, id := range replicas {
			if id > len(b.replicas) { // The broker joins during the run.
				continue
			}
			b.replicas[id-1]++
			if i == 0 {
				b.leaders[id-1]++
			}
		}
	}
}

// placeTopic places all leaders of a topic first, because followers can then fill the gaps.
func (b *balancer) placeTopic(partitions, replicationFactor int) [][]int {
	clear(b.topicReplicas)
	assignment := make([][]int, partitions)
	for p := range assignment {
		leader := b.addReplica(nil, func(i int) load { return load{b.topicReplicas[i], b.leaders[i], b.replicas[i]} })
		b.leaders[leader-1]++
		assignment[p] = append(make([]int, 0, replicationFactor), leader)
	}
	followerLoad := func(i int) load {
		return load{b.replicasByRack[b.rackByBroker[i]], b.topicReplicas[i], b.replicas[i]}
	}
	for p, replicas := range assignment {
		clear(b.replicasByRack)
		for len(replicas) < replicationFactor {
			b.replicasByRack[b.rackByBroker[replicas[len(replicas)-1]-1]]++
			replicas = append(replicas, b.addReplica(replicas, followerLoad))
		}
		// Shuffle the followers, because the first one takes over from a failed leader.
		for i := len(replicas) - 1; i > 1; i-- {
			k := 1 + b.random.IntN(i)
			replicas[i], replicas[k] = replicas[k], replicas[i]
		}
		assignment[p] = replicas
	}
	return assignment
}

// A load holds the counts by which brokers are compared, the most important first.
type load [3]int

// addReplica counts a new replica on the least loaded broker that is not excluded, and returns that
// broker's ID.
func (b *balancer) addReplica(excludedIDs []int, loadOf func(broker int) load) int {
	n := len(b.replicas)
	best := -1
	least := load{}
	start := b.random.IntN(n)
	for k := range n {
		i := (start + k) % n
		if l := loadOf(i); (best < 0 || slices.Compare(l[:], least[:]) < 0) && !slices.Contains(excludedIDs, i+1) {
			best = i
			least = l
		}
	}
	b.replicas[best]++
	b.topicReplicas[best]++
	return best + 1
}
