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
	apps       []application

	configs   []groups.MemberConfig
	migrateAt sim.Time // time after which churn restarts members with the consumer protocol

	delay            func() time.Duration // one-way message delay
	storeDelay       time.Duration        // time to commit a group record
	storeError       groups.GroupError    // result of subsequent group record writes
	coordinatorUp    bool                 // a coordinator is serving the group
	coordinatorEpoch int                  // incremented on each coordinator failure

	lastDelivery [][2]sim.Time // last delivery time from and to each member, to keep connections in order
	holders      [][]int       // by partition: the members that consume it
	overlaps     []string      // partitions that two members consumed at the same time
	state        groups.GroupState
	log          []string

	answered           map[uint64]bool     // requests that got a response, keyed by instance and sequence
	lastHeartbeatError []groups.GroupError // error of each member's last heartbeat
}

// An application is the state of the program that uses a consumer.
type application struct {
	incarnation int // incremented on each start and crash of the process
	busyUntil   sim.Time
	isolated    bool // cut off from the coordinator
}

type simEvent struct {
	at     sim.Time
	order  int
	action func()
}

type eventHeap []simEvent

func (e eventHeap) Len() int { return len(e) }
func (e eventHeap) Less(i, j int) bool {
	return e[i].at < e[j].at || e[i].at == e[j].at && e[i].order < e[j].order
}
func (e eventHeap) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e *eventHeap) Push(x any)   { *e = append(*e, x.(simEvent)) }
func (e *eventHeap) Pop() any {
	last := (*e)[len(*e)-1]
	*e = (*e)[:len(*e)-1]
	return last
}

func newGroupSim(t *testing.T, group groups.GroupConfig, members []groups.MemberConfig, delay func() time.Duration) *groupSim {
	t.Helper()
	partitions := 0
	for _, topic := range members[0].Topics {
		partitions += int(topic)
	}
	group.Protocol, group.Assignor, group.Topics = members[0].Protocol, members[0].Assignor, members[0].Topics
	b := &groupSim{
		t: t, configs: members, migrateAt: sim.Never, group: groups.NewGroup(group), delay: delay, storeDelay: 2 * time.Millisecond,
		apps: make([]application, len(members)), lastDelivery: make([][2]sim.Time, len(members)),
		holders: make([][]int, partitions), coordinatorUp: true,
		answered: map[uint64]bool{}, lastHeartbeatError: make([]groups.GroupError, len(members)),
	}
	for _, cfg := range members {
		b.members = append(b.members, groups.NewMember(cfg))
	}
	effects := b.group.Load(0, nil)
	b.state = b.group.State()
	b.applyGroupEffects(effects)
	return b
}

func (b *groupSim) scheduleAfter(d time.Duration, do func()) {
	b.eventCount++
	heap.Push(&b.events, simEvent{at: b.now.Add(d), order: b.eventCount, action: do})
}

func (b *groupSim) scheduleAt(at sim.Time, do func()) { b.scheduleAfter(at.Sub(b.now), do) }

// runUntil processes all events up to the given time.
func (b *groupSim) runUntil(until sim.Time) {
	for len(b.events) > 0 && b.events[0].at <= until {
		event := heap.Pop(&b.events).(simEvent)
		b.now = event.at
		event.action()
	}
	b.now = until
}

func (b *groupSim) logf(format string, args ...any) {
	at := fmt.Sprintf("%.3f", b.now.Seconds())
	b.log = append(b.log, fmt.Sprintf("%9s  %s", at, fmt.Sprintf(format, args...)))
}

// drainLog returns the lines logged since the last call.
func (b *groupSim) drainLog() string {
	text := strings.Join(b.log, "\n")
	b.log = nil
	if text == "" {
		return "nothing\n"
	}
	return text + "\n"
}

// deliver schedules a message on the connection of member i, preserving message order.
func (b *groupSim) deliver(i, direction int, do func()) {
	at := max(b.now.Add(b.delay()), b.lastDelivery[i][direction])
	b.lastDelivery[i][direction] = at
	b.scheduleAt(at, do)
}

// start starts the process of member i, with its application waiting in poll.
func (b *groupSim) start(i int) {
	b.apps[i].incarnation++
	b.applyMemberEffects(i, b.members[i].Start(b.now, nil))
	b.applyMemberEffects(i, b.members[i].OnPoll(b.now, nil))
}

// migrate switches member i to the consumer protocol for its next start.
func (b *groupSim) migrate(i int) {
	cfg := b.configs[i]
	cfg.Protocol, cfg.Assignor, cfg.HeartbeatInterval = scenario.ConsumerProtocol, scenario.StickyAssignor, 5*time.Second
	b.members[i].Migrate(cfg)
}

// processRecords keeps the application of member i busy outside poll for d.
func (b *groupSim) processRecords(i int, d time.Duration) {
	incarnation := b.apps[i].incarnation
	b.apps[i].busyUntil = b.now.Add(d)
	b.applyMemberEffects(i, b.members[i].OnProcessing(b.now, nil))
	b.scheduleAfter(d, func() {
		if b.apps[i].incarnation == incarnation && b.apps[i].busyUntil == b.now {
			b.applyMemberEffects(i, b.members[i].OnPoll(b.now, nil))
		}
	})
}

// crash kills the process of member i and releases its partitions.
func (b *groupSim) crash(i int) {
	b.apps[i].incarnation++
	b.members[i].Crash()
	for p := range b.holders {
		b.removeHolder(p, i)
	}
}

func (b *groupSim) close(i int) { b.applyMemberEffects(i, b.members[i].OnClose(b.now, nil)) }

// isolate cuts member i off from its coordinator for d. The client notices only through request
// timeouts.
func (b *groupSim) isolate(i int, d time.Duration) {
	b.apps[i].isolated = true
	b.scheduleAfter(d, func() { b.apps[i].isolated = false })
}

// failCoordinator kills the coordinator. A new one finishes loading the group after d.
func (b *groupSim) failCoordinator(d time.Duration) {
	if !b.coordinatorUp {
		return
	}
	b.coordinatorEpoch++
	b.coordinatorUp = false
	b.group.Crash()
	b.logStateChange()
	for i := range b.members {
		b.applyMemberEffects(i, b.members[i].OnDisconnect(b.now, nil))
	}
	b.scheduleAfter(d, func() {
		b.coordinatorUp = true
		b.applyGroupEffects(b.group.Load(b.now, nil))
	})
}

func (b *groupSim) applyMemberEffects(i int, effects []groups.MemberEffect) {
	incarnation, m := b.apps[i].incarnation, b.members[i]
	for _, e := range effects {
		switch e.Kind {
		case groups.SendToCoordinator:
			b.send(i, e.Request)
		case groups.FindCoordinator:
			b.findCoordinator(i, incarnation)
		case groups.CommitBeforeRevoke:
			b.logf("m%d commits %v", i, e.Partitions)
			b.commit(i, incarnation)
		case groups.RevokePartitions, groups.LosePartitions:
			b.logf("m%d %ss %v", i, e.Kind, e.Partitions)
			for _, p := range e.Partitions {
				b.removeHolder(int(p), i)
			}
		case groups.AssignPartitions:
			b.logf("m%d is assigned %v", i, e.Partitions)
			for _, p := range e.Partitions {
				b.addHolder(int(p), i)
			}
		case groups.WakeMember:
			b.scheduleAt(e.At, func() {
				if b.apps[i].incarnation == incarnation {
					b.applyMemberEffects(i, m.OnWake(b.now, nil))
				}
			})
		case groups.MemberFailed:
			b.logf("m%d fails: %v", i, e.Error)
		}
	}
}

// send delivers a request to the coordinator. If no response arrives in time, the connection is
// closed.
func (b *groupSim) send(i int, r groups.GroupRequest) {
	if r.Kind != groups.GroupHeartbeat {
		b.logf("%v sends %v", r.Key, r.Kind)
	}
	incarnation, epoch := b.apps[i].incarnation, b.coordinatorEpoch
	name := requestKey(i, r.Sequence)
	b.scheduleAfter(b.members[i].RequestTimeout(r.Kind), func() {
		if !b.answered[name] {
			b.disconnect(i, incarnation)
		}
		delete(b.answered, name)
	})
	b.deliver(i, 0, func() {
		if b.apps[i].isolated || epoch != b.coordinatorEpoch {
			return
		}
		if !b.coordinatorUp {
			b.disconnect(i, incarnation)
			return
		}
		b.applyGroupEffects(b.group.OnRequest(b.now, r, nil))
	})
}

func (b *groupSim) disconnect(i, incarnation int) {
	if b.apps[i].incarnation == incarnation {
		b.applyMemberEffects(i, b.members[i].OnDisconnect(b.now, nil))
	}
}

func (b *groupSim) findCoordinator(i, incarnation int) {
	b.scheduleAfter(b.delay(), func() {
		switch {
		case b.apps[i].incarnation != incarnation:
		case !b.coordinatorUp || b.apps[i].isolated:
			b.scheduleAfter(100*time.Millisecond, func() { b.findCoordinator(i, incarnation) })
		default:
			b.applyMemberEffects(i, b.members[i].OnCoordinator(b.now, nil))
		}
	})
}

// commit sends an offset commit and reports the revocation as done when the response arrives.
func (b *groupSim) commit(i, incarnation int) {
	m := b.members[i]
	done := func() {
		if b.apps[i].incarnation == incarnation {
			b.applyMemberEffects(i, m.OnRevoked(b.now, nil))
		}
	}
	request, commitErr := m.CommitRequest()
	if commitErr != groups.NoGroupError || !b.coordinatorUp || b.apps[i].isolated {
		b.scheduleAfter(b.delay(), done)
		return
	}
	epoch := b.coordinatorEpoch
	b.deliver(i, 0, func() {
		if epoch != b.coordinatorEpoch {
			done()
			return
		}
		err, effects := b.group.OnCommit(b.now, request, nil)
		b.applyGroupEffects(effects)
		b.deliver(i, 1, func() {
			if b.apps[i].incarnation == incarnation {
				b.applyMemberEffects(i, m.OnCommitResponse(b.now, request, err, nil))
				done()
			}
		})
	})
}

func (b *groupSim) applyGroupEffects(effects []groups.GroupEffect) {
	b.logStateChange()
	epoch := b.coordinatorEpoch
	for _, e := range effects {
		switch e.Kind {
		case groups.GroupRespond:
			if e.Version == 0 {
				b.sendResponse(e.Response)
				break
			}
			if r := e.Response; b.storeError != groups.NoGroupError {
				r.Error = b.storeError
				b.sendResponse(r)
				break
			}
			b.scheduleAfter(b.storeDelay, func() {
				if epoch == b.coordinatorEpoch {
					b.sendResponse(e.Response)
				}
			})
		case groups.GroupStore:
			err := b.storeError
			b.scheduleAfter(b.storeDelay, func() {
				if epoch == b.coordinatorEpoch {
					b.applyGroupEffects(b.group.OnStored(b.now, e.Version, err, nil))
				}
			})
		case groups.GroupWake:
			b.scheduleAt(e.Timer.At, func() {
				if b.coordinatorUp {
					b.applyGroupEffects(b.group.OnTimer(b.now, e.Timer, nil))
				}
			})
		}
	}
}

// sendResponse delivers a response to its member.
func (b *groupSim) sendResponse(r groups.GroupResponse) {
	i := int(r.Key.Member)
	b.logError(i, r)
	b.deliver(i, 1, func() {
		if !b.apps[i].isolated {
			b.answered[requestKey(i, r.Sequence)] = true
			b.applyMemberEffects(i, b.members[i].OnResponse(b.now, r, nil))
		}
	})
}

func requestKey(i int, sequence uint32) uint64 { return uint64(i)<<32 | uint64(sequence) }

// logError logs the error in a response, skipping repeated heartbeat errors.
func (b *groupSim) logError(i int, r groups.GroupResponse) {
	repeated := r.Kind == groups.GroupHeartbeat && r.Error == b.lastHeartbeatError[i]
	if r.Kind == groups.GroupHeartbeat {
		b.lastHeartbeatError[i] = r.Error
	}
	if r.Error != groups.NoGroupError && !repeated {
		b.logf("%v hears %v from %v", r.Key, r.Error, r.Kind)
	}
}

func (b *groupSim) logStateChange() {
	if state := b.group.State(); state != b.state {
		b.state = state
		b.logf("group: %v, generation %d", state, b.group.Generation())
	}
}

func (b *groupSim) addHolder(p, i int) {
	b.holders[p] = append(b.holders[p], i)
	if len(b.holders[p]) > 1 {
		b.overlaps = append(b.overlaps, fmt.Sprintf("%v: partition %d is consumed by %v", b.now, p, b.holders[p]))
	}
}

func (b *groupSim) removeHolder(p, i int) {
	kept := b.holders[p][:0]
	for _, holder := range b.holders[p] {
		if holder != i {
			kept = append(kept, holder)
		}
	}
	b.holders[p] = kept
}
