package vary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// decision says of years which value keeps most, what that costs, and what all of them have to live with: who reads
// nothing else knows what there is to decide. "" where these are no years.
func (t *Table) decision() string {
	if t.Runs[0].Set.Years == nil {
		return ""
	}
	var heard, unheard []int
	for i := range t.Rows {
		if math.IsNaN(float64(t.Rows[i].Lost.Silent)) {
			unheard = append(unheard, i)
		} else {
			heard = append(heard, i)
		}
	}
	var words []string
	if len(heard) > 1 {
		silent := func(i int) float64 { return float64(t.Rows[i].Lost.Silent) }
		best, worst := t.ends(heard, silent)
		if r := t.Recommended; r != nil && silent(*r) == silent(best) {
			best = *r
		}
		words = append(words, t.inSilence(best, worst), t.price(best, worst, heard))
	}
	for _, i := range unheard {
		words = append(words, "Losses with "+t.with(i)+" are not counted here, because the producer never learns of them.")
	}
	return strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), " ")
}

// ends are the rows with the least and the most of a figure, the first ones of several.
func (t *Table) ends(rows []int, figure func(int) float64) (least, most int) {
	least, most = rows[0], rows[0]
	for _, i := range rows {
		if figure(i) < figure(least) {
			least = i
		}
		if figure(i) > figure(most) {
			most = i
		}
	}
	return least, most
}

// with is a row's values in a sentence: acks=all.
func (t *Table) with(i int) string {
	if len(t.Keys) == 1 && t.Name(i) == t.Rows[i].Values[0] {
		return t.Heading() + "=" + t.Name(i)
	}
	return t.Name(i)
}

// inSilence says which value loses least of what was acknowledged.
func (t *Table) inSilence(best, worst int) string {
	least, most := float64(t.Rows[best].Lost.Silent), float64(t.Rows[worst].Lost.Silent)
	const none = "in any failure that was simulated"
	lose := about(most) + t.ofAcked(worst) + " acknowledged records are silently lost " + t.span()
	switch {
	case most < 1:
		return "No option loses an acknowledged record " + none + "."
	case least > most*(1-worthSaying):
		return "With every option, " + lose + "."
	case least < 1:
		return fmt.Sprintf("With %s, %s; with %s, none %s.", t.with(worst), lose, t.with(best), none)
	}
	return fmt.Sprintf("With %s, %s; with %s, %s.", t.with(worst), lose, t.with(best), about(least))
}

// ofAcked says of how many records a row speaks.
func (t *Table) ofAcked(row int) string {
	if all, is := t.Runs[row].Set.Metric("records.acked"); is {
		return " of " + about(all.Mean)
	}
	return ""
}

// worthSaying is from which difference on people choose by it, as a share.
const worthSaying = 0.1

// price is what the value that loses least costs more than the one that loses most, and what applications see fail
// whatever they choose.
func (t *Table) price(best, worst int, rows []int) string {
	var more []string
	for _, c := range ofYears() {
		words := map[string]string{LatencyColumn: "a write takes %s instead of %s (p99)", PriceColumn: "the cluster costs %s per month instead of %s"}[c.Name]
		is, was := c.of(&t.Runs[best]), c.of(&t.Runs[worst])
		text := func(x float64) string { return result.Quantity(result.Round(x, 2), c.Unit) }
		if c.Name == PriceColumn {
			text = dollars
		}
		if words != "" && is > was*(1+worthSaying) {
			more = append(more, fmt.Sprintf(words, text(is), text(was)))
		}
	}
	failed := func(i int) float64 { return float64(t.Rows[i].Lost.Failed) }
	least, _ := t.ends(rows, failed)
	anyway := "With every option, at least %s records are rejected " + t.span() + "%s."
	if added := failed(best) - failed(worst); added > max(1, worthAdding*failed(best)) {
		more = append(more, fmt.Sprintf("%s more records are rejected %s%s", about(added), t.span(), t.mostly(best, worst)))
	}
	var words []string
	if len(more) > 0 {
		words = append(words, "In exchange, "+strings.Join(more, ", and ")+".")
	}
	if failed(least) >= 1 {
		words = append(words, fmt.Sprintf(anyway, about(failed(least)), t.mostly(least, -1)))
	}
	return strings.Join(words, " ")
}

// worthAdding is from which share on people want to know what else fails.
const worthAdding = 0.01

// mostly names the failure of which most comes that applications see fail with one value, beyond what they do with
// another one; −1: beyond nothing.
func (t *Table) mostly(row, beyond int) string {
	by, all := map[string]float64{}, 0.0
	add := func(row int, sign float64) {
		for _, p := range t.Runs[row].Set.Years.Parts {
			if slices.Contains(seenToFail(), "records."+p.Lost) {
				by[p.Cause], all = by[p.Cause]+sign*p.Records, all+sign*p.Records
			}
		}
	}
	add(row, 1)
	if beyond >= 0 {
		add(beyond, -1)
	}
	for _, p := range t.Runs[row].Set.Years.Parts {
		if by[p.Cause] > all/2 {
			return " (mostly: " + p.Cause + ")"
		}
	}
	return ""
}

// span is how long runs are, as in "per year".
func (t *Table) span() string {
	if years := math.Round(t.Runs[0].Set.Years.Span); years > 1 {
		return "in " + result.Quantity(years, "") + " years"
	}
	return "per year"
}

// about is a number as a sentence needs it.
func about(n float64) string {
	if n >= 1e9 {
		return result.Number(result.Round(n/1e9, 2)) + " billion"
	}
	if n >= 1e6 {
		return result.Number(result.Round(n/1e6, 2)) + " million"
	}
	return result.Number(result.Round(n, 2))
}
