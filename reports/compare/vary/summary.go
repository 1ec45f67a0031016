package vary

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// VariantNames returns a short display name for each scenario variant, given its value for each
// varied key. With one key, the name is the value. With several keys, the name lists each key and
// value.
func VariantNames(keys []string, values [][]string) []string {
	names := make([]string, len(values))
	for k, key := range keys {
		all := make([]string, len(values))
		for i := range values {
			all[i] = values[i][k]
		}
		for i, name := range shortValueNames(all) {
			label := strings.Replace(shortKeyName(key), "replication_factor", "RF", 1) // Abbreviate the key to leave room for the table's other columns.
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

// RowNameHeading returns the heading of the table column that holds the row names.
func (t *Table) RowNameHeading() string {
	if len(t.VariedKeys) == 1 {
		return shortKeyName(t.VariedKeys[0])
	}
	return "values"
}

// shortKeyName returns the last component of a key path. A Kafka setting is kept whole, although its
// name contains dots.
func shortKeyName(key string) string {
	for _, separator := range []string{".config.", ".client_options.", ".hardware."} {
		if _, setting, found := strings.Cut(key, separator); found {
			return setting
		}
	}
	return key[strings.LastIndexByte(key, '.')+1:]
}

// Legend returns a "name: value" line for each value that the table shows under an abbreviated
// name.
func (t *Table) Legend() []string {
	var out []string
	for k := range t.VariedKeys {
		var values []string
		for i := range t.Rows {
			values = append(values, t.Rows[i].VariedValues[k])
		}
		for i, name := range shortValueNames(values) {
			if name != values[i] && !slices.Contains(values[:i], values[i]) {
				out = append(out, name+": "+values[i])
			}
		}
	}
	return out
}

// Summary returns the recommendation and its trade-offs as text. For the yearly model, it also
// describes the cost of durability.
func (t *Table) Summary() string {
	overview, tradeOffs := []string{t.describeDurabilityTradeOff(), t.describePassingVariants()}, t.describeTradeOffs()
	sentences := slices.Concat(overview, tradeOffs)
	if first := t.describeRecommendation(); first != "" {
		sentences = slices.Concat([]string{first}, tradeOffs, overview)
	}
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

// describePassingVariants describes which scenario variants meet all objectives, and which have an
// inconclusive verdict.
func (t *Table) describePassingVariants() string {
	subject := fmt.Sprintf("the %d values of %s", len(t.Rows), t.VariedKeys[0])
	if len(t.VariedKeys) > 1 {
		subject = fmt.Sprintf("the %d combinations of %s", len(t.Rows), strings.Join(t.VariedKeys, " and "))
	}
	if t.Rows[0].Verdict == "" {
		return "These are " + subject + ". Add objectives to the scenario to get a recommendation."
	}
	text, until := "None of "+subject+" clearly meets all objectives"+t.describeAlwaysFailingObjectives()+"."+t.describeClosestFailingVariant(), len(t.Rows)
	if t.FirstPassingRowIndex != nil {
		until = *t.FirstPassingRowIndex
		text = "Of " + subject + ", " + t.RowName(until) + " is the first that meets all objectives." + t.describeFewestConsumerHours()
		if t.describeRecommendation() != "" {
			text = fmt.Sprintf("Options that meet all objectives: %d of %d.", len(t.passingRows()), len(t.Rows)) + t.describeFewestConsumerHours()
		}
	}
	var inconclusive, acksZero []string
	for i := range t.Rows[:until] {
		switch v := t.Rows[i].Verdict; {
		case v == result.NoData.String() && usesAcksZero(&t.Runs[i]):
			acksZero = append(acksZero, t.RowName(i))
		case v == result.Inconclusive.String() || v == result.NoData.String():
			inconclusive = append(inconclusive, t.RowName(i))
		}
	}
	if len(inconclusive) > 0 {
		text += " The result for " + strings.Join(inconclusive, ", ") + " is inconclusive; try more runs."
	} else if len(acksZero) == 0 {
		text = strings.Replace(text, " clearly ", " ", 1)
	}
	if len(acksZero) > 0 {
		text += " The result for " + strings.Join(acksZero, ", ") + " is unknown, because acks=0 hides losses from the producer."
	}
	return text
}

func (t *Table) isObjectiveFailedByAllRows(objective int) bool {
	return !slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Objectives[objective].Verdict != result.Fail.String() })
}

// describeAlwaysFailingObjectives returns a clause that names the objectives that every option fails, or ""
// if there are none.
func (t *Table) describeAlwaysFailingObjectives() string {
	var all []string
	for k, o := range t.Rows[0].Objectives {
		if t.isObjectiveFailedByAllRows(k) {
			all = append(all, o.Expression)
		}
	}
	if len(all) == 0 {
		return ""
	}
	return ": each fails " + strings.Join(all, " and ")
}

// describeClosestFailingVariant finds the first objective that every scenario variant fails, and
// names the variant that comes closest to meeting it. If several variants are about equally close,
// it names the first. It returns "" if all variants miss the objective by about the same amount.
func (t *Table) describeClosestFailingVariant() string {
	for k := range t.Runs[0].Spec.Objectives {
		if !t.isObjectiveFailedByAllRows(k) {
			continue
		}
		gaps := make([]float64, len(t.Rows))
		for i := range t.Rows {
			gaps[i] = math.Abs(float64(t.Rows[i].Objectives[k].Observed) - t.Runs[i].Spec.Objectives[k].Value)
		}
		threshold := slices.Min(gaps) * (1 + notableRelativeDifference)
		if !(slices.Max(gaps) > threshold) { // Name no variant if all miss the objective by a similar amount, or if a value is NaN.
			return ""
		}
		row := slices.IndexFunc(gaps, func(gap float64) bool { return gap <= threshold })
		o := t.Rows[row].Objectives[k]
		return fmt.Sprintf(" The closest is %s, with %s.", t.variantLabel(row), result.FormatQuantity(float64(o.Observed), o.Unit))
	}
	return ""
}

// describeFewestConsumerHours names the scenario variant that meets the objectives with the fewest
// consumer hours. It returns "" if that variant saves hardly any hours over the recommended
// variant.
func (t *Table) describeFewestConsumerHours() string {
	k := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Unit == "member-seconds" })
	if k < 0 {
		return ""
	}
	hours := func(i int) float64 { return float64(t.Rows[i].ColumnValues[k]) }
	best, _ := t.rowsWithMinAndMaxValue(t.passingRows(), hours)
	if !(hours(best) < hours(*t.RecommendedRowIndex)*(1-minReportedRelativeDifference)) {
		return ""
	}
	return " Of the passing options, " + t.RowName(best) + " needs the fewest consumer hours."
}

// DescribeConstantColumns returns the title and value of each column that is equal in all runs and not used
// by an objective.
func (t *Table) DescribeConstantColumns() []string {
	var out []string
	for k := range t.Columns {
		if c := &t.Columns[k]; c.IsSameInAllVariants && c.Name != totalLostColumnName {
			out = append(out, c.Title+" "+t.FormatCell(0, k))
		}
	}
	return out
}

// IsColumnShown reports whether a column appears in the human-readable table. A column is hidden if
// it is equal in all rows, repeats another column, or is the sum of silently lost and rejected
// records.
func (t *Table) IsColumnShown(column int) bool {
	c := &t.Columns[column]
	repeats := c.Name == "records.lost.acked" &&
		slices.ContainsFunc(t.Columns, func(c Column) bool { return c.Name == silentlyLostColumn().Name && !c.IsSameInAllVariants }) &&
		!slices.ContainsFunc(t.Rows, func(r Row) bool {
			return r.ColumnValues[column] != r.Losses.SilentlyLostRecords && !math.IsNaN(float64(r.Losses.SilentlyLostRecords))
		})
	return !c.IsSameInAllVariants && !repeats && c.Name != totalLostColumnName
}

// FormatCell formats the value in a row and column. A value that is only a lower bound, such as the
// durability of a run that lost no records, is prefixed with "≥".
func (t *Table) FormatCell(row, column int) string {
	c, value := &t.Columns[column], float64(t.Rows[row].ColumnValues[column])
	text := c.FormatValue(value)
	if m, found := t.Runs[row].Set.Metric(c.Metric); found && m.Bound && !math.IsNaN(value) { // Do not prefix NaN, which is the value of an objective that was proved from the configuration.
		return "≥ " + text
	}
	return text
}

// FormatValue formats a value in the column's unit.
func (c *Column) FormatValue(value float64) string {
	if c.Unit == "member-seconds" || c.Unit == "node-seconds" { // Convert seconds to hours, the unit in the column heading.
		return result.FormatNumber(value / 3600)
	}
	return result.FormatQuantity(value, c.Unit)
}
