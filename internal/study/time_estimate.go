package study

import (
	"math"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/work"
)

// A TimeEstimate predicts when one study ends. It is safe for concurrent use, and never affects a result.
//
// Each step starts with the time that its budget implies, and its observed speed gradually replaces that. Time is
// measured with all workers busy, so steps that run side by side share the elapsed time.
type TimeEstimate struct {
	now func() time.Time

	mutex     sync.Mutex
	updatedAt time.Time
	steps     [stepCount]stepTime
	// longestSearch is the budget of the search for a fix, in seconds.
	longestSearch float64
	// isYearLikeRuns is true if the year's expected time follows that of the runs, because both sample the same cluster.
	isYearLikeRuns bool
}

// NewTimeEstimate returns an estimate for Options.TimeEstimate that reads the given clock.
func NewTimeEstimate(now func() time.Time) *TimeEstimate { return &TimeEstimate{now: now} }

// A stepTime holds the times of one step, in seconds. Each round that a step adds starts the fraction again.
type stepTime struct {
	isRunning       bool
	spent           float64 // in all rounds
	expectedOfRound float64
	spentInRound    float64
	fraction        float64 // of the round; 0 if the step cannot know it
}

// yearPerRuns is the typical time of a year as a multiple of the flow model's runs. It was 3 to 11 in five scenarios.
const yearPerRuns = 6

// Left returns the expected time until the study ends.
func (e *TimeEstimate) Left() time.Duration {
	var seconds float64
	e.update(func() {
		for s := range e.steps {
			seconds += e.steps[s].left()
		}
	})
	return time.Duration(seconds * float64(time.Second))
}

// update accounts for the elapsed time, and then calls change with the mutex held. It does nothing if e is nil.
func (e *TimeEstimate) update(change func()) {
	if e == nil {
		return
	}
	e.mutex.Lock()
	defer e.mutex.Unlock()

	var running []*stepTime
	for s := range e.steps {
		if e.steps[s].isRunning {
			running = append(running, &e.steps[s])
		}
	}

	now := e.now()
	for _, s := range running {
		share := now.Sub(e.updatedAt).Seconds() / float64(len(running))
		s.spent += share
		s.spentInRound += share
	}
	e.updatedAt = now

	if runs := &e.steps[ownRuns]; runs.isRunning && e.isYearLikeRuns {
		e.steps[Year].expectedOfRound = yearPerRuns * runs.total()
	}
	change()
}

func (s *stepTime) total() float64 { return s.spent + s.left() }

// left counts down from the expected time, until the step's own speed is known.
func (s *stepTime) left() float64 {
	const overdueShare = 0.25       // A step that is overdue usually needs this part of its time again.
	const trustedFraction = 1.0 / 3 // Before it, the set-up distorts the speed.

	planned := max(s.expectedOfRound-s.spentInRound, overdueShare*s.spentInRound)
	if s.fraction == 0 {
		return planned
	}

	extrapolated := s.spentInRound * (1 - s.fraction) / s.fraction
	trust := min(1, s.fraction/trustedFraction)
	return float64(trust*extrapolated) + float64((1-trust)*planned)
}

// expect sets the time of each step from its expected work.
func (e *TimeEstimate) expect(spec *scenario.Spec, o *Options) {
	if e == nil {
		return
	}
	model, _ := models.ChooseModel(spec, o.Model.Plane) // The runs report the error.
	expected := expectedWork(spec, model, o)

	// The largest simulations of a step leave cores idle, so the speed grows more slowly than their number.
	cores := min(o.Model.Workers, runtime.GOMAXPROCS(0))
	perSecond := float64(work.PerCPUSecond) * math.Sqrt(float64(cores))

	e.update(func() {
		for s, units := range expected {
			e.steps[s].expectedOfRound = float64(units) / perSecond
		}
		e.longestSearch = float64(budget.Search) / perSecond
		e.isYearLikeRuns = model == modelname.Flow && o.Runs == nil && expected[Year] > 0
	})
}

// expectedWork estimates the steps of Judge. Most of them need about half of their budgets.
func expectedWork(spec *scenario.Spec, model string, o *Options) (expected [stepCount]work.Units) {
	const year = 2 * budget.Year // The first sample is not part of the budget.
	switch model {
	case modelname.Batch:
		expected[ownRuns] = work.Units(batch.EstimateWork(spec) * float64(spec.Replications))
	case modelname.Yearly:
		expected[ownRuns] = year
	default:
		expected[ownRuns] = budget.AddedRuns / 2
	}

	if model == modelname.Flow && !o.Skip[Windows] {
		expected[Windows] = budget.WindowsOfVerdict / 2
	}
	if !o.Skip[Year] && slices.Contains(spec.FurtherAnalyses(o.Analyses...), scenario.OneYear) {
		expected[Year] = year
	}
	if search := o.worstCaseOptions(spec); !o.Skip[WorstCase] && search.Faults > 0 {
		expected[WorstCase] = worstcase.ExpectedWork(spec, search)
	}
	return expected
}

// expectFix adds the search for a fix, after a step has found a missed objective. A fix is confirmed by repeating the
// runs, within a budget. A fix of the nines takes about two tests, which repeat the year.
func (e *TimeEstimate) expectFix(failed Step) {
	e.update(func() {
		seconds := min(e.steps[ownRuns].total()+e.steps[Windows].total(), e.longestSearch)
		if failed == Year {
			seconds = 2 * e.steps[Year].total()
		}

		explanation := &e.steps[Cause]
		explanation.expectedOfRound = max(explanation.expectedOfRound, seconds)
	})
}

func (e *TimeEstimate) begin(s Step) { e.update(func() { e.steps[s].isRunning = true }) }

// observe notes the progress of a step's current phase.
func (e *TimeEstimate) observe(s Step, fraction float64) {
	if s == Windows || s == Cause { // Their phases differ in size, and end once the answer is clear.
		return
	}

	e.update(func() {
		t := &e.steps[s]
		if fraction < t.fraction { // Another round doubles the sample.
			t.expectedOfRound = t.spent
			t.spentInRound = 0
		}
		t.fraction = fraction
	})
}

// end notes that a step has ended or will not run.
func (e *TimeEstimate) end(s Step) {
	e.update(func() { e.steps[s] = stepTime{spent: e.steps[s].spent} })
}
