package timeseries

import (
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// A csvSheet holds the headings and the unparsed cells of a CSV file.
type csvSheet struct {
	headings        []string
	rows            []row
	timeColumnIndex int  // index of the column that holds the times
	separator       rune // column separator
}

type row struct {
	lineNumber int
	cells      []string
}

var spreadsheetErrorRegex = regex.Lazy(`(?m)^"?#([\pL/0-9]+[!?]|N/[ADV]|NV|#+)"?[\t;,|]`)

// readSheet splits text into headings and rows.
//
// Lines that begin with # are comments. The first data row may be preceded by a title and by a line
// of headings, which may be the last comment.
func readSheet(text string, separator rune) (*csvSheet, error) {
	s := &csvSheet{separator: separator}
	switch separator {
	case '|':
		text = stripTableBorders(text)
	case ' ':
		text = spacesToTabs(text)
		separator = '\t'
	}
	if at := spreadsheetErrorRegex().FindStringIndex(text); at != nil {
		return nil, fmt.Errorf("line %d: the row starts with a spreadsheet error; replace it with the time",
			1+strings.Count(text[:at[0]], "\n"))
	}
	var err error
	if s.rows, err = splitRows(text, separator); err != nil {
		return nil, err
	}
	// Skip a title, which is any single-cell rows above the first row with several cells.
	s.rows = s.rows[max(0, slices.IndexFunc(s.rows, func(r row) bool { return r.nonEmptyCellCount() > 1 })):]
	rows := s.rows
	hasHeadings := len(rows) < 2 || !rows[0].hasNumbersInSameColumns(rows[1])
	for i := 0; hasHeadings && i < len(rows) && rows[i].isHeading(i == 0); i++ {
		s.addHeadings(rows[i].cells)
		s.rows = rows[i+1:]
	}
	if len(s.headings) == 0 && len(s.rows) > 0 {
		s.addHeadings(headingsFromComment(text, separator, s.rows[0]))
	}
	s.padHeadings()
	s.findTimeColumn()
	return s, nil
}

// splitRows splits text into rows of trimmed cells, skipping empty rows.
func splitRows(text string, separator rune) ([]row, error) {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma = separator
	r.Comment = '#'
	r.FieldsPerRecord = -1
	// Do not trim leading white space in tab-separated files, because that would drop empty cells.
	r.TrimLeadingSpace = separator != '\t'
	var rows []row
	for {
		cells, err := r.Read()
		var parseErr *csv.ParseError
		switch {
		case errors.As(err, &parseErr):
			return nil, fmt.Errorf(
				"line %d: a quotation mark is unclosed or inside a cell; close it, or double it inside a cell",
				parseErr.Line,
			)
		case err != nil:
			return rows, nil //nolint:nilerr // the error is io.EOF, because all other errors are ParseErrors
		}
		line, _ := r.FieldPos(0)
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		next := row{line, cells}
		if next.nonEmptyCellCount() > 0 && !strings.HasPrefix(cells[0], "#") {
			rows = append(rows, next)
		}
	}
}

// headingsFromComment returns column headings that are written as a comment, as numpy and gnuplot
// do. Of the comments above the first row, it uses the last one with the same number of cells as
// that row.
func headingsFromComment(text string, separator rune, first row) []string {
	lines := strings.Split(text, "\n")[:first.lineNumber-1]
	for _, line := range slices.Backward(lines) {
		words, ok := strings.CutPrefix(strings.TrimSpace(line), "#")
		if !ok {
			continue
		}
		if rows, err := splitRows(strings.TrimLeft(words, "# \t"), separator); err == nil && len(rows) == 1 &&
			len(rows[0].cells) == len(first.cells) && rows[0].isHeading(true) {
			return rows[0].cells
		}
	}
	return nil
}

func (r row) nonEmptyCellCount() int {
	n := 0
	for _, cell := range r.cells {
		if cell != "" {
			n++
		}
	}
	return n
}

// cell returns the text in the given column, or "" if the row is too short.
func (r row) cell(column int) string {
	if column < len(r.cells) {
		return r.cells[column]
	}
	return ""
}

// location returns the row's position in the file, for use in messages.
func (r row) location() string { return "line " + strconv.Itoa(r.lineNumber) }

// isHeading reports whether a row holds column headings, or units written below the headings. The
// first cell of a heading row must not start with a digit. Below the first row of the file, none of
// its cells may start with a digit.
func (r row) isHeading(isFirstRow bool) bool {
	return !startsWithDigit(strings.TrimLeft(r.cells[0], "+-.")) &&
		(isFirstRow || !slices.ContainsFunc(r.cells, startsWithDigit))
}

// hasNumbersInSameColumns reports whether two rows have numbers and text in the same columns, which suggests
// that both are data rows.
func (r row) hasNumbersInSameColumns(other row) bool {
	for i, cell := range r.cells {
		if startsWithDigit(cell) != startsWithDigit(other.cell(i)) {
			return false
		}
	}
	return slices.ContainsFunc(r.cells, startsWithDigit)
}

// addHeadings appends the text of each cell to the heading of its column.
func (s *csvSheet) addHeadings(cells []string) {
	for column, cell := range cells {
		if column == len(s.headings) {
			s.headings = append(s.headings, "")
		}
		if !isMissingValue(cell) {
			s.headings[column] = strings.TrimSpace(s.headings[column] + " " + cell)
		}
	}
}

// padHeadings gives every column a heading, which may be empty. R and pandas write no heading for
// their column of row numbers.
func (s *csvSheet) padHeadings() {
	maxCells := 0
	minCells := 0
	for i, r := range s.rows {
		maxCells = max(maxCells, len(r.cells))
		if cellCount := len(r.cells); i == 0 || cellCount < minCells {
			minCells = cellCount
		}
	}
	n := len(s.headings)
	if n > 0 && minCells == n+1 && slices.ContainsFunc(s.rows, func(r row) bool { return r.cell(n) != "" }) {
		s.headings = slices.Insert(s.headings, 0, "")
	}
	for len(s.headings) < maxCells {
		s.headings = append(s.headings, "")
	}
}

func columnOf(rows []row, i int) column {
	c := column{positionInFile: i + 1, cells: make([]string, len(rows)), lineNumbers: make([]int, len(rows))}
	for k, r := range rows {
		c.cells[k] = r.cell(i)
		c.lineNumbers[k] = r.lineNumber
	}
	return c
}

func (s *csvSheet) otherColumns(i int) []column {
	var columns []column
	for k := range s.headings {
		if k != i {
			columns = append(columns, columnOf(s.rows, k))
		}
	}
	return columns
}

// firstValue returns the first cell of a column that is not a missing value.
func (s *csvSheet) firstValue(column int) string {
	for _, r := range s.rows {
		if cell := r.cell(column); !isMissingValue(cell) {
			return cell
		}
	}
	return ""
}
