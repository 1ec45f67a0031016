package check

import (
	"fmt"

	"github.com/kafkasim/kafkasim/reports/result"
	"github.com/kafkasim/kafkasim/scenarios"
)

// withUnfinished corrects an answer that rests on the finished runs only.
func (j *judgement) withUnfinished(a answer) answer {
	u, o := j.metric.Unfinished, j.objective
	if u.Runs == 0 {
		return a
	}
	plain := o.Aggregate != scenarios.AggregateProbability
	upper := plain && (o.Op == scenarios.OpLess || o.Op == scenarios.OpLessEqual)
	lower := plain && (o.Op == scenarios.OpGreater || o.Op == scenarios.OpGreaterEqual)
	decides := o.Aggregate == scenarios.AggregateMax || u.Runs == j.set.Replications && j.metric.Kind != result.Distribution
	words := fmt.Sprintf("unfinished after %s in %d of %s", j.quantity(u.AtLeast), u.Runs, result.Counted(j.set.Replications, "run"))
	switch {
	case a.verdict == result.Fail && !lower, a.verdict == result.Pass && lower:
		return a
	case upper && decides && !holds(u.AtLeast, o.Op, o.Value):
		return answer{verdict: result.Fail, estimate: result.Estimate{Value: u.AtLeast, CI95: result.NoInterval(), Replications: u.Runs}, words: words}
	case a.verdict == result.NoData:
		return answer{words: words + "; increase the duration"}
	}
	return answer{verdict: result.Inconclusive, estimate: a.estimate, words: words + "; increase the duration"}
}
