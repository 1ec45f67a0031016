package render

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/format"
)

// A table is a block with a column of row names on the left, followed by right-aligned value columns.
type table struct {
	title             string
	headers           []columnHeader
	rows              []tableRow
	hasTwoLineHeaders bool // if true, terminal output splits multi-word column headers over two lines
	isSplitToFit      bool // if true, terminal output continues columns that do not fit in a further table
	staysTableOnPhone bool // if true, a narrow page wraps the cells instead of showing each row as a card
}

// A columnHeader is the heading of a table column. If the table is too wide, the columns with the
// highest dropPriority are omitted first. A column with dropPriority 0 is always shown.
type columnHeader struct {
	text         string
	dropPriority int
}

// splitInTwoLines splits the heading at the space that makes it narrowest.
func (h columnHeader) splitInTwoLines() (upper, lower string) {
	lower = h.text
	for i, r := range h.text {
		before, after := h.text[:i], strings.TrimPrefix(h.text[i:], " ")
		if r == ' ' && max(displayWidth(before), displayWidth(after)) < max(displayWidth(upper), displayWidth(lower)) {
			upper, lower = before, after
		}
	}
	return upper, lower
}

// A tableRow has a name and one cell per column header.
type tableRow struct {
	name        string
	indentWidth int
	cells       []string
	style       style
	cellStyles  []style // nil if all cells have the style of the row
}

func (r *tableRow) styleOf(column int) style {
	if r.cellStyles == nil {
		return r.style
	}
	return r.cellStyles[column]
}

const spacesBetweenColumns = 2

func (t *table) writeTerminal(out *terminalWriter) {
	clean := *t
	clean.title = sanitizeLine(t.title)
	clean.headers = slices.Clone(t.headers)
	clean.rows = slices.Clone(t.rows)
	for i := range clean.headers {
		clean.headers[i].text = sanitizeLine(clean.headers[i].text)
	}
	for i, r := range t.rows {
		clean.rows[i].name = sanitizeLine(r.name)
		clean.rows[i].cells = nil
		for _, cell := range r.cells {
			clean.rows[i].cells = append(clean.rows[i].cells, sanitizeLine(cell))
		}
	}
	if t.isSplitToFit {
		out.writeSplitTable(&clean)
	} else {
		out.writeTable(&clean)
	}
}

// writeSplitTable writes a wide table as several narrower tables. Each narrower table has as many
// columns as fit in the terminal, and only the rows that have a value in those columns.
func (out *terminalWriter) writeSplitTable(wideTable *table) {
	for from := 0; from < len(wideTable.headers); {
		t := &table{title: wideTable.title, hasTwoLineHeaders: from == 0}
		wideTable.hasTwoLineHeaders = t.hasTwoLineHeaders
		to := from
		width := min(wideTable.rowNameColumnWidth(), out.Width*9/20)
		for ; to < len(wideTable.headers); to++ {
			width += spacesBetweenColumns + wideTable.columnWidths([]int{to})[0]
			if width > out.Width && to > from {
				break
			}
		}
		t.headers = wideTable.headers[from:to]
		for _, r := range wideTable.rows {
			r.cells = r.cells[from:to]
			if slices.ContainsFunc(r.cells, func(text string) bool { return text != format.Missing }) {
				t.rows = append(t.rows, r)
			}
		}
		out.writeTable(t)
		from = to
	}
}

// writeTable writes a sanitized table after a blank line. It writes nothing if the table has no rows.
func (out *terminalWriter) writeTable(t *table) {
	if len(t.rows) == 0 {
		return
	}
	shown, omitted := out.fitColumns(t)
	widths := t.columnWidths(shown)
	cellsWidth := 0
	for _, width := range widths {
		cellsWidth += spacesBetweenColumns + width
	}
	nameWidth := min(t.rowNameColumnWidth(), out.Width-cellsWidth)
	out.writeBlankLine()
	var b strings.Builder
	title := elideMiddle(t.title, nameWidth)
	if t.hasTwoLineHeaders {
		b.WriteString(spaces(nameWidth))
		for i, column := range shown {
			upper, _ := t.headers[column].splitInTwoLines()
			b.WriteString(spaces(spacesBetweenColumns+widths[i]-displayWidth(upper)) + out.colourize(styleFaint, upper))
		}
		out.writeLine(b.String())
		b.Reset()
	}
	b.WriteString(out.colourize(styleBold, title) + spaces(nameWidth-displayWidth(title)))
	for i, column := range shown {
		h := t.headers[column].text
		if t.hasTwoLineHeaders {
			_, h = t.headers[column].splitInTwoLines()
		}
		b.WriteString(spaces(spacesBetweenColumns+widths[i]-displayWidth(h)) + out.colourize(styleFaint, h))
	}
	out.writeLine(b.String())
	for _, r := range t.rows {
		b.Reset()
		name := spaces(r.indentWidth) + elideMiddle(r.name, nameWidth-r.indentWidth)
		b.WriteString(out.colourize(r.style, name) + spaces(nameWidth-displayWidth(name)))
		for i, column := range shown {
			cell := r.cells[column]
			b.WriteString(
				spaces(spacesBetweenColumns+widths[i]-displayWidth(cell)) + out.colourize(r.styleOf(column), cell),
			)
		}
		out.writeLine(b.String())
	}
	if len(omitted) > 0 {
		out.writeParagraph("", styleNormal, "(widen the terminal to see: "+strings.Join(omitted, ", ")+")")
	}
}

// fitColumns returns the indexes of the columns that fit in the terminal next to the row names, and
// the headings of the omitted columns. Columns with identical headings are omitted together. Row
// names get up to 45 % of the width; longer row names are shortened so that they do not displace a
// column.
func (out *terminalWriter) fitColumns(t *table) (shown []int, omitted []string) {
	for i := range t.headers {
		if slices.ContainsFunc(t.rows, func(r tableRow) bool { return r.cells[i] != "" }) ||
			t.headers[i].dropPriority == 0 {
			shown = append(shown, i)
		}
	}
	for {
		need := min(t.rowNameColumnWidth(), out.Width*9/20)
		for _, width := range t.columnWidths(shown) {
			need += spacesBetweenColumns + width
		}
		if need <= out.Width {
			return shown, omitted
		}
		dropIndex := 0
		for i := range shown {
			if t.headers[shown[i]].dropPriority >= t.headers[shown[dropIndex]].dropPriority {
				dropIndex = i
			}
		}
		if t.headers[shown[dropIndex]].dropPriority == 0 {
			return shown, omitted
		}
		dropped := t.headers[shown[dropIndex]]
		omitted = append([]string{dropped.text}, omitted...)
		shown = slices.DeleteFunc(shown, func(column int) bool { return t.headers[column] == dropped })
	}
}

func (t *table) columnWidths(shown []int) []int {
	widths := make([]int, len(shown))
	for i, column := range shown {
		widths[i] = displayWidth(t.headers[column].text)
		if t.hasTwoLineHeaders {
			upper, lower := t.headers[column].splitInTwoLines()
			widths[i] = max(displayWidth(upper), displayWidth(lower))
		}
		for _, r := range t.rows {
			widths[i] = max(widths[i], displayWidth(r.cells[column]))
		}
	}
	return widths
}

// width returns the width of the table with all its columns.
func (t *table) width() int {
	total := t.rowNameColumnWidth()
	for i := range t.headers {
		total += spacesBetweenColumns + t.columnWidths([]int{i})[0]
	}
	return total
}

func (t *table) rowNameColumnWidth() int {
	w := displayWidth(t.title)
	for _, r := range t.rows {
		w = max(w, r.indentWidth+displayWidth(r.name))
	}
	return w
}
