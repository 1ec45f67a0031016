package render

import (
	"strings"

	"github.com/kafkasim/kafkasim/sim/lists"
)

// Widths in characters.
const (
	maxUnwrappedWidth = 12 // of a column whose cells stay on one line
	maxNumberWidth    = 26 // of a column that is right-aligned
	brokenWordWidth   = 10 // to which report.css lets a long word shrink
	maxCardsWidth     = 68 // of a screen on which cards are easier to read than cells that wrap
)

// writeHTML writes the table with the width that it needs. With less room, the page shows each row as a card, so
// that no cell is ever clipped.
func (t *Table) writeHTML(h *htmlWriter) {
	if len(t.Rows) == 0 {
		return
	}
	needed, classes := t.layOutColumns()
	layout := "compact"
	if !t.StaysTableOnPhone {
		layout = "spacious"
		needed = max(needed, min(t.width(), maxCardsWidth))
	}

	h.writef("<div class=\"table %s\" style=\"--characters:%d\"><table>\n", layout, needed)
	h.writef("<thead><tr><th>%s</th>", breakableHeading(t.Title))
	for i, header := range t.Headers {
		h.writef("<th%s>%s</th>", classAttribute(classes[i]), breakableHeading(header))
	}
	h.writef("</tr></thead>\n<tbody>\n")
	for _, r := range t.Rows {
		indent := ""
		if r.IndentWidth > 0 {
			indent = "indent"
		}
		h.writef("<tr class=\"%s\"><th%s>%s</th>", r.Style.cssClass(), classAttribute(indent), breakableHeading(r.Name))
		for i, cell := range r.Cells {
			class := classes[i]
			if s := r.styleOf(i); s != r.Style {
				class += " " + s.cssClass()
			}
			h.writef("<td%s data-of=\"%s\">%s</td>", classAttribute(class), t.Headers[i], breakableHeading(cell))
		}
		h.writef("</tr>\n")
	}
	h.writef("</tbody>\n</table></div>\n")
}

// layOutColumns returns the width of the table if its cells wrap wherever they may, and the class of each column.
func (t *Table) layOutColumns() (needed int, classes []string) {
	const indentWidth, gap = 2, 1
	needed = wrappedWidth(t.Title)
	for _, r := range t.Rows {
		needed = max(needed, min(r.IndentWidth, indentWidth)+wrappedWidth(r.Name))
	}

	classes = make([]string, len(t.Headers))
	for i, header := range t.Headers {
		cells := lists.Map(t.Rows, func(r TableRow) string { return r.Cells[i] })
		width := 0
		for _, cell := range cells {
			width = max(width, displayWidth(cell))
		}

		if width > maxNumberWidth {
			classes[i] = "text"
		} else if width > maxUnwrappedWidth {
			classes[i] = "wraps"
		}
		if classes[i] != "" {
			width = wrappedWidth(strings.Join(cells, " "))
		}
		needed += gap + max(width, wrappedWidth(header))
	}
	return needed, classes
}

// wrappedWidth returns the width of a text that wraps wherever it may.
func wrappedWidth(text string) (width int) {
	for _, word := range splitKeepingUnits(text, " ") {
		if displayWidth(word) < minLongWordWidth {
			width = max(width, displayWidth(word))
		} else {
			width = max(width, brokenWordWidth)
		}
	}
	return width
}

func classAttribute(class string) escapedHTML {
	if class == "" {
		return ""
	}
	return escapedHTML(` class="` + strings.TrimSpace(class) + `"`)
}
