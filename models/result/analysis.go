package result

import (
	"math"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// OfAnalysis returns the result of an analysis of the scenario, which may be s itself. It returns nil if the analysis
// has not run.
func (s *Set) OfAnalysis(a scenario.Analysis) *Set {
	const maxSpanError = 0.001 // A simulated year has no leap day.
	switch {
	case a == scenario.OwnRuns:
		return s
	case s.Yearly == nil && s.Years != nil && math.Abs(s.Years.Span-1) < maxSpanError:
		return s
	}
	return s.Yearly
}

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
func (s *Set) ShareAnalysesOf(other *Set) { s.Yearly = other.Yearly }
