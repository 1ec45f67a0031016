package objectives

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const underReplicatedTime = "under_replicated.time"

// withUnfinished corrects an answer that rests on the finished runs only.
func (j *judgement) withUnfinished(a answer) answer {
	u, o := j.metric.Unfinished, j.objective
	if u.Runs == 0 {
		return a
	}
	plain := o.Aggregate != scenario.AggregateProbability
	upper := plain && (o.Op == scenario.OpLess || o.Op == scenario.OpLessEqual)
	lower := plain && (o.Op == scenario.OpGreater || o.Op == scenario.OpGreaterEqual)
	decides := o.Aggregate == scenario.AggregateMax || u.Runs == j.set.Replications && j.metric.Kind != result.Distribution
	words := fmt.Sprintf("unfinished after %s in %d of %s", j.quantity(u.AtLeast), u.Runs, result.Counted(j.set.Replications, "run"))
	if strings.HasPrefix(j.metric.Name, underReplicatedTime) { // a sum over partitions, not the time since one event
		words = fmt.Sprintf("at least %s, with replicas still out of sync at the end of %d of %s", j.quantity(u.AtLeast), u.Runs, result.Counted(j.set.Replications, "run"))
	}
	switch {
	case a.verdict == result.Fail && !lower, a.verdict == result.Pass && lower:
		return a
	case upper && decides && !holds(u.AtLeast, o.Op, o.Value):
		return answer{verdict: result.Fail, estimate: result.Estimate{Value: u.AtLeast, CI95: result.NoInterval(), Replications: u.Runs}, words: words}
	case a.verdict == result.NoData:
		return answer{words: words + "; " + j.adviceOnUnfinished()}
	}
	return answer{verdict: result.Inconclusive, estimate: a.estimate, words: words + "; " + j.adviceOnUnfinished()}
}

// adviceOnUnfinished returns the next step for an objective that unfinished runs leave open. Replication that is
// slower than the incoming traffic never finishes, however long the run is.
func (j *judgement) adviceOnUnfinished() string {
	switch {
	case j.metric.Name != "reassign.time" && !strings.HasPrefix(j.metric.Name, underReplicatedTime):
		return "increase the duration"
	case slices.ContainsFunc(j.set.Warnings, func(w string) bool { return strings.Contains(w, "is below the traffic") }):
		return "raise the throttle, which is below the traffic"
	}
	return "a longer run shows whether replication catches up"
}
