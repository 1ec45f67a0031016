package gate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// CheckMetricPatterns returns an error if a pattern of --metric matches no metric, whatever its labels and statistic.
func CheckMetricPatterns(patterns []string) error {
	for _, pattern := range patterns {
		name, _, _ := strings.Cut(pattern, "{")
		name, _, _ = strings.Cut(name, " ")
		matches := func(m scenario.Metric) bool { return compare.MatchesPattern(name, m.Name) }
		if !slices.ContainsFunc(scenario.Metrics, matches) {
			return fmt.Errorf("--metric %s matches no metric; `kafkasim metrics` lists them", pattern)
		}
	}
	return nil
}

// patternsOf returns the MetricPatterns that apply to an analysis, without its label. A pattern without such a label
// applies to all analyses.
func (in *Input) patternsOf(analysis scenario.Analysis) (patterns []string) {
	for _, pattern := range in.MetricPatterns {
		if of, name := scenario.AnalysisOf(pattern); of == analysis || in.Current.Spec.IsAnalysis(of) {
			patterns = append(patterns, name)
		}
	}
	return patterns
}

// isSelected reports whether a metric can fail the check, given the patterns of its analysis.
func (in *Input) isSelected(patterns []string, metric string) bool {
	return len(in.MetricPatterns) == 0 ||
		slices.ContainsFunc(patterns, func(pattern string) bool { return compare.MatchesPattern(pattern, metric) })
}

func (in *Input) isRowSelected(analysis scenario.Analysis, r *compare.Row) bool {
	patterns := in.patternsOf(analysis)
	return in.isSelected(patterns, r.Metric) || in.isSelected(patterns, r.Title())
}

// warnAboutUnusedPatterns warns if --metric selects nothing in a scenario, for example because of a mistyped label.
func (c *ScenarioReport) warnAboutUnusedPatterns(in *Input) {
	for _, analysis := range in.Analyses() {
		patterns := in.patternsOf(analysis)
		for i := range patterns {
			patterns[i], _, _ = strings.Cut(patterns[i], " ") // Remove the statistic.
		}
		isSelected := func(m result.Metric) bool { return in.isSelected(patterns, m.Name) }
		if set := in.Current.Set.OfAnalysis(analysis); set == nil || slices.ContainsFunc(set.Metrics, isSelected) {
			return
		}
	}
	c.Findings = append(c.Findings, Finding{
		Severity: SeverityWarning, Message: "--metric matches no metric of this scenario, so none can fail the check",
	})
}

const notSelected = "not selected by --metric"

// guaranteeFindings returns the WeakenedGuarantees. Those on availability fail only if that metric is selected, so
// that a gate on durability accepts the trade.
func (in *Input) guaranteeFindings() []Finding {
	findings := slices.Clone(in.WeakenedGuarantees)
	for i := range findings {
		if findings[i].isAboutAvailability &&
			!in.isSelected(in.patternsOf(scenario.OneYear), metricname.ProduceAvailability) {
			findings[i].Severity = SeverityNotice
			findings[i].Detail = notSelected
		}
	}
	return findings
}
