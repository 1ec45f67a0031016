package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
)

// TerminalOptions configure the width, colours and level of detail of terminal output.
type TerminalOptions struct {
	Width         int    // terminal width in columns; clamped to 40..200, and 0 means 80
	UseColour     bool   // whether to colour the output with ANSI escape codes
	ShowAllTables bool   // show all tables, not only the summary and the verdicts
	Footer        string // hint on how to get more detail; printed last, if ShowAllTables would add tables

	keepsWordsWhole bool
}

// The default terminal width and the range of supported widths, in columns.
const (
	defaultWidth = 80
	minWidth     = 40
	maxWidth     = 200
)

// A terminalWriter builds terminal output in memory. Its methods sanitize all text.
type terminalWriter struct {
	TerminalOptions
	text strings.Builder
}

// writeTerminal writes the document as text. No line exceeds options.Width, except for suggested
// flags and paths.
func (d *document) writeTerminal(w io.Writer, options TerminalOptions) error {
	options.Width = min(max(cmp.Or(options.Width, defaultWidth), minWidth), maxWidth)
	options.keepsWordsWhole = d.hasPaths
	out := &terminalWriter{TerminalOptions: options}
	out.writeStyled("", styleFaint, d.title)
	out.writeStyled("", styleWarning, d.verdict.notice)
	out.writeVerdict(&d.verdict)
	d.guesses.writeTerminal(out)
	for _, s := range slices.Concat([]section{d.caveatSection()}, d.overview, []section{{blocks: d.lead}}, d.sections) {
		s.writeTerminal(out)
	}
	if options.ShowAllTables ||
		!slices.ContainsFunc(d.sections, func(s section) bool { return s.visibility == inFullOutputAndPages }) {
		options.Footer = ""
	}
	if len(d.metadata) > 0 || d.footnote != "" || options.Footer != "" {
		out.writeBlankLine()
	}
	for _, line := range joinAndWrap(d.metadata, " · ", out.Width) {
		out.writeLine(out.colourize(styleFaint, line))
	}
	out.writeStyled("", styleFaint, joinNonEmpty([]string{d.footnote, options.Footer}, " "))
	if _, err := io.WriteString(w, out.text.String()); err != nil {
		return fmt.Errorf("writing the report: %w", err)
	}
	return nil
}

func (out *terminalWriter) writeVerdict(v *verdict) {
	label := ""
	if v.label != "" {
		label = v.label + spaces(spacesBetweenColumns)
	}
	out.writeStyled(label, cmp.Or(v.style, styleBold), v.headline)
	out.writeParagraph(spaces(displayWidth(label)), styleNormal, v.details)
}

func (out *terminalWriter) writeLine(text string) {
	out.text.WriteString(strings.TrimRight(text, " ") + "\n")
}

// writeBlankLine separates the next output from any previous output.
func (out *terminalWriter) writeBlankLine() {
	if out.text.Len() > 0 {
		out.writeLine("")
	}
}

// writeParagraph writes a label in the given style, followed by text, wrapped to the terminal width.
// Continuation lines are indented by the width of the label. It writes nothing if text is empty.
func (out *terminalWriter) writeParagraph(label string, labelStyle style, text string) {
	out.writeWrapped(label, labelStyle, text, styleNormal)
}

// writeStyled is like writeParagraph, but applies the style to the text too.
func (out *terminalWriter) writeStyled(label string, s style, text string) {
	out.writeWrapped(label, s, text, s)
}

func (out *terminalWriter) writeWrapped(label string, labelStyle style, text string, textStyle style) {
	label = sanitizeLine(label)
	// Let a long label flow into the text, because it would leave too little room.
	if displayWidth(label) > out.Width/2 {
		label, text = "", label+text
	}
	indent := displayWidth(label)
	wrap := wrapText
	if out.keepsWordsWhole {
		wrap = wrapAtSpaces
	}
	for i, line := range wrap(sanitizeLine(text), out.Width-indent) {
		if i == 0 {
			out.writeLine(out.colourize(labelStyle, label) + out.colourize(textStyle, line))
		} else {
			out.writeLine(spaces(indent) + out.colourize(textStyle, line))
		}
	}
}

// colourize wraps text in the ANSI codes of a style if colours are enabled. Measure the width of
// text before calling colourize, because displayWidth would count the codes.
func (out *terminalWriter) colourize(s style, text string) string {
	if !out.UseColour || s == styleNormal || text == "" {
		return text
	}
	return s.ansiCode() + text + "\x1b[0m"
}

func (s section) writeTerminal(out *terminalWriter) {
	if !s.visibility.isInTerminal(out.ShowAllTables) {
		return
	}
	body := &terminalWriter{TerminalOptions: out.TerminalOptions}
	for _, b := range s.blocks {
		b.writeTerminal(body)
	}
	if body.text.Len() > 0 {
		out.writeBlankLine()
		out.writeStyled("", styleBold, s.title)
		out.text.WriteString(body.text.String())
	}
}

func (p paragraph) writeTerminal(out *terminalWriter) { out.writeParagraph(p.label, p.style, p.text) }

func (l bulletList) writeTerminal(out *terminalWriter) {
	for _, item := range l {
		marker := "- "
		if item.style == styleWarning {
			marker = "! "
		}
		out.writeParagraph(marker, item.style, item.text)
	}
}

func (l summaryList) writeTerminal(out *terminalWriter) {
	widest := 0
	for _, line := range l {
		widest = max(widest, displayWidth(line.label))
	}
	for i, line := range l {
		label := "  " + padRight(l.labelAt(i), widest+spacesBetweenColumns)
		// A line break would end a pasted command or path.
		if line.label == suggestedFlagLabel || (line.label == locationLabel && out.keepsWordsWhole) {
			out.writeLine(out.colourize(line.style, label) + sanitizeLine(line.text))
			continue
		}
		out.writeParagraph(label, line.style, line.text)
	}
}

// minWidthForTwoColumns is the smallest terminal width at which an outcome's label and name share a
// line.
const minWidthForTwoColumns = 60

func (l outcomeList) writeTerminal(out *terminalWriter) {
	widest := 0
	widestName := 0
	for i := range l {
		widest = max(widest, displayWidth(l[i].label))
		widestName = max(widestName, displayWidth(sanitizeLine(l[i].name)))
	}
	for i := range l {
		o := &l[i]
		label := padRight(o.label, widest+spacesBetweenColumns)
		if out.Width < minWidthForTwoColumns {
			out.writeStyled("", o.style, o.label)
			label = "  "
		}
		indent := spaces(displayWidth(label))
		if o.isExpression || o.evidence == "" {
			out.writeNameAndValue(label, o, widestName)
			out.writeParagraph(indent, styleNormal, o.evidence)
		} else {
			out.writeParagraph(label, o.style, o.name+": "+o.evidence)
		}
		for _, note := range o.notes {
			out.writeParagraph(indent+"- ", styleNormal, note.fullText())
		}
	}
}

// writeNameAndValue writes the first line of an outcome. It aligns the value after names of the given width, as far as
// that fits.
func (out *terminalWriter) writeNameAndValue(label string, o *outcome, nameWidth int) {
	name, value := sanitizeLine(o.name), sanitizeLine(o.value)
	room := out.Width - displayWidth(label) - spacesBetweenColumns - displayWidth(value)
	if value == "" || displayWidth(name) > room {
		out.writeParagraph(label, o.style, name+prefixIfAny(": ", value))
		return
	}
	out.writeLine(out.colourize(o.style, label) + padRight(name, min(nameWidth, room)+spacesBetweenColumns) + value)
}

func (l timeline) writeTerminal(out *terminalWriter) {
	for _, e := range l {
		out.writeParagraph(fmt.Sprintf("%9s  ", e.timestamp), styleNormal, e.text)
	}
}

// The terminal does not show diagrams, charts or source text.
func (rackDiagram) writeTerminal(*terminalWriter) {}
func (chartGrid) writeTerminal(*terminalWriter)   {}
func (sourceText) writeTerminal(*terminalWriter)  {}
