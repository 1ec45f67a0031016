package render

import (
	"slices"
	"strings"
)

// A Table is a block with a column of row names on the left, followed by right-aligned value columns.
type Table struct {
	Title             string
	Headers           []string
	Rows              []TableRow
	HasTwoLineHeaders bool // if true, terminal output splits multi-word column headers over two lines
	StaysTableOnPhone bool // if true, a narrow page wraps the cells instead of showing each row as a card
}

// splitInTwoLines splits a heading at the space that makes it narrowest.
func splitInTwoLines(heading string) (upper, lower string) {
	lower = heading
	for i, r := range heading {
		before, after := heading[:i], strings.TrimPrefix(heading[i:], " ")
		if r == ' ' && max(displayWidth(before), displayWidth(after)) < max(displayWidth(upper), displayWidth(lower)) {
			upper, lower = before, after
		}
	}
	return upper, lower
}

// A TableRow has a name and one cell per column header.
type TableRow struct {
	Name        string
	IndentWidth int
	Cells       []string
	Style       Style
	CellStyles  []Style // nil if all cells have the style of the row
}

func (r *TableRow) styleOf(column int) Style {
	if r.CellStyles == nil {
		return r.Style
	}
	return r.CellStyles[column]
}

const spacesBetweenColumns = 2

func (t *Table) writeTerminal(out *terminalWriter) {
	clean := *t
	clean.Title = sanitizeLine(t.Title)
	clean.Headers = slices.Clone(t.Headers)
	clean.Rows = slices.Clone(t.Rows)
	for i := range clean.Headers {
		clean.Headers[i] = sanitizeLine(clean.Headers[i])
	}
	for i, r := range t.Rows {
		clean.Rows[i].Name = sanitizeLine(r.Name)
		clean.Rows[i].Cells = nil
		for _, cell := range r.Cells {
			clean.Rows[i].Cells = append(clean.Rows[i].Cells, sanitizeLine(cell))
		}
	}
	clean.HasTwoLineHeaders = t.HasTwoLineHeaders || clean.width() > out.Width

	for _, columns := range clean.splitColumns(out.Width) {
		out.writeTable(&clean, columns)
	}
}

// splitColumns divides the columns that have content among as many tables as the given width requires. Row names get
// up to 45 % of the width, or a third if their words fit; longer ones are wrapped so that they do not displace a column.
func (t *Table) splitColumns(width int) [][]int {
	wrappedWidth := width / 3
	for _, r := range t.Rows {
		for word := range strings.FieldsSeq(r.Name) {
			wrappedWidth = max(wrappedWidth, r.IndentWidth+continuationIndent+displayWidth(word))
		}
	}
	nameWidth := min(t.rowNameColumnWidth(), wrappedWidth, width*9/20)

	parts := [][]int{nil}
	used := nameWidth
	for i := range t.Headers {
		if !slices.ContainsFunc(t.Rows, func(r TableRow) bool { return r.Cells[i] != "" }) {
			continue
		}

		needed := spacesBetweenColumns + t.columnWidths([]int{i})[0]
		if used+needed > width && used > nameWidth {
			parts = append(parts, nil)
			used = nameWidth
		}
		parts[len(parts)-1] = append(parts[len(parts)-1], i)
		used += needed
	}
	return parts
}

// writeTable writes some columns of a sanitized table after a blank line. It writes nothing if the table has no rows.
func (out *terminalWriter) writeTable(t *Table, shown []int) {
	if len(t.Rows) == 0 {
		return
	}
	widths := t.columnWidths(shown)
	cellsWidth := 0
	for _, width := range widths {
		cellsWidth += spacesBetweenColumns + width
	}
	nameWidth := min(t.rowNameColumnWidth(), out.Width-cellsWidth)
	out.writeBlankLine()
	var b strings.Builder
	title := elideMiddle(t.Title, nameWidth)
	hasUpperLine := slices.ContainsFunc(shown, func(column int) bool {
		upper, _ := splitInTwoLines(t.Headers[column])
		return upper != ""
	})
	if t.HasTwoLineHeaders && hasUpperLine {
		b.WriteString(spaces(nameWidth))
		for i, column := range shown {
			upper, _ := splitInTwoLines(t.Headers[column])
			b.WriteString(spaces(spacesBetweenColumns+widths[i]-displayWidth(upper)) + out.colourize(StyleFaint, upper))
		}
		out.writeLine(b.String())
		b.Reset()
	}
	b.WriteString(out.colourize(StyleBold, title) + spaces(nameWidth-displayWidth(title)))
	for i, column := range shown {
		h := t.Headers[column]
		if t.HasTwoLineHeaders {
			_, h = splitInTwoLines(t.Headers[column])
		}
		b.WriteString(spaces(spacesBetweenColumns+widths[i]-displayWidth(h)) + out.colourize(StyleFaint, h))
	}
	out.writeLine(b.String())
	for _, r := range t.Rows {
		b.Reset()
		lines := r.wrapName(nameWidth)
		for _, line := range lines[:len(lines)-1] {
			out.writeLine(out.colourize(r.Style, line))
		}
		name := lines[len(lines)-1]
		b.WriteString(out.colourize(r.Style, name) + spaces(nameWidth-displayWidth(name)))
		for i, column := range shown {
			cell := r.Cells[column]
			b.WriteString(
				spaces(spacesBetweenColumns+widths[i]-displayWidth(cell)) + out.colourize(r.styleOf(column), cell),
			)
		}
		out.writeLine(b.String())
	}
}

// continuationIndent is the additional indent of the later lines of a row's name.
const continuationIndent = 2

// wrapName returns the indented lines of a row's name, at least one. Only a word that does not fit is shortened.
func (r *TableRow) wrapName(width int) (lines []string) {
	indent := r.IndentWidth
	words := splitKeepingUnits(r.Name, " ")
	if len(words) == 0 || displayWidth(r.Name) <= width-indent {
		words = []string{r.Name}
	}

	for _, line := range fillLines(words, " ", width-indent, continuationIndent) {
		lines = append(lines, spaces(indent)+elideMiddle(line, width-indent))
		indent = r.IndentWidth + continuationIndent
	}
	return lines
}

func (t *Table) columnWidths(shown []int) []int {
	widths := make([]int, len(shown))
	for i, column := range shown {
		widths[i] = displayWidth(t.Headers[column])
		if t.HasTwoLineHeaders {
			upper, lower := splitInTwoLines(t.Headers[column])
			widths[i] = max(displayWidth(upper), displayWidth(lower))
		}
		for _, r := range t.Rows {
			widths[i] = max(widths[i], displayWidth(r.Cells[column]))
		}
	}
	return widths
}

// width returns the width of the table with all its columns.
func (t *Table) width() int {
	total := t.rowNameColumnWidth()
	for i := range t.Headers {
		total += spacesBetweenColumns + t.columnWidths([]int{i})[0]
	}
	return total
}

func (t *Table) rowNameColumnWidth() int {
	w := displayWidth(t.Title)
	for _, r := range t.Rows {
		w = max(w, r.IndentWidth+displayWidth(r.Name))
	}
	return w
}
