package objectives

import (
	"math"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// unlimitedRuns means that no number of runs is sure to settle an objective.
const unlimitedRuns = math.MaxInt

// estimateRunsNeeded estimates how many runs would settle an objective on a mean or
// a ratio.
func (ev *evaluation) estimateRunsNeeded(e result.Estimate) int {
	limit := ev.objective.Value
	base, _ := result.SplitName(ev.metric.Name)
	switch {
	case ev.usesZeroLossRule():
		return ev.runsForZeroLoss(e, limit)
	case base == "loss.probability":
		return runsForProbability(e, limit)
	}
	return runsToNarrowInterval(e, limit)
}

// runsToNarrowInterval estimates how many runs shrink the interval until it excludes the limit,
// assuming that its width is proportional to 1/√n. If the interval is unbounded on the side of the
// limit, the half-width of the other side is used.
func runsToNarrowInterval(e result.Estimate, limit float64) int {
	gap, half, other := limit-e.Value, e.CI95.High-e.Value, e.Value-e.CI95.Low
	if gap < 0 {
		gap, half, other = -gap, other, half
	}
	if math.IsNaN(half) || math.IsInf(half, 0) {
		half = other
	}
	if !(gap > 0) || math.IsNaN(half) || math.IsInf(half, 0) {
		return unlimitedRuns
	}
	n := float64(e.Replications)
	return max(ceilRuns(n*(half/gap)*(half/gap)), e.Replications+1)
}

// usesZeroLossRule reports whether the metric's interval comes from the zero-loss rule, whose far
// bound is proportional to 1 − 0.05^(1/n) rather than 1/√n.
func (ev *evaluation) usesZeroLossRule() bool {
	base, _ := result.SplitName(ev.metric.Name)
	switch base {
	case "records.lost.acked":
		return ev.metric.Mean == 0
	case "durability.acked", "durability.end_to_end":
		return ev.metric.Mean == 1
	}
	return ev.metric.Bound
}

// runsForZeroLoss solves the zero-loss rule for the number of runs n. The far bound is scale·(1 −
// 0.05^(1/n)), and the scale is derived from the current interval.
func (ev *evaluation) runsForZeroLoss(e result.Estimate, limit float64) int {
	bound, wanted := e.CI95.High, limit // both expressed as an amount of loss
	switch {
	case ev.metric.Bound:
		bound, wanted = math.Pow(10, -e.CI95.Low), math.Pow(10, -limit)
	case ev.metric.Kind == result.Ratio:
		bound, wanted = 1-e.CI95.Low, 1-limit
	}
	scale := bound / -math.Expm1(math.Log(0.05)/float64(e.Replications))
	share := wanted / scale
	switch {
	case !(share > 0):
		return unlimitedRuns
	case share >= 1:
		return 1
	}
	return ceilRuns(math.Log(0.05) / math.Log1p(-share))
}

// runsForProbability estimates how many runs are needed to distinguish a probability from the
// limit.
func runsForProbability(e result.Estimate, limit float64) int {
	if e.Value == 0 || e.Value == 1 {
		return runsForZeroOrOneShare(e, limit)
	}
	return runsToNarrowInterval(e, limit)
}

// runsForZeroOrOneShare returns how many runs are needed to distinguish a share that stays at 0 or
// 1 from the limit. The Clopper-Pearson interval then ends at 1 − 0.025^(1/n), or begins at
// 0.025^(1/n).
func runsForZeroOrOneShare(e result.Estimate, limit float64) int {
	distance := math.Abs(limit - e.Value)
	if !(distance > 0) || distance >= 1 {
		return unlimitedRuns
	}
	return ceilRuns(math.Log(0.025) / math.Log1p(-distance))
}

func ceilRuns(n float64) int {
	if !(n < 1e15) {
		return unlimitedRuns
	}
	return int(math.Ceil(n))
}

// minRunsWithoutException is the number of runs without an exception that rule out, at 95 %
// confidence, an exception rate above 1 in 10. It is the smallest n with 0.9ⁿ ≤ 0.05.
const minRunsWithoutException = 29

// markNeedsRuns marks an outcome as inconclusive and states the number of runs that would settle
// it.
func (out *outcome) markNeedsRuns(runs int) {
	out.verdict, out.runsNeeded = result.Inconclusive, runs
	out.reason += "; " + result.FormatNumber(float64(runs)) + " would settle it"
}

// markNeedsAtLeast marks an outcome as inconclusive and states the minimum number of runs that
// could settle it.
func (out *outcome) markNeedsAtLeast(runs int) {
	out.verdict, out.runsNeeded = result.Inconclusive, runs
	out.reason += "; at least " + result.FormatNumber(float64(runs)) + " are needed"
}

// markNeedsAbout marks an outcome as inconclusive and states the estimated number of runs that
// would settle it.
func (out *outcome) markNeedsAbout(runs int) {
	out.verdict = result.Inconclusive
	if runs == unlimitedRuns {
		out.reason += "; no number of runs is sure to settle it, as the estimate lies on the limit"
		return
	}
	out.runsNeeded = max(runs, out.estimate.Replications+1)
	out.reason += "; about " + result.Plural(roundUpToTwoDigits(out.runsNeeded), "run") + " would settle it"
}

// totalRunsNeeded scales runsNeeded up to allow for the share of runs that have no observation.
// runs is the total number of runs so far.
func (out *outcome) totalRunsNeeded(runs int) int {
	if observed := out.estimate.Replications; observed > 0 && observed < runs {
		return ceilRuns(float64(out.runsNeeded) * float64(runs) / float64(observed))
	}
	return out.runsNeeded
}

// roundUpToTwoDigits rounds an estimate up to two significant digits.
func roundUpToTwoDigits(n int) int {
	step := 1
	for n/step >= 100 {
		step *= 10
	}
	return (n + step - 1) / step * step
}

// minRunsForQuantile returns how many runs are needed to bound the q-quantile over runs on the side
// of the limit. An upper bound requires qⁿ below 2.5 %, and a lower bound requires (1−q)ⁿ below 2.5
// %. It returns 0 if that bound exists or the verdict is already known.
func (ev *evaluation) minRunsForQuantile(e result.Estimate, q float64) int {
	if intervalVerdict(e.CI95, ev.objective.Op, ev.objective.Value) != result.Inconclusive {
		return 0
	}
	upper := ev.objective.Op == scenario.OpLess || ev.objective.Op == scenario.OpLessEqual
	if open := upper && math.IsNaN(e.CI95.High) || !upper && math.IsNaN(e.CI95.Low); !open {
		return 0
	}
	tail := q
	if !upper {
		tail = 1 - q
	}
	return ceilRuns(math.Log(0.025) / math.Log(tail))
}

// formatShareUpperBound formats 1 − 0.05^(1/n) as a percentage. This is the 95 % upper bound on the
// probability of an event that occurred in none of n runs.
func formatShareUpperBound(n int) string {
	return result.FormatPercent(-math.Expm1(math.Log(0.05) / float64(n)))
}
