package render

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
)

// A keyMetric is a comparison row that most users look for first, with a plain-language title.
type keyMetric struct{ metric, column, title string }

func keyMetrics() []keyMetric {
	all := []keyMetric{}
	for _, l := range lossKinds() {
		all = append(all, keyMetric{l.metric, "value", l.plural})
	}
	for i := range all {
		all[i].title = "lost: " + all[i].title
	}
	all = append([]keyMetric{
		{"requests.dropped", "value", "requests dropped"},
		{"requests.failed", "value", "requests failed"},
		{"requests.latency", "p50", "time to an answer, median"},
		{"requests.latency", "p99", "time to an answer, 99th percentile"},
		{"view.age", "max", "age of what is shown, at most"},
	}, all...)
	return append(all,
		keyMetric{"records.duplicated.produced", "value", "written twice"},
		keyMetric{"records.duplicated.consumed", "value", "processed twice"},
		keyMetric{"records.dead_lettered", "value", "dead letters"},
		keyMetric{"reassign.time", "value", "time of the move"},
		keyMetric{"restart.time", "value", "time of the rolling restart"},
		keyMetric{"produce.stall", "value", "longest stall of writes"},
		keyMetric{"lag.time", "max", "consumer lag, at most"},
		keyMetric{"produce.rate", "value", "speed of producers that wait"},
		keyMetric{"produce.latency", "p50", "latency, median"},
		keyMetric{"produce.latency", "p99", "latency, 99th percentile"},
		keyMetric{"consumers.time", "value", "time of consumers"},
		keyMetric{"nodes.wait", "value", "longest wait for a node"},
		keyMetric{"nodes.time", "value", "time of nodes"},
	)
}

// minRelativeChange is the smallest relative difference that the short form of a comparison shows.
const minRelativeChange = 0.02

// keyDifferencesTable returns a table of the key metrics whose difference is statistically
// significant and not negligible.
func keyDifferencesTable(c *compare.Comparison) *table {
	t := &table{title: "a run", headers: []columnHeader{{"A", 0}, {"B", 0}, {"change", 0}}}
	for _, q := range keyMetrics() {
		for i := range c.Rows {
			r := &c.Rows[i]
			if r.Metric == q.metric && r.Column == q.column && isNotableDifference(r) {
				t.rows = append(t.rows, briefRow(q.title, r))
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
		if r := &c.Rows[i]; isRowShown(r) && isNotableDifference(r) {
			t.rows = append(t.rows, briefRow(sanitizeLine(rowName(r)), r))
		}
	}
	return t
}

// isNotableDifference reports whether a row's difference is statistically significant and either at
// least minRelativeChange or a regression that failed the comparison.
func isNotableDifference(r *compare.Row) bool {
	significant := r.Verdict != compare.Equal && r.Verdict != compare.NoData && r.Verdict != compare.NotSignificant
	base := float64(r.A.Value)
	if r.Unit == "ratio" { // 99 % differs from 99.9 % as much as 1 % does from 0.1 %
		base = min(base, 1-base)
	}
	negligible := math.Abs(float64(r.Difference)) < minRelativeChange*base // always false if A is 0
	return significant && (r.IsRegression || !negligible)
}

func briefRow(name string, r *compare.Row) tableRow {
	return tableRow{name: name, cells: []string{formatRoundedValue(&r.A, r.Unit), formatRoundedValue(&r.B, r.Unit), formatChange(r)}, style: comparisonStyle(r)}
}

func formatRoundedValue(v *compare.Estimate, unit string) string {
	return formatRounded(float64(v.Value), unit)
}

// summarizeComparison returns sentences that compare the faults, request availability and data loss
// of the two results.
func summarizeComparison(c *compare.Comparison) []string {
	var sentences []string
	faults := [2]string{}
	for i, s := range []*compare.Side{&c.A, &c.B} {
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
	return append(append(sentences, compareAvailability(c)...), compareSilentLoss(c)...)
}

// compareAvailability returns a sentence with the fraction of requests that each compared result
// answered.
func compareAvailability(c *compare.Comparison) []string {
	for i := range c.Rows {
		r := &c.Rows[i]
		if r.Metric != "requests.availability" || r.Column != "value" {
			continue
		}
		if r.A.Value == 1 && r.B.Value == 1 {
			return []string{"Both answer all requests."}
		}
		return []string{fmt.Sprintf("A answers %s of the requests, B %s.", formatRounded(float64(r.A.Value), "ratio"), formatRounded(float64(r.B.Value), "ratio"))}
	}
	return nil
}

// compareSilentLoss returns a sentence about the records that each compared result loses without
// the producer noticing: acknowledged records and records sent with acks=0.
func compareSilentLoss(c *compare.Comparison) []string {
	var a, b, unconfirmed float64
	found := false
	for i := range c.Rows {
		switch r := &c.Rows[i]; r.Metric {
		case "records.lost.unconfirmed":
			unconfirmed = float64(r.A.Value + r.B.Value)
			fallthrough
		case "records.lost.acked":
			a, b, found = a+float64(r.A.Value), b+float64(r.B.Value), true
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

// describeSampling returns the number of runs on each side of a comparison, and whether they used
// common random numbers.
func describeSampling(c *compare.Comparison) string {
	text := result.Plural(c.A.Replications, "run") + " of each"
	if c.A.Replications != c.B.Replications {
		text = fmt.Sprintf("%s of A, %s of B", result.Plural(c.A.Replications, "run"), result.FormatNumber(float64(c.B.Replications)))
	}
	if c.Paired {
		text += " with the same random numbers"
	}
	return text
}
