package timeseries

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Column is what a column holds at the times of the table, or the sum of several: values in the
// records, bytes or seconds of its meaning, and each second where that has a Per. NaN stands where
// there is none.
func (t *Table) Column(columns ...int) (Meaning, []float64, error) {
	if err := t.total(columns); err != nil {
		return Meaning{}, nil, err
	}
	return t.sum(columns)
}

// Sum is the column that is meant, or the sum of those that are. choice is a heading or, of
// series, a part that those meant have in common. Without it a file has one column of values,
// or one whose heading alone is a rate of records, as in "in (records/s)".
//
// Several series are added up: each is of a broker, a topic or a partition, and the load
// is that of all. Where one has no value the others count, as with Prometheus's sum().
func (t *Table) Sum(choice string) (Meaning, []float64, error) {
	columns, doubt, err := t.choose(choice)
	if err != nil {
		return Meaning{}, nil, err
	}
	m, values, err := t.sum(columns)
	if m.Doubt == "" {
		m.Doubt = doubt
	}
	return m, values, err
}

func (t *Table) sum(columns []int) (all Meaning, sum []float64, err error) {
	var read, others []column
	for i, c := range t.columns {
		if slices.Contains(columns, i) {
			read = append(read, c)
		} else {
			others = append(others, c)
		}
	}
	decimal, err := decimalOf(read, others, t.separator)
	if err != nil {
		return all, nil, err
	}
	for k, i := range columns {
		m, values, err := t.read(i, decimal)
		switch {
		case err != nil:
			return all, nil, err
		case k == 0:
			all, sum = m, t.onto(&t.columns[i], values)
			continue
		case m.Unit != all.Unit:
			return all, nil, fmt.Errorf("%s cannot be added up, as some are of bytes; say which ones, as in column: %q", t.list(columns), t.Headings[i])
		}
		for at, value := range t.onto(&t.columns[i], values) {
			switch {
			case math.IsNaN(value):
			case math.IsNaN(sum[at]):
				sum[at] = value
			default:
				sum[at] += value
			}
		}
	}
	return all, sum, nil
}

// read reads the values of a column at its own times.
func (t *Table) read(column int, decimal byte) (Meaning, []float64, error) {
	heading, c := t.Headings[column], &t.columns[column]
	m := Meant(heading)
	if m.Err != nil {
		return m, nil, fmt.Errorf("the heading %q %w", heading, m.Err)
	}
	if m.Count && !m.Running {
		m.Per = t.every
	}
	values := make([]float64, len(c.cells))
	known := false // what they are of, as a cell may say, too
	for i, cell := range c.cells {
		if values[i] = math.NaN(); missing(cell) {
			continue
		}
		value, own, err := amount(cell, decimal, m)
		switch {
		case err != nil:
			return m, nil, fmt.Errorf("%s: %q %w", t.placeOf(c, i), cell, err)
		case known && value != 0 && own.Unit != m.Unit:
			return m, nil, fmt.Errorf("%s: %q is of another kind than what stands above it", t.placeOf(c, i), cell)
		}
		values[i] = value * own.perSecond()
		if value != 0 {
			m.Unit, known = own.Unit, true
		}
	}
	if m.Per > 0 || m.Of > Out {
		return m, values, nil
	}
	values, err := m.counted(heading, c.at, values)
	return m, values, err
}

// choose finds the columns that Sum is to add up, and says what speaks against them.
func (t *Table) choose(choice string) (columns []int, doubt string, err error) {
	values := t.Values()
	if len(values) == 0 {
		return nil, "", errNoValues()
	}
	if choice != "" {
		var named, alike []int
		for _, column := range values {
			if strings.EqualFold(t.Headings[column], choice) {
				named = append(named, column)
			}
			if t.Series && strings.Contains(t.Headings[column], choice) {
				alike = append(alike, column)
			}
		}
		if len(named) > 1 {
			doubt = fmt.Sprintf("%d columns are called %q, and the first is taken; give each a heading of its own", len(named), choice)
		}
		if len(named) > 0 {
			return named[:1], doubt, nil
		}
		if len(alike) == 0 {
			return nil, "", fmt.Errorf("no column is called %q; there are %s", choice, t.list(values))
		}
		values = alike
	}
	if err := t.total(values); err != nil {
		return nil, "", err
	}
	things := t.things(values)
	if columns = meant(things, t.Headings); columns == nil {
		return nil, "", fmt.Errorf("%d columns of values: %s; say which one, as in column: %s", len(things), t.list(values), t.list(values[:1]))
	}
	return columns, "", nil
}

func errNoValues() error {
	return errors.New("no column of numbers beside the times; write two columns, a time and a rate")
}

// total finds a series that may be the sum of others.
func (t *Table) total(series []int) error {
	if !t.Series {
		return nil
	}
	all := regexp.MustCompile(`(?i)="(_*(total|sum|all|gesamt|summe|alle|tous|todos|tutti|totale)_*|\*)"`)
	labels := 0
	for _, i := range series {
		labels = max(labels, strings.Count(t.Headings[i], `="`))
	}
	for _, i := range series {
		switch heading := t.Headings[i]; {
		case strings.Count(heading, `="`) < labels:
			return fmt.Errorf("the series %s lacks a label that others have, and may be their total; ask Prometheus for sum(...) of those that count", heading)
		case len(series) > 1 && all.MatchString(heading):
			return fmt.Errorf("the series %s may be the total of the others; leave its rows out, or say which ones count, as in column: %s", heading, t.list(series[:1]))
		}
	}
	return nil
}

// things are the columns that belong together: series are parts of one thing, unless their
// names mean several.
func (t *Table) things(columns []int) [][]int {
	var names []string
	var things [][]int
	for _, i := range columns {
		name, _, _ := strings.Cut(t.Headings[i], "{")
		k := slices.Index(names, name)
		if k < 0 || !t.Series {
			k = len(things)
			names, things = append(names, name), append(things, nil)
		}
		things[k] = append(things[k], i)
	}
	if t.separator == 0 && !slices.ContainsFunc(names, func(name string) bool { return Meant(name) != Meant(names[0]) }) {
		return [][]int{columns}
	}
	return things
}

// meant is the only one of some things or, by their headings, the only rate of records, the only
// one of bytes, the "value", or the only one that is no lag, member or error; nil if there are several.
func meant(things [][]int, headings []string) []int {
	for _, is := range []func(m Meaning, heading string) bool{
		func(m Meaning, _ string) bool { return m.Per > 0 && m.Unit == Records },
		func(m Meaning, _ string) bool { return m.Per > 0 && m.Unit == Bytes },
		func(_ Meaning, heading string) bool { return namesValues(heading) },
		func(Meaning, string) bool { return true },
	} {
		var found [][]int
		for _, thing := range things {
			if m := Meant(headings[thing[0]]); m.Of <= Out && is(m, headings[thing[0]]) {
				found = append(found, thing)
			}
		}
		switch {
		case len(found) == 1:
			return found[0]
		case len(found) > 1:
			return nil
		}
	}
	if len(things) == 1 {
		return things[0]
	}
	return nil
}

// namesValues says whether a column is called "value", beside others that number or name rows.
func namesValues(heading string) bool {
	name, _, _ := strings.Cut(heading, "{")
	return slices.Contains([]string{"value", "values", "wert", "valeur", "valor", "valore", "waarde", "wartosc"}, strings.Trim(unaccented(name), "_ "))
}

// list is the names of columns for a message.
func (t *Table) list(columns []int) string {
	const most = 8
	var names []string
	for _, column := range columns[:min(most, len(columns))] {
		name := strconv.Quote(t.Headings[column])
		if t.Headings[column] == "" {
			name = "column " + strconv.Itoa(t.columns[column].number)
		}
		names = append(names, name)
	}
	if more := len(columns) - most; more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return strings.Join(names, ", ")
}
