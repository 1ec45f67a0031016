package verify

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// words say what missed in a row, and by how much.
func (r *row) words() string {
	values := result.Observed(r.measured)
	figures := fmt.Sprintf("%s: %s measured, %s predicted", r.Title(), r.list(values), r.Interval())
	low, high := float64(r.Low), float64(r.High)
	var below, above int
	var off float64 // the farthest
	for _, v := range values {
		switch {
		case v < low:
			below++
			off = max(off, low-v)
		case v > high:
			above++
			off = max(off, v-high)
		}
	}
	if below+above == 0 {
		return figures + "; further to one side than chance goes"
	}
	return fmt.Sprintf("%s; %s, by %s%s", figures, sides(below, above, len(values)), upTo(below+above > 1), result.Quantity(off, r.Unit))
}

// sides says in how many of n repetitions the interval was missed, and to which side.
func sides(below, above, n int) string {
	many := func(k int) string {
		if k == n {
			return "every repetition"
		}
		return fmt.Sprintf("%d of %s", k, result.Counted(n, "repetition"))
	}
	switch {
	case above == 0:
		return "below it in " + many(below)
	case below == 0:
		return "above it in " + many(above)
	}
	return fmt.Sprintf("below it in %d and above it in %s", below, many(above))
}

func upTo(several bool) string {
	if several {
		return "up to "
	}
	return ""
}

// list writes measured values, many of them by their extremes.
func (r *row) list(values []float64) string {
	const most = 3
	if len(values) > most {
		return result.Span(slices.Min(values), slices.Max(values), r.Unit)
	}
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = result.Quantity(v, r.Unit)
	}
	if len(texts) < 2 {
		return strings.Join(texts, "")
	}
	return strings.Join(texts[:len(texts)-1], ", ") + " and " + texts[len(texts)-1]
}

// Interval writes the prediction interval.
func (r *Row) Interval() string { return result.Span(float64(r.Low), float64(r.High), r.Unit) }

// words say what missed in a scenario: first by more than the margin, then by less, each
// by how unlikely it is.
func (s *Scenario) words() []string {
	out := []string{}
	switch {
	case s.Verdict != NoData:
	case s.Repetitions < leastRepetitions:
		return append(out, fmt.Sprintf("No data: %s; at least %d are needed, because a single one cannot be told from a mishap.",
			result.Counted(s.Repetitions, "repetition"), leastRepetitions))
	case s.Replications < leastSamples:
		return append(out, fmt.Sprintf("No data: %s; at least %d are needed for an interval of 95 %%.",
			result.Counted(s.Replications, "run"), leastSamples))
	default:
		return append(out, "No data: nothing was observed on both sides that could have come out otherwise.")
	}
	if s.Verdict == Fail && s.AdjustedP <= scenarioLevel {
		out = append(out, fmt.Sprintf("%d of %d values are covered where at least %d should be.",
			s.Summary.Covered, s.Summary.Values, s.Summary.LeastCovered))
	}
	var missed []*Row
	for i := range s.Rows {
		if s.Rows[i].Words != "" {
			missed = append(missed, &s.Rows[i])
		}
	}
	slices.SortStableFunc(missed, func(a, b *Row) int {
		return cmp.Or(cmp.Compare(min(b.Missed, 1), min(a.Missed, 1)), cmp.Compare(a.P, b.P))
	})
	for _, r := range missed {
		out = append(out, r.lead()+r.Words+".")
	}
	return out
}

// GrosslyOff begins what is said of a row that fails.
const GrosslyOff = "Grossly off: "

// lead begins what is said of a row: how bad it is.
func (r *Row) lead() string {
	switch {
	case r.Verdict == Fail:
		return GrosslyOff
	case r.Missed > 0:
		return "Missed: "
	case r.Covered < r.Values:
		return "Missed by " + result.Percent(margin) + " at most: "
	}
	return "Inside: "
}

// words are the verdict in sentences.
func (v *Verification) words() []string {
	p := &v.Pooled
	least, ending := p.LeastCovered, "A right model fails at most once in 20 such verifications."
	if v.Gate != nil {
		least = v.Gate.LeastCovered
		ending = fmt.Sprintf("Judged by everything together alone: a model whose intervals cover %s fails in %s of such verifications.",
			result.Percent(v.Gate.Coverage), result.Percent(pooledLevel))
	}
	out := []string{}
	if p.Values > 0 {
		out = append(out, fmt.Sprintf("%s of %s lie in their 95 %% prediction interval (%s); fewer than %s would fail.",
			result.Number(float64(p.Covered)), result.Counted(p.Values, "measured value"), result.Percent(float64(p.Share)), result.Number(float64(least))))
	}
	var failed, lacking []string
	for i := range v.Scenarios {
		switch s := &v.Scenarios[i]; s.Verdict {
		case Fail:
			failed = append(failed, s.Name)
		case NoData:
			lacking = append(lacking, s.Name)
		case Pass, Inconclusive:
		}
	}
	if n := v.count(func(r *Row) bool { return r.Verdict == Fail }); n > 0 {
		out = append(out, fmt.Sprintf("%s grossly off, which chance does to any row in at most 1 of 100 right models.", result.Counted(n, "row")+areIs(n)))
	}
	if n := v.count(func(r *Row) bool { return r.Verdict == Pass && r.AdjustedP <= rowLevel }); n > 0 {
		out = append(out, fmt.Sprintf("%s further off than chance goes, but by %s at most: too little to fail.",
			result.Counted(n, "row")+areIs(n), result.Percent(margin)))
	}
	if len(failed) > 0 && len(v.Scenarios) > 1 {
		out = append(out, "Failed: "+strings.Join(failed, ", ")+".")
	}
	if len(lacking) > 0 {
		out = append(out, "No data: "+strings.Join(lacking, ", ")+".")
	}
	if u := p.Undisturbed; u != nil && u.Values > 0 {
		out = append(out, fmt.Sprintf("Without the disturbed repetitions %s of %s (%s).",
			result.Number(float64(u.Covered)), result.Number(float64(u.Values)), result.Percent(float64(u.Covered)/float64(u.Values))))
	}
	if !math.IsNaN(float64(p.RelativeError)) {
		out = append(out, fmt.Sprintf("Medians are off by %s in the median.", result.Percent(float64(p.RelativeError))))
	}
	return append(out, ending)
}

// count is how many rows of all scenarios are what is asked for.
func (v *Verification) count(is func(*Row) bool) int {
	n := 0
	for i := range v.Scenarios {
		for k := range v.Scenarios[i].Rows {
			if is(&v.Scenarios[i].Rows[k]) {
				n++
			}
		}
	}
	return n
}

func areIs(n int) string {
	if n == 1 {
		return " is"
	}
	return " are"
}
