package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// MemberID is the index of a consumer instance in its group, starting at 0. It stays the same
// across restarts; with static membership it serves as the group.instance.id.
type MemberID int32

// Incarnation numbers the member ids that a coordinator has issued across all instances of a group,
// starting at 1. An instance without a member id has NoIncarnation.
type Incarnation int32

// NoIncarnation represents Kafka's empty member id.
const NoIncarnation Incarnation = 0

// A MemberKey is Kafka's member.id. A dynamic instance that restarts is a new member, and its old
// member stays in the group until its session expires.
type MemberKey struct {
	Member      MemberID
	Incarnation Incarnation
}

// NoMember returns the key that represents the absence of a member.
func NoMember() MemberKey { return MemberKey{Member: -1} }

// String formats the key as in m2#7, which means instance 2 with the seventh id issued.
func (k MemberKey) String() string {
	switch {
	case k == NoMember():
		return "nobody"
	case k.Incarnation == NoIncarnation:
		return fmt.Sprintf("m%d", k.Member)
	default:
		return fmt.Sprintf("m%d#%d", k.Member, k.Incarnation)
	}
}

// compare defines the order of member ids. Kafka's ids are random within a client id, so any fixed
// order is a possible one.
func (k MemberKey) compare(other MemberKey) int {
	if k.Member != other.Member {
		return int(k.Member) - int(other.Member)
	}
	return int(k.Incarnation) - int(other.Incarnation)
}

// Generation numbers the completed join phases of a group, from 1.
type Generation int32

// NoGeneration means that a member is not in a generation. It is -1 in the Kafka protocol.
const NoGeneration Generation = -1

// A Subscription holds the metadata that a member sends to the group leader, and the timeouts it
// requests. It is immutable once sent.
type Subscription struct {
	Protocol         scenario.Protocol
	SessionTimeout   time.Duration // session.timeout.ms, positive
	RebalanceTimeout time.Duration // Java max.poll.interval.ms, kgo RebalanceTimeout; positive
	Owned            []int32       // owned partitions (eager sticky: previously owned); sorted and immutable
	Generation       Generation    // generation in which Owned was assigned
}

// matches reports whether the metadata of two JoinGroup requests is identical
// (ClassicGroupMember.matches). Timeouts are not compared.
func (s *Subscription) matches(other *Subscription) bool {
	if s.Protocol != other.Protocol || s.Generation != other.Generation || len(s.Owned) != len(other.Owned) {
		return false
	}
	for i, p := range s.Owned {
		if p != other.Owned[i] {
			return false
		}
	}
	return true
}

// GroupRequestKind is the type of a request from a member to its coordinator.
type GroupRequestKind uint8

// Request types of the group protocols. In the consumer protocol, GroupHeartbeat is a
// ConsumerGroupHeartbeat, and LeaveGroup is a ConsumerGroupHeartbeat with the leave epoch.
const (
	JoinGroup GroupRequestKind = iota + 1
	SyncGroup
	GroupHeartbeat
	LeaveGroup
	OffsetCommit
)

// String returns the name of the request in Kafka's protocol.
func (k GroupRequestKind) String() string {
	switch k {
	case JoinGroup:
		return "JoinGroup"
	case SyncGroup:
		return "SyncGroup"
	case GroupHeartbeat:
		return "Heartbeat"
	case LeaveGroup:
		return "LeaveGroup"
	case OffsetCommit:
		return "OffsetCommit"
	default:
		return "unknown request"
	}
}

// A GroupRequest is a request from a member to its coordinator. The values it points to are
// immutable, so a shallow copy can serve as a message.
type GroupRequest struct {
	Kind               GroupRequestKind
	Static             bool // group.instance.id is set
	IsConsumerProtocol bool // the request belongs to the KIP-848 consumer protocol
	Key                MemberKey
	Generation         Generation    // unused in JoinGroup; in the consumer protocol the member epoch, 0 to join
	Sequence           uint32        // per-instance request counter, echoed in the response
	Subscription       *Subscription // set in JoinGroup; in the consumer protocol, nil if the owned partitions are unchanged
	Plan               *Plan         // set in the leader's SyncGroup; nil from other members
}

// GroupError is the error of a group response.
type GroupError uint8

// Error codes of the group protocols, named as in Kafka. NoGroupError means success.
const (
	NoGroupError GroupError = iota
	UnknownMemberID
	IllegalGeneration
	RebalanceInProgress
	FencedInstanceID
	MemberIDRequired // JoinGroup had no member id; retry with the id in the response (KIP-394)
	InconsistentGroupProtocol
	NotCoordinator
	CoordinatorNotAvailable
	CoordinatorLoading // COORDINATOR_LOAD_IN_PROGRESS
	FencedMemberEpoch  // this and the following errors belong to the consumer protocol
	StaleMemberEpoch
	UnreleasedInstanceID
)

// String returns the error's name in Kafka's protocol.
func (e GroupError) String() string {
	switch e {
	case NoGroupError:
		return "NONE"
	case UnknownMemberID:
		return "UNKNOWN_MEMBER_ID"
	case IllegalGeneration:
		return "ILLEGAL_GENERATION"
	case RebalanceInProgress:
		return "REBALANCE_IN_PROGRESS"
	case FencedInstanceID:
		return "FENCED_INSTANCE_ID"
	case MemberIDRequired:
		return "MEMBER_ID_REQUIRED"
	case InconsistentGroupProtocol:
		return "INCONSISTENT_GROUP_PROTOCOL"
	case NotCoordinator:
		return "NOT_COORDINATOR"
	case CoordinatorNotAvailable:
		return "COORDINATOR_NOT_AVAILABLE"
	case CoordinatorLoading:
		return "COORDINATOR_LOAD_IN_PROGRESS"
	case FencedMemberEpoch:
		return "FENCED_MEMBER_EPOCH"
	case StaleMemberEpoch:
		return "STALE_MEMBER_EPOCH"
	case UnreleasedInstanceID:
		return "UNRELEASED_INSTANCE_ID"
	default:
		return "unknown error"
	}
}

// A GroupResponse is the response to the GroupRequest with the same instance and Sequence. The
// values it points to are immutable.
type GroupResponse struct {
	Kind           GroupRequestKind
	Error          GroupError
	SkipAssignment bool       // JoinGroup: a returning static leader must keep the current assignment (KIP-814)
	Key            MemberKey  // the recipient; with MemberIDRequired, the id to retry with
	Generation     Generation // set for JoinGroup; in the consumer protocol the member epoch
	Leader         MemberKey  // set for JoinGroup
	Sequence       uint32
	Roster         *Roster     // set in the leader's JoinGroup response; nil for other members
	Plan           *Plan       // set for SyncGroup; nil is an empty assignment
	Assignment     *Assignment // consumer protocol only; nil if unchanged
}

// An Assignment holds the partitions that a coordinator assigns to a member, in ascending order.
type Assignment struct{ Partitions []int32 }

// A Roster lists the members of a generation for the group leader: static members first, then
// dynamic members, each sorted by key.
type Roster struct {
	Members []MemberSubscription
}

// A Plan is the partition assignment of one generation. By construction, each partition has at most
// one owner.
type Plan struct {
	Members []MemberKey
	Owners  []Owner // by partition: an index in Members, or NoOwner

	partitionsByMember [][]int32 // each member's partitions, ascending; nil until withMemberIndex builds it
}

// withMemberIndex returns a copy of the plan with the partitions indexed by member, since every
// member will look up its own.
func (p Plan) withMemberIndex() *Plan {
	counts := make([]int, len(p.Members))
	for _, owner := range p.Owners {
		if owner != NoOwner {
			counts[owner]++
		}
	}
	p.partitionsByMember = make([][]int32, len(p.Members))
	all := make([]int32, len(p.Owners))
	for i, n := range counts {
		p.partitionsByMember[i], all = all[:0:n], all[n:]
	}
	for partition, owner := range p.Owners {
		if owner != NoOwner {
			p.partitionsByMember[owner] = append(p.partitionsByMember[owner], int32(partition))
		}
	}
	return &p
}

// Owned returns the partitions assigned to key, in ascending order. The caller must not modify the
// slice. A nil plan assigns nothing.
func (p *Plan) Owned(key MemberKey) []int32 {
	if p == nil {
		return nil
	}
	if p.partitionsByMember != nil {
		i, found := slices.BinarySearchFunc(p.Members, key, MemberKey.compare) // Members is usually sorted
		if !found {
			i = slices.Index(p.Members, key)
		}
		if i < 0 {
			return nil
		}
		return p.partitionsByMember[i]
	}
	var owned []int32
	for i, owner := range p.Owners {
		if owner != NoOwner && p.Members[owner] == key {
			owned = append(owned, int32(i))
		}
	}
	return owned
}

// withMemberRenamed returns a copy of the plan with one member's key replaced, so that a static
// member's new incarnation takes over its assignment.
func (p *Plan) withMemberRenamed(from, to MemberKey) *Plan {
	if p == nil {
		return nil
	}
	members := make([]MemberKey, len(p.Members))
	for i, key := range p.Members {
		if key == from {
			key = to
		}
		members[i] = key
	}
	return &Plan{Members: members, Owners: p.Owners, partitionsByMember: p.partitionsByMember}
}
