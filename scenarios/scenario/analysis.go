package scenario

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// An Analysis is a computation that answers objectives. Most objectives are answered by the scenario's own runs. A
// label on the metric sends an objective to another analysis, which package internal/study adds to the result.
type Analysis uint8

// The values of Analysis.
const (
	OwnRuns         Analysis = iota // the scenario as it is written
	OneYear                         // a year of random faults in the yearly model
	worstOfOneFault                 // followed by those of more faults; see WorstOf
)

// WorstOf returns the search for the worst sequences of up to n faults.
func WorstOf(n int) Analysis { return worstOfOneFault + Analysis(n-1) }

// SearchedFaults is the inverse of WorstOf. It returns 0 for other analyses.
func (a Analysis) SearchedFaults() int { return max(0, int(a)-int(worstOfOneFault)+1) }

// An objective with the label period=year is answered by OneYear, and one with faults=N by WorstOf(N).
const (
	PeriodLabel = "period"
	YearPeriod  = "year"
	FaultsLabel = "faults"
)

func (a Analysis) label() string {
	if a == OneYear {
		return PeriodLabel + "=" + YearPeriod
	}
	return FaultsLabel + "=" + strconv.Itoa(a.SearchedFaults())
}

// Label returns the name by which an objective refers to a metric of the analysis. The analysis's label comes last.
func (a Analysis) Label(metric string) string {
	if a == OwnRuns {
		return metric
	}
	if open, hasLabels := strings.CutSuffix(metric, "}"); hasLabels {
		return open + "," + a.label() + "}"
	}
	return metric + "{" + a.label() + "}"
}

// AnalysisOf is the inverse of Analysis.Label. It returns the analysis that computes a metric, and the metric's name
// in the result of that analysis.
func AnalysisOf(metric string) (Analysis, string) {
	for a := OneYear; a <= WorstOf(MaxSearchedFaults); a++ {
		if name, found := strings.CutSuffix(metric, "{"+a.label()+"}"); found {
			return a, name
		}
		if open, found := strings.CutSuffix(metric, ","+a.label()+"}"); found {
			return a, open + "}"
		}
	}
	return OwnRuns, metric
}

// IsOfOwnRuns reports whether a metric comes from the scenario's own runs, rather than from a further analysis.
func IsOfOwnRuns(metric string) bool {
	analysis, _ := AnalysisOf(metric)
	return analysis == OwnRuns
}

// ImpliesYear reports whether an objective without a period must also hold over a year. That applies to a limit
// on stored or acknowledged durability, in nines or as a ratio, if the scenario describes a year or has no fault that
// could test the limit.
func (s *Spec) ImpliesYear(o *Objective) bool {
	name, _, _ := strings.Cut(o.Metric, "{")
	ratio := strings.TrimSuffix(name, ".nines")
	isDurability := ratio == metricname.DurabilityStored || ratio == metricname.DurabilityAcked
	return isDurability && IsOfOwnRuns(o.Metric) && (s.YearFaults != nil || len(s.Faults) == 0)
}

// furtherAnalysisOf returns the analysis that an objective needs, which is OwnRuns if it needs no other.
func (s *Spec) furtherAnalysisOf(o *Objective) Analysis {
	if s.ImpliesYear(o) {
		return OneYear
	}
	analysis, _ := AnalysisOf(o.Metric)
	return analysis
}

// FurtherAnalyses returns the analyses that must run in addition to the scenario's own runs, for its objectives or
// because they are requested. It leaves out an analysis that the scenario already is.
func (s *Spec) FurtherAnalyses(requested ...Analysis) []Analysis {
	all := slices.Clone(requested)
	for i := range s.Objectives {
		all = append(all, s.furtherAnalysisOf(&s.Objectives[i]))
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), s.IsAnalysis)
}

// SearchedFaults returns the most faults that one of FurtherAnalyses searches, or 0. That search includes the others.
func (s *Spec) SearchedFaults(requested ...Analysis) int {
	return slices.Max(append(s.FurtherAnalyses(requested...), OwnRuns)).SearchedFaults()
}

// IsAnalysis reports whether the scenario's own runs are the given analysis, as they are with --years 1.
func (s *Spec) IsAnalysis(a Analysis) bool {
	years := float64(s.Duration) / float64(Year)
	return a == OwnRuns || (a == OneYear && IsOneYear(years) && s.YearFaults == nil && s.NeedsYearlyModel())
}

// ForAnalysis returns the scenario that an analysis simulates. Unless that is s itself, it has only the objectives of
// the analysis, and neither alert rules nor a precision. A search starts from s.
func (s *Spec) ForAnalysis(a Analysis) *Spec {
	if s.IsAnalysis(a) || a != OneYear {
		return s
	}
	year := s.ExtendedToYears(1)
	year.Alerts = nil
	year.Precision = nil
	year.Objectives = slices.DeleteFunc(slices.Clone(s.Objectives), func(o Objective) bool {
		return s.furtherAnalysisOf(&o) != a
	})
	return year
}

// MaxSearchedFaults is the most faults in a sequence of the search for the worst case.
const MaxSearchedFaults = 3

// WorstCaseLimits describe the faults that the search for the worst case may inject.
type WorstCaseLimits struct {
	Duration time.Duration // the longest that a fault lasts; 0 selects the default
	Zones    bool          // whether the loss of a zone counts as one fault
}

// OrDefault returns the limits with their defaults filled in.
func (l WorstCaseLimits) OrDefault() WorstCaseLimits {
	l.Duration = cmp.Or(l.Duration, 10*time.Minute)
	return l
}

// IsOfSearch reports whether the metric comes from the search for the worst case, and not from runs.
func (m *Metric) IsOfSearch() bool { return slices.Contains(m.AllowedLabels, FaultsLabel) }
