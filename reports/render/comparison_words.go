package render

import (
	"fmt"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/models/result"
)

// A question is a row of a comparison that people ask for first, in their words.
type question struct{ metric, column, words string }

func questions() []question {
	all := []question{}
	for _, l := range lossKinds() {
		all = append(all, question{l.metric, "value", l.many})
	}
	for i := range all {
		all[i].words = "lost: " + all[i].words
	}
	all = append([]question{
		{"requests.dropped", "value", "requests dropped"},
		{"requests.failed", "value", "requests failed"},
		{"requests.latency", "p50", "time to an answer, median"},
		{"requests.latency", "p99", "time to an answer, 99th percentile"},
		{"view.age", "max", "age of what is shown, at most"},
	}, all...)
	return append(all,
		question{"records.duplicated.produced", "value", "written twice"},
		question{"records.duplicated.consumed", "value", "processed twice"},
		question{"records.dead_lettered", "value", "dead letters"},
		question{"reassign.time", "value", "time of the move"},
		question{"restart.time", "value", "time of the rolling restart"},
		question{"produce.stall", "value", "longest stall of writes"},
		question{"lag.time", "max", "consumer lag, at most"},
		question{"produce.rate", "value", "speed of producers that wait"},
		question{"produce.latency", "p50", "latency, median"},
		question{"produce.latency", "p99", "latency, 99th percentile"},
		question{"consumers.time", "value", "time of consumers"},
		question{"nodes.wait", "value", "longest wait for a node"},
		question{"nodes.time", "value", "time of nodes"},
	)
}

// worthSaying is from which relative change on people ask for a row first.
const worthSaying = 0.02

// answers are the rows of a comparison that people ask for first, as far as they surely differ, and
// by more than a little.
func answers(c *compare.Comparison) *table {
	t := &table{title: "a run", heads: []head{{"A", 0}, {"B", 0}, {"change", 0}}}
	for _, q := range questions() {
		for i := range c.Rows {
			r := &c.Rows[i]
			if r.Metric == q.metric && r.Column == q.column && worthTelling(r) {
				t.rows = append(t.rows, briefRow(q.words, r))
			}
		}
	}
	return t
}

// others are all rows that surely differ, by more than a little.
func others(c *compare.Comparison) *table {
	t := &table{title: "a run", heads: []head{{"A", 0}, {"B", 0}, {"change", 0}}}
	for i := range c.Rows {
		if r := &c.Rows[i]; shown(r) && worthTelling(r) {
			t.rows = append(t.rows, briefRow(clean(rowName(r)), r))
		}
	}
	return t
}

// worthTelling says whether a row surely differs, and by more than a little; or is why a comparison failed.
func worthTelling(r *compare.Row) bool {
	sure := r.Verdict != compare.Equal && r.Verdict != compare.NoData && r.Verdict != compare.Nothing
	from := float64(r.A.Value)
	if r.Unit == "ratio" { // 99 % is far from 99.9 %, as 1 % is from 0.1 %
		from = min(from, 1-from)
	}
	little := math.Abs(float64(r.Difference)) < worthSaying*from // false where A has 0
	return sure && (r.Regression || !little)
}

func briefRow(name string, r *compare.Row) row {
	return row{name: name, figures: []string{roughly(&r.A, r.Unit), roughly(&r.B, r.Unit), change(r)}, style: comparisonStyle(r)}
}

func roughly(v *compare.Value, unit string) string { return rough(float64(v.Value), unit) }

// comparisonInWords says what broke on both sides, and what B saves and costs.
func comparisonInWords(c *compare.Comparison) []string {
	var words []string
	broke := [2]string{}
	for i, s := range []*compare.Side{&c.A, &c.B} {
		if s.About != nil {
			broke[i] = faultsInWords(s.About)
		}
	}
	switch {
	case broke[0] == broke[1] && broke[0] != "":
		words = append(words, capital(broke[0])+".")
	case broke[0] != broke[1]:
		for i, letter := range []string{"A", "B"} {
			if broke[i] == "" {
				broke[i] = "nothing breaks"
			}
			words = append(words, letter+": "+broke[i]+".")
		}
	}
	return append(append(words, answeredOnBoth(c)...), lostOnBoth(c)...)
}

// answeredOnBoth says which share of the requests each side answers.
func answeredOnBoth(c *compare.Comparison) []string {
	for i := range c.Rows {
		r := &c.Rows[i]
		if r.Metric != "requests.availability" || r.Column != "value" {
			continue
		}
		if r.A.Value == 1 && r.B.Value == 1 {
			return []string{"Both answer all requests."}
		}
		return []string{fmt.Sprintf("A answers %s of the requests, B %s.", rough(float64(r.A.Value), "ratio"), rough(float64(r.B.Value), "ratio"))}
	}
	return nil
}

// lostOnBoth says which side loses records in silence: acknowledged ones, and what was sent with acks=0, of which
// nobody hears.
func lostOnBoth(c *compare.Comparison) []string {
	var a, b, unheard float64
	found := false
	for i := range c.Rows {
		switch r := &c.Rows[i]; r.Metric {
		case "records.lost.unconfirmed":
			unheard = float64(r.A.Value + r.B.Value)
			fallthrough
		case "records.lost.acked":
			a, b, found = a+float64(r.A.Value), b+float64(r.B.Value), true
		}
	}
	what := " acknowledged records a run"
	if unheard > 0 {
		what = " records a run in silence"
	}
	lost := func(v float64) string { return rough(v, "records") + what }
	switch {
	case !found:
		return nil
	case a > 0 && b == 0:
		return []string{"A loses " + lost(a) + ", B none."}
	case b > 0 && a == 0:
		return []string{"B loses " + lost(b) + ", A none."}
	case a > 0:
		return []string{fmt.Sprintf("A loses %s, B %s.", lost(a), rough(b, "records"))}
	}
	return []string{"Neither loses an acknowledged record."}
}

func capital(s string) string {
	if s == "" {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// design says how both were run, in a few words.
func design(c *compare.Comparison) string {
	words := result.Counted(c.A.Replications, "run") + " of each"
	if c.A.Replications != c.B.Replications {
		words = fmt.Sprintf("%s of A, %s of B", result.Counted(c.A.Replications, "run"), result.Number(float64(c.B.Replications)))
	}
	if c.Paired {
		words += " with the same random numbers"
	}
	return words
}
