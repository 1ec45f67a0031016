package groups

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// Member is the client's side of the group protocols, of one consumer instance. In
// the classic one it is the Java client (clients/.../consumer/internals/
// AbstractCoordinator.java, ConsumerCoordinator.java, Heartbeat.java) or kgo
// (pkg/kgo/consumer_group.go); for the other see member_consumer.go. Duties of the
// caller, in order:
//
//  1. Call Start when the process starts, Crash when it dies, OnClose when the
//     application closes the client. A frozen process takes no input; give it all
//     that has piled up when it thaws.
//  2. Act on the effects of a call, in order, before the next call.
//  3. Call OnPoll when the application enters poll, and OnProcessing when poll
//     has returned records to it. A Java member joins, revokes and takes over
//     assignments only in between; one that waits in poll for records acts at
//     once. kgo's group loop runs on its own: for it these calls do nothing.
//  4. Call OnRevoked when a CommitBeforeRevoke is done: its commit answered or
//     given up, records in hand dealt with as the application would. With nothing
//     to commit call it at once. A Java member waits for its rebalance timeout
//     (kgo: too), then goes on.
//  5. Deliver each answer of the coordinator with OnResponse; an answer that is
//     out of date does nothing. Call OnDisconnect when the connection to the
//     coordinator breaks or a request exceeds RequestTimeout.
//     A kgo client that then gives the request up says so with OnRequestFailed.
//  6. Send offset commits with the identity that CommitRequest gives, and tell
//     of their answers with OnCommitResponse.
//  7. Call OnWake at the time that a WakeMember names. Wake-ups need never be
//     cancelled.
//
// Not modelled: a change of a member's topics, and jitter of retry back-offs,
// which would need a draw.
type Member struct {
	cfg        MemberConfig
	state      MemberState
	key        MemberKey
	generation Generation
	joined     sim.Time // when it last took over the assignment of a generation

	owned []int32 // what it may consume; never changed in place

	known    []TopicPartitions // what its metadata has of each topic; nil: all of cfg.Topics
	assigned []TopicPartitions // what it has assigned as the leader of its generation

	previous           []int32 // Java's sticky assignor: the last assignment
	previousGeneration Generation

	plan   *Plan       // received and not taken over yet
	target *Assignment // the same in the consumer protocol, and after that; nil: none since it joined
	synced bool        // plan or target is such
	next   []int32     // the assignment that follows the revocation under way (classic: kgo)
	place  *Assignment // what it has when it starts (Group.Settle); nil: nothing

	held    GroupResponse // Java: an answer that nobody reads before the next poll
	holding bool

	sequence uint32 // of the last request
	deaf     uint32 // answers up to this one are lost
	born     uint32 // the last request before this generation
	joinSeq  uint32 // of the JoinGroup under way, or 0
	syncSeq  uint32 // of the SyncGroup under way, or 0
	beatSeq  uint32 // of the last heartbeat under way, or 0
	resend   bool   // kgo: the JoinGroup or SyncGroup under way must be sent again
	sending  *Plan  // what the SyncGroup under way carries

	coordinator bool // known and connected
	looking     bool // FindCoordinator asked for
	polling     bool
	rejoin      bool // rejoinNeeded
	prepare     bool // needsJoinPrepare
	closing     bool
	tells       bool // consumer protocol: the next heartbeat says what it has
	broken      bool // kgo: the session failed while it revoked
	awaiting    revocation

	failures    int      // kgo: sessions in a row that broke
	retries     int      // in a row, of heartbeats (kgo: of any request)
	sentAt      sim.Time // kgo: when the request under way was first sent; consumer protocol: the last heartbeat
	retryAt     sim.Time // no JoinGroup or SyncGroup before it
	beatAt      sim.Time
	fastBeatAt  sim.Time // kgo, cooperative: one early heartbeat
	sessionEnds sim.Time // Java: without an answer the coordinator is taken for lost
	pollEnds    sim.Time // Java: max.poll.interval.ms
	prepareEnds sim.Time // of the revocation under way
	givesUpAt   sim.Time // kgo: end of retries of a request
	armed       sim.Time // the wake-up asked for
	leads       bool
	stale       bool // kgo: the group removed it, and it still has the partitions that it owned before
}

// revocation is what OnRevoked continues.
type revocation uint8

const (
	noRevocation revocation = iota
	revokeBeforeJoin
	revokeAfterSync   // kgo
	revokeToReconcile // consumer protocol
	revokeToClose
)

// MemberConfig is what a Member is built from. Durations are positive.
type MemberConfig struct {
	Member            MemberID
	Client            scenario.Client
	Protocol          scenario.Protocol
	Assignor          scenario.Assignor // Cooperative needs StickyAssignor
	Static            bool              // group.instance.id given
	StaysOnClose      bool              // internal.leave.group.on.close: false
	Topics            []TopicPartitions // of the group, with those that come later; the caller does not change it
	SessionTimeout    time.Duration     // session.timeout.ms
	HeartbeatInterval time.Duration     // heartbeat.interval.ms, below SessionTimeout
	MaxPollInterval   time.Duration     // max.poll.interval.ms; Forever for kgo
	RebalanceTimeout  time.Duration     // sent in JoinGroup
	RequestTimeout    time.Duration     // request.timeout.ms; kgo RequestTimeoutOverhead
	RetryBackoff      time.Duration     // retry.backoff.ms; kgo 250 ms
	RetryBackoffMax   time.Duration     // retry.backoff.max.ms; kgo 5 s
	// Assign, if not nil, replaces Assignor when the member leads a classic group.
	Assign func(*Roster) *Plan
}

// NewMember returns an instance whose process has not started. It panics on an
// impossible configuration: specs are validated on load.
func NewMember(cfg MemberConfig) *Member {
	switch {
	case cfg.Client != scenario.Java && cfg.Client != scenario.FranzGo:
		panic(fmt.Sprintf("kafka: no client %d", cfg.Client))
	case cfg.Protocol < scenario.Eager || cfg.Protocol > scenario.ConsumerProtocol:
		panic(fmt.Sprintf("kafka: no group protocol %d", cfg.Protocol))
	case cfg.Protocol == scenario.Cooperative && cfg.Assignor != scenario.StickyAssignor:
		panic("kafka: the cooperative protocol needs the sticky assignor")
	case cfg.HeartbeatInterval <= 0 || cfg.HeartbeatInterval >= cfg.SessionTimeout:
		panic(fmt.Sprintf("kafka: heartbeat interval %v with a session of %v", cfg.HeartbeatInterval, cfg.SessionTimeout))
	case cfg.RebalanceTimeout <= 0 || cfg.RetryBackoff <= 0 || cfg.RetryBackoffMax < cfg.RetryBackoff:
		panic("kafka: a group member needs positive timeouts and back-offs")
	}
	m := &Member{cfg: cfg}
	m.Crash()
	return m
}

// State is the member's state.
func (m *Member) State() MemberState { return m.state }

// Key is the member id that it goes by.
func (m *Member) Key() MemberKey { return m.key }

// Generation is the one that it is in, or NoGeneration.
func (m *Member) Generation() Generation { return m.generation }

// Joined is when a rebalance of the classic protocol last ended for the member; 0: never.
func (m *Member) Joined() sim.Time { return m.joined }

// Owned is the partitions that it may consume, ascending. The slice is not
// changed later.
func (m *Member) Owned() []int32 { return m.owned }

// HasStaleAssignment reports whether other members may own some of its partitions. When JoinGroup fails with
// UNKNOWN_MEMBER_ID, a cooperative kgo member keeps its partitions until it has revoked them after the next SyncGroup
// (consumer_group.go handleJoinResp; group_balancer.go AdjustCooperative).
func (m *Member) HasStaleAssignment() bool { return m.stale }

// AtRest reports whether it has its assignment, and will do nothing but send heartbeats
// until somebody else changes the group.
func (m *Member) AtRest() bool {
	return m.state == MemberStable && m.coordinator && !m.rejoin && !m.closing &&
		m.awaiting == noRevocation && m.joinSeq == 0 && m.syncSeq == 0 && !m.synced && !m.tells
}

// Leads reports whether it is the leader of its generation.
func (m *Member) Leads() bool { return m.leads }

// kgo reports whose habits it has.
func (c *MemberConfig) kgo() bool { return c.Client == scenario.FranzGo }

func (c *MemberConfig) cooperative() bool { return c.Protocol == scenario.Cooperative }

// running reports whether its process takes part in the group.
func (m *Member) running() bool {
	return m.state != MemberDown && m.state != MemberLeft && m.state != MemberFenced
}

// RequestTimeout is how long the client waits for the answer to a request. A
// JoinGroup may be held for the rebalance timeout: Java then adds 5 s
// (AbstractCoordinator.java JOIN_GROUP_TIMEOUT_LAPSE), kgo its overhead; kgo
// waits for a SyncGroup for the rebalance timeout (client.go connTimeouter).
func (m *Member) RequestTimeout(kind GroupRequestKind) time.Duration {
	switch {
	case kind == JoinGroup && m.cfg.kgo():
		return m.cfg.RebalanceTimeout + m.cfg.RequestTimeout
	case kind == JoinGroup:
		return max(m.cfg.RequestTimeout, m.cfg.RebalanceTimeout+5*time.Second)
	case kind == SyncGroup && m.cfg.kgo():
		return m.cfg.RebalanceTimeout
	default:
		return m.cfg.RequestTimeout
	}
}

// Crash forgets everything but the numbering of requests: the process died, or
// never ran.
func (m *Member) Crash() {
	*m = Member{
		cfg:                m.cfg,
		known:              m.known,
		place:              m.place,
		sequence:           m.sequence,
		deaf:               m.sequence,
		key:                MemberKey{Member: m.cfg.Member},
		generation:         NoGeneration,
		previousGeneration: NoGeneration,
		beatAt:             sim.Never,
		fastBeatAt:         sim.Never,
		sessionEnds:        sim.Never,
		pollEnds:           sim.Never,
		prepareEnds:        sim.Never,
		givesUpAt:          sim.Never,
		armed:              sim.Never,
	}
}

// Start begins a process that wants to join. It panics if one is running.
func (m *Member) Start(now sim.Time, out []MemberEffect) []MemberEffect {
	if m.running() {
		panic("kafka: a group member starts twice")
	}
	m.Crash()
	m.state = MemberUnjoined
	if m.cfg.assigned() {
		return m.enter(now, out)
	}
	m.rejoin = true
	return m.settle(now, out)
}
