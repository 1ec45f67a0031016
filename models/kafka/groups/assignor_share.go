package groups

import "slices"

// assignShared implements the assignor of share groups (SimpleHomogeneousAssignmentBuilder.java).
// Each partition goes to ⌈members ÷ partitions⌉ members, the members' partition counts differ by at
// most one, and members keep their partitions where possible. known is as in assignKnownPartitions.
// Kafka iterates over hash maps, so the order used here is one of its possible orders.
func assignShared(members []MemberSubscription, topics, known []PartitionCount) *GroupAssignment {
	partitions := existingPartitions(topics, known)
	n := len(members)
	plan := &GroupAssignment{Members: make([]MemberKey, n)}
	lists := make([][]int32, n)
	if n == 0 {
		return plan
	}
	sharing := (n + len(partitions) - 1) / len(partitions)
	total := sharing * len(partitions)
	memberCounts := make([]int, partitions[len(partitions)-1]+1)
	assignIfRoom := func(member int, p int32) {
		quota := (total*(member+1)+n-1)/n - (total*member+n-1)/n
		own := &lists[member]
		if len(*own) < quota && memberCounts[p] < sharing && (sharing == 1 || !slices.Contains(*own, p)) {
			*own = append(*own, p)
			memberCounts[p]++
		}
	}
	for i := range members {
		plan.Members[i] = members[i].Key
		for _, p := range members[i].OwnedPartitions {
			assignIfRoom(i, p)
		}
	}
	next := 0
	for _, p := range partitions {
		for tries := 0; tries < n && memberCounts[p] < sharing; tries++ {
			assignIfRoom(next, p)
			next = (next + 1) % n
		}
	}
	for _, own := range lists {
		slices.Sort(own)
	}
	plan.partitionsByMember = newPartitionLists(lists...)
	return plan
}

// adoptSharedTarget gives a member of a share group its target assignment at once, because no other
// member has to revoke a partition first (ShareGroupAssignmentBuilder.java).
func (c *consumerGroup) adoptSharedTarget(m *consumerGroupMember) {
	m.previousEpoch = m.epoch
	m.epoch = c.targetAssignmentEpoch
	m.assignedPartitions = c.targetAssignment.PartitionsOf(m.key)
}
