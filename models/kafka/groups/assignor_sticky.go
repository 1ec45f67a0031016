package groups

import "slices"

// AssignSticky balances the members' partition counts to within one while moving as few partitions
// as possible. If cooperative is set, a partition that moves between members is withheld: its owner
// is NoOwner in this round. The result is indexed by partition.
//
// It follows ConstrainedAssignmentBuilder in
// clients/.../consumer/internals/AbstractStickyAssignor.java, which Kafka uses when all members
// subscribe to the same topics, and adjustAssignment in CooperativeStickyAssignor.java for
// withholding. kgo reaches the same balance and stickiness with a different algorithm
// (pkg/kgo/internal/sticky).
func AssignSticky(members []MemberSubscription, topics []PartitionCount, cooperative bool) []OwnerIndex {
	s := stickyAssignment{members: members, ownerByPartition: newUnassignedOwners(topics)}
	if len(members) == 0 {
		return s.ownerByPartition
	}
	total := len(s.ownerByPartition)
	s.minQuota = total / len(members)
	s.expectedMembersAtMaxQuota = total % len(members)
	s.maxQuota = s.minQuota
	if s.expectedMembersAtMaxQuota > 0 {
		s.maxQuota++
	}
	s.partitionCountByMember = make([]int32, len(members))
	s.membersAtMinQuota = make([]OwnerIndex, 0, len(members))
	s.resolvePreviousOwners()
	s.keepOwnedPartitions(topics)
	s.assignRemainingPartitions(cooperative)
	return s.ownerByPartition
}

type stickyAssignment struct {
	members          []MemberSubscription
	ownerByPartition []OwnerIndex // resulting owner of each partition
	// for each partition, the member that owned it before and is entitled to keep it
	previousOwnerByPartition []OwnerIndex
	// for each partition, whether several members of one generation claim it, so that none keeps it
	hasMultipleClaimants   []bool
	partitionCountByMember []int32 // number of partitions assigned to each member so far

	minQuota, maxQuota int
	// allowed and actual number of members at maxQuota, if it exceeds minQuota
	expectedMembersAtMaxQuota, currentMembersAtMaxQuota int

	membersBelowMinQuota []OwnerIndex // members that have fewer than minQuota partitions, in member order
	membersAtMinQuota    []OwnerIndex // members with minQuota partitions that may get one more partition, in order
}

// resolvePreviousOwners determines the previous owner of each partition: the claimant with the highest
// generation, or none if several claim it in the same generation (KAFKA-12984).
func (s *stickyAssignment) resolvePreviousOwners() {
	// No partition has an owner yet.
	claimants := slices.Clone(s.ownerByPartition)
	var contested []int32
	for i := range s.members {
		generation := s.members[i].Generation
		for _, p := range s.members[i].OwnedPartitions {
			switch other := claimants[p]; {
			case other == NoOwner || generation > s.members[other].Generation:
				claimants[p] = OwnerIndex(i)
			case generation == s.members[other].Generation:
				contested = append(contested, p)
			}
		}
	}
	s.previousOwnerByPartition = claimants
	s.hasMultipleClaimants = make([]bool, len(claimants))
	for _, p := range contested {
		s.previousOwnerByPartition[p] = NoOwner
		s.hasMultipleClaimants[p] = true
	}
}

// retainablePartitions returns the partitions that member i reports as owned and that no other
// member has an equal or newer claim to, in ascending order. Usually these are all the partitions
// that it reports.
func (s *stickyAssignment) retainablePartitions(i int) []int32 {
	owned := s.members[i].OwnedPartitions
	isOwnedByOther := func(p int32) bool { return s.previousOwnerByPartition[p] != OwnerIndex(i) }
	if !slices.ContainsFunc(owned, isOwnedByOther) {
		return owned
	}
	return slices.DeleteFunc(slices.Clone(owned), isOwnedByOther)
}

// indexesWithinTopic maps each group-wide partition number to its index within its topic.
func indexesWithinTopic(topics []PartitionCount) []int32 {
	var index []int32
	for _, topic := range topics {
		for p := range int32(topic) {
			index = append(index, p)
		}
	}
	return index
}

// keepOwnedPartitions lets each member keep its previous partitions, up to its quota. It visits the
// members in list order. Kafka iterates over a hash map here, so any order is valid.
func (s *stickyAssignment) keepOwnedPartitions(topics []PartitionCount) {
	// Maps each partition to its index within its topic. It is built lazily, as few members exceed their quota.
	var index []int32
	for i := range s.members {
		member := OwnerIndex(i)
		owned := s.retainablePartitions(i)
		quota := s.minQuota
		switch {
		case len(owned) < s.minQuota:
			quota = len(owned)
			s.membersBelowMinQuota = append(s.membersBelowMinQuota, member)
		case len(owned) >= s.maxQuota && s.currentMembersAtMaxQuota < s.expectedMembersAtMaxQuota:
			quota = s.maxQuota
			s.currentMembersAtMaxQuota++
			if s.currentMembersAtMaxQuota == s.expectedMembersAtMaxQuota {
				s.membersAtMinQuota = s.membersAtMinQuota[:0]
			}
		case s.currentMembersAtMaxQuota < s.expectedMembersAtMaxQuota:
			s.membersAtMinQuota = append(s.membersAtMinQuota, member)
		}
		// A member over its quota keeps the partitions with the lowest indexes; ties go to the earlier topic.
		if quota < len(owned) && len(topics) > 1 {
			if index == nil {
				index = indexesWithinTopic(topics)
			}
			owned = slices.Clone(owned)
			slices.SortStableFunc(owned, func(a, b int32) int { return int(index[a] - index[b]) })
		}
		for _, p := range owned[:quota] {
			s.ownerByPartition[p] = member
		}
		s.partitionCountByMember[i] = int32(quota)
	}
}

// assignRemainingPartitions assigns the unowned partitions in order: round-robin to the members below
// minQuota, then to the members that may take one more.
func (s *stickyAssignment) assignRemainingPartitions(cooperative bool) {
	turn := 0
	for p := range s.ownerByPartition {
		if s.ownerByPartition[p] != NoOwner {
			continue
		}
		var member OwnerIndex
		if len(s.membersBelowMinQuota) > 0 {
			turn %= len(s.membersBelowMinQuota)
			member = s.membersBelowMinQuota[turn]
		} else {
			member = s.membersAtMinQuota[0]
			s.membersAtMinQuota = s.membersAtMinQuota[1:]
		}
		s.partitionCountByMember[member]++
		if len(s.membersBelowMinQuota) > 0 {
			if int(s.partitionCountByMember[member]) == s.minQuota {
				s.membersBelowMinQuota = slices.Delete(s.membersBelowMinQuota, turn, turn+1)
				s.membersAtMinQuota = append(s.membersAtMinQuota, member)
			} else {
				turn++
			}
		}
		previous := s.previousOwnerByPartition[p] // It is over its quota, and must revoke the partition first.
		moves := (previous != NoOwner && previous != member) || s.hasMultipleClaimants[p]
		if cooperative && moves {
			continue
		}
		s.ownerByPartition[p] = member
	}
}
