package aggregation

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Source describes the events of one producer as rates, and what happens to them on their way to
// a group. Events that no disturbance affects are processed once and in order.
type Source struct {
	Sessions *scenario.Sessions
	Duration time.Duration // time for which the producer generates events
	// Generated returns the number of events that are generated between two times.
	Generated    func(from, to sim.Time) float64
	Disturbances []Disturbance
	// TimeOfStreamTime returns when the group's stream time reaches a value, or sim.Never.
	TimeOfStreamTime func(streamTime sim.Time) sim.Time
}

// A DisturbanceKind determines what happens to the events that a disturbance affects.
type DisturbanceKind int

// Kinds of disturbances. If several affect an event, Elsewhere takes precedence, then Loss.
const (
	Delay  DisturbanceKind = iota // the event is processed at a later stream time, or is still pending at the end
	Repeat                        // the event is processed a second time
	// Replay means that a new owner of the partition processes the event again; StreamTime is that of the store.
	Replay
	Loss      // the event is never processed
	Elsewhere // the event goes to a topic that the group does not read
	kindCount
)

// A Disturbance affects a share of the events whose times are in [From, To).
type Disturbance struct {
	Kind     DisturbanceKind
	From, To sim.Time
	// Each session has a fixed position in [0, 1), which stands for its partition. The disturbance
	// affects the positions from FirstPosition to FirstPosition+SessionShare, modulo 1.
	FirstPosition, SessionShare float64
	RecordShare                 float64 // probability that an event of an affected session is affected
	// StreamTime returns the stream time at which a delayed or repeated event is processed, or
	// sim.Never if the run ends first. If it is nil, the stream time is the event's own time.
	StreamTime func(eventTime sim.Time, random *rng.Stream) sim.Time
}

// Records returns the expected number of events that a disturbance affects.
func (s *Source) Records(d *Disturbance) float64 {
	from, to := max(d.From, 0), min(d.To, sim.Time(s.Duration))
	if from >= to {
		return 0
	}
	return d.SessionShare * d.RecordShare * s.Generated(from, to)
}

// Sample sizes. A sample has about eventsPerSample events, within the limits on its sessions.
const (
	eventsPerSample      = 300_000
	minSampledSessions   = 100
	maxSampledSessions   = 4000
	disturbedSampleRatio = 4 // each kind of disturbance gets a sample that is this many times smaller
)

// An estimator simulates a sample of a source's sessions, one at a time.
type estimator struct {
	*Source
	tally      *Tally
	random     *rng.Stream
	session    Session
	events     []Event
	fates      []fate
	deliveries []delivery
}

// A fate is what the disturbances do to one event.
type fate struct {
	streamTime          sim.Time
	isLost, isElsewhere bool
}

// A delivery is one processing of an event.
type delivery struct {
	streamTime sim.Time
	number     int32
	isReplay   bool
}

// Estimate adds an estimate of a source's results to t. Time and memory do not depend on the rate.
//
// It first scores a sample of all sessions as if nothing went wrong. It then corrects the totals
// with a sample of the affected sessions only, so that five lost records among a billion still
// count. These sessions are found by drawing affected events, and each is weighted by the inverse
// of its number of affected events, which makes the estimate unbiased (Karp and Luby, "Monte-Carlo
// algorithms for enumeration and reliability problems", 1983).
func (t *Tally) Estimate(s *Source, random *rng.Stream) {
	e := &estimator{Source: s, tally: t, random: random}
	n := e.sampleSize()
	e.sampleAllSessions(n)
	for kind := range kindCount {
		e.sampleAffectedSessions(kind, n/disturbedSampleRatio)
	}
}

// sampleSize returns the number of sessions in the sample of all sessions.
func (e *estimator) sampleSize() int {
	meanEvents := 1 + float64(min(e.Sessions.Length, e.Duration))/float64(e.Sessions.Every)
	return min(max(int(eventsPerSample/meanEvents), minSampledSessions), maxSampledSessions)
}

// firstEventShare returns the long-run fraction of events that start a session.
func (e *estimator) firstEventShare() float64 {
	p := e.Sessions.EndProbability()
	return p / (1 + p)
}

// intervalsAt returns a quantile of the geometric number of intervals in a session.
func (e *estimator) intervalsAt(quantile float64) int {
	return 1 + int(math.Log1p(-quantile)/math.Log1p(-e.Sessions.EndProbability()))
}

// sampleAllSessions scores n undisturbed sessions. Their starts are evenly spaced, and their lengths
// follow a low-discrepancy sequence, which keeps the error far below that of a random sample.
func (e *estimator) sampleAllSessions(n int) {
	// A Generator has started as many sessions as have ended, plus those that are active.
	const steps = 1024
	share := e.firstEventShare()
	every := e.Sessions.Every
	timeAt := func(step float64) sim.Time { return sim.Time(float64(e.Duration) * step / steps) }
	var started [steps + 1]float64
	for i := 1; i <= steps; i++ {
		at := timeAt(float64(i))
		since := max(0, at.Add(-every))
		started[i] = max(started[i-1], float64(share*e.Generated(0, since))+e.Generated(since, at))
	}
	if started[steps] == 0 {
		return
	}
	weight := started[steps] / float64(n)
	offset := e.random.Float64InOpenInterval()
	length := e.random.Float64()
	stop := e.random.Float64()
	for i := range n {
		target := min(started[steps], weight*(float64(i)+offset))
		step := sort.SearchFloat64s(started[:], target)
		length = math.Mod(length+math.Phi, 1)
		stop = math.Mod(stop+math.Sqrt2, 1)
		e.generate(timeAt(float64(step)-(started[step]-target)/(started[step]-started[step-1])), e.intervalsAt(length),
			stop >= e.Sessions.NoStop)
		e.scoreUndisturbed(weight)
		for _, r := range e.session.Results() {
			if at := e.TimeOfStreamTime(ClosesAt(e.tally.rules, r)); at != sim.Never {
				e.tally.AddDelay(r, at, uint64(math.Ceil(weight)))
			}
		}
	}
}

// generate creates the events of a session that fall within the load.
func (e *estimator) generate(start sim.Time, intervals int, hasStop bool) {
	e.events = e.events[:0]
	for i := range intervals + 1 {
		at := start.Add(time.Duration(i) * e.Sessions.Every)
		if at >= sim.Time(e.Duration) {
			break
		}
		if at >= 0 {
			e.events = append(e.events, Event{
				Number: int32(len(e.events)), Time: at, IsLast: i == intervals, IsStop: i == intervals && hasStop,
			})
		}
	}
}

func (e *estimator) resetSession() {
	e.session.Reset()
	for _, event := range e.events {
		e.session.Generate(event)
	}
}

func (e *estimator) scoreUndisturbed(weight float64) {
	e.resetSession()
	for _, event := range e.events {
		e.session.Process(e.tally.rules, event.Number, Clock{event.Time, event.Time})
	}
	e.session.Score(e.tally, weight)
}

// sampleAffectedSessions draws n of the events that one kind of disturbance affects, evenly spaced,
// and replaces the undisturbed score of each event's session with its real score.
func (e *estimator) sampleAffectedSessions(kind DisturbanceKind, n int) {
	total := 0.0
	for i := range e.Disturbances {
		if d := &e.Disturbances[i]; d.Kind == kind {
			total += e.Records(d)
		}
	}
	spacing := total / float64(n)
	next := spacing * e.random.Float64()
	for i := range e.Disturbances {
		d := &e.Disturbances[i]
		if d.Kind != kind || total <= 0 {
			continue
		}
		records := e.Records(d)
		for ; next < records; next += spacing {
			at := e.eventTimeAt(d, next/records)
			e.generateAround(at)
			e.scoreDisturbed(spacing / float64(e.disturb(d, at)))
		}
		next -= records
	}
}

// eventTimeAt returns a quantile of the times of the events in a disturbance's period.
func (e *estimator) eventTimeAt(d *Disturbance, quantile float64) sim.Time {
	const bisections = 20
	from := max(d.From, 0)
	high := min(d.To, sim.Time(e.Duration))
	low, target := from, quantile*e.Generated(from, high)
	for range bisections {
		if middle := low + (high-low)/2; e.Generated(from, middle) <= target {
			low = middle
		} else {
			high = middle
		}
	}
	return low
}

// generateAround creates a session that has an event at the given time. A session with m intervals
// has m+1 events, so it is chosen in proportion to (m+1)·P(m). For a geometric m, that distribution
// is a mixture of one geometric variable and the sum of two, minus 1.
func (e *estimator) generateAround(at sim.Time) {
	intervals := e.intervalsAt(e.random.Float64())
	if !e.random.Bernoulli(e.firstEventShare()) {
		intervals += e.intervalsAt(e.random.Float64()) - 1
	}
	e.generate(at.Add(-time.Duration(e.random.IntN(intervals+1))*e.Sessions.Every), intervals,
		!e.random.Bernoulli(e.Sessions.NoStop))
}

// disturb applies all disturbances to the current session, given that drawn affects the event at
// the time drawnAt. It returns how often a disturbance affects an event.
func (e *estimator) disturb(drawn *Disturbance, drawnAt sim.Time) (hits int) {
	position := drawn.FirstPosition + float64(drawn.SessionShare*e.random.Float64())
	e.fates = e.fates[:0]
	e.deliveries = e.deliveries[:0]
	for _, event := range e.events {
		e.fates = append(e.fates, fate{streamTime: event.Time})
	}
	first, last := e.events[0].Time, e.events[len(e.events)-1].Time
	for i := range e.Disturbances {
		d := &e.Disturbances[i]
		offset := position - d.FirstPosition
		if d.To <= first || d.From > last || (d != drawn && offset-math.Floor(offset) >= d.SessionShare) {
			continue
		}
		for k := int(max(0, d.From-first) / sim.Time(e.Sessions.Every)); k < len(e.events) &&
			e.events[k].Time < d.To; k++ {
			at := e.events[k].Time
			if at >= d.From && ((d == drawn && at == drawnAt) || e.random.Bernoulli(d.RecordShare)) {
				e.affect(d, &e.events[k])
				hits++
			}
		}
	}
	return hits
}

func (e *estimator) affect(d *Disturbance, event *Event) {
	f := &e.fates[event.Number]
	streamTime := event.Time
	if d.StreamTime != nil {
		streamTime = max(streamTime, d.StreamTime(event.Time, e.random))
	}
	switch d.Kind {
	case Delay:
		f.streamTime = max(f.streamTime, streamTime)
	case Repeat, Replay:
		e.deliveries = append(e.deliveries, delivery{streamTime, event.Number, d.Kind == Replay})
	case Elsewhere:
		f.isElsewhere = true
	case Loss, kindCount:
		f.isLost = true
	}
}

// scoreDisturbed replaces the undisturbed score of the current session with its real score. A
// session whose events all go elsewhere is not one of the group's sessions.
func (e *estimator) scoreDisturbed(weight float64) {
	e.scoreUndisturbed(-weight)
	if !slices.ContainsFunc(e.fates, func(f fate) bool { return !f.isElsewhere }) {
		return
	}
	e.resetSession()
	for i, f := range e.fates {
		e.deliveries = append(e.deliveries, delivery{streamTime: f.streamTime, number: int32(i)})
	}
	for i := range e.deliveries { // A repetition cannot precede the first delivery.
		d := &e.deliveries[i]
		d.streamTime = max(d.streamTime, e.fates[d.number].streamTime)
	}
	slices.SortFunc(e.deliveries, func(a, b delivery) int {
		return cmp.Or(cmp.Compare(a.streamTime, b.streamTime), cmp.Compare(a.number, b.number))
	})
	for _, d := range e.deliveries {
		f := &e.fates[d.number]
		clock := Clock{d.streamTime, d.streamTime}
		if d.isReplay { // The new owner reads the records in the same order as the previous one.
			clock.Task = f.streamTime
		}
		switch {
		case f.isLost || f.isElsewhere:
		case d.streamTime == sim.Never:
			e.session.MarkPending(d.number)
		case e.session.Process(e.tally.rules, d.number, clock):
			e.tally.AddLateRecords(weight)
		}
	}
	e.session.Score(e.tally, weight)
}
