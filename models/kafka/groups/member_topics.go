package groups

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// OnTopics says how many partitions of each topic the client's metadata has, which are
// the first ones. The caller does not change known later.
func (m *Member) OnTopics(now sim.Time, known []TopicPartitions, out []MemberEffect) []MemberEffect {
	m.known = known
	if !m.running() {
		return out
	}
	return m.settle(now, out)
}

// outgrown reports whether a topic has got partitions since the member assigned the
// others. Only the leader joins again for that (ConsumerCoordinator.rejoinNeededOrPending,
// assignmentSnapshot; kgo consumer_group.go findNewAssignments).
func (m *Member) outgrown() bool {
	return m.leads && m.state == MemberStable && !slices.Equal(m.assigned, m.known)
}

// A division is how a group's partitions are divided among its members.
type division struct {
	assignor scenario.Assignor
	protocol scenario.Protocol
	topics   []TopicPartitions // with those that come later
}

// plan divides the partitions of which somebody knows, nil being all. The assignors number those alone.
func (d division) plan(known []TopicPartitions, roster *Roster) *Plan {
	if known == nil {
		return Assign(d.assignor, d.protocol, roster, d.topics)
	}
	var there []int32 // the group's numbers of them, ascending
	first := int32(0)
	for i, total := range d.topics {
		for p := range int32(known[i]) {
			there = append(there, first+p)
		}
		first += int32(total)
	}
	narrow := &Roster{Members: slices.Clone(roster.Members)}
	for i := range narrow.Members {
		var owned []int32
		for _, p := range roster.Members[i].Owned {
			if at, found := slices.BinarySearch(there, p); found {
				owned = append(owned, int32(at))
			}
		}
		narrow.Members[i].Owned = owned
	}
	plan := Assign(d.assignor, d.protocol, narrow, known)
	owners := unassigned(d.topics)
	for at, p := range there {
		owners[p] = plan.Owners[at]
	}
	return Plan{Members: plan.Members, Owners: owners}.sorted()
}
