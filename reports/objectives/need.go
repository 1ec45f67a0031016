package objectives

import (
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// never is the number of runs that would settle what none can.
const never = math.MaxInt

// need estimates how many runs would settle an objective on a mean or
// a ratio.
func (j *judgement) need(e result.Estimate) int {
	limit := j.objective.Value
	base, _ := result.SplitName(j.metric.Name)
	switch {
	case j.zeroLoss():
		return j.needForZeroLoss(e, limit)
	case base == "loss.probability":
		return needForProbability(e, limit)
	}
	return needForWidth(e, limit)
}

// needForWidth takes it that an interval's width goes with 1/√n: the end beyond
// the limit must come as near as the limit is. Where that end is open, the other
// one stands for it.
func needForWidth(e result.Estimate, limit float64) int {
	gap, half, other := limit-e.Value, e.CI95.High-e.Value, e.Value-e.CI95.Low
	if gap < 0 {
		gap, half, other = -gap, other, half
	}
	if math.IsNaN(half) || math.IsInf(half, 0) {
		half = other
	}
	if !(gap > 0) || math.IsNaN(half) || math.IsInf(half, 0) {
		return never
	}
	n := float64(e.Replications)
	return max(whole(n*(half/gap)*(half/gap)), e.Replications+1)
}

// zeroLoss reports whether what is judged is an interval of the zero-loss rule,
// whose far end goes with 1 − 0.05^(1/n) and not with 1/√n.
func (j *judgement) zeroLoss() bool {
	base, _ := result.SplitName(j.metric.Name)
	switch base {
	case "records.lost.acked":
		return j.metric.Mean == 0
	case "durability.acked", "durability.end_to_end":
		return j.metric.Mean == 1
	}
	return j.metric.Bound
}

// needForZeroLoss solves the zero-loss rule for n: the far end e is
// scale·(1 − 0.05^(1/n)), with the scale known from the interval at hand.
func (j *judgement) needForZeroLoss(e result.Estimate, limit float64) int {
	far, wanted := e.CI95.High, limit // of what is lost
	switch {
	case j.metric.Bound:
		far, wanted = math.Pow(10, -e.CI95.Low), math.Pow(10, -limit)
	case j.metric.Kind == result.Ratio:
		far, wanted = 1-e.CI95.Low, 1-limit
	}
	scale := far / -math.Expm1(math.Log(0.05)/float64(e.Replications))
	share := wanted / scale
	switch {
	case !(share > 0):
		return never
	case share >= 1:
		return 1
	}
	return whole(math.Log(0.05) / math.Log1p(-share))
}

// needForProbability estimates how many runs tell a share from the limit.
func needForProbability(e result.Estimate, limit float64) int {
	if e.Value == 0 || e.Value == 1 {
		return needForShare(e, limit)
	}
	return needForWidth(e, limit)
}

// needForShare is the number of runs after which a share that stays 0
// or 1 is told from the limit: the interval of Clopper and Pearson then ends at
// 1 − 0.025^(1/n), or begins at 0.025^(1/n).
func needForShare(e result.Estimate, limit float64) int {
	distance := math.Abs(limit - e.Value)
	if !(distance > 0) || distance >= 1 {
		return never
	}
	return whole(math.Log(0.025) / math.Log1p(-distance))
}

func whole(n float64) int {
	if !(n < 1e15) {
		return never
	}
	return int(math.Ceil(n))
}

// enoughForAll is how many runs without an exception rule out, at 95 %, that more than 1 in
// 10 others have one: the least n with 0.9ⁿ ≤ 0.05.
const enoughForAll = 29

// open makes an answer inconclusive until there are so many runs.
func (a *answer) open(needs int) {
	a.verdict, a.needs = result.Inconclusive, needs
	a.words += "; " + result.Number(float64(needs)) + " would settle it"
}

// atLeast makes an answer inconclusive that so many runs may settle, and fewer cannot.
func (a *answer) atLeast(needs int) {
	a.verdict, a.needs = result.Inconclusive, needs
	a.words += "; at least " + result.Number(float64(needs)) + " are needed"
}

// about makes an answer inconclusive until there are about so many runs, by an estimate.
func (a *answer) about(needs int) {
	a.verdict = result.Inconclusive
	if needs == never {
		a.words += "; no number of runs is sure to settle it, as the estimate lies on the limit"
		return
	}
	a.needs = max(needs, a.estimate.Replications+1)
	a.words += "; about " + result.Counted(roundUp(a.needs), "run") + " would settle it"
}

// ofAll is how many runs there must be for so many that observe something, of which some do not.
func (a *answer) ofAll(runs int) int {
	if seen := a.estimate.Replications; seen > 0 && seen < runs {
		return whole(float64(a.needs) * float64(runs) / float64(seen))
	}
	return a.needs
}

// roundUp rounds n up to two significant digits: it is an estimate.
func roundUp(n int) int {
	step := 1
	for n/step >= 100 {
		step *= 10
	}
	return (n + step - 1) / step * step
}

// leastFor is how many runs a quantile over runs needs to say anything on the side of the
// limit: to close an interval at the upper side of the q-quantile, qⁿ must be below 2.5 %, and
// (1−q)ⁿ at the lower side. It is 0 where the interval is closed, or the verdict known.
func (j *judgement) leastFor(e result.Estimate, q float64) int {
	if within(e.CI95, j.objective.Op, j.objective.Value) != result.Inconclusive {
		return 0
	}
	upper := j.objective.Op == scenario.OpLess || j.objective.Op == scenario.OpLessEqual
	if open := upper && math.IsNaN(e.CI95.High) || !upper && math.IsNaN(e.CI95.Low); !open {
		return 0
	}
	tail := q
	if !upper {
		tail = 1 - q
	}
	return whole(math.Log(0.025) / math.Log(tail))
}

// atMostShare is 1 − 0.05^(1/n): the share that none of n leaves possible.
func atMostShare(n int) string {
	return result.Percent(-math.Expm1(math.Log(0.05) / float64(n)))
}
