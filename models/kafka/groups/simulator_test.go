package groups_test

import (
	"container/heap"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A groupSim connects one Group and its Members with delayed messages. It is a small event loop
// that runs closures in order of time, and then in the order in which they were scheduled.
type groupSim struct {
	t          *testing.T
	now        sim.Time
	eventCount int
	events     eventHeap
	group      *groups.Group
	members    []*groups.Member
	apps       []consumerApplication

	memberConfigs       []groups.MemberConfig
	protocolMigrationAt sim.Time // members that start after this time use the consumer protocol

	messageDelay      func() time.Duration // one-way message delay
	recordCommitDelay time.Duration        // time to commit a group record
	recordWriteError  groups.GroupError    // result of subsequent group record writes
	coordinatorUp     bool                 // a coordinator is serving the group
	// counts coordinator failures, so that work begun on a failed coordinator is dropped
	coordinatorEpoch int

	lastDeliveryTimes     [][2]sim.Time // last delivery time from and to each member, to keep connections in order
	consumersByPartition  [][]int       // for each partition, the indexes of the members that consume it
	doubleOwnershipErrors []string      // one message for each time that two members consumed the same partition
	lastLoggedState       groups.GroupState
	logLines              []string

	answeredRequests           map[uint64]bool     // requests that got a response, keyed by instance and sequence
	lastHeartbeatErrorByMember []groups.GroupError // error of each member's last heartbeat
}

// A consumerApplication is the state of the program that uses a consumer.
type consumerApplication struct {
	incarnation int // process counter, incremented on each start and crash so that events of an old process are ignored
	busyUntil   sim.Time
	isolated    bool // true while the network between the member and its coordinator is cut
}

type simEvent struct {
	at       sim.Time
	sequence int
	action   func()
}

type eventHeap []simEvent

func (e eventHeap) Len() int { return len(e) }
func (e eventHeap) Less(i, j int) bool {
	return e[i].at < e[j].at || (e[i].at == e[j].at && e[i].sequence < e[j].sequence)
}
func (e eventHeap) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e *eventHeap) Push(x any)   { *e = append(*e, x.(simEvent)) }
func (e *eventHeap) Pop() any {
	last := (*e)[len(*e)-1]
	*e = (*e)[:len(*e)-1]
	return last
}

func newGroupSim(
	t *testing.T,
	group groups.GroupConfig,
	members []groups.MemberConfig,
	delay func() time.Duration,
) *groupSim {
	t.Helper()
	partitions := 0
	for _, topic := range members[0].PartitionCounts {
		partitions += int(topic)
	}
	group.Protocol = members[0].Protocol
	group.Assignor = members[0].Assignor
	group.PartitionCounts = members[0].PartitionCounts
	s := &groupSim{
		t:                          t,
		memberConfigs:              members,
		protocolMigrationAt:        sim.Never,
		group:                      groups.NewGroup(group),
		messageDelay:               delay,
		recordCommitDelay:          2 * time.Millisecond,
		apps:                       make([]consumerApplication, len(members)),
		lastDeliveryTimes:          make([][2]sim.Time, len(members)),
		consumersByPartition:       make([][]int, partitions),
		coordinatorUp:              true,
		answeredRequests:           map[uint64]bool{},
		lastHeartbeatErrorByMember: make([]groups.GroupError, len(members)),
	}
	for _, cfg := range members {
		s.members = append(s.members, groups.NewMember(cfg))
	}
	effects := s.group.Load(0, nil)
	s.lastLoggedState = s.group.State()
	s.applyGroupEffects(effects)
	return s
}

func (s *groupSim) scheduleAfter(d time.Duration, do func()) {
	s.eventCount++
	heap.Push(&s.events, simEvent{at: s.now.Add(d), sequence: s.eventCount, action: do})
}

func (s *groupSim) scheduleAt(at sim.Time, do func()) { s.scheduleAfter(at.Sub(s.now), do) }

// runUntil processes all events up to the given time.
func (s *groupSim) runUntil(until sim.Time) {
	for len(s.events) > 0 && s.events[0].at <= until {
		event := heap.Pop(&s.events).(simEvent)
		s.now = event.at
		event.action()
	}
	s.now = until
}

func (s *groupSim) logf(format string, args ...any) {
	at := fmt.Sprintf("%.3f", s.now.Seconds())
	s.logLines = append(s.logLines, fmt.Sprintf("%9s  %s", at, fmt.Sprintf(format, args...)))
}

// drainLog returns the lines logged since the last call.
func (s *groupSim) drainLog() string {
	text := strings.Join(s.logLines, "\n")
	s.logLines = nil
	if text == "" {
		return "nothing\n"
	}
	return text + "\n"
}

// deliverMessage schedules a message on the connection of member i, preserving message order.
func (s *groupSim) deliverMessage(i, direction int, do func()) {
	at := max(s.now.Add(s.messageDelay()), s.lastDeliveryTimes[i][direction])
	s.lastDeliveryTimes[i][direction] = at
	s.scheduleAt(at, do)
}

// startMember starts the process of member i, with its application waiting in poll.
func (s *groupSim) startMember(i int) {
	s.apps[i].incarnation++
	s.applyMemberEffects(i, s.members[i].Start(s.now, nil))
	s.applyMemberEffects(i, s.members[i].OnPoll(s.now, nil))
}

// migrateToConsumerProtocol switches member i to the consumer protocol for its next start.
func (s *groupSim) migrateToConsumerProtocol(i int) {
	cfg := s.memberConfigs[i]
	cfg.Protocol = scenario.ConsumerProtocol
	cfg.Assignor = scenario.StickyAssignor
	cfg.HeartbeatInterval = 5 * time.Second
	s.members[i].MigrateToConsumerProtocol(cfg)
}

// processRecords keeps the application of member i busy outside poll for d.
func (s *groupSim) processRecords(i int, d time.Duration) {
	incarnation := s.apps[i].incarnation
	s.apps[i].busyUntil = s.now.Add(d)
	s.applyMemberEffects(i, s.members[i].OnProcessingStarted(s.now, nil))
	s.scheduleAfter(d, func() {
		if s.apps[i].incarnation == incarnation && s.apps[i].busyUntil == s.now {
			s.applyMemberEffects(i, s.members[i].OnPoll(s.now, nil))
		}
	})
}

// crashMember kills the process of member i and releases its partitions.
func (s *groupSim) crashMember(i int) {
	s.apps[i].incarnation++
	s.members[i].Crash()
	for p := range s.consumersByPartition {
		s.removePartitionConsumer(p, i)
	}
}

func (s *groupSim) closeMember(i int) { s.applyMemberEffects(i, s.members[i].OnClose(s.now, nil)) }

// isolateMember cuts member i off from its coordinator for d. The client notices only through request
// timeouts.
func (s *groupSim) isolateMember(i int, d time.Duration) {
	s.apps[i].isolated = true
	s.scheduleAfter(d, func() { s.apps[i].isolated = false })
}

// failCoordinator kills the coordinator. A new one finishes loading the group after d.
func (s *groupSim) failCoordinator(d time.Duration) {
	if !s.coordinatorUp {
		return
	}
	s.coordinatorEpoch++
	s.coordinatorUp = false
	s.group.Crash()
	s.logGroupStateChange()
	for i := range s.members {
		s.applyMemberEffects(i, s.members[i].OnDisconnect(s.now, nil))
	}
	s.scheduleAfter(d, func() {
		s.coordinatorUp = true
		s.applyGroupEffects(s.group.Load(s.now, nil))
	})
}

func (s *groupSim) applyMemberEffects(i int, effects []groups.MemberEffect) {
	incarnation := s.apps[i].incarnation
	m := s.members[i]
	for _, e := range effects {
		switch e.Kind {
		case groups.SendToCoordinator:
			s.sendRequest(i, e.Request)
		case groups.FindCoordinator:
			s.findCoordinator(i, incarnation)
		case groups.CommitBeforeRevoke:
			s.logf("m%d commits %v", i, e.Partitions)
			s.commitOffsets(i, incarnation)
		case groups.RevokePartitions, groups.LosePartitions:
			s.logf("m%d %ss %v", i, e.Kind, e.Partitions)
			for _, p := range e.Partitions {
				s.removePartitionConsumer(int(p), i)
			}
		case groups.AssignPartitions:
			s.logf("m%d is assigned %v", i, e.Partitions)
			for _, p := range e.Partitions {
				s.addPartitionConsumer(int(p), i)
			}
		case groups.ScheduleMemberWakeUp:
			s.scheduleAt(e.WakeAt, func() {
				if s.apps[i].incarnation == incarnation {
					s.applyMemberEffects(i, m.OnWake(s.now, nil))
				}
			})
		case groups.MemberFailed:
			s.logf("m%d fails: %v", i, e.Error)
		}
	}
}

// sendRequest delivers a request to the coordinator. If no response arrives in time, the connection is
// closed.
func (s *groupSim) sendRequest(i int, r groups.GroupRequest) {
	if r.Kind != groups.GroupHeartbeat {
		s.logf("%v sends %v", r.Key, r.Kind)
	}
	incarnation := s.apps[i].incarnation
	epoch := s.coordinatorEpoch
	name := requestKey(i, r.Sequence)
	s.scheduleAfter(s.members[i].RequestTimeout(r.Kind), func() {
		if !s.answeredRequests[name] {
			s.disconnect(i, incarnation)
		}
		delete(s.answeredRequests, name)
	})
	s.deliverMessage(i, 0, func() {
		if s.apps[i].isolated || epoch != s.coordinatorEpoch {
			return
		}
		if !s.coordinatorUp {
			s.disconnect(i, incarnation)
			return
		}
		s.applyGroupEffects(s.group.OnRequest(s.now, r, nil))
	})
}

func (s *groupSim) disconnect(i, incarnation int) {
	if s.apps[i].incarnation == incarnation {
		s.applyMemberEffects(i, s.members[i].OnDisconnect(s.now, nil))
	}
}

func (s *groupSim) findCoordinator(i, incarnation int) {
	s.scheduleAfter(s.messageDelay(), func() {
		switch {
		case s.apps[i].incarnation != incarnation:
		case !s.coordinatorUp || s.apps[i].isolated:
			s.scheduleAfter(100*time.Millisecond, func() { s.findCoordinator(i, incarnation) })
		default:
			s.applyMemberEffects(i, s.members[i].OnCoordinatorFound(s.now, nil))
		}
	})
}

// commitOffsets sends an offset commit and reports the revocation as done when the response arrives.
func (s *groupSim) commitOffsets(i, incarnation int) {
	m := s.members[i]
	done := func() {
		if s.apps[i].incarnation == incarnation {
			s.applyMemberEffects(i, m.OnRevoked(s.now, nil))
		}
	}
	request, commitErr := m.CommitRequest()
	if commitErr != groups.NoGroupError || !s.coordinatorUp || s.apps[i].isolated {
		s.scheduleAfter(s.messageDelay(), done)
		return
	}
	epoch := s.coordinatorEpoch
	s.deliverMessage(i, 0, func() {
		if epoch != s.coordinatorEpoch {
			done()
			return
		}
		err, effects := s.group.OnOffsetCommit(s.now, request, nil)
		s.applyGroupEffects(effects)
		s.deliverMessage(i, 1, func() {
			if s.apps[i].incarnation == incarnation {
				s.applyMemberEffects(i, m.OnCommitResponse(s.now, request, err, nil))
				done()
			}
		})
	})
}

func (s *groupSim) applyGroupEffects(effects []groups.GroupEffect) {
	s.logGroupStateChange()
	epoch := s.coordinatorEpoch
	for _, e := range effects {
		switch e.Kind {
		case groups.SendGroupResponse:
			if e.RecordVersion == 0 {
				s.sendResponse(e.Response)
				break
			}
			r := e.Response
			if s.recordWriteError != groups.NoGroupError {
				r.Error = s.recordWriteError
				s.sendResponse(r)
				break
			}
			s.scheduleAfter(s.recordCommitDelay, func() {
				if epoch == s.coordinatorEpoch {
					s.sendResponse(e.Response)
				}
			})
		case groups.StoreGroupRecord:
			err := s.recordWriteError
			s.scheduleAfter(s.recordCommitDelay, func() {
				if epoch == s.coordinatorEpoch {
					s.applyGroupEffects(s.group.OnStored(s.now, e.RecordVersion, err, nil))
				}
			})
		case groups.ScheduleGroupTimer:
			s.scheduleAt(e.Timer.At, func() {
				if s.coordinatorUp {
					s.applyGroupEffects(s.group.OnTimer(s.now, e.Timer, nil))
				}
			})
		}
	}
}

// sendResponse delivers a response to its member.
func (s *groupSim) sendResponse(r groups.GroupResponse) {
	i := int(r.Key.Member)
	s.logError(i, r)
	s.deliverMessage(i, 1, func() {
		if !s.apps[i].isolated {
			s.answeredRequests[requestKey(i, r.Sequence)] = true
			s.applyMemberEffects(i, s.members[i].OnResponse(s.now, r, nil))
		}
	})
}

func requestKey(i int, sequence uint32) uint64 { return uint64(i)<<32 | uint64(sequence) }

// logError logs the error in a response, skipping repeated heartbeat errors.
func (s *groupSim) logError(i int, r groups.GroupResponse) {
	repeated := r.Kind == groups.GroupHeartbeat && r.Error == s.lastHeartbeatErrorByMember[i]
	if r.Kind == groups.GroupHeartbeat {
		s.lastHeartbeatErrorByMember[i] = r.Error
	}
	if r.Error != groups.NoGroupError && !repeated {
		s.logf("%v hears %v from %v", r.Key, r.Error, r.Kind)
	}
}

func (s *groupSim) logGroupStateChange() {
	if state := s.group.State(); state != s.lastLoggedState {
		s.lastLoggedState = state
		s.logf("group: %v, generation %d", state, s.group.Generation())
	}
}

func (s *groupSim) addPartitionConsumer(p, i int) {
	s.consumersByPartition[p] = append(s.consumersByPartition[p], i)
	if len(s.consumersByPartition[p]) > 1 {
		s.doubleOwnershipErrors = append(s.doubleOwnershipErrors,
			fmt.Sprintf("%v: partition %d is consumed by %v", s.now, p, s.consumersByPartition[p]))
	}
}

func (s *groupSim) removePartitionConsumer(p, i int) {
	kept := s.consumersByPartition[p][:0]
	for _, holder := range s.consumersByPartition[p] {
		if holder != i {
			kept = append(kept, holder)
		}
	}
	s.consumersByPartition[p] = kept
}
