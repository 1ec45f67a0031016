package compare

import (
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func (p *resultPair) metricsOfFurtherAnalyses() (metrics []string) {
	for _, o := range slices.Concat(p.a.Objectives, p.b.Objectives) {
		analysis, _ := scenario.AnalysisOf(o.Metric)
		if analysis.SearchedFaults() > 0 {
			metrics = append(metrics, o.Metric)
			for m := range result.LossMeasureCount {
				metrics = append(metrics, analysis.Label(m.Metric()))
			}
		} else if p.a.OfAnalysis(analysis) != p.a || p.b.OfAnalysis(analysis) != p.b {
			metrics = append(metrics, o.Metric, analysis.Label(metricname.DurabilityStoredNines),
				analysis.Label(metricname.DurabilityAckedNines), analysis.Label(metricname.RecordsLostAcked))
		}
	}
	slices.Sort(metrics)
	return slices.Compact(metrics)
}

// rowsOfFurtherAnalyses compares the metrics that do not come from the results' own runs, such as those of their
// years. These are the metrics of the objectives, and the durability and the loss of each analysis that they need.
// It also returns the metrics whose analysis one of the results lacks.
func (p *resultPair) rowsOfFurtherAnalyses(o *Options) (rows []*rowWithSamples, missing []SkippedMetric) {
	if o.OnlyOwnRuns {
		return nil, nil
	}
	for _, metric := range p.metricsOfFurtherAnalyses() {
		if !o.selects(metric) {
			continue
		}
		analysis, name := scenario.AnalysisOf(metric)
		pair := newResultPair(p.a.OfAnalysis(analysis), p.b.OfAnalysis(analysis))
		a, b := p.a.WorstCaseOf(analysis).ScopeOf(name), p.b.WorstCaseOf(analysis).ScopeOf(name)
		isSameSearch := (a == nil) == (b == nil) && (a == nil || a.HasFullLogs == b.HasFullLogs)

		if pair.a == nil || pair.b == nil || !isSameSearch {
			missing = append(missing, SkippedMetric{Metric: metric, Reason: "it was not simulated for both results"})
			continue
		}

		heading := pair.a.DescribeScope(analysis)
		isShortened := a != nil && pair.shortenRetention(name, a, b)
		if isShortened {
			heading += " at the shorter retention"
		}
		row := pair.newRowOfExpectedValues(name)
		if row == nil {
			continue
		}

		if a != nil {
			m := result.LossMeasureOf(name)
			if restsOnLowerBound(row, a.Loss(m), b.Loss(m)) {
				missing = append(missing, SkippedMetric{Metric: metric, Reason: onlyLowerBound})
				continue
			}
			heading += describeLowerBounds(a.Loss(m), b.Loss(m))
		}
		row.Metric = metric
		row.CategoryHeading = heading
		row.IsAtShorterRetention = isShortened
		rows = append(rows, row)
	}
	return append(rows, p.rowsByHumanError(o)...), missing
}

const onlyLowerBound = "the smaller loss was not searched in full; compare the scenario files instead"

// restsOnLowerBound reports whether a clear difference between two worst losses might vanish in a full search.
func restsOnLowerBound(row *rowWithSamples, a, b *result.WorstLoss) bool {
	return (row.rankShiftFromAToB > 0 && a.IsLowerBound) || (row.rankShiftFromAToB < 0 && b.IsLowerBound)
}

// describeLowerBounds returns the end of the heading for two worst losses.
func describeLowerBounds(a, b *result.WorstLoss) string {
	switch {
	case a.IsLowerBound && b.IsLowerBound:
		return ", at least"
	case a.IsLowerBound:
		return ", at least in A"
	case b.IsLowerBound:
		return ", at least in B"
	}
	return ""
}

// shortenRetention scales a worst loss in the sets of two searches to the shorter retention, and reports whether that
// changed it. A longer retention puts more records at risk, but is no regression.
func (p *resultPair) shortenRetention(name string, a, b *result.WorstCase) (isShortened bool) {
	shorten := func(set *result.Set, own, other *result.WorstCase) {
		found := math.Round(own.AtShorterRetention(own.Loss(result.LossMeasureOf(name)), other).Found)
		if m, ok := set.Metric(name); ok && found < m.Mean {
			m.Mean = found
			m.Samples[0].Values[0] = found
			isShortened = true
		}
	}

	shorten(p.a, a, b)
	shorten(p.b, b, a)
	return isShortened
}

// newRowOfExpectedValues returns the row of a metric of two years, or nil unless both have observed it. The difference
// is significant if the intervals of the expected values are disjoint. A rank test of the runs would miss rare losses,
// and would ignore that all runs are drawn from the same simulated incidents. The worst losses of two searches
// have no intervals, and must differ clearly.
func (p *resultPair) newRowOfExpectedValues(name string) *rowWithSamples {
	base, _ := result.SplitMetricName(name)
	definition, _ := scenario.MetricByName(base)
	selected := selectedMetric{name: name, definition: definition}
	if reason, _ := p.reasonToSkipMetric(selected); reason != "" {
		return nil
	}
	inA, _ := p.a.Metric(name)
	inB, _ := p.b.Metric(name)
	row := p.newRow(selected, "value")
	p.compareExpectedValues(row, inA, inB, definition.IsOfSearch())
	return row
}

func (p *resultPair) compareExpectedValues(row *rowWithSamples, inA, inB *result.Metric, isOfSearch bool) {
	row.Estimator = Mean
	row.EstimateA = newEstimate(inA.Mean, inA.CI95, p.a.Replications, inA.Bound)
	row.EstimateB = newEstimate(inB.Mean, inB.CI95, p.b.Replications, inB.Bound)
	row.computeDifference()
	row.computeSampleSize()
	switch {
	case inA.Mean == inB.Mean:
		row.Verdict = Equal
	case p.isNegligibleInBoth(inA, inB):
		row.Verdict = NotSignificant
	case inA.CI95.IsBelow(inB.CI95) || inB.CI95.IsBelow(inA.CI95),
		isOfSearch && result.IsClearlyAbove(max(inA.Mean, inB.Mean), min(inA.Mean, inB.Mean)):
		row.rankShiftFromAToB = inB.Mean - inA.Mean
		row.Verdict = row.directionalVerdict()
	default:
		row.Verdict = NotSignificant
	}

	if (row.Verdict == Better || row.Verdict == Worse) && p.differsOnlyByRetention(inA.Name) {
		row.Verdict = Differs
	}
	p.adjustForAcksZero([]*rowWithSamples{row})
}

func (o *Options) selects(metric string) bool {
	return len(o.MetricPatterns) == 0 || matchesAny(o.MetricPatterns, metric)
}
