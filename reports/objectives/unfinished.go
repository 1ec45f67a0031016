package objectives

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const metricUnderReplicatedTime = "under_replicated.time"

// adjustForUnfinishedRuns corrects an outcome that is based only on the runs in which the measured
// activity finished.
func (ev *evaluation) adjustForUnfinishedRuns(out outcome) outcome {
	u, o := ev.metric.Unfinished, ev.objective
	if u.Runs == 0 {
		return out
	}
	plain := o.Aggregate != scenario.AggregateProbability
	upper := plain && (o.Op == scenario.OpLess || o.Op == scenario.OpLessEqual)
	lower := plain && (o.Op == scenario.OpGreater || o.Op == scenario.OpGreaterEqual)
	decides := o.Aggregate == scenario.AggregateMax || u.Runs == ev.set.Replications && ev.metric.Kind != result.Distribution
	reason := fmt.Sprintf("unfinished after %s in %d of %s", ev.formatValue(u.MinElapsedSeconds), u.Runs, result.Plural(ev.set.Replications, "run"))
	if strings.HasPrefix(ev.metric.Name, metricUnderReplicatedTime) { // a sum over partitions, not the time since one event
		reason = fmt.Sprintf("at least %s, with replicas still out of sync at the end of %d of %s", ev.formatValue(u.MinElapsedSeconds), u.Runs, result.Plural(ev.set.Replications, "run"))
	}
	switch {
	case out.verdict == result.Fail && !lower, out.verdict == result.Pass && lower:
		return out
	case upper && decides && !satisfies(u.MinElapsedSeconds, o.Op, o.Value):
		return outcome{verdict: result.Fail, estimate: result.Estimate{Value: u.MinElapsedSeconds, CI95: result.UnknownInterval(), Replications: u.Runs}, reason: reason}
	case out.verdict == result.NoData:
		return outcome{reason: reason + "; " + ev.adviceOnUnfinished()}
	}
	return outcome{verdict: result.Inconclusive, estimate: out.estimate, reason: reason + "; " + ev.adviceOnUnfinished()}
}

// adviceOnUnfinished returns the next step for an objective that unfinished runs leave open. Replication that is
// slower than the incoming traffic never finishes, however long the run is.
func (ev *evaluation) adviceOnUnfinished() string {
	switch {
	case ev.metric.Name != "reassign.time" && !strings.HasPrefix(ev.metric.Name, metricUnderReplicatedTime):
		return "increase the duration"
	case slices.ContainsFunc(ev.set.Warnings, func(w string) bool { return strings.Contains(w, "is below the traffic") }):
		return "raise the throttle, which is below the traffic"
	}
	return "a longer run shows whether replication catches up"
}
