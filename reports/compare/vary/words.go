package vary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// Names are short names for runs of which each has a value for each key: the value, or each with
// its key where there are several.
func Names(keys []string, values [][]string) []string {
	names := make([]string, len(values))
	for k, key := range keys {
		all := make([]string, len(values))
		for i := range values {
			all[i] = values[i][k]
		}
		for i, name := range shorten(all) {
			label := strings.Replace(lastOf(key), "replication_factor", "RF", 1) // leaves room for the figures
			switch {
			case len(keys) == 1:
				names[i] = name
			case k == 0:
				names[i] = label + " " + name
			default:
				names[i] += ", " + label + " " + name
			}
		}
	}
	return names
}

// Heading is what stands above the names.
func (t *Table) Heading() string {
	if len(t.Keys) == 1 {
		return lastOf(t.Keys[0])
	}
	return "values"
}

// lastOf is the last part of a key: a setting of Kafka has dots of its own.
func lastOf(key string) string {
	for _, of := range []string{".config.", ".client_options.", ".hardware."} {
		if _, setting, is := strings.Cut(key, of); is {
			return setting
		}
	}
	return key[strings.LastIndexByte(key, '.')+1:]
}

// Legend are the values that do not stand for themselves in a table, with their names.
func (t *Table) Legend() []string {
	var out []string
	for k := range t.Keys {
		var values []string
		for i := range t.Rows {
			values = append(values, t.Rows[i].Values[k])
		}
		for i, name := range shorten(values) {
			if name != values[i] && !slices.Contains(values[:i], values[i]) {
				out = append(out, name+": "+values[i])
			}
		}
	}
	return out
}

// Words give the recommendation with its trade-offs. For years, they also say what durability costs.
func (t *Table) Words() string {
	overview, tradeOffs := []string{t.decision(), t.enough()}, t.tradeOffs()
	sentences := slices.Concat(overview, tradeOffs)
	if first := t.recommendation(); first != "" {
		sentences = slices.Concat([]string{first}, tradeOffs, overview)
	}
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

// enough says which value meets all objectives.
func (t *Table) enough() string {
	of := fmt.Sprintf("the %d values of %s", len(t.Rows), t.Keys[0])
	if len(t.Keys) > 1 {
		of = fmt.Sprintf("the %d combinations of %s", len(t.Rows), strings.Join(t.Keys, " and "))
	}
	if t.Rows[0].Verdict == "" {
		return "These are " + of + ". The scenario has no objectives, so that none of them can be said to be enough."
	}
	words, until := "None of "+of+" surely meets all objectives"+t.failEverywhere()+"."+t.closest(), len(t.Rows)
	if t.First != nil {
		until = *t.First
		words = "Of " + of + ", " + t.Name(until) + " is the first that meets all objectives." + t.cheapest()
		if t.recommendation() != "" {
			words = fmt.Sprintf("Options that meet all objectives: %d of %d.", len(t.passing()), len(t.Rows)) + t.cheapest()
		}
	}
	var unsure, never []string
	for i := range t.Rows[:until] {
		switch v := t.Rows[i].Verdict; {
		case v == result.NoData.String() && unanswered(&t.Runs[i]):
			never = append(never, t.Name(i))
		case v == result.Inconclusive.String() || v == result.NoData.String():
			unsure = append(unsure, t.Name(i))
		}
	}
	if len(unsure) > 0 {
		words += " Whether " + strings.Join(unsure, ", ") + " does cannot be said yet: more runs may tell."
	} else if len(never) == 0 {
		words = strings.Replace(words, " surely ", " ", 1)
	}
	if len(never) > 0 {
		words += " Whether " + strings.Join(never, ", ") + " does cannot be said: with acks=0 nobody is told what is lost."
	}
	return words
}

func (t *Table) failsInAllRows(objective int) bool {
	return !slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Objectives[objective].Verdict != result.Fail.String() })
}

// failEverywhere names the objectives that no value meets.
func (t *Table) failEverywhere() string {
	var all []string
	for k, o := range t.Rows[0].Objectives {
		if t.failsInAllRows(k) {
			all = append(all, o.Expression)
		}
	}
	if len(all) == 0 {
		return ""
	}
	return ": each fails " + strings.Join(all, " and ")
}

// closest names the row that comes nearest to the first objective that all rows fail; "" if they hardly differ.
// Of rows that come about equally near, it names the first.
func (t *Table) closest() string {
	for k := range t.Runs[0].Spec.Objectives {
		if !t.failsInAllRows(k) {
			continue
		}
		gaps := make([]float64, len(t.Rows))
		for i := range t.Rows {
			gaps[i] = math.Abs(float64(t.Rows[i].Objectives[k].Observed) - t.Runs[i].Spec.Objectives[k].Value)
		}
		near := slices.Min(gaps) * (1 + worthSaying)
		if !(slices.Max(gaps) > near) { // also if a figure is not known
			return ""
		}
		row := slices.IndexFunc(gaps, func(gap float64) bool { return gap <= near })
		o := t.Rows[row].Objectives[k]
		return fmt.Sprintf(" The closest is %s, with %s.", t.with(row), result.Quantity(float64(o.Observed), o.Unit))
	}
	return ""
}

// cheapest names the value that meets all objectives with the fewest member-hours; "" if the recommended
// one needs about as few.
func (t *Table) cheapest() string {
	k := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Unit == "member-seconds" })
	if k < 0 {
		return ""
	}
	hours := func(i int) float64 { return float64(t.Rows[i].Figures[k]) }
	best, _ := t.ends(t.passing(), hours)
	if !(hours(best) < hours(*t.Recommended)*(1-worthAdding)) {
		return ""
	}
	return " Of those that do, " + t.Name(best) + " takes the fewest member-hours."
}

// Alike are the figures that are the same in all runs, with their values; no objective names
// them.
func (t *Table) Alike() []string {
	var out []string
	for k := range t.Columns {
		if c := &t.Columns[k]; c.Same && c.Name != allLost {
			out = append(out, c.Title+" "+t.Figure(0, k))
		}
	}
	return out
}

// IsShown reports whether a table for people has a column. It leaves out figures that are the same in all rows or
// repeat another column, and the sum of silently lost and rejected records.
func (t *Table) IsShown(column int) bool {
	c := &t.Columns[column]
	repeats := c.Name == "records.lost.acked" &&
		slices.ContainsFunc(t.Columns, func(c Column) bool { return c.Name == silentlyLost().Name && !c.Same }) &&
		!slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Figures[column] != r.Lost.Silent && !math.IsNaN(float64(r.Lost.Silent)) })
	return !c.Same && !repeats && c.Name != allLost
}

// Figure writes what a row has in a column. Nines of runs that lost nothing are at least so many.
func (t *Table) Figure(row, column int) string {
	c, value := &t.Columns[column], float64(t.Rows[row].Figures[column])
	text := c.Text(value)
	if m, found := t.Runs[row].Set.Metric(c.Metric); found && m.Bound && !math.IsNaN(value) { // it has none where a proof was enough
		return "≥ " + text
	}
	return text
}

// Text writes a value of the column.
func (c *Column) Text(value float64) string {
	if c.Unit == "member-seconds" || c.Unit == "node-seconds" { // its heading says so
		return result.Number(value / 3600)
	}
	return result.Quantity(value, c.Unit)
}
