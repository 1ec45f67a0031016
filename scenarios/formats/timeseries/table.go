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

	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
)

// A Table holds columns of values over time.
type Table struct {
	Headings []string // heading of each column; "" if a column has none
	// whether the columns are series with Prometheus-style labels, such as one per broker, which may be summed
	HasLabeledSeries bool
	// notes for the user on how the file was read, such as a daylight saving change that was detected
	Notes   []string
	times   Times
	columns []column
	// period that each row's record count covers, from a time heading such as "@timestamp per 15 minutes"; 0 if none
	periodCountedPerRow time.Duration
	// whether the columns had different timestamps and are resampled to a common time grid
	isResampled bool
	separator   rune // column separator of the file; 0 for a Prometheus response
}

// A column holds unparsed cells and their timestamps.
type column struct {
	positionInFile int // column number in the file, starting at 1
	timestamps     []time.Duration
	cells          []string
	lineNumbers    []int // line number of each cell; nil for a Prometheus response
}

// Read parses a CSV file or a Prometheus query_range response.
//
// Columns are separated by commas, semicolons, tabs, vertical bars or spaces. Lines that begin with
// # are comments. The first data row may be preceded by a title and a line of headings.
func Read(source []byte) (*Table, error) {
	text := textfile.Decode(source)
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

// LocationInFile returns the position in the file of the values at time index i, for use in messages.
func (t *Table) LocationInFile(i int) string {
	c := &column{timestamps: t.times.At}
	if !t.isResampled && len(t.columns) > 0 && len(t.columns[0].lineNumbers) == len(t.times.At) {
		c = &t.columns[0]
	}
	return t.cellLocation(c, i)
}

func (t *Table) cellLocation(c *column, i int) string {
	if c.lineNumbers != nil {
		return "line " + strconv.Itoa(c.lineNumbers[i])
	}
	first := t.times.Date + t.times.TimeOfDay - t.times.UTCOffset
	// Identify the cell by its timestamp, because a Prometheus response has no line numbers.
	return "at " + time.Unix(0, int64(first+c.timestamps[i])).UTC().Format("2006-01-02 15:04:05 UTC")
}

// ValueColumnIndexes returns the indexes of the columns that contain a number. If no column does,
// it returns the non-empty columns. Columns without a heading are assumed to hold row numbers and
// are omitted, unless none of the columns has a heading.
func (t *Table) ValueColumnIndexes() []int {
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
