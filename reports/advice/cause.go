package advice

import (
	"context"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// quicklyDone is the number of records that can be simulated in a moment. The search for fixes has a budget of
// about as many runs as the result has, or of this many records if that is more.
const quicklyDone = 200_000

// lookTakes is how long it takes at most to see how a trouble came about, in runs of which nothing is written down.
const lookTakes = 1.5

// mostRepeated is the factor by which the budget grows when further runs of the flow model are cheap.
const mostRepeated = 4

// quicklyLived is how long a day without incidents may be to be lived through once more in less time than went into
// its quiet minutes.
const quicklyLived = 4 * 7 * 24 * time.Hour

// Explain keeps in a judged result how what is most pressing in it came about, and what helps. Of a day
// it is told of one incident, where that shows it.
func (l *Lab) Explain(ctx context.Context, spec *scenario.Spec, set *result.Set) error {
	tries := float64(set.Replications)
	switch {
	case set.Plane == "batch" && replicationsAgain(set) < 2: // there is time for the cause at most
		tries = 0
	case set.Plane == "batch":
		tries = max(1, float64(replicationsAgain(set))-lookTakes)
	case len(spec.Services) > 0: // each change has its services simulated anew at all loads
		tries = min(tries, together)
	case len(set.Incidents) == 0: // most of the time went into what clients meet while nothing is broken
		tries *= float64(min(mostRepeated, int(quicklyLived/spec.Duration)))
	case set.Replications == 1: // testing even one change would double the time
		tries = 0
	}
	for _, metric := range explain.Troubles(set) {
		run := explain.Where(set, metric, 0)
		if run < 0 {
			continue
		}
		told, err := l.causeOf(ctx, spec, set, metric, run)
		if err != nil {
			return err
		}
		if told == nil {
			continue // a second on the time line, and less for each record
		}
		return l.advise(ctx, spec, set, told, tries)
	}
	return nil
}

// advise stores a cause in a result, together with the cause of any far larger loss and the tested fixes.
func (l *Lab) advise(ctx context.Context, spec *scenario.Spec, set *result.Set, told *explain.Telling, tries float64) (err error) {
	cause := told.Cause()
	set.Cause, cause.Cures = cause, nil
	var larger *explain.Telling
	if metric := largerLoss(set, told.Metric); metric != "" {
		if larger, err = l.causeOf(ctx, spec, set, metric, explain.Where(set, metric, 0)); err != nil {
			return err
		}
	}
	if larger.HasCause() && !strings.Contains(told.Why, larger.Why) {
		cause.Why = "most records are lost because " + larger.Why + "; a smaller loss has another cause: " + told.Why
	}
	if tries < 1 {
		return nil
	}
	cause.Cures, err = l.find(ctx, spec, set, told.Metric, explain.AsCures(told.Cures), tries)
	if err == nil && len(cause.Cures) == 0 && larger.HasCause() {
		cause.Cures, err = l.find(ctx, spec, set, larger.Metric, explain.AsCures(larger.Cures), tries)
	}
	return err
}

// largerLoss returns the largest kind of loss in a result if it is far larger than the given loss, or else "".
func largerLoss(set *result.Set, metric string) string {
	largest := explain.Dearest(set, explain.Losses())
	if !isLoss(metric) || figureIn(set, largest) <= farLarger*figureIn(set, metric) {
		return ""
	}
	return largest
}

// replicationsAgain is how many may be simulated after a run.
func replicationsAgain(set *result.Set) int {
	if m, known := set.Metric("records.generated"); known && m.Mean > 0 {
		return max(set.Replications, int(quicklyDone/m.Mean))
	}
	return set.Replications
}

// causeOf is how a metric came about in a replication; nil where there is nothing to tell.
func (l *Lab) causeOf(ctx context.Context, spec *scenario.Spec, set *result.Set, metric string, run int) (*explain.Telling, error) {
	replay := func() (*eventlog.Story, error) { return l.Look(ctx, run) }
	if set.Plane == "batch" && set.Replications == 1 && !explain.IsQuickToReplay(set) {
		replay = nil // it would take longer than the run did
	}
	return explain.Diagnose(set, spec, metric, run, replay)
}
