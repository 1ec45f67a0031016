package compare

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// rowsOfFurtherAnalyses compares the metrics that do not come from the results' own runs, such as those of their
// years. These are the metrics of the objectives, and the durability and the loss of each analysis that they need.
func (p *resultPair) rowsOfFurtherAnalyses(o *Options) (rows []*rowWithSamples) {
	if o.OnlyOwnRuns {
		return nil
	}
	for _, metric := range p.metricsOfFurtherAnalyses() {
		isSelected := func(pattern string) bool { return matchesPattern(pattern, metric) }
		if len(o.MetricPatterns) > 0 && !slices.ContainsFunc(o.MetricPatterns, isSelected) {
			continue
		}
		if row := p.newRowOfAnalysis(metric, o.SignificanceLevel); row != nil {
			rows = append(rows, row)
		}
	}
	return rows
}

func (p *resultPair) metricsOfFurtherAnalyses() (metrics []string) {
	for _, o := range slices.Concat(p.a.Objectives, p.b.Objectives) {
		analysis, _ := scenario.AnalysisOf(o.Metric)
		if p.a.OfAnalysis(analysis) != p.a || p.b.OfAnalysis(analysis) != p.b {
			metrics = append(metrics, o.Metric, analysis.Label(metricname.DurabilityAckedNines),
				analysis.Label(metricname.RecordsLostAcked))
		}
	}
	slices.Sort(metrics)
	return slices.Compact(metrics)
}

// newRowOfAnalysis returns the row of a metric with its verdict, or nil unless both results have observed it.
func (p *resultPair) newRowOfAnalysis(metric string, alpha float64) *rowWithSamples {
	analysis, name := scenario.AnalysisOf(metric)
	a, b := p.a.OfAnalysis(analysis), p.b.OfAnalysis(analysis)
	if a == nil || b == nil {
		return nil
	}
	pair := resultPair{a: a, b: b, hasPairedReplications: canPairReplications(a, b)}
	base, _ := result.SplitMetricName(name)
	definition, _ := scenario.MetricByName(base)
	selected := selectedMetric{name: name, definition: definition}
	if reason, _ := pair.reasonToSkipMetric(selected); reason != "" {
		return nil
	}
	row := pair.newRow(selected, "value")
	pair.assignVerdicts([]*rowWithSamples{row}, alpha)
	pair.adjustForAcksZero([]*rowWithSamples{row})
	// All runs of a year are drawn from the same simulated incidents. The rank test ignores the error of those
	// incidents, but the metric's interval includes it.
	inA, _ := a.Metric(name)
	inB, _ := b.Metric(name)
	areDisjoint := inA.CI95.High < inB.CI95.Low || inB.CI95.High < inA.CI95.Low
	if row.hasSignificanceTest && !areDisjoint {
		row.Verdict = NotSignificant
	}
	row.Metric = metric
	row.CategoryHeading = "per year"
	return row
}
