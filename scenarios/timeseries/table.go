// Package timeseries reads time series from files as users save them: CSV exports from
// spreadsheets, scripts and dashboards, and Prometheus query responses.
//
// If a file has two interpretations that yield different numbers, it is rejected with an error that
// names the line and the correction.
package timeseries

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Table holds columns of values over time.
type Table struct {
	Headings    []string // one per column; "" if a column has no heading
	HasSeries   bool     // the columns are labeled series of one metric and may be summed
	Notes       []string // explanations of non-obvious interpretations of the times
	times       Times
	columns     []column
	countPeriod time.Duration // period over which a row's records were counted, if the time heading gives one
	isResampled bool          // the columns have different timestamps and are resampled to a common grid
	separator   rune          // column separator of the file; 0 for a Prometheus response
}

// A column holds unparsed cells and their timestamps.
type column struct {
	number int // 1-based position in the file
	at     []time.Duration
	cells  []string
	lines  []int // line number of each cell; nil for a Prometheus response
}

// Read parses a CSV file or a Prometheus query_range response.
//
// Columns are separated by commas, semicolons, tabs, vertical bars or spaces. Lines that begin with
// # are comments. The first data row may be preceded by a title and a line of headings.
func Read(source []byte) (*Table, error) {
	text := Decode(source)
	if trimmed := strings.TrimSpace(text); strings.HasPrefix(trimmed, "{") || strings.HasPrefix(trimmed, "[") {
		return readQueryResponse(text)
	}
	separator, text := detectSeparator(text)
	s, err := readSheet(text, separator)
	if err != nil {
		return nil, err
	}
	return s.toTable()
}

// Times returns the timestamps of the table's values.
func (t *Table) Times() Times { return t.times }

// Location returns the position in the file of the values at time index i, for use in messages.
func (t *Table) Location(i int) string {
	c := &column{at: t.times.At}
	if !t.isResampled && len(t.columns) > 0 && len(t.columns[0].lines) == len(t.times.At) {
		c = &t.columns[0]
	}
	return t.cellLocation(c, i)
}

func (t *Table) cellLocation(c *column, i int) string {
	if c.lines != nil {
		return "line " + strconv.Itoa(c.lines[i])
	}
	first := t.times.Date + t.times.TimeOfDay - t.times.UTCOffset
	return "at " + time.Unix(0, int64(first+c.at[i])).UTC().Format("2006-01-02 15:04:05 UTC") // a Prometheus response has no line numbers
}

// Values returns the indexes of the columns that contain a number or, if there are none, the
// non-empty columns. If some of them have a heading, those without one are taken for row numbers
// and omitted.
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

// columnsWith returns the columns that have at least one matching cell.
func (t *Table) columnsWith(matches func(cell string) bool) []int {
	var columns []int
	for i := range t.columns {
		if slices.ContainsFunc(t.columns[i].cells, matches) {
			columns = append(columns, i)
		}
	}
	return columns
}
