package groups_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/kafka/kafkatest"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The script commands range, roundrobin, sticky and cooperative take topics=(partitions, ...) and
// one input line per member. Each line has the member's name followed by its generation and owned
// partitions, as in "m0 gen=3 0 1 2".
func TestAssignorScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/assignor", func(t *testing.T, path string) {
		t.Helper()
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			t.Helper()
			var topics []groups.PartitionCount
			for _, n := range kafkatest.IntListArg(t, d, "topics") {
				topics = append(topics, groups.PartitionCount(n))
			}
			members := parseSubscriptions(t, d.Input)
			switch d.Cmd {
			case "range":
				return formatAssignment(members, groups.AssignRange(members, topics))
			case "roundrobin":
				return formatAssignment(members, groups.AssignRoundRobin(members, topics))
			case "sticky":
				return formatAssignment(members, groups.AssignSticky(members, topics, false))
			case "cooperative":
				return formatAssignment(members, groups.AssignSticky(members, topics, true))
			default:
				t.Fatalf("%s: no command %q", d.Pos, d.Cmd)
				return ""
			}
		})
	})
}

func parseSubscriptions(t *testing.T, input string) []groups.MemberSubscription {
	t.Helper()
	var members []groups.MemberSubscription
	for line := range strings.Lines(input) {
		m := groups.MemberSubscription{
			Key:        groups.MemberKey{Member: groups.MemberID(len(members)), Incarnation: 1},
			Generation: groups.NoGeneration,
		}
		for _, field := range strings.Fields(line)[1:] {
			var n int32
			if _, err := fmt.Sscanf(field, "gen=%d", &n); err == nil {
				m.Generation = groups.Generation(n)
				continue
			}
			if _, err := fmt.Sscanf(field, "%d", &n); err != nil {
				t.Fatalf("%q: %v", field, err)
			}
			m.OwnedPartitions = append(m.OwnedPartitions, n)
		}
		members = append(members, m)
	}
	return members
}

func formatAssignment(members []groups.MemberSubscription, owners []groups.OwnerIndex) string {
	var text strings.Builder
	for i := range members {
		fmt.Fprintf(&text, "m%d:", i)
		for p, owner := range owners {
			if owner == groups.OwnerIndex(i) {
				fmt.Fprintf(&text, " %d", p)
			}
		}
		text.WriteString("\n")
	}
	for p, owner := range owners {
		if owner == groups.NoOwner {
			fmt.Fprintf(&text, "nobody: %d\n", p)
		}
	}
	return text.String()
}

// For each topic, the first P mod C members get ceil(P/C) consecutive partitions and the others get
// floor(P/C) (kafka.md C.4).
func TestRangeAssignorAssignsEvenConsecutiveRanges(t *testing.T) {
	for partitions := 1; partitions <= 12; partitions++ {
		for count := 1; count <= 7; count++ {
			topics := []groups.PartitionCount{3, groups.PartitionCount(partitions)}
			owners := groups.AssignRange(make([]groups.MemberSubscription, count), topics)
			if !slices.IsSorted(owners[3:]) {
				t.Fatalf("%d partitions, %d members: runs are not in order: %v", partitions, count, owners)
			}
			for m := range count {
				share := partitions / count
				if m < partitions%count {
					share++
				}
				if got := countByOwner(owners[3:])[groups.OwnerIndex(m)]; got != share {
					t.Errorf("%d partitions, %d members: member %d has %d, want %d", partitions, count, m, got, share)
				}
			}
		}
	}
}

func countByOwner(owners []groups.OwnerIndex) map[groups.OwnerIndex]int {
	counts := map[groups.OwnerIndex]int{}
	for _, owner := range owners {
		counts[owner]++
	}
	return counts
}

// randomSubscriptions returns random members that own disjoint subsets of n partitions.
func randomSubscriptions(r *rand.Rand, n int) []groups.MemberSubscription {
	members := make([]groups.MemberSubscription, 1+r.IntN(5))
	for i := range members {
		members[i].Key = groups.MemberKey{Member: groups.MemberID(i), Incarnation: 1}
		members[i].Generation = 7
	}
	for p := range n {
		if m := r.IntN(len(members) + 2); m < len(members) {
			members[m].OwnedPartitions = append(members[m].OwnedPartitions, int32(p))
		}
	}
	return members
}

// maxRetainedPartitions is a brute-force reference. It returns the largest number of partitions
// that can keep their owner in any balanced assignment.
func maxRetainedPartitions(members []groups.MemberSubscription, partitions int) int {
	owner := make([]int, partitions)
	for p := range owner {
		owner[p] = -1
	}
	for i, m := range members {
		for _, p := range m.OwnedPartitions {
			owner[p] = i
		}
	}
	counts := make([]int, len(members))
	best := -1
	var try func(p, kept int)
	try = func(p, kept int) {
		if p == partitions {
			if slices.Max(counts)-slices.Min(counts) <= 1 {
				best = max(best, kept)
			}
			return
		}
		for m := range members {
			if counts[m] > partitions/len(members) {
				continue
			}
			counts[m]++
			same := 0
			if owner[p] == m {
				same = 1
			}
			try(p+1, kept+same)
			counts[m]--
		}
	}
	try(0, 0)
	return best
}

func TestStickyAssignorMovesFewestPartitions(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		partitions := 1 + r.IntN(7)
		members := randomSubscriptions(r, partitions)
		owners := groups.AssignSticky(members, []groups.PartitionCount{groups.PartitionCount(partitions)}, false)
		kept := 0
		for i, m := range members {
			for _, p := range m.OwnedPartitions {
				if owners[p] == groups.OwnerIndex(i) {
					kept++
				}
			}
		}
		if want := maxRetainedPartitions(members, partitions); kept != want {
			t.Fatalf("%v: %v keeps %d partitions, %d could stay", members, owners, kept, want)
		}
	}
}

// Every partition has one owner, and partition counts differ by at most one. The cooperative
// variant withholds exactly the partitions that move, and the next round assigns them without
// further moves.
func TestStickyAssignorBalancesAndWithholdsMovingPartitions(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 2000 {
		topics := make([]groups.PartitionCount, 1+r.IntN(4))
		partitions := 0
		for i := range topics {
			topics[i] = groups.PartitionCount(1 + r.IntN(9))
			partitions += int(topics[i])
		}
		members := randomSubscriptions(r, partitions)
		owners := groups.AssignSticky(members, topics, false)
		checkBalanced(t, members, owners)

		first := groups.AssignSticky(members, topics, true)
		for p := range first {
			before := ownerOf(members, int32(p))
			moves := before != groups.NoOwner && before != owners[p]
			if moves != (first[p] == groups.NoOwner) || (!moves && first[p] != owners[p]) {
				t.Fatalf("partition %d of %v: had %d, gets %d, first round %d", p, members, before, owners[p], first[p])
			}
		}
		next := slices.Clone(members)
		for i := range next {
			next[i].OwnedPartitions = nil
			for p, owner := range first {
				if owner == groups.OwnerIndex(i) {
					next[i].OwnedPartitions = append(next[i].OwnedPartitions, int32(p))
				}
			}
		}
		second := groups.AssignSticky(next, topics, true)
		checkBalanced(t, members, second)
		for p, owner := range first {
			if owner != groups.NoOwner && second[p] != owner {
				t.Fatalf("partition %d moved in the second round", p)
			}
		}
	}
}

func checkBalanced(t *testing.T, members []groups.MemberSubscription, owners []groups.OwnerIndex) {
	t.Helper()
	counts := countByOwner(owners)
	least, most := len(owners), 0
	for i := range members {
		least = min(least, counts[groups.OwnerIndex(i)])
		most = max(most, counts[groups.OwnerIndex(i)])
	}
	if counts[groups.NoOwner] > 0 || most-least > 1 {
		t.Fatalf("%v is assigned %v: from %d to %d, %d to nobody", members, owners, least, most, counts[groups.NoOwner])
	}
}

func ownerOf(members []groups.MemberSubscription, p int32) groups.OwnerIndex {
	for i, m := range members {
		if slices.Contains(m.OwnedPartitions, p) {
			return groups.OwnerIndex(i)
		}
	}
	return groups.NoOwner
}

// Every partition has one owner, and partition counts differ by at most one, whichever members join
// or leave. Each member keeps its partitions up to its share, and nothing moves if nothing changed.
func TestUniformAssignorIsBalancedAndSticky(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for range 2000 {
		topics := []groups.PartitionCount{groups.PartitionCount(1 + r.IntN(9)), groups.PartitionCount(1 + r.IntN(9))}
		partitions := int(topics[0] + topics[1])
		members := randomSubscriptions(r, partitions)
		owners := groups.AssignUniform(members, topics)
		checkBalanced(t, members, owners)
		for i, m := range members {
			kept := 0
			for _, p := range m.OwnedPartitions {
				if owners[p] == groups.OwnerIndex(i) {
					kept++
				}
			}
			if least := min(len(m.OwnedPartitions), partitions/len(members)); kept < least {
				t.Fatalf("member %d of %v keeps %d of its partitions, %d are no more than its share",
					i, members, kept, least)
			}
		}
		next := slices.Clone(members)
		for i := range next {
			next[i].OwnedPartitions = nil
			for p, owner := range owners {
				if owner == groups.OwnerIndex(i) {
					next[i].OwnedPartitions = append(next[i].OwnedPartitions, int32(p))
				}
			}
		}
		if again := groups.AssignUniform(next, topics); !slices.Equal(again, owners) {
			t.Fatalf("%v is divided as %v, and then as %v", members, owners, again)
		}
	}
}

// The leader's metadata has only two of the first topic's four partitions. The assignment must skip
// the missing two, and keep the group-wide numbers 4 and 5 for the second topic's partitions.
func TestLeaderAssignsOnlyKnownPartitions(t *testing.T) {
	m := groups.NewMember(groups.MemberConfig{
		Client:            scenario.Java,
		Protocol:          scenario.Eager,
		Assignor:          scenario.RangeAssignor,
		PartitionCounts:   []groups.PartitionCount{4, 2},
		SessionTimeout:    45 * time.Second,
		HeartbeatInterval: 3 * time.Second,
		MaxPollInterval:   time.Minute,
		RebalanceTimeout:  time.Minute,
		RequestTimeout:    time.Second,
		RetryBackoff:      time.Second,
		RetryBackoffMax:   time.Second,
	})
	m.OnTopicMetadata(0, []groups.PartitionCount{2, 2}, nil)
	m.Start(0, nil)
	m.OnPoll(0, nil)
	join := m.OnCoordinatorFound(0, nil)[0].Request
	key := groups.MemberKey{Incarnation: 1}
	var assigned []int32
	for _, e := range m.OnResponse(0, groups.GroupResponse{
		Kind: groups.JoinGroup, Sequence: join.Sequence, Key: key, Leader: key, Generation: 1,
		MemberList: &groups.GroupMemberList{Members: []groups.MemberSubscription{{Key: key}}},
	}, nil) {
		if e.Kind == groups.SendToCoordinator {
			assigned = e.Request.GroupAssignment.PartitionsOf(key)
		}
	}
	if !slices.Equal(assigned, []int32{0, 1, 4, 5}) {
		t.Errorf("the member gets %v", assigned)
	}
}
