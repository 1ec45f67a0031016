package timeseries

import (
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A sheet is a file's cells, below its headings.
type sheet struct {
	headings  []string
	rows      []row
	clock     int   // the column of the times
	separator rune  // of the columns
	forms     forms // of times
}

type row struct {
	line  int
	cells []string
}

// readSheet reads a text in columns.
//
// Lines that begin with # are comments. Above the first time there may be a title, and a
// line of headings, which may be the last comment.
func readSheet(text string, separator rune) (*sheet, error) {
	s := &sheet{separator: separator, forms: newForms()}
	switch separator {
	case '|':
		text = unruled(text)
	case ' ':
		text, separator = spaced(text), '\t'
	}
	if at := regexp.MustCompile(`(?m)^"?#([\pL/0-9]+[!?]|N/[ADV]|NV|#+)"?[\t;,|]`).FindStringIndex(text); at != nil {
		return nil, fmt.Errorf("line %d: a spreadsheet's error stands where a row begins; write its time", 1+strings.Count(text[:at[0]], "\n"))
	}
	var err error
	if s.rows, err = split(text, separator); err != nil {
		return nil, err
	}
	// What has a single cell above the first row of several is a title.
	s.rows = s.rows[max(0, slices.IndexFunc(s.rows, func(r row) bool { return r.filled() > 1 })):]
	rows := s.rows
	headed := len(rows) < 2 || !rows[0].isLike(rows[1])
	for i := 0; headed && i < len(rows) && rows[i].isHeading(i == 0); i++ {
		s.addHeadings(rows[i].cells)
		s.rows = rows[i+1:]
	}
	if len(s.headings) == 0 && len(s.rows) > 0 {
		s.addHeadings(commented(text, separator, s.rows[0]))
	}
	s.align()
	s.findClock()
	return s, nil
}

// split cuts text into rows of trimmed cells. It leaves out those that are empty.
func split(text string, separator rune) ([]row, error) {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.Comment, r.FieldsPerRecord = separator, '#', -1
	r.TrimLeadingSpace = separator != '\t' // else it takes empty cells for space
	var rows []row
	for {
		cells, err := r.Read()
		var broken *csv.ParseError
		switch {
		case errors.As(err, &broken):
			return nil, fmt.Errorf("line %d: a quotation mark is not closed, or stands inside a cell; write it twice there", broken.Line)
		case err != nil:
			return rows, nil //nolint:nilerr // it is the end of the text: all others are ParseErrors
		}
		line, _ := r.FieldPos(0)
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		next := row{line, cells}
		if next.filled() > 0 && !strings.HasPrefix(cells[0], "#") {
			rows = append(rows, next)
		}
	}
}

// commented are the headings in the last comment above the first row that has as many
// cells, as numpy and gnuplot write them.
func commented(text string, separator rune, first row) []string {
	lines := strings.Split(text, "\n")[:first.line-1]
	for _, line := range slices.Backward(lines) {
		words, is := strings.CutPrefix(strings.TrimSpace(line), "#")
		if !is {
			continue
		}
		if rows, err := split(strings.TrimLeft(words, "# \t"), separator); err == nil && len(rows) == 1 &&
			len(rows[0].cells) == len(first.cells) && rows[0].isHeading(true) {
			return rows[0].cells
		}
	}
	return nil
}

// filled is how many cells are not empty.
func (r row) filled() int {
	n := 0
	for _, cell := range r.cells {
		if cell != "" {
			n++
		}
	}
	return n
}

// cell is what stands in a column; rows may end before it.
func (r row) cell(column int) string {
	if column < len(r.cells) {
		return r.cells[column]
	}
	return ""
}

// place is where a row stands in the file.
func (r row) place() string { return "line " + strconv.Itoa(r.line) }

// isHeading says whether a row has headings or, below the first, their units: it does not
// begin with a time and, unless it is the first, has no number either.
func (r row) isHeading(first bool) bool {
	begins := strings.TrimLeft(r.cells[0], "+-.")
	return (begins == "" || !isDigit(begins[0])) && (first || !slices.ContainsFunc(r.cells, func(cell string) bool {
		return cell != "" && isDigit(cell[0])
	}))
}

// isLike says whether two rows have numbers and words in the same columns: both are values.
func (r row) isLike(other row) bool {
	numbers := 0
	for i, cell := range r.cells {
		number := cell != "" && isDigit(cell[0])
		if beside := other.cell(i); number != (beside != "" && isDigit(beside[0])) {
			return false
		}
		if number {
			numbers++
		}
	}
	return numbers > 0
}

// addHeadings writes cells behind the headings that there are.
func (s *sheet) addHeadings(cells []string) {
	for column, cell := range cells {
		if column == len(s.headings) {
			s.headings = append(s.headings, "")
		}
		if !missing(cell) {
			s.headings[column] = strings.TrimSpace(s.headings[column] + " " + cell)
		}
	}
}

// align gives each column a heading. R and pandas have none for the numbers of their rows.
func (s *sheet) align() {
	most, fewest := 0, 0
	for i, r := range s.rows {
		most = max(most, len(r.cells))
		if filled := len(r.cells); i == 0 || filled < fewest {
			fewest = filled
		}
	}
	if n := len(s.headings); n > 0 && fewest == n+1 && slices.ContainsFunc(s.rows, func(r row) bool { return r.cell(n) != "" }) {
		s.headings = slices.Insert(s.headings, 0, "")
	}
	for len(s.headings) < most {
		s.headings = append(s.headings, "")
	}
}

// column has the cells below a heading.
func (s *sheet) column(i int) column {
	c := column{number: i + 1, cells: make([]string, len(s.rows)), lines: make([]int, len(s.rows))}
	for k, r := range s.rows {
		c.cells[k], c.lines[k] = r.cell(i), r.line
	}
	return c
}

// others are the columns beside one.
func (s *sheet) others(i int) []column {
	var all []column
	for k := range s.headings {
		if k != i {
			all = append(all, s.column(k))
		}
	}
	return all
}

// firstOf is the first cell of a column that says something.
func (s *sheet) firstOf(column int) string {
	for _, r := range s.rows {
		if cell := r.cell(column); !missing(cell) {
			return cell
		}
	}
	return ""
}
