package render

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/clipperhouse/displaywidth"

	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A Style is the colour or emphasis of a piece of text.
type Style uint8

// The styles of text.
const (
	StyleNormal Style = iota
	StyleBold
	StyleFaint
	StyleSuccess
	StyleError
	StyleWarning
)

// ansiCode returns the ANSI escape sequence that selects the style (ECMA-48, SGR).
func (s Style) ansiCode() string {
	switch s {
	case StyleBold:
		return "\x1b[1m"
	case StyleFaint:
		return "\x1b[2m"
	case StyleSuccess:
		return "\x1b[32m"
	case StyleError:
		return "\x1b[31m"
	case StyleWarning:
		return "\x1b[33m"
	case StyleNormal:
	}
	return ""
}

// displayWidth returns the number of terminal columns that text occupies. Wide characters take two.
func displayWidth(text string) int { return displaywidth.String(text) }

// isZeroWidthJoiner reports whether r is the zero-width joiner or non-joiner. Composite emoji and
// Persian words need these characters.
func isZeroWidthJoiner(r rune) bool { return r == '\u200c' || r == '\u200d' }

// sanitizeLine makes text from a file safe to print on a terminal. It replaces newlines and tabs
// with spaces, and other unprintable characters with question marks.
func sanitizeLine(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t':
			return ' '
		case isZeroWidthJoiner(r):
			return r
		}
		if r == utf8.RuneError || !unicode.IsGraphic(r) {
			return '?'
		}
		return r
	}, text)
}

// elideMiddle shortens text to width columns by replacing its middle with an ellipsis.
func elideMiddle(text string, width int) string { return Elide(text, width, width/2) }

// Elide shortens text to width columns, with an ellipsis after the first headWidth columns.
func Elide(text string, width, headWidth int) string {
	excess := displayWidth(text) - width
	if excess <= 0 {
		return text
	}
	if width < 1 {
		return ""
	}
	head := displaywidth.TruncateString(text, headWidth, "")
	tail := text[len(head):]
	for characters := displaywidth.StringGraphemes(tail); excess >= 0 && characters.Next(); {
		tail = tail[len(characters.Value()):]
		excess -= characters.Width()
	}
	return head + "…" + tail
}

// fillLines joins words with separator into as few lines of width columns as possible. Lines after the first leave
// room for an indent. A word is never split.
func fillLines(words []string, separator string, width, indent int) (lines []string) {
	for i, word := range words {
		last := len(lines) - 1
		if i > 0 && displayWidth(lines[last]+separator+word) <= width-min(last, 1)*indent {
			lines[last] += separator + word
			continue
		}
		lines = append(lines, word)
	}
	return lines
}

// WrapWords joins words into lines of width columns, and indents all lines after the first. A word is never split.
func WrapWords(words []string, width, indent int) string {
	return strings.Join(fillLines(words, " ", width, indent), "\n"+spaces(indent))
}

// wrapText breaks text between words into lines of at most width columns. It splits a word that is
// longer than a line, and keeps a number together with its unit.
func wrapText(text string, width int) []string {
	var words []string
	for _, word := range splitKeepingUnits(text, " ") {
		for word != "" {
			head := cmp.Or(displaywidth.TruncateString(word, width, ""), word)
			words = append(words, head)
			word = word[len(head):]
		}
	}
	return fillLines(words, " ", width, 0)
}

// wrapAtSpaces is like wrapText, but never splits a word.
func wrapAtSpaces(text string, width int) []string {
	return fillLines(splitKeepingUnits(text, " "), " ", width, 0)
}

var numberPattern = regex.Lazy(`^[(\[]*[-0-9]`)

// splitKeepingUnits splits text into words, but keeps a number and its unit in one element, joined
// by separator.
func splitKeepingUnits(text, separator string) []string {
	var out []string
	for word := range strings.FieldsSeq(text) {
		if n := len(out); n > 0 && isUnit(word) && numberPattern().MatchString(out[n-1]) {
			out[n-1] += separator + word
			continue
		}
		out = append(out, word)
	}
	return out
}

// isUnit reports whether a word is a unit as format.Quantity formats it, ignoring trailing
// punctuation.
func isUnit(word string) bool {
	switch strings.TrimRight(word, ";,.:)") {
	case "%", "ns", "µs", "ms", "s", "min", "h", "days", "years", "million", "billion",
		"B", "KiB", "MiB", "GiB", "TiB", "PiB", "B/s", "KB/s", "MB/s", "GB/s", "TB/s", "PB/s":
		return true
	}
	return false
}

func spaces(n int) string { return strings.Repeat(" ", max(n, 0)) }

// joinAndWrap joins the strings in parts with separator, into as few lines of the given width as
// possible. It splits one of the strings only if that string is longer than a line.
func joinAndWrap(parts []string, separator string, width int) []string {
	var pieces []string
	for _, part := range parts {
		pieces = append(pieces, wrapText(sanitizeLine(part), width)...)
	}
	return fillLines(pieces, separator, width, 0)
}

// padRight appends spaces to text until it is width columns wide.
func padRight(text string, width int) string { return text + spaces(width-displayWidth(text)) }

// SanitizeLines makes multi-line text safe to print on a terminal. It replaces unprintable
// characters with question marks and each tab with two spaces.
func SanitizeLines(text string) string {
	lines := strings.Split(strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\t", "  "), "\n")
	for i := range lines {
		lines[i] = sanitizeLine(lines[i])
	}
	return strings.Join(lines, "\n")
}

// CapitalizeWords capitalizes a title, unless it starts with a metric or percentile such as p99.
func CapitalizeWords(title string) string {
	if first, _, _ := strings.Cut(title, " "); strings.ContainsAny(first, "._(0123456789") {
		return title
	}
	return format.Capitalize(title)
}

// PrefixIfAny returns prefix followed by text, or "" if text is empty.
func PrefixIfAny(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}

// JoinNonEmpty joins the parts that are not empty.
func JoinNonEmpty(parts []string, separator string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(parts), func(part string) bool { return part == "" }), separator)
}
