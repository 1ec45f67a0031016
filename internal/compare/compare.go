package compare

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// An Input is one of the two results to compare, with a description of where it came from.
type Input struct {
	Set       *result.Set
	Source    string          // file or scenario name by which the user selected this result
	Overrides []string        // --set overrides that were applied to this result's scenario
	Files     []scenario.File // files that the scenario imports; nil for a saved result
}

// Options configures Compare.
type Options struct {
	OnlyOwnRuns       bool // whether to leave out further analyses, such as the year
	KafkasimVersion   string
	SignificanceLevel float64 // significance level of the statistical tests, usually 0.05
	// wildcard patterns that select the metrics to compare; empty selects the default metrics
	MetricPatterns   []string
	FailOnRegression bool    // whether to check if result B is significantly worse than result A
	TolerancePercent float64 // largest regression that still passes the check, in percent of result A's value
}

// ErrNoMetric is returned when no metric of either result matches the patterns.
var ErrNoMetric = errors.New("no metric of A or B matches")

// Compare compares result B with result A. The output is deterministic. It returns an error if the
// significance level is invalid or no metric matches the patterns.
func Compare(a, b Input, o Options) (*Comparison, error) {
	if !(o.SignificanceLevel > 0 && o.SignificanceLevel < 1) {
		return nil, fmt.Errorf("the significance level is %v, but must be between 0 and 1", o.SignificanceLevel)
	}
	p := newResultPair(a.Set, b.Set)
	p.hasPairedReplications = canPairReplications(a.Set, b.Set)
	chosen := p.selectMetrics(o.MetricPatterns)
	furtherRows, missing := p.rowsOfFurtherAnalyses(&o)
	if len(chosen)+len(furtherRows)+len(missing) == 0 && len(o.MetricPatterns) > 0 {
		return nil, fmt.Errorf("%w %s; `kafkasim metrics` lists them",
			ErrNoMetric, strings.Join(o.MetricPatterns, ", "))
	}
	c := &Comparison{
		HardwareGuess:         cmp.Or(a.Set.HardwareGuess, b.Set.HardwareGuess),
		Guesses:               lists.Distinct(slices.Concat(a.Set.About.Guesses, b.Set.About.Guesses)),
		Version:               o.KafkasimVersion,
		A:                     a.toResultDescription(),
		B:                     b.toResultDescription(),
		HasPairedReplications: p.hasPairedReplications,
		IsSameRun:             isSameRun(a.Set, b.Set),
		SignificanceLevel:     o.SignificanceLevel,
		Rows:                  []Row{},
		GeometricMeans:        []GeometricMean{},
		ChangedSettings:       changedSettings(&a, &b),
	}
	rows := c.newRows(p, chosen)
	p.assignVerdicts(rows, o.SignificanceLevel)
	for _, r := range rows {
		if r.isFromWindows {
			r.judgeWindows(p.a, p.b)
		}
	}
	p.adjustForAcksZero(rows)
	c.addRows(rows)
	c.TestedRowCount = stats.CountFunc(rows, func(r *rowWithSamples) bool { return r.hasSignificanceTest })
	c.computeGeometricMeans()
	c.describeMethodology(p)
	c.RunsNeeded = c.computeRunsNeeded(p, rows)
	c.addWarnings(p, rows)
	c.SkippedMetrics = append(c.SkippedMetrics, missing...)
	c.addRows(furtherRows)
	if o.FailOnRegression {
		medians := c.addHiddenRegressions(p, rows, o.TolerancePercent)
		c.checkRegressions(slices.Concat(rows, furtherRows, medians), missing, o.TolerancePercent)
	}
	return c, nil
}

func (c *Comparison) addRows(rows []*rowWithSamples) {
	c.Rows = append(c.Rows, lists.Map(rows, func(r *rowWithSamples) Row { return r.Row })...)
}

// newRows returns a row for each statistic of the metrics that can be compared, and lists the others as skipped.
func (c *Comparison) newRows(p *resultPair, chosen []selectedMetric) (rows []*rowWithSamples) {
	for _, m := range chosen {
		if reason, isObservedByOne := p.reasonToSkipMetric(m); reason != "" {
			c.SkippedMetrics = append(c.SkippedMetrics, SkippedMetric{m.name, reason, isObservedByOne})
			continue
		}
		if IsUnlike(m.name, p.a, p.b) {
			c.UnlikeMetrics = append(c.UnlikeMetrics, m.name)
			c.SkippedMetrics = append(c.SkippedMetrics, SkippedMetric{Metric: m.name, Reason: UnlikeReason})
			continue
		}
		for _, statistic := range m.statisticNames {
			rows = append(rows, p.newRow(m, statistic))
		}
	}
	return rows
}

func (in *Input) toResultDescription() ResultDescription {
	s := in.Set
	return ResultDescription{
		Scenario: s.Scenario, Source: in.Source, Overrides: in.Overrides, Origin: string(s.Origin), Model: s.Plane,
		Replications: s.Replications, Partial: s.Partial, Seed: s.Seed, SpecSHA256: s.SpecSHA256, Version: s.Version,
		About: &s.About, Alerts: s.Alerts,
	}
}

// canPairReplications reports whether each replication of a uses the same random numbers as the corresponding
// replication of b, which allows a paired test.
func canPairReplications(a, b *result.Set) bool {
	return a.Origin == result.Simulated && b.Origin == result.Simulated &&
		a.Seed == b.Seed && a.Replications == b.Replications && a.Replications > 0
}

func isSameRun(a, b *result.Set) bool {
	return canPairReplications(a, b) && a.SpecSHA256 == b.SpecSHA256 && a.Version == b.Version && a.Plane == b.Plane &&
		slices.Equal(a.Fingerprints, b.Fingerprints)
}

type resultPair struct {
	a, b *result.Set
	// pairedA and pairedB have the runs for the significance tests. No row shows their figures.
	pairedA, pairedB      *result.Set
	hasPairedReplications bool
}

func newResultPair(a, b *result.Set) *resultPair {
	return &resultPair{a: a, b: b, pairedA: a.WithoutWindows(), pairedB: b.WithoutWindows()}
}

// A selectedMetric is a metric chosen for comparison. Its name includes its labels.
type selectedMetric struct {
	name           string
	definition     scenario.Metric
	statisticNames []string // names of the per-run statistics to compare, such as "p99"
}

// selectMetrics returns the metrics to compare, in the order of the metric catalogue. The unlabeled
// form of a metric comes before its labeled forms.
func (p *resultPair) selectMetrics(patterns []string) []selectedMetric {
	var out []selectedMetric
	for _, definition := range scenario.Metrics {
		all := p.metricNamesWithLabels(definition.Name)
		for _, name := range all {
			m := selectedMetric{name, definition, statisticNamesOf(definition)}
			switch _, labels := result.SplitMetricName(name); {
			case len(patterns) > 0:
				m.keepMatchingStatistics(patterns)
			case labels != "" && !isLabeledMetricShownByDefault(labels, all):
				continue
			}
			if len(m.statisticNames) > 0 {
				out = append(out, m)
			}
		}
	}
	return out
}

// HasMatchingMetric reports whether a pattern of Options.MetricPatterns selects a row of a result.
func HasMatchingMetric(set *result.Set, pattern string) bool {
	pair := resultPair{a: set, b: set}
	return len(pair.selectMetrics([]string{pattern})) > 0
}

// keepMatchingStatistics removes from m each statistic, such as p99, that no pattern selects. A
// pattern may match either the metric's name or the row title (name plus statistic).
func (m *selectedMetric) keepMatchingStatistics(patterns []string) {
	m.statisticNames = lists.Filter(m.statisticNames, func(statistic string) bool {
		return matchesAny(patterns, m.name) ||
			matchesAny(patterns, (&Row{Metric: m.name, Statistic: statistic}).Title())
	})
}

func matchesAny(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool { return MatchesPattern(pattern, name) })
}

// isLabeledMetricShownByDefault reports whether a labeled metric, such as produce.stall{topic=a},
// is compared even if the user did not request it. It is compared if 2 to 8 of the given metric
// names have the same label key. A single label value would only repeat the total. Per-broker and
// per-resource metrics are excluded, because the user did not name brokers or resources.
func isLabeledMetricShownByDefault(labels string, names []string) bool {
	const maxLabelValues = 8
	key := result.FirstLabelKey(labels)
	sameKeyCount := stats.CountFunc(names, func(name string) bool {
		_, other := result.SplitMetricName(name)
		return result.FirstLabelKey(other) == key
	})
	return sameKeyCount > 1 && sameKeyCount <= maxLabelValues && key != "broker" && key != "resource"
}

// MatchesPattern reports whether name matches pattern, in which * matches any text.
func MatchesPattern(pattern, name string) bool {
	parts := strings.Split(pattern, "*")
	if len(parts) == 1 {
		return pattern == name
	}
	name, hasPrefix := strings.CutPrefix(name, parts[0])
	if !hasPrefix {
		return false
	}
	last := len(parts) - 1
	for _, part := range parts[1:last] {
		_, after, found := strings.Cut(name, part)
		if !found {
			return false
		}
		name = after
	}
	return strings.HasSuffix(name, parts[last])
}

// metricNamesWithLabels returns the sorted full names, including labels, of all metrics in either
// result whose unlabeled name is base.
func (p *resultPair) metricNamesWithLabels(base string) []string {
	var all []string
	for _, set := range []*result.Set{p.a, p.b} {
		for i := range set.Metrics {
			if b, _ := result.SplitMetricName(set.Metrics[i].Name); b == base {
				all = append(all, set.Metrics[i].Name)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// reasonToSkipMetric returns the reason why a metric cannot be compared, or "" if it can.
func (p *resultPair) reasonToSkipMetric(m selectedMetric) (reason string, isObservedByOne bool) {
	a, isInA := countObservedRuns(p.a, m)
	b, isInB := countObservedRuns(p.b, m)
	switch {
	case !isInA:
		return "only B has it", false
	case !isInB:
		return "only A has it", false
	case a == 0 && b == 0:
		return "neither observed it", false
	case a == 0 && p.a.FindOmission(m.name) != nil:
		return "not computed for A", true
	case b == 0 && p.b.FindOmission(m.name) != nil:
		return "not computed for B", true
	case a == 0:
		return fmt.Sprintf("observed in no run of A and in %d of %d of B", b, p.b.Replications), true
	case b == 0:
		return fmt.Sprintf("observed in %d of %d runs of A and in none of B", a, p.a.Replications), true
	}
	return "", false
}

// countObservedRuns returns the number of runs that observed a metric, and whether the result has that metric.
func countObservedRuns(s *result.Set, m selectedMetric) (count int, exists bool) {
	found, ok := s.Metric(m.name)
	if !ok || found.Kind != m.definition.Kind {
		return 0, false
	}
	return len(result.DropNaN(valuesPerRun(s, found, statisticNamesOf(m.definition)[0]))), true
}

// statisticNamesOf returns the names of the per-replication statistics that are compared for a
// metric, such as "p99" or "max". Each becomes one row of the comparison.
func statisticNamesOf(definition scenario.Metric) []string {
	switch {
	case definition.Kind != scenario.DistributionMetric:
		return []string{"value"}
	case definition.Unit == "s" || definition.Unit == "records":
		return []string{"p50", "p99", "max"}
	}
	return []string{"mean", "max"}
}

// valuesPerRun returns one statistic of a metric, such as "p99", for each replication. The value is
// NaN for a replication that did not observe the metric. A durability in nines is infinite for a
// replication that lost no records.
func valuesPerRun(s *result.Set, m *result.Metric, statistic string) []float64 {
	if statistic == "value" {
		return s.Values(m)
	}
	return m.PerRunValues(statistic)
}

const confidenceLevel = 0.95

// DefaultRuns is the default minimum number of replications for comparing scenarios. If all 12
// pairs of runs differ in the same direction, the p-value is 2⁻¹¹. That is significant at the 5%
// level even after correcting for a hundred compared metrics.
const DefaultRuns = 12

// Pairing returns the seed and the number of runs with which scenarios can be compared run by run with each other, and
// with a saved result, which may be nil. There must be a scenario. The values are those of the result, because they
// cannot be changed, unless it was measured on real Kafka. Otherwise they are the first scenario's seed and the largest
// number of runs, at least DefaultRuns, and up to 3 more for a scenario with many metrics.
func Pairing(specs []*scenario.Spec, saved *result.Set) (seed uint64, runs int) {
	if saved != nil && saved.Origin == result.Simulated {
		return saved.Seed, saved.Replications
	}

	runs = DefaultRuns
	for _, spec := range specs {
		// Each topic, producer and group adds rows, and each further run doubles the number that can be confirmed.
		const partsPerRun, maxLabelledParts = 4, 24
		parts := min(len(spec.Topics)+len(spec.Producers)+len(spec.Groups), maxLabelledParts)
		runs = max(runs, spec.Replications, DefaultRuns+bits.Len(uint(parts/partsPerRun)))
	}
	return specs[0].Seed, runs
}
