package groups

import "testing"

func TestShareAssignorGivesEveryMemberWorkAndIsSticky(t *testing.T) {
	for partitions := 1; partitions <= 7; partitions++ {
		var members []MemberSubscription
		for n := 1; n <= 30; n++ {
			members = append(members, MemberSubscription{Key: MemberKey{Member: MemberID(n)}})
			plan := assignShared(members, []PartitionCount{PartitionCount(partitions)}, nil)
			sharers := make([]int, partitions)
			sharing := (n + partitions - 1) / partitions
			for i := range members {
				before := members[i].OwnedPartitions
				now := plan.PartitionsOf(members[i].Key)
				if len(now) == 0 || len(now) > (sharing*partitions+n-1)/n ||
					len(partitionDifference(before, now)) != max(0, len(before)-len(now)) {
					t.Fatalf("%d members, %d partitions: member %d went from %v to %v", n, partitions, i, before, now)
				}
				members[i].OwnedPartitions = now
				for _, p := range now {
					sharers[p]++
				}
			}
			// As in Kafka, a place stays empty if the members with room already have the partition.
			for p, count := range sharers {
				if count == 0 || count > sharing || (n%partitions == 0 && count != sharing) {
					t.Fatalf("%d members, %d partitions: partition %d has %d members, want %d",
						n, partitions, p, count, sharing)
				}
			}
		}
	}
}
