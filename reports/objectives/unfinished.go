package objectives

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const metricUnderReplicatedTime = metricname.UnderReplicatedTime

// adjustForUnfinishedRuns corrects a verdict for the runs that ended before the timed activity,
// such as a reassignment, had finished. The verdict passed in is based only on the runs in which
// the activity finished.
func (ev *objectiveEvaluator) adjustForUnfinishedRuns(out objectiveOutcome) objectiveOutcome {
	u, o := ev.metric.Unfinished, ev.objective
	if u.Runs == 0 {
		return out
	}
	plain := o.Aggregate != scenario.AggregateProbability
	upper := plain && (o.Op == scenario.OpLess || o.Op == scenario.OpLessEqual)
	lower := plain && (o.Op == scenario.OpGreater || o.Op == scenario.OpGreaterEqual)
	decides := o.Aggregate == scenario.AggregateMax || u.Runs == ev.results.Replications && ev.metric.Kind != result.Distribution
	reason := fmt.Sprintf("unfinished after %s in %d of %s", ev.formatValue(u.MinElapsedSeconds), u.Runs, format.Count(ev.results.Replications, "run"))
	if strings.HasPrefix(ev.metric.Name, metricUnderReplicatedTime) { // Use other wording, because this metric is a sum over partitions and not an elapsed time.
		reason = fmt.Sprintf("at least %s, with replicas still out of sync at the end of %d of %s", ev.formatValue(u.MinElapsedSeconds), u.Runs, format.Count(ev.results.Replications, "run"))
	}
	switch {
	case out.verdict == result.Fail && !lower, out.verdict == result.Pass && lower:
		return out
	case upper && decides && !satisfiesLimit(u.MinElapsedSeconds, o.Op, o.Value):
		return objectiveOutcome{verdict: result.Fail, estimate: result.Estimate{Value: u.MinElapsedSeconds, CI95: result.UnknownInterval(), RunCount: u.Runs}, reason: reason}
	case out.verdict == result.NoData:
		return objectiveOutcome{reason: reason + "; " + ev.adviceForUnfinishedRuns()}
	}
	return objectiveOutcome{verdict: result.Inconclusive, estimate: out.estimate, reason: reason + "; " + ev.adviceForUnfinishedRuns()}
}

// adviceForUnfinishedRuns tells the user what to change when an objective has no verdict because
// runs ended before the timed activity had finished. A longer run does not always help: replication
// that is slower than the incoming traffic never finishes.
func (ev *objectiveEvaluator) adviceForUnfinishedRuns() string {
	switch {
	case ev.metric.Name != metricname.ReassignTime && !strings.HasPrefix(ev.metric.Name, metricUnderReplicatedTime):
		return "increase the duration"
	case ev.results.HasWarning(diag.ThrottleTooLow):
		return "raise the throttle, which is below the traffic"
	}
	return "a longer run shows whether replication catches up"
}
