package aggregation

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An Event is a record of a session.
type Event struct {
	Key    int32    // session ID
	Number int32    // position in the session, from 0
	Time   sim.Time // event time, which is when the application created the record
	IsLast bool     // whether the session has no further events
	IsStop bool     // whether this is a stop event, which only the last event can be
}

// eventState is an event and what the group has done with it.
type eventState struct {
	Event
	timesCounted    int32
	wasLate         bool
	wasEmittedAlone bool // whether the event was counted after its window had left the store
	isPending       bool // whether the event is still on its way when the run ends
}

func (e *eventState) wasProcessed() bool { return e.timesCounted > 0 || e.wasLate }

// A Session holds the events and the windows of one key. The zero value is an empty session.
type Session struct {
	events  []eventState // ordered by time
	results []Result     // open and closed windows, ordered by start
}

// Reset empties the session and keeps its memory.
func (s *Session) Reset() {
	s.events = s.events[:0]
	s.results = s.results[:0]
}

// Generate adds the session's next event. Its Number must be the number of earlier events.
func (s *Session) Generate(e Event) { s.events = append(s.events, eventState{Event: e}) }

// MarkPending notes that an event was not lost, but is still on its way when the run ends. Unless
// it has been processed, it is left out of the expected results.
func (s *Session) MarkPending(number int32) { s.events[number].isPending = true }

// Results returns the session's results so far, ordered by start.
func (s *Session) Results() []Result { return s.results }

// Process aggregates an event and reports whether it was dropped as late. The event itself has
// already advanced the clock of its partition.
func (s *Session) Process(w *scenario.Windows, number int32, clock Clock) (isLate bool) {
	e := &s.events[number]
	// Only one tumbling window can contain the event, and it is usually the last.
	from, to := 0, len(s.results)
	if w.Size > 0 {
		for to > 0 && s.results[to-1].Start > e.Time {
			to--
		}
		from = max(0, to-1)
	}
	isMerged := func(r Result) bool { return canAbsorb(w, r, e.Time) && clock.isStored(w, r) }
	merged := windowOf(w, e.Time)
	for _, r := range s.results[from:to] {
		if isMerged(r) {
			merged = Result{min(merged.Start, r.Start), max(merged.End, r.End), merged.Count + r.Count}
		}
	}
	switch {
	case clock.Task >= ClosesAt(w, merged):
		e.wasLate = true
		return true
	case !clock.isStored(w, merged): // The record IDs for deduplication have expired with the window.
		e.wasEmittedAlone = true
	case w.Deduplicate && e.timesCounted > 0:
		return false
	}
	e.timesCounted++
	merged.Count++
	kept := slices.DeleteFunc(s.results[from:to], func(r Result) bool {
		return isMerged(r) || (r.Start == merged.Start && r.End == merged.End)
	})
	s.results = slices.Replace(s.results, from+len(kept), to, merged)
	for i := from + len(kept); i > 0 && s.results[i-1].Start > s.results[i].Start; i-- {
		s.results[i-1], s.results[i] = s.results[i], s.results[i-1]
	}
	return false
}

// Score adds the session's results to t. weight is the number of sessions that it represents.
func (s *Session) Score(t *Tally, weight float64) {
	s.events = slices.DeleteFunc(s.events, func(e eventState) bool { return e.isPending && !e.wasProcessed() })
	t.eventTimes = t.eventTimes[:0]
	for i := range s.events {
		t.eventTimes = append(t.eventTimes, s.events[i].Time)
	}
	events := s.events
	results := s.results
	for _, expected := range Expected(t.rules, t.eventTimes) {
		n := 0
		for n < len(results) && canAbsorb(t.rules, expected, results[n].Start) {
			n++
		}
		t.scoreWindow(expected, events[:expected.Count], results[:n], weight)
		events = events[expected.Count:]
		results = results[n:]
	}
}

// causeOf returns why the results of one expected window are wrong. If several causes apply, it
// returns the first of Split, Timeout, Late, Lost and Duplicated. A replay into a window that has
// left the store takes precedence, because its additional results are not parts of a split session.
func causeOf(w *scenario.Windows, events []eventState, resultCount int) Cause {
	last := &events[len(events)-1]
	switch {
	case slices.ContainsFunc(events, func(e eventState) bool { return e.wasEmittedAlone && e.timesCounted > 1 }):
		return Duplicated
	case resultCount > 1:
		return Split
	case w.Gap > 0 && last.IsStop && last.timesCounted == 0:
		return Timeout
	case slices.ContainsFunc(events, func(e eventState) bool {
		return (e.timesCounted == 0 && e.wasLate) || e.wasEmittedAlone
	}):
		return Late
	case slices.ContainsFunc(events, func(e eventState) bool { return e.timesCounted == 0 }):
		return Lost
	}
	return Duplicated
}
