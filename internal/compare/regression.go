package compare

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// computeGeometricMeans computes the geometric mean of B/A for each category of rows, as benchstat
// does. It includes the rows for which lower is better and both estimates are positive.
func (c *Comparison) computeGeometricMeans() {
	rows := lists.Filter(c.Rows, func(r Row) bool {
		return r.BetterDirection == scenario.LessIsBetter.String() && r.DuplicateOf == ""
	})
	for _, category := range Categories(rows) {
		own := lists.Filter(rows, func(r Row) bool { return r.CategoryHeading == category })
		logs := result.DropNaN(lists.Map(own, func(r Row) float64 { return math.Log1p(float64(r.RelativeChange)) }))
		if len(logs) > 1 { // A mean of one row would only repeat that row.
			ratio := result.Figure(math.Exp(stats.Mean(logs)))
			c.GeometricMeans = append(c.GeometricMeans, GeometricMean{category, ratio, len(logs), len(own)})
		}
	}
}

// Categories returns the distinct headings of some rows, in order of appearance.
func Categories(rows []Row) []string {
	return lists.Distinct(lists.Map(rows, func(r Row) string { return r.CategoryHeading }))
}

// ungatedMetric can be better or worse, but is never a regression. It is a cost that grows with the load
// and with the replication factor, and such changes must pass a gate on reliability.
const ungatedMetric = metricname.NetworkCrossZone

func (r *rowWithSamples) isGated() bool {
	return r.betterDirection != scenario.NoDirection && r.DuplicateOf == "" && r.unlabeledMetricName != ungatedMetric
}

func (r *rowWithSamples) isWorseBy(percent float64) bool {
	return r.Verdict == Worse && 100*r.relativeRegression() > percent
}

// addHiddenRegressions adds a row for the median run wherever only that is worse, because one extreme run of A can
// dominate its figure. It returns the added rows. A row with figures of windows is marked as undecided instead, as it is
// if they have doubled without a verdict.
func (c *Comparison) addHiddenRegressions(p *resultPair, rows []*rowWithSamples, percent float64) []*rowWithSamples {
	var medians []*rowWithSamples
	for i, r := range rows {
		if !r.isGated() || r.isWorseBy(percent) {
			continue
		}
		if r.MetricKind == scenario.RatioMetric.String() || r.Unit == "nines" {
			c.Rows[i].IsUndecided = r.isFromWindows && r.losesTwiceTheShare(p.b)
			continue
		}

		median := r.ofMedianRun()
		median.Verdict = NotSignificant
		if float64(r.AdjustedPValue) <= c.SignificanceLevel {
			median.Verdict = median.directionalVerdict()
			p.adjustForAcksZero([]*rowWithSamples{median})
		}

		if r.isFromWindows {
			hasRisen := r.Verdict == NotSignificant && r.hasDoubled() && r.Difference > 0
			c.Rows[i].IsUndecided = hasRisen || median.isWorseBy(percent)
		} else if median.isWorseBy(percent) {
			medians = append(medians, median)
			c.Rows = append(c.Rows, median.Row)
		}
	}
	return medians
}

// UndecidedReason describes a row for which IsUndecided holds.
const UndecidedReason = "the detailed runs are too few to rule out a regression"

// checkRegressions marks the rows in which B is significantly worse than A by more than percent,
// and stores the overall verdict in c.RegressionCheck. The check cannot pass while metrics are missing.
func (c *Comparison) checkRegressions(rows []*rowWithSamples, missing []SkippedMetric, percent float64) {
	g := &RegressionCheckResult{TolerancePercent: percent, Verdict: RegressionCheckNoData, Regressions: []string{}}
	c.RegressionCheck = g
	var labels []string
	for i, r := range rows {
		if !r.isGated() {
			continue
		}
		// The many runs of a year do not make up for too few runs of the scenario itself, whose rows come first.
		if scenario.IsOfOwnRuns(r.Metric) == scenario.IsOfOwnRuns(rows[0].Metric) {
			analysis, _ := scenario.AnalysisOf(r.Metric)
			g.HasEnoughRuns = g.HasEnoughRuns || analysis.SearchedFaults() > 0 ||
				r.minAttainablePValue*float64(max(c.TestedRowCount, 1)) <= c.SignificanceLevel
		}
		if r.isWorseBy(percent) {
			c.Rows[i].IsRegression = true
			g.Regressions = append(g.Regressions, r.Title())
			labels = append(labels, r.Label())
		}
		if c.Rows[i].IsUndecided {
			missing = append(missing, SkippedMetric{Metric: r.Title(), Reason: UndecidedReason})
		}
	}
	for _, metric := range c.UnlikeMetrics {
		missing = append(missing, SkippedMetric{Metric: metric, Reason: UnlikeReason})
	}

	limit := ""
	if percent > 0 {
		limit = fmt.Sprintf(" by more than %s %%", format.Number(percent))
	}
	switch {
	case c.HardwareGuess != nil:
		g.Message = "The default hardware is the bottleneck, so a regression can be neither shown nor ruled out."
	case len(g.Regressions) > 0:
		g.Verdict = RegressionCheckFail
		g.Message = fmt.Sprintf("B is worse than A%s in %s.", limit, strings.Join(labels, ", "))
	case len(missing) > 0:
		g.Message = missing[0].Metric + " was not compared, because " + missing[0].Reason + "."
	case c.IsSameRun:
		g.Verdict = RegressionCheckPass
		g.Message = "A and B are the same run."
	case !g.HasEnoughRuns:
		g.Message = "There are too few runs to detect a regression."
	default:
		g.Verdict = RegressionCheckPass
		g.Message = "B is not significantly worse than A" + limit + "."
	}
}
