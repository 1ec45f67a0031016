package guarantee

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// clusterTraits holds the properties of a cluster that guarantees depend on: its racks and the
// failures that its controller quorum tolerates.
type clusterTraits struct {
	rackIndexByBroker         []int // rack index of each broker
	brokersPerRack            []int // broker count per rack, largest first; empty if no broker has a rack
	hasEligibleLeaderReplicas bool
	// maxBrokersDown and maxRacksDown are the numbers of brokers and of racks that can be down
	// while the controllers keep their majority, whichever ones fail.
	maxBrokersDown, maxRacksDown int
	dedicatedControllerCount     int // number of dedicated controllers in the scenario

	rackNoun string // for descriptions
}

func clusterTraitsOf(c *scenario.Cluster) clusterTraits {
	out := clusterTraits{
		rackNoun:       baselineRackNoun,
		maxBrokersDown: len(c.Brokers), hasEligibleLeaderReplicas: c.ELR, dedicatedControllerCount: c.Controllers,
	}
	if c.Controllers == 0 {
		out.maxBrokersDown = (c.VoterCount() - 1) / 2
	}
	racks := c.Racks()
	if len(racks) == 1 && racks[0] == "" {
		return out
	}
	number := make(map[string]int, len(racks))
	for i, rack := range racks {
		number[rack] = i
	}
	out.brokersPerRack = make([]int, len(racks))
	for i := range c.Brokers {
		rack := number[c.Brokers[i].Rack]
		out.rackIndexByBroker = append(out.rackIndexByBroker, rack)
		out.brokersPerRack[rack]++
	}
	slices.SortFunc(out.brokersPerRack, compareDescending)
	// number of controller voters per rack
	voters := lists.Map(slices.Compact(slices.Sorted(slices.Values(c.VoterRacks()))), c.VoterCountInRack)
	slices.SortFunc(voters, compareDescending)
	for lost, all := 0, c.VoterCount(); out.maxRacksDown < len(voters); out.maxRacksDown++ {
		lost += voters[out.maxRacksDown]
		if 2*(all-lost) <= all {
			break
		}
	}
	return out
}

func compareDescending(a, b int) int { return b - a }

// topicTraits holds the properties of a topic that guarantees depend on.
type topicTraits struct {
	clusterIndex              int
	replicationFactor, minISR int // minISR is as configured and may exceed the replication factor
	uncleanElection           bool
	flushesEachRecord         bool // whether each record is fsynced before it is acknowledged
	hasManualAssignment       bool // whether the scenario assigns the topic's replicas explicitly
	// These fields are rack counts that hold for every partition, whichever racks are chosen. The
	// first is the most racks that together hold fewer than min ISR replicas. The second is the
	// most racks that can fail while min ISR replicas remain. The third is the most racks that can
	// fail while one replica remains.
	maxRacksHoldingLessThanMinISR, maxRacksDownKeepingMinISR, maxRacksDownKeepingOneReplica int
}

func topicTraitsOf(t *scenario.Topic, c *clusterTraits) topicTraits {
	out := topicTraits{
		clusterIndex:        t.Cluster,
		replicationFactor:   t.ReplicationFactor,
		minISR:              t.Config.MinInsyncReplicas,
		uncleanElection:     t.Config.UncleanElection,
		flushesEachRecord:   t.Config.FlushMessages == 1,
		hasManualAssignment: t.Assignment != nil,
	}
	if len(c.brokersPerRack) == 0 {
		return out
	}
	held := maxReplicasInRacks(t, c)
	for _, n := range held {
		if n < out.effectiveMinISR() {
			out.maxRacksHoldingLessThanMinISR++
		}
		if n <= t.ReplicationFactor-out.effectiveMinISR() {
			out.maxRacksDownKeepingMinISR++
		}
		if n < t.ReplicationFactor {
			out.maxRacksDownKeepingOneReplica++
		}
	}
	return out
}

// maxReplicasInRacks returns a slice whose element i is the most replicas of one partition that any
// i+1 racks hold together.
func maxReplicasInRacks(t *scenario.Topic, c *clusterTraits) []int {
	if len(c.brokersPerRack) == 0 { // If no broker has a rack, assume that all replicas are in one rack.
		return []int{t.ReplicationFactor}
	}
	// held[i] is the most replicas of one partition in any i+1 racks
	held := make([]int, min(len(c.brokersPerRack), t.ReplicationFactor))
	if t.Assignment == nil {
		raiseToPrefixSums(held, stripedReplicaCountsByRack(c.brokersPerRack, t.ReplicationFactor))
	}
	var racks, perRack []int
	for _, replicas := range t.Assignment {
		racks = racks[:0]
		perRack = perRack[:0]
		for _, id := range replicas {
			at := slices.Index(racks, c.rackIndexByBroker[id-1])
			if at < 0 {
				at = len(racks)
				racks = append(racks, c.rackIndexByBroker[id-1])
				perRack = append(perRack, 0)
			}
			perRack[at]++
		}
		slices.SortFunc(perRack, compareDescending)
		raiseToPrefixSums(held, perRack)
	}
	return held
}

// effectiveMinISR returns the minimum number of replicas that have a record when it is acknowledged
// with acks=all.
func (t *topicTraits) effectiveMinISR() int {
	return scenario.EffectiveMinISR(t.minISR, t.replicationFactor)
}

// raiseToPrefixSums raises each held[i] to at least the sum of inRack[0] through inRack[i].
func raiseToPrefixSums(held, inRack []int) {
	sum := 0
	for i := range held {
		if i < len(inRack) {
			sum += inRack[i]
		}
		held[i] = max(held[i], sum)
	}
}

// stripedReplicaCountsByRack returns the number of a partition's replicas in each rack under Kafka's default
// placement, largest first. Kafka takes one broker from each rack in turn while the rack has
// brokers left (metadata/.../placement/StripedReplicaPlacer.java). The starting rack decides which
// racks get an extra replica, but not how many do. brokers holds the broker count per rack, largest
// first.
func stripedReplicaCountsByRack(brokers []int, replicaCount int) []int {
	held := make([]int, len(brokers))
	for replicaCount > 0 {
		for i := range held {
			if held[i] < brokers[i] && replicaCount > 0 {
				held[i]++
				replicaCount--
			}
		}
	}
	slices.SortFunc(held, compareDescending)
	return held
}

// maxLeadersPerBroker returns the most partitions of a topic that one broker leads. Kafka starts
// each partition in the next rack, on that rack's next broker, so leaders are spread evenly. If the
// rack count and the brokers per rack have a common factor, or some racks hold no replica, one
// broker may lead all of its rack's share. With uneven racks it may lead every partition.
func maxLeadersPerBroker(c *scenario.Cluster, t *scenario.Topic) int {
	racks := clusterTraitsOf(c).brokersPerRack
	if len(racks) == 0 {
		racks = []int{len(c.Brokers)}
	}
	n := len(racks)
	brokersInRack := racks[0]
	gcd := n
	rest := brokersInRack
	for rest > 0 {
		gcd, rest = rest, gcd%rest
	}
	parts := n
	switch {
	case t.Assignment == nil && c.BalancedLeaders:
		parts = len(c.InitialBrokers())
	case t.Assignment != nil || brokersInRack != racks[n-1]:
		parts = 1
	case t.ReplicationFactor == 1 && brokersInRack == 1 && t.Partitions > n:
		parts = 1 // After a shuffle, Kafka can skip racks; see controller.PlaceReplicas.
	case gcd == 1 && (t.ReplicationFactor >= n || brokersInRack == 1):
		parts = n * brokersInRack
	}
	return (t.Partitions + parts - 1) / parts
}

// A Spread limits how much of a topic one broker or rack holds at the start of a run, with any seed.
type Spread struct {
	LeadersPerBroker  int // partitions of which one broker is the preferred leader
	ReplicasPerBroker int
	ReplicasPerRack   int // of one partition
	BrokersPerRack    int
}

// SpreadOf returns the limits that hold for every placement of a topic.
func SpreadOf(c *scenario.Cluster, t *scenario.Topic) Spread {
	traits := clusterTraitsOf(c)
	racks := traits.brokersPerRack
	if len(racks) == 0 {
		racks = []int{len(c.Brokers)}
	}
	s := Spread{
		LeadersPerBroker:  maxLeadersPerBroker(c, t),
		ReplicasPerBroker: t.Partitions,
		ReplicasPerRack:   maxReplicasInRacks(t, &traits)[0],
		BrokersPerRack:    racks[0],
	}
	switch {
	case t.Assignment != nil:
		led := make([]int, len(c.Brokers))
		hosted := make([]int, len(c.Brokers))
		for _, replicas := range t.Assignment {
			led[replicas[0]-1]++
			for _, id := range replicas {
				hosted[id-1]++
			}
		}
		s.LeadersPerBroker = slices.Max(led)
		s.ReplicasPerBroker = slices.Max(hosted)
	case racks[0] == racks[len(racks)-1]: // The brokers of a rack take turns.
		turns := (t.Partitions + racks[0] - 1) / racks[0]
		if c.BalancedLeaders { // The leaders are placed first, and may take a turn early.
			turns++
		}
		s.ReplicasPerBroker = min(t.Partitions, turns*s.ReplicasPerRack)
	}
	return s
}
