package scenario

import (
	"slices"
	"strings"
)

// An Analysis is a computation that answers objectives. Most objectives are answered by the scenario's own runs. A
// label on the metric sends an objective to another analysis, which package reports/analyses adds to the result.
type Analysis uint8

// The values of Analysis.
const (
	OwnRuns Analysis = iota // the scenario as it is written
	OneYear                 // a year of random faults in the yearly model
)

// An objective with the label period=year is answered by OneYear.
const (
	PeriodLabel = "period"
	YearPeriod  = "year"

	yearLabel = PeriodLabel + "=" + YearPeriod
)

// Label returns the name by which an objective refers to a metric of the analysis. The analysis's label comes last.
func (a Analysis) Label(metric string) string {
	if a == OwnRuns {
		return metric
	}
	if open, hasLabels := strings.CutSuffix(metric, "}"); hasLabels {
		return open + "," + yearLabel + "}"
	}
	return metric + "{" + yearLabel + "}"
}

// AnalysisOf is the inverse of Analysis.Label. It returns the analysis that computes a metric, and the metric's name
// in the result of that analysis.
func AnalysisOf(metric string) (Analysis, string) {
	if name, found := strings.CutSuffix(metric, "{"+yearLabel+"}"); found {
		return OneYear, name
	}
	if open, found := strings.CutSuffix(metric, ","+yearLabel+"}"); found {
		return OneYear, open + "}"
	}
	return OwnRuns, metric
}

// IsOfOwnRuns reports whether a metric comes from the scenario's own runs, rather than from a further analysis.
func IsOfOwnRuns(metric string) bool {
	analysis, _ := AnalysisOf(metric)
	return analysis == OwnRuns
}

// FurtherAnalyses returns the analyses that must run in addition to the scenario's own runs, for its objectives or
// because they are requested. It leaves out an analysis that the scenario already is.
func (s *Spec) FurtherAnalyses(requested ...Analysis) []Analysis {
	all := slices.Clone(requested)
	for i := range s.Objectives {
		analysis, _ := AnalysisOf(s.Objectives[i].Metric)
		all = append(all, analysis)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), s.IsAnalysis)
}

// IsAnalysis reports whether the scenario's own runs are the given analysis, as they are with --years 1.
func (s *Spec) IsAnalysis(a Analysis) bool {
	years := float64(s.Duration) / float64(Year)
	return a == OwnRuns || (IsOneYear(years) && s.YearFaults == nil && s.NeedsYearlyModel())
}

// ForAnalysis returns the scenario that an analysis simulates. Unless that is s itself, it has only the objectives of
// the analysis, and no alert rules.
func (s *Spec) ForAnalysis(a Analysis) *Spec {
	if s.IsAnalysis(a) {
		return s
	}
	year := s.ExtendedToYears(1)
	year.Alerts = nil
	year.Objectives = slices.DeleteFunc(slices.Clone(s.Objectives), func(o Objective) bool {
		analysis, _ := AnalysisOf(o.Metric)
		return analysis != a
	})
	return year
}
