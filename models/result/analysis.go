package result

import (
	"cmp"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// OfAnalysis returns the result of an analysis of the scenario, which may be s itself. It returns nil if the analysis
// has not run.
func (s *Set) OfAnalysis(a scenario.Analysis) *Set {
	switch {
	case a == scenario.OwnRuns:
		return s
	case a != scenario.OneYear:
		return s.WorstCaseOf(a).asSet()
	case s.Yearly == nil && s.Years != nil && scenario.IsOneYear(s.Years.Span):
		return s
	}
	return s.Yearly
}

// YearlyBreakdown returns the Years of the added year, or else those of s. It is nil if the yearly model has not run.
func (s *Set) YearlyBreakdown() *YearlyResult { return cmp.Or(s.Yearly, s).Years }

// Source returns the result that holds the metric of an objective, and the metric's name in that result. If the
// metric's analysis has not run, Source returns s and the unchanged name, which s does not have.
func (s *Set) Source(metric string) (*Set, string) {
	analysis, name := scenario.AnalysisOf(metric)
	if source := s.OfAnalysis(analysis); source != nil {
		return source, name
	}
	return s, metric
}

// SourceMetric is like Metric, but also finds the metrics of further analyses.
func (s *Set) SourceMetric(metric string) (*Metric, bool) {
	source, name := s.Source(metric)
	return source.Metric(name)
}

// ShareAnalysesOf gives s the further analyses of another result of the same scenario.
func (s *Set) ShareAnalysesOf(other *Set) {
	s.Yearly = other.Yearly
	s.WhyNoYear = other.WhyNoYear
	s.WorstCases = other.WorstCases
	s.WhyNoWorstCase = other.WhyNoWorstCase
	s.WithoutELR = other.WithoutELR
	s.LossBoundAssumesELR = other.LossBoundAssumesELR
}

// DescribeScope returns what the figures of s cover as the result of an analysis, such as "per year".
func (s *Set) DescribeScope(a scenario.Analysis) string {
	if n := a.SearchedFaults(); n > 0 {
		return "with " + format.Count(n, "fault")
	}
	return s.Years.DescribePeriod()
}
