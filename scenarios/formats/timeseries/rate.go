package timeseries

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// ColumnValues returns the values of a column, or the sum of several columns, at the table's times.
// Values are in records, bytes or seconds, and per second if the heading has a rate period. Missing
// values are NaN.
func (t *Table) ColumnValues(columns ...int) (HeadingInfo, []float64, error) {
	if err := t.rejectSeriesThatMayBeTotal(columns); err != nil {
		return HeadingInfo{}, nil, err
	}
	return t.sumColumns(columns)
}

// SumMatchingColumns returns the values of the column or columns that choice selects. choice is a
// heading or a substring of Prometheus-style series names. If choice is empty, the file must have
// only one value column, or only one whose heading is a record rate, such as "in (records/s)".
//
// If several series match, they are summed, because each belongs to one broker, topic or partition
// and the load is their total. Missing values are skipped, as in Prometheus's sum().
func (t *Table) SumMatchingColumns(choice string) (HeadingInfo, []float64, error) {
	columns, warning, err := t.chooseColumns(choice)
	if err != nil {
		return HeadingInfo{}, nil, err
	}
	info, values, err := t.sumColumns(columns)
	info.Warning = cmp.Or(info.Warning, warning)
	return info, values, err
}

func (t *Table) sumColumns(columns []int) (info HeadingInfo, sum []float64, err error) {
	var selected, others []column
	for i, c := range t.columns {
		if slices.Contains(columns, i) {
			selected = append(selected, c)
		} else {
			others = append(others, c)
		}
	}
	decimal, err := detectDecimalSeparator(selected, others, t.separator)
	if err != nil {
		return info, nil, err
	}
	for k, i := range columns {
		columnInfo, values, err := t.parseColumn(i, decimal)
		switch {
		case err != nil:
			return info, nil, err
		case k == 0:
			sum = t.resample(&t.columns[i], values)
			info = columnInfo
			continue
		case columnInfo.Unit != info.Unit:
			return info, nil,
				fmt.Errorf(
					"%s cannot be summed, because only some are in bytes; select the columns, such as column: %q",
					t.formatColumnNames(columns), t.Headings[i],
				)
		}
		for at, value := range t.resample(&t.columns[i], values) {
			switch {
			case math.IsNaN(value):
			case math.IsNaN(sum[at]):
				sum[at] = value
			default:
				sum[at] += value
			}
		}
	}
	return info, sum, nil
}

// parseColumn parses the values of a column at the column's own timestamps.
func (t *Table) parseColumn(column int, decimal byte) (HeadingInfo, []float64, error) {
	heading := t.Headings[column]
	c := &t.columns[column]
	info := ParseHeading(heading)
	if info.Err != nil {
		return info, nil, fmt.Errorf("the heading %q %w", heading, info.Err)
	}
	if info.MayBePerRowCount && !info.IsCumulativeCounter {
		info.RatePeriod = t.periodCountedPerRow
	}
	values := make([]float64, len(c.cells))
	hasRateCells := false
	// whether a nonzero cell has established the column's unit; cells may carry their own unit suffix
	isUnitKnown := false
	for i, cell := range c.cells {
		values[i] = math.NaN()
		if isMissingValue(cell) {
			continue
		}
		value, cellInfo, err := parseQuantity(cell, decimal, info)
		switch {
		case err != nil:
			return info, nil, fmt.Errorf("%s: %q %w", t.cellLocation(c, i), cell, err)
		case isUnitKnown && value != 0 && cellInfo.Unit != info.Unit:
			return info, nil,
				fmt.Errorf("%s: %q has a different unit from the rows above it", t.cellLocation(c, i), cell)
		}
		values[i] = value * cellInfo.baseUnitFactor()
		if value != 0 {
			info.Unit = cellInfo.Unit
			isUnitKnown = true
			hasRateCells = cellInfo.RatePeriod > 0
		}
	}
	if info.RatePeriod > 0 || (hasRateCells && !info.IsCumulativeCounter) || info.Quantity > EgressTraffic {
		return info, values, nil
	}
	values, err := info.convertCounterToRates(heading, c.timestamps, values)
	return info, values, err
}

// DescribeColumn is like ParseHeading, but also considers the unit in the cells. A column of rates, such
// as Grafana's 12 MB/s, is incoming traffic unless its heading names something else.
func (t *Table) DescribeColumn(column int) HeadingInfo {
	info := ParseHeading(t.Headings[column])
	for _, cell := range t.columns[column].cells {
		digits, suffix := cutLeadingNumber(cell)
		if digits == "" || suffix == "" {
			continue
		}
		if unit, err := parseUnitSuffix(suffix); err == nil && unit.RatePeriod > 0 && info.RatePeriod == 0 {
			info.RatePeriod = unit.RatePeriod
			info.Unit = max(info.Unit, unit.Unit)
			info.Quantity = cmp.Or(info.Quantity, IngressTraffic)
		}
		break
	}
	return info
}

// chooseColumns returns the indexes of the columns that SumMatchingColumns should add up, and a
// warning if several columns have the chosen heading.
func (t *Table) chooseColumns(choice string) (columns []int, warning string, err error) {
	values := t.ValueColumnIndexes()
	if len(values) == 0 {
		return nil, "", errNoValues()
	}
	if choice != "" {
		var exactMatches, partialMatches []int
		for _, column := range values {
			if strings.EqualFold(t.Headings[column], choice) {
				exactMatches = append(exactMatches, column)
			}
			if t.HasLabeledSeries && strings.Contains(t.Headings[column], choice) {
				partialMatches = append(partialMatches, column)
			}
		}
		if len(exactMatches) > 1 {
			warning = fmt.Sprintf("%d columns are named %q, and the first one is used; give each a unique heading",
				len(exactMatches), choice)
		}
		if len(exactMatches) > 0 {
			return exactMatches[:1], warning, nil
		}
		if len(partialMatches) == 0 {
			return nil, "", fmt.Errorf("no column is named %q; the columns are %s", choice, t.formatColumnNames(values))
		}
		values = partialMatches
	}
	if err := t.rejectSeriesThatMayBeTotal(values); err != nil {
		return nil, "", err
	}
	metrics := t.groupByMetric(values)
	columns = t.defaultMetricColumns(metrics, func(column int) HeadingInfo { return ParseHeading(t.Headings[column]) })
	if columns == nil {
		columns = t.defaultMetricColumns(metrics, t.DescribeColumn)
	}
	if columns == nil {
		return nil, "", fmt.Errorf("there are %d value columns: %s; select one, such as column: %s",
			len(metrics), t.formatColumnNames(values), t.formatColumnNames(values[:1]))
	}
	return columns, "", nil
}

func errNoValues() error {
	return errors.New("there is no numeric column besides the times; use two columns, a time and a rate")
}

var totalLabelRegex = regex.Lazy(`(?i)="(_*(total|sum|all|gesamt|summe|alle|tous|todos|tutti|totale)_*|\*)"`)

// rejectSeriesThatMayBeTotal returns an error if one of the series may be the sum of the others.
func (t *Table) rejectSeriesThatMayBeTotal(series []int) error {
	if !t.HasLabeledSeries {
		return nil
	}
	labels := 0
	for _, i := range series {
		labels = max(labels, strings.Count(t.Headings[i], `="`))
	}
	for _, i := range series {
		switch heading := t.Headings[i]; {
		case strings.Count(heading, `="`) < labels:
			return fmt.Errorf("the series %s lacks a label that the others have and may be their total; "+
				"query sum(...) of the series that you need", heading)
		case len(series) > 1 && totalLabelRegex().MatchString(heading):
			return fmt.Errorf("the series %s may be the total of the others; remove its rows, or select the series, "+
				"such as column: %s", heading, t.formatColumnNames(series[:1]))
		}
	}
	return nil
}

// groupByMetric groups column indexes by metric. Labeled series with the same metric name form one
// group, and every other column forms a group of its own. The series of a Prometheus response all
// form one group if ParseHeading interprets their names identically.
func (t *Table) groupByMetric(columns []int) [][]int {
	var names []string
	var metrics [][]int
	for _, i := range columns {
		name, _, _ := strings.Cut(t.Headings[i], "{")
		k := slices.Index(names, name)
		if k < 0 || !t.HasLabeledSeries {
			k = len(metrics)
			names = append(names, name)
			metrics = append(metrics, nil)
		}
		metrics[k] = append(metrics[k], i)
	}
	if t.separator == 0 &&
		!slices.ContainsFunc(names, func(name string) bool { return ParseHeading(name) != ParseHeading(names[0]) }) {
		return [][]int{columns}
	}
	return metrics
}

// defaultMetricColumns returns the columns of the metric to use if the user names none. Judging by
// describe, it prefers a record rate, then a byte rate, then a column named "value", and then
// any metric that may be traffic (not lag, member counts or errors). It returns nil if several
// metrics match equally well. If there is only one metric, it is always chosen.
func (t *Table) defaultMetricColumns(metrics [][]int, describe func(column int) HeadingInfo) []int {
	for _, matches := range []func(info HeadingInfo, heading string) bool{
		func(info HeadingInfo, _ string) bool { return info.RatePeriod > 0 && info.Unit == Records },
		func(info HeadingInfo, _ string) bool { return info.RatePeriod > 0 && info.Unit == Bytes },
		func(_ HeadingInfo, heading string) bool { return isValueHeading(heading) },
		func(HeadingInfo, string) bool { return true },
	} {
		var found [][]int
		for _, metric := range metrics {
			if info := describe(metric[0]); info.Quantity <= EgressTraffic && matches(info, t.Headings[metric[0]]) {
				found = append(found, metric)
			}
		}
		switch {
		case len(found) == 1:
			return found[0]
		case len(found) > 1:
			return nil
		}
	}
	if len(metrics) == 1 {
		return metrics[0]
	}
	return nil
}

// isValueHeading reports whether a column is named "value", as opposed to columns that number or
// label the rows.
func isValueHeading(heading string) bool {
	name, _, _ := strings.Cut(heading, "{")
	return isOneOf(strings.Trim(foldCaseAndAccents(name), "_ "), "value values wert valeur valor valore waarde wartosc")
}

// formatColumnNames lists the names of columns for use in a message.
func (t *Table) formatColumnNames(columns []int) string {
	const maxNames = 8
	var names []string
	for _, column := range columns[:min(maxNames, len(columns))] {
		name := strconv.Quote(t.Headings[column])
		if t.Headings[column] == "" {
			name = "column " + strconv.Itoa(t.columns[column].positionInFile)
		}
		names = append(names, name)
	}
	if more := len(columns) - maxNames; more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return strings.Join(names, ", ")
}
