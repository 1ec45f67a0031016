package render

import (
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/sim/format"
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

// displayWidth returns the number of terminal columns that text occupies. Most runes take one
// column. Wide characters, which may occur in names and descriptions, take two (the commonly used
// ranges of Unicode Standard Annex 11).
func displayWidth(text string) int {
	n := 0
	for _, r := range text {
		n += runeWidth(r)
	}
	return n
}

func runeWidth(r rune) int {
	switch {
	case unicode.In(r, unicode.Mn, unicode.Me), isZeroWidthJoiner(r):
		return 0
	case r >= 0x1100 && r <= 0x115f, r >= 0x2e80 && r <= 0xa4cf, r >= 0xac00 && r <= 0xd7a3,
		r >= 0xf900 && r <= 0xfaff, r >= 0xfe30 && r <= 0xfe6f, r >= 0xff00 && r <= 0xff60,
		r >= 0xffe0 && r <= 0xffe6, r >= 0x1f300 && r <= 0x1faff, r >= 0x20000 && r <= 0x3fffd:
		return 2
	}
	return 1
}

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
func elideMiddle(text string, width int) string {
	if displayWidth(text) <= width {
		return text
	}
	if width < 1 {
		return ""
	}
	head := ""
	tail := ""
	left, right := []rune(text), []rune(text)
	for {
		next := left[0]
		left = left[1:]
		if displayWidth(head)+displayWidth(tail)+runeWidth(next)+1 > width {
			break
		}
		head += string(next)
		last := right[len(right)-1]
		right = right[:len(right)-1]
		if displayWidth(head)+displayWidth(tail)+runeWidth(last)+1 > width {
			break
		}
		tail = string(last) + tail
	}
	return head + "…" + tail
}

// wrapText breaks text between words into lines of at most width columns. It splits a word that is
// longer than a line, and keeps a number together with its unit.
func wrapText(text string, width int) []string { return wrapWords(text, width, width) }

// wrapAtSpaces is like wrapText, but never splits a word.
func wrapAtSpaces(text string, width int) []string { return wrapWords(text, width, math.MaxInt) }

func wrapWords(text string, width, maxWordWidth int) []string {
	var lines []string
	line := ""
	flush := func() {
		if line != "" {
			lines = append(lines, line)
		}
		line = ""
	}
	for _, word := range splitKeepingUnits(text, " ") {
		if line != "" && displayWidth(line)+1+displayWidth(word) <= width {
			line += " " + word
			continue
		}
		flush()
		for displayWidth(word) > maxWordWidth {
			var head string
			head, word = splitAtWidth(word, width)
			lines = append(lines, head)
		}
		line = word
	}
	flush()
	return lines
}

// splitKeepingUnits splits text into words, but keeps a number and its unit in one element, joined
// by separator.
func splitKeepingUnits(text, separator string) []string {
	var out []string
	for word := range strings.FieldsSeq(text) {
		if n := len(out); n > 0 && isUnit(word) && strings.ContainsAny(out[n-1][:1], "-0123456789") {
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
	case "%", "ns", "µs", "ms", "s", "min", "h", "days", "million", "billion",
		"B", "KiB", "MiB", "GiB", "TiB", "PiB", "B/s", "KB/s", "MB/s", "GB/s", "TB/s", "PB/s":
		return true
	}
	return false
}

// splitAtWidth splits a word after at most width columns.
func splitAtWidth(word string, width int) (head, rest string) {
	n := 0
	for i, r := range word {
		n += runeWidth(r)
		if n > width {
			return word[:i], word[i:]
		}
	}
	return word, ""
}

func spaces(n int) string { return strings.Repeat(" ", max(n, 0)) }

// joinAndWrap joins the strings in parts with separator, into as few lines of the given width as
// possible. It splits one of the strings only if that string is longer than a line.
func joinAndWrap(parts []string, separator string, width int) []string {
	var lines []string
	line := ""
	for _, part := range parts {
		part = sanitizeLine(part)
		if part == "" {
			continue
		}
		if line != "" && displayWidth(line)+displayWidth(separator)+displayWidth(part) <= width {
			line += separator + part
			continue
		}
		if line != "" {
			lines = append(lines, line)
		}
		pieces := wrapText(part, width)
		if len(pieces) == 0 {
			line = ""
			continue
		}
		lines = append(lines, pieces[:len(pieces)-1]...)
		line = pieces[len(pieces)-1]
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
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
