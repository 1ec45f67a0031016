package render

import (
	"fmt"
	"slices"
	"strings"
)

// A table has a column of row names on the left, followed by right-aligned value columns.
type table struct {
	title             string
	headers           []columnHeader
	rows              []tableRow
	hasTwoLineHeaders bool // if true, terminal output splits multi-word column headers over two lines
}

// A columnHeader is the heading of a table column. If the table is too wide, the columns with the
// highest dropPriority are omitted first. A column with dropPriority 0 is always shown.
type columnHeader struct {
	text         string
	dropPriority int
}

// splitLastWord splits the heading before its last word, for display on two lines.
func (h columnHeader) splitLastWord() (upper, lower string) {
	space := strings.LastIndexByte(h.text, ' ')
	return h.text[:max(space, 0)], h.text[space+1:]
}

// A tableRow has a name and one cell per column header.
type tableRow struct {
	name        string
	indentWidth int
	cells       []string
	style       style
}

const spacesBetweenColumns = 2

// writeTable writes a blank line and the table. It writes nothing if the table has no rows.
func (p *printer) writeTable(t *table) {
	if len(t.rows) == 0 {
		return
	}
	shown, omitted := p.fitColumns(t)
	widths := t.columnWidths(shown)
	cellsWidth := 0
	for _, w := range widths {
		cellsWidth += spacesBetweenColumns + w
	}
	nameWidth := min(t.rowNameColumnWidth(), p.terminalWidth-cellsWidth)
	p.writeLine("")
	var b strings.Builder
	title := elideMiddle(t.title, nameWidth)
	if t.hasTwoLineHeaders {
		b.WriteString(spaces(nameWidth))
		for i, column := range shown {
			upper, _ := t.headers[column].splitLastWord()
			b.WriteString(spaces(spacesBetweenColumns+widths[i]-displayWidth(upper)) + p.colourize(styleFaint, upper))
		}
		p.writeLine(b.String())
		b.Reset()
	}
	b.WriteString(p.colourize(styleBold, title) + spaces(nameWidth-displayWidth(title)))
	for i, column := range shown {
		h := t.headers[column].text
		if t.hasTwoLineHeaders {
			_, h = t.headers[column].splitLastWord()
		}
		b.WriteString(spaces(spacesBetweenColumns+widths[i]-displayWidth(h)) + p.colourize(styleFaint, h))
	}
	p.writeLine(b.String())
	for _, r := range t.rows {
		b.Reset()
		name := spaces(r.indentWidth) + elideMiddle(r.name, nameWidth-r.indentWidth)
		b.WriteString(p.colourize(r.style, name) + spaces(nameWidth-displayWidth(name)))
		for i, column := range shown {
			cell := r.cells[column]
			b.WriteString(spaces(spacesBetweenColumns+widths[i]-displayWidth(cell)) + p.colourize(r.style, cell))
		}
		p.writeLine(b.String())
	}
	if len(omitted) > 0 {
		p.writeParagraph("", styleNormal, fmt.Sprintf("(left out in %d columns: %s)", p.terminalWidth, strings.Join(omitted, ", ")))
	}
}

// fitColumns returns the indexes of the columns that fit in the terminal next to the row names, and
// the headings of the omitted columns. Columns with identical headings are omitted together. Row
// names get up to 45 % of the width; longer row names are shortened so that they do not displace a
// column.
func (p *printer) fitColumns(t *table) (shown []int, omitted []string) {
	for i := range t.headers {
		if slices.ContainsFunc(t.rows, func(r tableRow) bool { return r.cells[i] != "" }) || t.headers[i].dropPriority == 0 {
			shown = append(shown, i)
		}
	}
	for {
		need := min(t.rowNameColumnWidth(), p.terminalWidth*9/20)
		for _, w := range t.columnWidths(shown) {
			need += spacesBetweenColumns + w
		}
		if need <= p.terminalWidth {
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
			upper, lower := t.headers[column].splitLastWord()
			widths[i] = max(displayWidth(upper), displayWidth(lower))
		}
		for _, r := range t.rows {
			widths[i] = max(widths[i], displayWidth(r.cells[column]))
		}
	}
	return widths
}

func (t *table) rowNameColumnWidth() int {
	w := displayWidth(t.title)
	for _, r := range t.rows {
		w = max(w, r.indentWidth+displayWidth(r.name))
	}
	return w
}
