package groups

import "github.com/kafkasim/kafkasim/sim"

// MemberEffectKind identifies an action that the caller must perform for a group member.
type MemberEffectKind uint8

// Kinds of MemberEffect. Each comment names the fields that the kind uses.
const (
	// SendToCoordinator sends Request to the coordinator. Member.RequestTimeout returns how long
	// the client waits for the response.
	SendToCoordinator MemberEffectKind = iota + 1
	// FindCoordinator looks up the coordinator and connects to it, retrying as needed. The caller
	// then calls OnCoordinatorFound once.
	FindCoordinator
	// CommitBeforeRevoke commits the offsets of the effect's Partitions and, if StopDelivery is
	// set, stops delivering their records. The caller then calls OnRevoked. Heartbeats continue
	// meanwhile.
	CommitBeforeRevoke
	// RevokePartitions stops fetching from Partitions, which the member no longer owns.
	RevokePartitions
	// LosePartitions is like RevokePartitions, but another member may already own the partitions
	// and a commit would be rejected.
	LosePartitions
	// AssignPartitions fetches the committed offsets of the newly assigned Partitions and starts
	// consuming them.
	AssignPartitions
	// ScheduleMemberWakeUp schedules a call to Member.OnWake at the effect's WakeAt time.
	ScheduleMemberWakeUp
	// MemberFailed reports Error to the application. The client has left the group permanently.
	MemberFailed
)

// String returns a short description of the effect kind.
func (k MemberEffectKind) String() string {
	switch k {
	case SendToCoordinator:
		return "send"
	case FindCoordinator:
		return "find the coordinator"
	case CommitBeforeRevoke:
		return "commit"
	case RevokePartitions:
		return "revoke"
	case LosePartitions:
		return "lose"
	case AssignPartitions:
		return "assign"
	case ScheduleMemberWakeUp:
		return "wake"
	case MemberFailed:
		return "fail"
	default:
		return "unknown effect"
	}
}

// A MemberEffect is an action that the caller must perform for a group member. Kind determines
// which other fields are set. Partitions is sorted, non-empty and never modified afterwards.
type MemberEffect struct {
	Kind         MemberEffectKind
	StopDelivery bool
	Error        GroupError
	WakeAt       sim.Time
	Partitions   []int32
	Request      GroupRequest
}

// MemberState is a state of a group member.
type MemberState uint8

// Member states. They follow MemberState in clients/.../AbstractCoordinator.java, with additional
// states that the Java client does not name.
const (
	MemberDown     MemberState = iota // the process is not running
	MemberUnjoined                    // the member is running but is not part of any generation
	MemberJoining                     // JoinGroup sent (PREPARING_REBALANCE)
	MemberSyncing                     // SyncGroup sent (COMPLETING_REBALANCE)
	MemberStable                      // the member has its assignment
	// MemberRejoining means that the member is committing offsets and revoking partitions before its next
	// JoinGroup (still STABLE in Java).
	MemberRejoining
	MemberLeft   // the client was closed
	MemberFenced // the member is permanently excluded from the group
)

// String returns a one-word name for the state.
func (s MemberState) String() string {
	switch s {
	case MemberDown:
		return "down"
	case MemberUnjoined:
		return "unjoined"
	case MemberJoining:
		return "joining"
	case MemberSyncing:
		return "syncing"
	case MemberStable:
		return "stable"
	case MemberRejoining:
		return "rejoining"
	case MemberLeft:
		return "left"
	case MemberFenced:
		return "fenced"
	default:
		return "no state"
	}
}
