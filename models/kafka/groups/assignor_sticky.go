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
func AssignSticky(members []MemberSubscription, topics []TopicPartitions, cooperative bool) []Owner {
	s := stickyAssignment{members: members, owners: newUnassignedOwners(topics)}
	if len(members) == 0 {
		return s.owners
	}
	total := len(s.owners)
	s.minQuota, s.expectedAtMaxQuota = total/len(members), total%len(members)
	s.maxQuota = s.minQuota
	if s.expectedAtMaxQuota > 0 {
		s.maxQuota++
	}
	s.counts = make([]int, len(members))
	s.resolveClaims()
	s.keepOwnedPartitions(topics)
	s.assignRemaining(cooperative)
	return s.owners
}

type stickyAssignment struct {
	members        []MemberSubscription
	owners         []Owner // resulting owner of each partition
	previousOwners []Owner // by partition: the member entitled to keep it
	contested      []bool  // by partition: claimed by several members of one generation, so none keeps it
	revokedFrom    []Owner // by partition: the member that must revoke it
	counts         []int   // number of partitions assigned to each member so far

	minQuota, maxQuota                    int
	expectedAtMaxQuota, currentAtMaxQuota int // allowed and actual number of members at maxQuota, if it exceeds minQuota

	belowMinQuota []Owner // members below minQuota, in order
	atMinQuota    []Owner // members at minQuota that may get one more, in order
}

// resolveClaims determines the previous owner of each partition: the claimant with the highest
// generation, or none if several claim it in the same generation (KAFKA-12984).
func (s *stickyAssignment) resolveClaims() {
	s.previousOwners = slices.Repeat([]Owner{NoOwner}, len(s.owners))
	s.contested = make([]bool, len(s.owners))
	claimant := slices.Repeat([]Owner{NoOwner}, len(s.owners))
	for i, m := range s.members {
		for _, p := range m.Owned {
			other := claimant[p]
			switch {
			case other == NoOwner || m.Generation > s.members[other].Generation:
				s.previousOwners[p], claimant[p] = Owner(i), Owner(i)
			case m.Generation == s.members[other].Generation:
				s.previousOwners[p], claimant[p] = NoOwner, Owner(i)
				s.contested[p] = true
			}
		}
	}
	for p, contested := range s.contested {
		if contested {
			s.previousOwners[p] = NoOwner
		}
	}
}

// validClaims returns the partitions that member i claims and is entitled to keep, in ascending
// order. Usually that is all of its claims.
func (s *stickyAssignment) validClaims(i int) []int32 {
	owned := s.members[i].Owned
	isOwnedByOther := func(p int32) bool { return s.previousOwners[p] != Owner(i) }
	if !slices.ContainsFunc(owned, isOwnedByOther) {
		return owned
	}
	return slices.DeleteFunc(slices.Clone(owned), isOwnedByOther)
}

// indexesWithinTopic maps each group-wide partition number to its index within its topic.
func indexesWithinTopic(topics []TopicPartitions) []int32 {
	var index []int32
	for _, topic := range topics {
		for p := range int32(topic) {
			index = append(index, p)
		}
	}
	return index
}

// keepOwnedPartitions lets each member keep its previous partitions, up to its quota. Kafka
// iterates over a hash map here, so member order is one of its possible orders.
func (s *stickyAssignment) keepOwnedPartitions(topics []TopicPartitions) {
	var index []int32 // built lazily, since few members exceed their quota
	s.revokedFrom = slices.Repeat([]Owner{NoOwner}, len(s.owners))
	for i := range s.members {
		member, owned := Owner(i), s.validClaims(i)
		quota := s.minQuota
		switch {
		case len(owned) < s.minQuota:
			quota = len(owned)
			s.belowMinQuota = append(s.belowMinQuota, member)
		case len(owned) >= s.maxQuota && s.currentAtMaxQuota < s.expectedAtMaxQuota:
			quota = s.maxQuota
			s.currentAtMaxQuota++
			if s.currentAtMaxQuota == s.expectedAtMaxQuota {
				s.atMinQuota = s.atMinQuota[:0]
			}
		case s.currentAtMaxQuota < s.expectedAtMaxQuota:
			s.atMinQuota = append(s.atMinQuota, member)
		}
		if quota < len(owned) { // keep the lowest partition indexes, breaking ties by topic
			if index == nil {
				index = indexesWithinTopic(topics)
			}
			owned = slices.Clone(owned)
			slices.SortStableFunc(owned, func(a, b int32) int { return int(index[a] - index[b]) })
		}
		for _, p := range owned[:quota] {
			s.owners[p] = member
		}
		s.counts[i] = quota
		for _, p := range owned[quota:] {
			s.revokedFrom[p] = member
		}
	}
}

// assignRemaining assigns the unowned partitions in order: round-robin to the members below
// minQuota, then to the members that may take one more.
func (s *stickyAssignment) assignRemaining(cooperative bool) {
	turn := 0
	for p := range s.owners {
		if s.owners[p] != NoOwner {
			continue
		}
		var member Owner
		if len(s.belowMinQuota) > 0 {
			turn %= len(s.belowMinQuota)
			member = s.belowMinQuota[turn]
		} else {
			member, s.atMinQuota = s.atMinQuota[0], s.atMinQuota[1:]
		}
		s.counts[member]++
		if len(s.belowMinQuota) > 0 {
			if s.counts[member] == s.minQuota {
				s.belowMinQuota = slices.Delete(s.belowMinQuota, turn, turn+1)
				s.atMinQuota = append(s.atMinQuota, member)
			} else {
				turn++
			}
		}
		moves := s.revokedFrom[p] != NoOwner && s.revokedFrom[p] != member || s.contested[p]
		if cooperative && moves {
			continue
		}
		s.owners[p] = member
	}
}
