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

// WriteTerminal writes the document as text. No line exceeds options.Width, except for suggested
// flags and paths.
func (d *Document) WriteTerminal(w io.Writer, options TerminalOptions) error {
	options.Width = min(max(cmp.Or(options.Width, defaultWidth), minWidth), maxWidth)
	options.keepsWordsWhole = d.HasPaths
	out := &terminalWriter{TerminalOptions: options}
	out.writeStyled("", StyleFaint, d.Title)
	out.writeStyled("", StyleWarning, d.Verdict.Notice)
	out.writeVerdict(&d.Verdict)
	d.Guesses.writeTerminal(out)
	for _, s := range slices.Concat([]Section{d.caveatSection()}, d.overview, []Section{{Blocks: d.Lead}}, d.Sections) {
		s.writeTerminal(out)
	}
	if options.ShowAllTables ||
		!slices.ContainsFunc(d.Sections, func(s Section) bool { return s.Visibility == InFullOutputAndPages }) {
		options.Footer = ""
	}
	if len(d.Metadata) > 0 || options.Footer != "" {
		out.writeBlankLine()
	}
	for _, line := range joinAndWrap(d.Metadata, " · ", out.Width) {
		out.writeLine(out.colourize(StyleFaint, line))
	}
	out.writeStyled("", StyleFaint, options.Footer)
	if _, err := io.WriteString(w, out.text.String()); err != nil {
		return fmt.Errorf("writing the report: %w", err)
	}
	return nil
}

func (out *terminalWriter) writeVerdict(v *Verdict) {
	label := ""
	if v.Label != "" {
		label = v.Label + spaces(spacesBetweenColumns)
	}
	out.writeStyled(label, cmp.Or(v.Style, StyleBold), v.Headline)
	out.writeParagraph(spaces(displayWidth(label)), StyleNormal, v.Details)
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
func (out *terminalWriter) writeParagraph(label string, labelStyle Style, text string) {
	out.writeWrapped(label, labelStyle, text, StyleNormal)
}

// writeStyled is like writeParagraph, but applies the style to the text too.
func (out *terminalWriter) writeStyled(label string, s Style, text string) {
	out.writeWrapped(label, s, text, s)
}

func (out *terminalWriter) writeWrapped(label string, labelStyle Style, text string, textStyle Style) {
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
func (out *terminalWriter) colourize(s Style, text string) string {
	if !out.UseColour || s == StyleNormal || text == "" {
		return text
	}
	return s.ansiCode() + text + "\x1b[0m"
}

func (s Section) writeTerminal(out *terminalWriter) {
	if !s.Visibility.isInTerminal(out.ShowAllTables) {
		return
	}
	body := &terminalWriter{TerminalOptions: out.TerminalOptions}
	for _, b := range s.Blocks {
		b.writeTerminal(body)
	}
	if body.text.Len() > 0 {
		out.writeBlankLine()
		out.writeStyled("", StyleBold, s.Title)
		out.text.WriteString(body.text.String())
	}
}

func (p Paragraph) writeTerminal(out *terminalWriter) { out.writeParagraph(p.Label, p.Style, p.Text) }

func (l BulletList) writeTerminal(out *terminalWriter) {
	for _, item := range l {
		marker := "- "
		if item.Style == StyleWarning {
			marker = "! "
		}
		out.writeParagraph(marker, item.Style, item.Text)
	}
}

func (l SummaryList) writeTerminal(out *terminalWriter) {
	widest := 0
	for _, line := range l {
		widest = max(widest, displayWidth(line.Label))
	}
	for i, line := range l {
		label := "  " + padRight(l.labelAt(i), widest+spacesBetweenColumns)
		// A line break would end a pasted command or path.
		if line.Label == SuggestedFlagLabel || (line.Label == LocationLabel && out.keepsWordsWhole) {
			out.writeLine(out.colourize(line.Style, label) + sanitizeLine(line.Text))
			continue
		}
		out.writeParagraph(label, line.Style, line.Text)
	}
}

// minWidthForTwoColumns is the smallest terminal width at which an outcome's label and name share a
// line.
const minWidthForTwoColumns = 60

func (l OutcomeList) writeTerminal(out *terminalWriter) {
	widest := 0
	widestName := 0
	for i := range l {
		widest = max(widest, displayWidth(l[i].Label))
		widestName = max(widestName, displayWidth(sanitizeLine(l[i].Name)))
	}
	for i := range l {
		o := &l[i]
		label := padRight(o.Label, widest+spacesBetweenColumns)
		if out.Width < minWidthForTwoColumns {
			out.writeStyled("", o.Style, o.Label)
			label = "  "
		}
		indent := spaces(displayWidth(label))
		if o.isExpression || o.Evidence == "" {
			out.writeNameAndValue(label, o, widestName)
			out.writeParagraph(indent, StyleNormal, o.Evidence)
		} else {
			out.writeParagraph(label, o.Style, o.Name+": "+o.Evidence)
		}
		for _, note := range o.Notes {
			out.writeParagraph(indent+"- ", StyleNormal, note.FullText())
		}
	}
}

// writeNameAndValue writes the first line of an outcome. It aligns the value after names of the given width, as far as
// that fits.
func (out *terminalWriter) writeNameAndValue(label string, o *Outcome, nameWidth int) {
	name, value := sanitizeLine(o.Name), sanitizeLine(o.value)
	room := out.Width - displayWidth(label) - spacesBetweenColumns - displayWidth(value)
	if value == "" || displayWidth(name) > room {
		out.writeParagraph(label, o.Style, name+PrefixIfAny(": ", value))
		return
	}
	out.writeLine(out.colourize(o.Style, label) + padRight(name, min(nameWidth, room)+spacesBetweenColumns) + value)
}

func (l timeline) writeTerminal(out *terminalWriter) {
	for _, e := range l {
		out.writeParagraph(fmt.Sprintf("%9s  ", e.timestamp), StyleNormal, e.text)
	}
}

// The terminal does not show diagrams, charts or source text.
func (rackDiagram) writeTerminal(*terminalWriter) {}
func (ChartGrid) writeTerminal(*terminalWriter)   {}
func (SourceText) writeTerminal(*terminalWriter)  {}
