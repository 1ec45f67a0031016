package verify

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// explain describes which of a row's values missed the interval, and by how much.
func (r *row) explain() string {
	values := result.DropNaN(r.measured)
	figures := fmt.Sprintf("%s: %s measured, %s predicted", r.Title(), r.formatValues(values), r.FormatInterval())
	low, high := float64(r.Low), float64(r.High)
	var below, above int
	var maxDistance float64 // largest distance outside the interval
	for _, v := range values {
		switch {
		case v < low:
			below++
			maxDistance = max(maxDistance, low-v)
		case v > high:
			above++
			maxDistance = max(maxDistance, v-high)
		}
	}
	if below+above == 0 {
		return figures + "; further to one side than chance goes"
	}
	return fmt.Sprintf("%s; %s, by %s%s", figures, describeMissSides(below, above, len(values)), upToPrefix(below+above > 1), result.FormatQuantity(maxDistance, r.Unit))
}

// describeMissSides describes how many of n repetitions fell below and above the interval.
func describeMissSides(below, above, n int) string {
	many := func(k int) string {
		if k == n {
			return "every repetition"
		}
		return fmt.Sprintf("%d of %s", k, result.Plural(n, "repetition"))
	}
	switch {
	case above == 0:
		return "below it in " + many(below)
	case below == 0:
		return "above it in " + many(above)
	}
	return fmt.Sprintf("below it in %d and above it in %s", below, many(above))
}

func upToPrefix(several bool) string {
	if several {
		return "up to "
	}
	return ""
}

// formatValues lists up to three measured values, or gives the range of a longer list.
func (r *row) formatValues(values []float64) string {
	const maxListed = 3
	if len(values) > maxListed {
		return result.FormatRange(slices.Min(values), slices.Max(values), r.Unit)
	}
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = result.FormatQuantity(v, r.Unit)
	}
	if len(texts) < 2 {
		return strings.Join(texts, "")
	}
	return strings.Join(texts[:len(texts)-1], ", ") + " and " + texts[len(texts)-1]
}

// FormatInterval formats the prediction interval with its unit.
func (r *Row) FormatInterval() string {
	return result.FormatRange(float64(r.Low), float64(r.High), r.Unit)
}

// explain describes a scenario's misses. Rows that missed by more than the margin come first, and
// each group is sorted by p-value.
func (s *Scenario) explain() []string {
	out := []string{}
	switch {
	case s.Verdict != NoData:
	case s.Repetitions < minRepetitions:
		return append(out, fmt.Sprintf("No data: %s; at least %d are needed, because a single one cannot be told from a mishap.",
			result.Plural(s.Repetitions, "repetition"), minRepetitions))
	case s.Replications < minSamples:
		return append(out, fmt.Sprintf("No data: %s; at least %d are needed for an interval of 95 %%.",
			result.Plural(s.Replications, "run"), minSamples))
	default:
		return append(out, "No data: nothing was observed on both sides that could have come out otherwise.")
	}
	if s.Verdict == Fail && s.AdjustedP <= scenarioLevel {
		out = append(out, fmt.Sprintf("%d of %d values are covered where at least %d should be.",
			s.Summary.Covered, s.Summary.Values, s.Summary.MinCovered))
	}
	var missed []*Row
	for i := range s.Rows {
		if s.Rows[i].Explanation != "" {
			missed = append(missed, &s.Rows[i])
		}
	}
	slices.SortStableFunc(missed, func(a, b *Row) int {
		return cmp.Or(cmp.Compare(min(b.Missed, 1), min(a.Missed, 1)), cmp.Compare(a.P, b.P))
	})
	for _, r := range missed {
		out = append(out, r.severityPrefix()+r.Explanation+".")
	}
	return out
}

// GrossMissPrefix starts the explanation of a row that fails.
const GrossMissPrefix = "Grossly off: "

// severityPrefix returns the start of a row's explanation, which states how severe the miss is.
func (r *Row) severityPrefix() string {
	switch {
	case r.Verdict == Fail:
		return GrossMissPrefix
	case r.Missed > 0:
		return "Missed: "
	case r.Covered < r.Values:
		return "Missed by " + result.FormatPercent(missMargin) + " at most: "
	}
	return "Inside: "
}

// explain describes the overall verdict in sentences.
func (v *Verification) explain() []string {
	p := &v.Pooled
	least, ending := p.MinCovered, "A right model fails at most once in 20 such verifications."
	if v.Gate != nil {
		least = v.Gate.MinCovered
		ending = fmt.Sprintf("Judged by everything together alone: a model whose intervals cover %s fails in %s of such verifications.",
			result.FormatPercent(v.Gate.Coverage), result.FormatPercent(pooledLevel))
	}
	out := []string{}
	if p.Values > 0 {
		out = append(out, fmt.Sprintf("%s of %s lie in their 95 %% prediction interval (%s); fewer than %s would fail.",
			result.FormatNumber(float64(p.Covered)), result.Plural(p.Values, "measured value"), result.FormatPercent(float64(p.Coverage)), result.FormatNumber(float64(least))))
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
	if n := v.countRows(func(r *Row) bool { return r.Verdict == Fail }); n > 0 {
		out = append(out, fmt.Sprintf("%s grossly off, which chance does to any row in at most 1 of 100 right models.", result.Plural(n, "row")+isOrAre(n)))
	}
	if n := v.countRows(func(r *Row) bool { return r.Verdict == Pass && r.AdjustedP <= rowLevel }); n > 0 {
		out = append(out, fmt.Sprintf("%s further off than chance goes, but by %s at most: too little to fail.",
			result.Plural(n, "row")+isOrAre(n), result.FormatPercent(missMargin)))
	}
	if len(failed) > 0 && len(v.Scenarios) > 1 {
		out = append(out, "Failed: "+strings.Join(failed, ", ")+".")
	}
	if len(lacking) > 0 {
		out = append(out, "No data: "+strings.Join(lacking, ", ")+".")
	}
	if u := p.Undisturbed; u != nil && u.Values > 0 {
		out = append(out, fmt.Sprintf("Without the disturbed repetitions %s of %s (%s).",
			result.FormatNumber(float64(u.Covered)), result.FormatNumber(float64(u.Values)), result.FormatPercent(float64(u.Covered)/float64(u.Values))))
	}
	if !math.IsNaN(float64(p.RelativeError)) {
		out = append(out, fmt.Sprintf("Medians are off by %s in the median.", result.FormatPercent(float64(p.RelativeError))))
	}
	return append(out, ending)
}

// countRows returns the number of rows in all scenarios that satisfy match.
func (v *Verification) countRows(match func(*Row) bool) int {
	n := 0
	for i := range v.Scenarios {
		for k := range v.Scenarios[i].Rows {
			if match(&v.Scenarios[i].Rows[k]) {
				n++
			}
		}
	}
	return n
}

func isOrAre(n int) string {
	if n == 1 {
		return " is"
	}
	return " are"
}
