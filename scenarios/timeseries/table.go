// Package timeseries reads numbers over time from files as people save them: CSV of
// spreadsheets, scripts and dashboards, and answers of Prometheus.
//
// Where a file may be read in two ways that give other numbers, it is refused with the
// line and with what would be right.
package timeseries

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Table has numbers over time.
type Table struct {
	Headings  []string // of the columns; "" where one has none
	Series    bool     // the columns are of the parts of one thing, and may be added up
	Notes     []string // how its times are read, where that is not plain
	times     Times
	columns   []column
	every     time.Duration // in which a row's records were counted, if the heading of the times says so
	own       bool          // columns have times of their own, which are brought to common steps
	separator rune          // of the columns in the file; 0 in an answer
}

// A column has a text at some times.
type column struct {
	number int // in the file, from 1 on
	at     []time.Duration
	cells  []string
	lines  []int // of the file; nil in an answer
}

// Read reads a CSV file, or the answer of Prometheus to a query_range.
//
// Columns are separated by commas, semicolons, tabs, bars or space. Lines that begin with #
// are comments. Above the first time there may be a title, and a line of headings.
func Read(source []byte) (*Table, error) {
	text := Decode(source)
	if begin := strings.TrimSpace(text); strings.HasPrefix(begin, "{") || strings.HasPrefix(begin, "[") {
		return readAnswer(text)
	}
	separator, text := separatorOf(text)
	s, err := readSheet(text, separator)
	if err != nil {
		return nil, err
	}
	return s.table()
}

// Times are those of the values.
func (t *Table) Times() Times { return t.times }

// Place is where in the file the values of a time stand, as messages say it.
func (t *Table) Place(i int) string {
	c := &column{at: t.times.At}
	if !t.own && len(t.columns) > 0 && len(t.columns[0].lines) == len(t.times.At) {
		c = &t.columns[0]
	}
	return t.placeOf(c, i)
}

func (t *Table) placeOf(c *column, i int) string {
	if c.lines != nil {
		return "line " + strconv.Itoa(c.lines[i])
	}
	first := t.times.Date + t.times.OfDay - t.times.Ahead
	return "at " + time.Unix(0, int64(first+c.at[i])).UTC().Format("2006-01-02 15:04:05 UTC") // an answer has no lines
}

// Values are the columns that have a number somewhere or, if none does, anything. Where
// some have a heading, one without is no more than a number of the row.
func (t *Table) Values() []int {
	values := t.columnsWith(hasNumber)
	if len(values) == 0 {
		values = t.columnsWith(func(cell string) bool { return cell != "" })
	}
	unnamed := func(column int) bool { return t.Headings[column] == "" }
	if !slices.ContainsFunc(values, func(column int) bool { return !unnamed(column) }) {
		return values
	}
	return slices.DeleteFunc(values, unnamed)
}

// columnsWith are the columns with such a cell.
func (t *Table) columnsWith(is func(cell string) bool) []int {
	var columns []int
	for i := range t.columns {
		if slices.ContainsFunc(t.columns[i].cells, is) {
			columns = append(columns, i)
		}
	}
	return columns
}
