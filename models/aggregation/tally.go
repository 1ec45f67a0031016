package aggregation

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Cause is the reason why a result is wrong.
type Cause int

// Causes of wrong results. Each wrong result has exactly one.
const (
	Lost       Cause = iota // a record never reached the group
	Late                    // a record arrived after the grace period
	Duplicated              // a record was counted more than once
	Timeout                 // the stop event was lost or late, so the inactivity gap closed the session
	Split                   // missing records left a gap that divided the session
	CauseCount
)

// String returns the cause's name in the metric windows.wrong.NAME.
func (c Cause) String() string {
	return [CauseCount]string{"lost", "late", "duplicated", "timeout", "split"}[c]
}

// Counts holds the window metrics of one group in one run.
type Counts struct {
	Total, Wrong, Missing int64
	LateRecords           int64
	// HasDetails is true if the remaining fields are known. The results of a real application do
	// not reveal them.
	HasDetails                     bool
	WrongByCause                   [CauseCount]int64
	NoStop                         int64        // sessions whose client sent no stop event
	StateBytes, DeduplicationBytes int64        // size of the state at its peak, and the part for deduplication
	Delay                          stats.Sketch // time from a window's end until its result is final, in ns
}

// Serialized sizes of the entries of the state stores, in bytes, without the overhead of the store.
// IDs are assumed to be binary UUIDs, and the aggregate an 8-byte count.
const (
	idBytes = 16
	// windowBytes is an ID, two timestamps and the aggregate. A session's key holds its start and
	// end (SessionKeySchema); a tumbling window's holds its start, and its value a timestamp.
	windowBytes = idBytes + 8 + 8 + 8
	// recordIDBytes is an entry of a window store of record IDs: the ID, a timestamp and a sequence
	// number (WindowKeySchema), and the event time as its value.
	recordIDBytes = idBytes + 8 + 4 + 8
)

// stateSamples is the number of evenly spaced stream times at which the state's size is evaluated.
const stateSamples = 256

// A Tally adds up the scores of sessions. Its size is constant.
type Tally struct {
	rules                  *scenario.Windows
	sampleInterval         sim.Time
	total, missing, noStop float64
	lateRecords            float64
	wrongByCause           [CauseCount]float64
	// These hold the change in the number of open windows and of stored record IDs at each sample.
	windowChanges, recordIDChanges [stateSamples + 1]float64
	delay                          stats.Sketch
	eventTimes                     []sim.Time // buffer for Session.Score
}

// NewTally returns an empty tally for events with times from 0 to duration.
func NewTally(w *scenario.Windows, duration time.Duration) *Tally {
	return &Tally{rules: w, sampleInterval: max(1, sim.Time(duration)/(stateSamples-1))}
}

// AddLateRecords counts records that were dropped as late.
func (t *Tally) AddLateRecords(n float64) { t.lateRecords += n }

// AddDelay notes that weight results with the same bounds as r became final at the given time.
func (t *Tally) AddDelay(r Result, finalAt sim.Time, weight uint64) {
	t.delay.Add(int64(max(0, finalAt-r.End)), weight)
}

// scoreWindow scores the results that the events of one expected result have produced.
func (t *Tally) scoreWindow(expected Result, events []eventState, results []Result, weight float64) {
	wrong, missing := Compare([]Result{expected}, results)
	t.total += float64(weight * float64(len(results)))
	t.missing += float64(weight * float64(missing))
	if wrong > 0 {
		t.wrongByCause[causeOf(t.rules, events, len(results))] += float64(weight * float64(wrong))
	}
	if last := &events[len(events)-1]; t.rules.Gap > 0 && last.IsLast && !last.IsStop && missing == 0 {
		t.noStop += weight
	}
	for _, r := range results {
		t.addState(r, events, weight)
	}
}

// addState adds a window to the state from its first event until it closes. Deduplication keeps the
// ID of each event for as long as the window is open, because a duplicate could still change it.
func (t *Tally) addState(r Result, events []eventState, weight float64) {
	sampleAt := func(at sim.Time) sim.Time { return min((at+t.sampleInterval-1)/t.sampleInterval, stateSamples) }
	closes := sampleAt(ClosesAt(t.rules, r))
	isOpen := false
	for i := range events {
		e := &events[i]
		if e.timesCounted == 0 || e.Time < r.Start || e.Time > r.End {
			continue
		}
		if !isOpen {
			isOpen = true
			t.windowChanges[sampleAt(e.Time)] += weight
			t.windowChanges[closes] -= weight
		}
		if !t.rules.Deduplicate {
			return
		}
		t.recordIDChanges[sampleAt(e.Time)] += weight
		t.recordIDChanges[closes] -= weight
	}
}

// Counts returns the totals, rounded to whole numbers.
func (t *Tally) Counts() *Counts {
	round := func(x float64) int64 { return int64(math.Round(x)) }
	c := &Counts{
		Total:       round(t.total),
		Missing:     round(t.missing),
		LateRecords: round(t.lateRecords),
		HasDetails:  true,
		NoStop:      round(max(0, t.noStop)),
		Delay:       t.delay,
	}
	for cause, n := range t.wrongByCause {
		c.WrongByCause[cause] = round(n)
		c.Wrong += round(n)
	}
	c.Total = max(c.Total, c.Wrong)
	open := 0.0
	ids := 0.0
	for i := range stateSamples {
		open += t.windowChanges[i]
		ids += t.recordIDChanges[i]
		if size := round(open)*windowBytes + round(ids)*recordIDBytes; size > c.StateBytes {
			c.StateBytes = size
			c.DeduplicationBytes = round(ids) * recordIDBytes
		}
	}
	return c
}
