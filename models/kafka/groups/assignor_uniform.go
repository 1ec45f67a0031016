package groups

// AssignUniform implements the brokers' default assignor for members that subscribe to the same
// topics. Partition counts differ by at most one, and members keep their previous partitions where
// possible. Unowned partitions go to the members in order, in consecutive ranges. The result is
// indexed by partition (group-coordinator/.../assignor/UniformHomogeneousAssignmentBuilder.java).
// Kafka iterates over hash maps of members and topics, so the order used here is one of its
// possible orders.
func AssignUniform(members []MemberSubscription, topics []PartitionCount) []OwnerIndex {
	owners := newUnassignedOwners(topics)
	if len(members) == 0 {
		return owners
	}
	free := unownedPartitions(members, len(owners))
	// Every member gets minQuota partitions, and extraPartitions of the members get one more.
	minQuota := len(owners) / len(members)
	extraPartitions := len(owners) % len(members)
	remainingQuota := make([]int, len(members))
	for i := range members {
		quota := minQuota
		getsExtra := extraPartitions > 0
		if getsExtra {
			quota++
		}
		for _, p := range members[i].OwnedPartitions {
			if quota == 0 {
				free = append(free, p)
				continue
			}
			owners[p] = OwnerIndex(i)
			quota--
		}
		// Leave the extra partition to a later member, which may already own minQuota+1 partitions.
		if quota > 0 && getsExtra && len(members)-i > extraPartitions {
			quota--
			getsExtra = false
		}
		if getsExtra {
			extraPartitions--
		}
		remainingQuota[i] = quota
	}
	for i, quota := range remainingQuota {
		for range min(quota, len(free)) {
			owners[free[0]] = OwnerIndex(i)
			free = free[1:]
		}
	}
	return owners
}

// unownedPartitions returns the partitions in [0, partitions) that no member owns.
func unownedPartitions(members []MemberSubscription, partitions int) []int32 {
	owned := make([]bool, partitions)
	for i := range members {
		for _, p := range members[i].OwnedPartitions {
			owned[p] = true
		}
	}
	var free []int32
	for p := range owned {
		if !owned[p] {
			free = append(free, int32(p))
		}
	}
	return free
}
