package study

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/work"
)

// newTestEstimate returns an estimate with the expected seconds of each step, and a function that advances its clock.
func newTestEstimate(expected [stepCount]float64) (e *TimeEstimate, wait func(seconds int)) {
	var now time.Time
	e = NewTimeEstimate(func() time.Time { return now })
	for s, seconds := range expected {
		e.steps[s].expectedOfRound = seconds
	}
	return e, func(seconds int) { now = now.Add(time.Duration(seconds) * time.Second) }
}

func checkSecondsLeft(t *testing.T, e *TimeEstimate, when string, want float64) {
	t.Helper()
	if got := e.Left().Round(time.Millisecond).Seconds(); got != want {
		t.Errorf("%s: %v s are left, want %v s", when, got, want)
	}
}

func TestObservedSpeedReplacesTheExpectedTime(t *testing.T) {
	t.Parallel()
	e, wait := newTestEstimate([stepCount]float64{Year: 10})
	e.begin(Year)

	wait(4)
	checkSecondsLeft(t, e, "without progress", 6)

	wait(36)
	e.observe(Year, 0.5)
	checkSecondsLeft(t, e, "half way after 40 s", 40)

	wait(40)
	e.observe(Year, 0)
	checkSecondsLeft(t, e, "before a round that doubles the sample", 80)

	e.end(Year)
	e.expectFix(Year)
	checkSecondsLeft(t, e, "before two tests of a fix", 160)
}

func TestStepsSideBySideShareTheElapsedTime(t *testing.T) {
	t.Parallel()
	e, wait := newTestEstimate([stepCount]float64{Windows: 20, WorstCase: 30})
	e.begin(Windows)
	e.begin(WorstCase)

	wait(10)
	checkSecondsLeft(t, e, "after 10 s", 40)

	e.end(Windows)
	checkSecondsLeft(t, e, "after an early end", 25)

	wait(35)
	checkSecondsLeft(t, e, "overdue", 10)
}

func TestFixOfTheBatchModelIsExpectedToRepeatItsRuns(t *testing.T) {
	t.Parallel()
	e, wait := newTestEstimate([stepCount]float64{})
	e.longestSearch = 40
	e.begin(ownRuns)
	wait(30)
	e.end(ownRuns)

	e.expectFix(decidingStep(&result.ObjectiveResult{Metric: "produce.stall", Basis: result.ByRuns}))
	checkSecondsLeft(t, e, "after a failed stall", 30)
}

func TestProvenWorstCaseIsExpectedToBeQuick(t *testing.T) {
	t.Parallel()
	expect := func(acks, limit string) work.Units {
		spec, problems := parse.Scenario("s.yaml", []byte(`
scenario: s
duration: 10 s
cluster: {brokers: 3, controllers: 3}
topics: [{name: t, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: p, topic: t, rate: 5/s, record_size: 1 KiB, config: {acks: `+acks+`}}]
objectives: ["loss.worst.acked{faults=1} `+limit+`"]`), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		return expectedWork(spec, modelname.Batch, &Options{Model: models.Options{Workers: 1}})[WorstCase]
	}

	proven := expect("all", "== 0")
	failed := expect("1", "== 0")
	searched := expect("1", "< 2000") // The producer sends 3,000 records during a fault, so the bound is higher.
	if proven > budget.OneFault/10 || failed > budget.OneFault/2 || searched < budget.OneFault {
		t.Errorf("expected %d units with a proof, %d for a likely failure, and %d otherwise", proven, failed, searched)
	}
}
