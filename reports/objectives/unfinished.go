package objectives

import (
	"fmt"
	"math"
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
	u := ev.metric.Unfinished
	o := ev.objective
	if u.Runs == 0 {
		return out
	}
	plain := o.Aggregate != scenario.AggregateProbability
	upper := plain && isUpperLimit(o.Op)
	lower := plain && (o.Op == scenario.OpGreater || o.Op == scenario.OpGreaterEqual)
	decides := o.Aggregate == scenario.AggregateMax ||
		(u.Runs == ev.results.Replications && ev.metric.Kind != result.Distribution)
	reason := fmt.Sprintf("unfinished after %s in %d of %s",
		ev.formatValue(u.MinElapsedSeconds), u.Runs, format.Count(ev.results.Replications, "run"))
	// Use other wording, because this metric is a sum over partitions and not an elapsed time.
	if strings.HasPrefix(ev.metric.Name, metricUnderReplicatedTime) {
		reason = fmt.Sprintf("at least %s, with replicas still out of sync at the end of %d of %s",
			ev.formatValue(u.MinElapsedSeconds), u.Runs, format.Count(ev.results.Replications, "run"))
	}
	if groups := ev.results.About.GroupsWithoutRTO(ev.metric.Name); len(groups) > 0 && !holdsAtInfinity(o) {
		estimate := result.Estimate{Value: u.MinElapsedSeconds, CI95: result.UnknownInterval(), RunCount: u.Runs}
		if !plain {
			estimate.Value = valueAtInfinity(o)
		}
		return objectiveOutcome{
			verdict: result.Fail, estimate: estimate,
			reason: "there is no recovery for " + format.Names("group", groups) + " in this run or in any longer one",
		}
	}
	switch {
	case out.verdict == result.Fail && !lower, out.verdict == result.Pass && lower:
		return out
	case upper && decides && !satisfiesLimit(u.MinElapsedSeconds, o.Op, o.Value):
		return objectiveOutcome{
			verdict:  result.Fail,
			estimate: result.Estimate{Value: u.MinElapsedSeconds, CI95: result.UnknownInterval(), RunCount: u.Runs},
			reason:   reason,
		}
	case out.verdict == result.NoData:
		return objectiveOutcome{reason: reason + "; " + ev.adviceForUnfinishedRuns()}
	}
	return objectiveOutcome{
		verdict: result.Inconclusive, estimate: out.estimate, reason: reason + "; " + ev.adviceForUnfinishedRuns(),
	}
}

// valueAtInfinity returns what an objective compares with its limit if its metric is infinite in every run.
func valueAtInfinity(o *scenario.Objective) float64 {
	switch {
	case o.Aggregate != scenario.AggregateProbability:
		return math.Inf(1)
	case satisfiesLimit(math.Inf(1), o.InnerOp, o.InnerValue):
		return 1
	}
	return 0
}

// holdsAtInfinity reports whether an objective is met by a lag or a recovery that never ends.
func holdsAtInfinity(o *scenario.Objective) bool {
	return satisfiesLimit(valueAtInfinity(o), o.Op, o.Value)
}

// withholdLagOfStrandedGroups gives a limit on lag no data if it covers a group that never reads
// again. The measured lag ends with the group's cluster, so only a failure stands.
func (ev *objectiveEvaluator) withholdLagOfStrandedGroups(r result.ObjectiveResult) result.ObjectiveResult {
	o := ev.objective
	groups := ev.results.About.GroupsWithEndlessLag(o.Metric)
	if len(groups) == 0 || o.Alert != nil || r.Verdict == result.Fail || holdsAtInfinity(o) {
		return r
	}
	return objectiveOutcome{
		reason: "group " + groups[0] + " never processes a record again once its cluster is lost",
	}.toResult(o, r.Unit)
}

// adviceForUnfinishedRuns tells the user what to change when an objective has no verdict because
// runs ended before the timed activity had finished. A longer run does not always help: replication
// that is slower than the incoming traffic never finishes.
func (ev *objectiveEvaluator) adviceForUnfinishedRuns() string {
	switch groups := ev.results.About.GroupsWithoutRTO(ev.metric.Name); {
	case len(groups) > 0:
		return "there is no recovery for " + format.Names("group", groups)
	case ev.metric.Name != metricname.ReassignTime && !strings.HasPrefix(ev.metric.Name, metricUnderReplicatedTime):
		return "increase the duration"
	case ev.results.HasWarning(diag.ThrottleTooLow):
		return "raise the throttle, which is below the traffic"
	}
	return "a longer run shows whether replication catches up"
}
