package impact

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// If several brokers fail, it matters which other partitions a consumer owns. An error in one of them
// refreshes the metadata of all, and a live connection spares it the search for a broker. The consumers
// of such an incident therefore own about as many partitions as in the full scenario. With a single
// fault, each partition has its own consumer, which gives more independent observations.

// minSharingMembers is the fewest consumers that share the partitions of a reduced scenario, unless the
// full scenario has fewer.
const minSharingMembers = 3

// setMemberLayout sets the number of consumers that share the partitions of the reduced scenario for k, and
// adds the unaffected partitions that they need.
func (s *Sampler) setMemberLayout(k *sampleKey) {
	if k.affectedBrokerCount < 2 ||
		slices.ContainsFunc(s.topicClientsByIndex[k.topicIndex].distinctConsumerGroups, fetchesFromFollowers) {
		return
	}
	topic := &s.spec.Topics[k.topicIndex]
	members := s.topicClientsByIndex[k.topicIndex].maxMembers
	if members > 0 && members < topic.Partitions && k.affectedBrokersShareRack && !k.isRateSensitive && !k.isSteered {
		k.unaffectedPartitionCount = k.partitionsForLeaderShare(min(len(s.spec.Clusters[topic.Cluster].Brokers),
			minReducedBrokers))
	}
	partitions := len(k.replicaAssignment(topic.ReplicationFactor, topic.ReplicationFactor))
	n := max(min(members, minSharingMembers), (partitions*members+topic.Partitions-1)/topic.Partitions)
	if n < partitions {
		k.sharingMemberCount = n
	}
}

// partitionsPerMember returns how many of a topic's partitions a member of its largest group owns, as far as a reduced
// scenario can show that.
func (s *Sampler) partitionsPerMember(topic int) float64 {
	members := max(1, s.topicClientsByIndex[topic].maxMembers)
	return min(defaultHealthyPartitions, max(1, float64(s.spec.Topics[topic].Partitions)/float64(members)))
}

// partitionsForLeaderShare returns how many unaffected partitions it takes for the failed brokers to lead
// their usual share of all partitions. With fewer, too many consumers would be left without a live leader.
func (k *sampleKey) partitionsForLeaderShare(brokerCount int) int {
	led := 0
	affected := 0
	for _, c := range k.placementClasses {
		affected += k.partitionCountForPlacement(c)
		if c[0] != 0 {
			led += k.partitionCountForPlacement(c)
		}
	}
	return min(defaultHealthyPartitions, max(0, led*brokerCount/k.affectedBrokerCount-affected))
}

// partitionNumbers returns the number that each entry of replicaAssignment has in the simulated topic. If
// consumers share partitions, the numbers are shuffled, so that every assignor mixes the placements.
func (k *sampleKey) partitionNumbers(count int) []int {
	numbers, random := make([]int, count), rng.New(k.faultHash(), "topic", "partition numbers")
	for i := range numbers {
		other := i
		if k.sharingMemberCount > 0 {
			other = random.IntN(i + 1)
		}
		numbers[i] = numbers[other]
		numbers[other] = i
	}
	return numbers
}

// shareMembers gives the consumers of a reduced scenario several partitions each, if k calls for it.
func (k *sampleKey) shareMembers(spec *scenario.Spec) {
	if k.sharingMemberCount == 0 {
		return
	}
	placed := slices.Clone(spec.Topics[0].Assignment)
	for i, number := range k.partitionNumbers(len(placed)) {
		spec.Topics[0].Assignment[number] = placed[i]
	}
	for i := range spec.Groups {
		spec.Groups[i].Members = k.sharingMemberCount
	}
}

// inPlacementOrder returns the per-partition results of a simulation in the order of replicaAssignment.
func inPlacementOrder[T any](k *sampleKey, byNumber []T) []T {
	ordered := make([]T, len(byNumber))
	for i, number := range k.partitionNumbers(len(byNumber)) {
		ordered[i] = byNumber[number]
	}
	return ordered
}
