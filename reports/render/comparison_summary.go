package render

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
)

// A keyComparisonMetric is a metric and statistic, such as the p99 of produce.latency, that the short form of
// a comparison shows under a plain-language title.
type keyComparisonMetric struct{ metricName, statistic, title string }

func keyComparisonMetrics() []keyComparisonMetric {
	all := []keyComparisonMetric{}
	for _, l := range recordLossKinds() {
		all = append(all, keyComparisonMetric{l.metricName, "value", l.pluralDescription})
	}
	for i := range all {
		all[i].title = "lost: " + all[i].title
	}
	all = append([]keyComparisonMetric{
		{"requests.dropped", "value", "requests dropped"},
		{"requests.failed", "value", "requests failed"},
		{"requests.latency", "p50", "time to an answer, median"},
		{"requests.latency", "p99", "time to an answer, 99th percentile"},
		{"view.age", "max", "age of what is shown, at most"},
	}, all...)
	return append(all,
		keyComparisonMetric{"records.duplicated.produced", "value", "written twice"},
		keyComparisonMetric{"records.duplicated.consumed", "value", "processed twice"},
		keyComparisonMetric{"records.dead_lettered", "value", "dead letters"},
		keyComparisonMetric{"reassign.time", "value", "time of the move"},
		keyComparisonMetric{"restart.time", "value", "time of the rolling restart"},
		keyComparisonMetric{"produce.stall", "value", "longest stall of writes"},
		keyComparisonMetric{"lag.time", "max", "consumer lag, at most"},
		keyComparisonMetric{"produce.rate", "value", "speed of producers that wait"},
		keyComparisonMetric{"produce.latency", "p50", "latency, median"},
		keyComparisonMetric{"produce.latency", "p99", "latency, 99th percentile"},
		keyComparisonMetric{"consumers.time", "value", "time of consumers"},
		keyComparisonMetric{"nodes.wait", "value", "longest wait for a node"},
		keyComparisonMetric{"nodes.time", "value", "time of nodes"},
	)
}

// minShownRelativeChange is the smallest relative difference that the short form of a comparison shows.
const minShownRelativeChange = 0.02

// keyDifferencesTable returns a table of the key metrics whose difference is statistically
// significant and not negligible.
func keyDifferencesTable(c *compare.Comparison) *table {
	t := &table{title: "a run", headers: []columnHeader{{"A", 0}, {"B", 0}, {"change", 0}}}
	for _, q := range keyComparisonMetrics() {
		for i := range c.Rows {
			r := &c.Rows[i]
			if r.Metric == q.metricName && r.Statistic == q.statistic && isNotableDifference(r) {
				t.rows = append(t.rows, shortComparisonRow(q.title, r))
			}
		}
	}
	return t
}

// allDifferencesTable returns a table of all metrics whose difference is statistically significant
// and not negligible.
func allDifferencesTable(c *compare.Comparison) *table {
	t := &table{title: "a run", headers: []columnHeader{{"A", 0}, {"B", 0}, {"change", 0}}}
	for i := range c.Rows {
		if r := &c.Rows[i]; isComparisonRowShown(r) && isNotableDifference(r) {
			t.rows = append(t.rows, shortComparisonRow(sanitizeLine(comparisonRowTitle(r)), r))
		}
	}
	return t
}

// isNotableDifference reports whether a comparison row is worth showing in short output. Its
// difference must be statistically significant. It must also be at least minShownRelativeChange,
// unless it is a regression that made the comparison fail.
func isNotableDifference(r *compare.Row) bool {
	significant := r.Verdict != compare.Equal && r.Verdict != compare.NoData && r.Verdict != compare.NotSignificant
	base := float64(r.EstimateA.Value)
	if r.Unit == "ratio" { // Measure a ratio from the nearer of 0 and 1, so that 99 % vs 99.9 % counts like 1 % vs 0.1 %.
		base = min(base, 1-base)
	}
	negligible := math.Abs(float64(r.Difference)) < minShownRelativeChange*base // The threshold is relative to result A, so no difference is negligible if A's value is 0.
	return significant && (r.IsRegression || !negligible)
}

func shortComparisonRow(name string, r *compare.Row) tableRow {
	return tableRow{name: name, cells: []string{formatRoundedValue(&r.EstimateA, r.Unit), formatRoundedValue(&r.EstimateB, r.Unit), formatChangeWithVerdict(r)}, style: comparisonRowStyle(r)}
}

func formatRoundedValue(v *compare.Estimate, unit string) string {
	return formatRounded(float64(v.Value), unit)
}

// summarizeComparison returns sentences that compare the faults, request availability and data loss
// of the two results.
func summarizeComparison(c *compare.Comparison) []string {
	var sentences []string
	faults := [2]string{}
	for i, s := range []*compare.ResultDescription{&c.A, &c.B} {
		if s.About != nil {
			faults[i] = describeFaults(s.About)
		}
	}
	switch {
	case faults[0] == faults[1] && faults[0] != "":
		sentences = append(sentences, capitalize(faults[0])+".")
	case faults[0] != faults[1]:
		for i, letter := range []string{"A", "B"} {
			if faults[i] == "" {
				faults[i] = "nothing breaks"
			}
			sentences = append(sentences, letter+": "+faults[i]+".")
		}
	}
	return append(append(sentences, describeAvailabilityComparison(c)...), describeSilentLossComparison(c)...)
}

// describeAvailabilityComparison returns a sentence with the fraction of requests that each compared result
// answered.
func describeAvailabilityComparison(c *compare.Comparison) []string {
	for i := range c.Rows {
		r := &c.Rows[i]
		if r.Metric != "requests.availability" || r.Statistic != "value" {
			continue
		}
		if r.EstimateA.Value == 1 && r.EstimateB.Value == 1 {
			return []string{"Both answer all requests."}
		}
		return []string{fmt.Sprintf("A answers %s of the requests, B %s.", formatRounded(float64(r.EstimateA.Value), "ratio"), formatRounded(float64(r.EstimateB.Value), "ratio"))}
	}
	return nil
}

// describeSilentLossComparison returns a sentence about the records that each compared result loses without
// the producer noticing: acknowledged records and records sent with acks=0.
func describeSilentLossComparison(c *compare.Comparison) []string {
	var a, b, unconfirmed float64
	found := false
	for i := range c.Rows {
		switch r := &c.Rows[i]; r.Metric {
		case "records.lost.unconfirmed":
			unconfirmed = float64(r.EstimateA.Value + r.EstimateB.Value)
			fallthrough
		case "records.lost.acked":
			a, b, found = a+float64(r.EstimateA.Value), b+float64(r.EstimateB.Value), true
		}
	}
	suffix := " acknowledged records a run"
	if unconfirmed > 0 {
		suffix = " records a run in silence"
	}
	lost := func(v float64) string { return formatRounded(v, "records") + suffix }
	switch {
	case !found:
		return nil
	case a > 0 && b == 0:
		return []string{"A loses " + lost(a) + ", B none."}
	case b > 0 && a == 0:
		return []string{"B loses " + lost(b) + ", A none."}
	case a > 0:
		return []string{fmt.Sprintf("A loses %s, B %s.", lost(a), formatRounded(b, "records"))}
	}
	return []string{"Neither loses an acknowledged record."}
}

func capitalize(s string) string {
	if s == "" {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// describeComparedRunCounts describes the number of runs in each of the two compared results, and
// whether both results used the same random numbers.
func describeComparedRunCounts(c *compare.Comparison) string {
	text := result.FormatCount(c.A.Replications, "run") + " of each"
	if c.A.Replications != c.B.Replications {
		text = fmt.Sprintf("%s of A, %s of B", result.FormatCount(c.A.Replications, "run"), result.FormatNumber(float64(c.B.Replications)))
	}
	if c.HasPairedReplications {
		text += " with the same random numbers"
	}
	return text
}
