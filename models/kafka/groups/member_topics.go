package groups

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// OnTopicMetadata sets the number of partitions of each topic in the client's metadata; these are
// always the lowest-numbered partitions. The caller must not modify known afterwards.
func (m *Member) OnTopicMetadata(now sim.Time, known []TopicPartitions, out []MemberEffect) []MemberEffect {
	m.knownPartitions = known
	if !m.isRunning() {
		return out
	}
	return m.advance(now, out)
}

// hasUnassignedPartitions reports whether a topic has gained partitions since this member, as
// leader, computed the assignment. Only the leader rejoins for that reason
// (ConsumerCoordinator.rejoinNeededOrPending, assignmentSnapshot; kgo consumer_group.go
// findNewAssignments).
func (m *Member) hasUnassignedPartitions() bool {
	return m.isLeader && m.state == MemberStable && !slices.Equal(m.assignmentSnapshot, m.knownPartitions)
}

// An assignmentSpec holds the settings that determine how a group's partitions are assigned.
type assignmentSpec struct {
	assignor scenario.Assignor
	protocol scenario.Protocol
	topics   []TopicPartitions // partition counts, including partitions that are added later
}

// assignKnown assigns the partitions counted in known, or all partitions if known is nil. It
// renumbers them contiguously for the assignor and maps the result back.
func (d assignmentSpec) assignKnown(known []TopicPartitions, roster *Roster) *Plan {
	if known == nil {
		return Assign(d.assignor, d.protocol, roster, d.topics)
	}
	var knownIDs []int32 // group-wide numbers of the known partitions, ascending
	first := int32(0)
	for i, total := range d.topics {
		for p := range int32(known[i]) {
			knownIDs = append(knownIDs, first+p)
		}
		first += int32(total)
	}
	renumbered := &Roster{Members: slices.Clone(roster.Members)}
	for i := range renumbered.Members {
		var owned []int32
		for _, p := range roster.Members[i].Owned {
			if at, found := slices.BinarySearch(knownIDs, p); found {
				owned = append(owned, int32(at))
			}
		}
		renumbered.Members[i].Owned = owned
	}
	plan := Assign(d.assignor, d.protocol, renumbered, known)
	owners := newUnassignedOwners(d.topics)
	for at, p := range knownIDs {
		owners[p] = plan.Owners[at]
	}
	return Plan{Members: plan.Members, Owners: owners}.withMemberIndex()
}
