package explain

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Write writes an explanation as text, wrapped at width columns.
func Write(to io.Writer, e *Explanation, width int) error {
	w := &wrappingWriter{bufio.NewWriter(to), max(width, 60)}
	w.writeParagraph("", "", e.Title)
	if e.Why != "" {
		w.writeParagraph("Root cause: ", "  ", e.Why)
	}
	if e.timelineIntro != "" {
		w.writeLine("")
		w.writeParagraph("", "", e.timelineIntro)
	}
	if len(e.Steps) > 0 {
		w.writeLine("")
	}
	columns := 0
	for i := range e.Steps {
		columns = max(columns, utf8.RuneCountInString(e.formatTimestamp(e.Steps[i].At)))
	}
	for i := range e.Steps {
		s := &e.Steps[i]
		w.writeParagraph(fmt.Sprintf("  %*s  ", columns, e.formatTimestamp(s.At)), strings.Repeat(" ", columns+4),
			s.Description)
	}
	for i, r := range toBehaviors(e.rules) {
		if i == 0 {
			w.writeHeading("Why")
		}
		w.writeParagraph("  - ", "    ", r.Description)
		w.writeParagraph("    ", "    ", "("+r.Source+")")
	}
	for i := range e.Fixes {
		if heading := headingOf(&e.Fixes[i]); i == 0 || heading != headingOf(&e.Fixes[i-1]) {
			w.writeHeading(heading)
		}
		w.writeParagraph("  - ", "    ", e.Fixes[i].Setting)
		w.writeParagraph("    Trade-off: ", "    ", e.Fixes[i].TradeOff)
		w.writeSetFlags(e.Fixes[i].OverrideFlags())
	}
	return w.Flush()
}

// headingOf returns the heading under which a fix is listed. Only a fix with an improvement has been simulated.
func headingOf(fix *result.Fix) string {
	if fix.Improvement == "" {
		return "What may help"
	}
	return "What would have prevented or reduced it"
}

// formatTimestamp formats the time of a step in seconds with microseconds. Decisions in a run of an hour or
// more have the form hh:mm:ss.
func (e *Explanation) formatTimestamp(at time.Duration) string {
	const decimals = 6
	if e.eventLog == nil && e.situation.spec.Duration >= time.Hour {
		return format.Timestamp(at)
	}
	return format.DurationInSeconds(at, decimals)
}

// A wrappingWriter writes text that is wrapped at a given width.
type wrappingWriter struct {
	*bufio.Writer
	width int
}

// writeHeading writes a heading after an empty line. Write errors are reported by Flush.
func (w *wrappingWriter) writeHeading(title string) {
	w.writeLine("")
	w.writeLine(title)
}

func (w *wrappingWriter) writeLine(s string) {
	_, _ = w.WriteString(strings.TrimRight(s, " ") + "\n")
}

// writeSetFlags writes the --set flags that the user can add to the same command.
func (w *wrappingWriter) writeSetFlags(flags []string) {
	for i, flag := range flags {
		first := "    Try:   "
		if i > 0 {
			first = "           "
		}
		w.writeLine(first + flag)
	}
}

// writeParagraph writes text wrapped at word boundaries. first is the prefix of the first line, and
// rest the prefix of the other lines.
func (w *wrappingWriter) writeParagraph(first, rest, text string) {
	line := first
	empty := true
	columns := utf8.RuneCountInString(first)
	for _, word := range splitWords(text) {
		n := utf8.RuneCountInString(word)
		if !empty && columns+1+n > w.width {
			w.writeLine(line)
			line = rest
			columns = utf8.RuneCountInString(rest)
			empty = true
		}
		if !empty {
			line += " "
			columns++
		}
		line += word
		columns += n
		empty = false
	}
	w.writeLine(line)
}

// splitWords splits text at spaces for wrapping, but keeps a number together with its unit.
func splitWords(text string) []string {
	var out []string
	for f := range strings.FieldsSeq(text) {
		if n := len(out); n > 0 && looksLikeNumber(out[n-1]) && isUnit(f) {
			out[n-1] += " " + f
			continue
		}
		out = append(out, f)
	}
	return out
}

// looksLikeNumber reports whether a word starts and ends with a digit, ignoring opening brackets.
func looksLikeNumber(s string) bool {
	s = strings.TrimLeft(s, "([")
	isDigit := func(c byte) bool { return c >= '0' && c <= '9' }
	return s != "" && isDigit(s[0]) && isDigit(s[len(s)-1])
}

func isUnit(s string) bool {
	switch strings.TrimRight(s, ".,;:)") {
	case "s", "ms", "µs", "ns", "min", "h", "B", "KiB", "MiB", "GiB", "%":
		return true
	}
	return false
}
