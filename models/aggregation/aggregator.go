package aggregation

import (
	"container/heap"
	"maps"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An Aggregator computes and scores the results of one group, from every event that is generated
// and processed. It releases a session once its windows are closed and all its events have arrived
// and are committed, so it holds only the recent sessions and those with missing events.
type Aggregator struct {
	rules      *scenario.Windows
	tally      *Tally
	sessions   map[int32]*trackedSession
	partitions map[int]*partitionState
}

// A trackedSession is a session that has not been scored yet.
type trackedSession struct {
	Session
	key         int32
	closedCount int  // number of leading results whose delay has been recorded
	hasTimer    bool // whether a partition's timers contain the session
	isComplete  bool // whether all events have arrived and all windows are closed
}

// A Position describes where and when a group has read an event.
type Position struct {
	Partition int
	// Assignment identifies the assignment of the partition to its owner. Later ones are higher.
	Assignment        int64
	Offset, Committed int64 // offset of the event, and the group's committed offset
}

// A completeSession is a session that can only change if its events are replayed.
type completeSession struct {
	session    *trackedSession
	lastOffset int64 // no event of the session has a higher offset
}

type partitionState struct {
	clock                  Clock
	assignment, lastOffset int64 // the highest so far
	timers                 timerHeap
	uncommitted            []completeSession // ordered by offset
}

// A timer is the stream time at which a session's oldest open window closes, unless it grows.
type timer struct {
	at      sim.Time
	session *trackedSession
}

type timerHeap []timer

func (h *timerHeap) Len() int           { return len(*h) }
func (h *timerHeap) Less(i, j int) bool { return (*h)[i].at < (*h)[j].at }
func (h *timerHeap) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *timerHeap) Push(x any) {
	if t, ok := x.(timer); ok {
		*h = append(*h, t)
	}
}

// Pop removes the last timer. It returns nil, because the caller has already read the timer.
func (h *timerHeap) Pop() any {
	*h = slices.Delete(*h, len(*h)-1, len(*h))
	return nil
}

// NewAggregator returns an aggregator for events with times from 0 to duration.
func NewAggregator(w *scenario.Windows, duration time.Duration) *Aggregator {
	return &Aggregator{w, NewTally(w, duration), map[int32]*trackedSession{}, map[int]*partitionState{}}
}

// Generate notes that an application has created an event. The events of a session must be
// generated in order.
func (a *Aggregator) Generate(e Event) {
	if e.Number == 0 {
		a.sessions[e.Key] = &trackedSession{key: e.Key}
	}
	a.sessions[e.Key].Generate(e)
}

// Process aggregates an event that the group has read at the time now.
func (a *Aggregator) Process(now sim.Time, at Position, e Event) {
	p := a.partitions[at.Partition]
	if p == nil {
		p = new(partitionState)
		a.partitions[at.Partition] = p
	}
	if at.Assignment > p.assignment {
		p.assignment = at.Assignment
		p.clock.Task = 0
	}
	p.clock = Clock{max(p.clock.Task, e.Time), max(p.clock.Store, e.Time)}
	p.lastOffset = max(p.lastOffset, at.Offset)
	s := a.sessions[e.Key]
	if s == nil || s.Process(a.rules, e.Number, p.clock) { // All windows of a released session are closed.
		a.tally.AddLateRecords(1)
	}
	if s != nil && !s.hasTimer {
		a.closeWindows(now, p, s)
	}
	for len(p.timers) > 0 && p.timers[0].at <= p.clock.Store {
		due := p.timers[0].session
		heap.Pop(&p.timers)
		a.closeWindows(now, p, due)
	}
	for ; len(p.uncommitted) > 0 && p.uncommitted[0].lastOffset < at.Committed; p.uncommitted = p.uncommitted[1:] {
		done := p.uncommitted[0].session
		done.Score(a.tally, 1)
		delete(a.sessions, done.key)
	}
}

// closeWindows records the delay of a session's newly closed windows. It then sets a timer for the
// next window, or queues the session for release if it is complete.
func (a *Aggregator) closeWindows(now sim.Time, p *partitionState, s *trackedSession) {
	for ; s.closedCount < len(s.results); s.closedCount++ {
		r := s.results[s.closedCount]
		if at := ClosesAt(a.rules, r); at > p.clock.Store {
			s.hasTimer = true
			heap.Push(&p.timers, timer{at, s})
			return
		}
		a.tally.AddDelay(r, now, 1)
	}
	s.hasTimer = false
	if !s.isComplete && s.events[len(s.events)-1].IsLast &&
		!slices.ContainsFunc(s.events, func(e eventState) bool { return !e.wasProcessed() }) {
		s.isComplete = true
		p.uncommitted = append(p.uncommitted, completeSession{s, p.lastOffset})
	}
}

// MarkPending notes that an event was not lost, but is still on its way when the run ends.
func (a *Aggregator) MarkPending(e Event) {
	if s := a.sessions[e.Key]; s != nil {
		s.MarkPending(e.Number)
	}
}

// Finish scores the remaining sessions and returns the totals.
func (a *Aggregator) Finish() *Counts {
	for _, key := range slices.Sorted(maps.Keys(a.sessions)) {
		a.sessions[key].Score(a.tally, 1)
	}
	clear(a.sessions)
	return a.tally.Counts()
}
