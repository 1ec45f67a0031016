package timeseries

import (
	"encoding/binary"
	"regexp"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// Decode is what a file says: in UTF-8 or, by its mark, in UTF-16, as spreadsheets save
// "Unicode text". Lines end with \n whatever they ended with.
//
// What is neither is read as Latin-1: a number holds nothing beyond ASCII but a no-break
// space, and that is the same byte in every code page of Windows.
func Decode(source []byte) string {
	text := string(source)
	switch {
	case strings.HasPrefix(text, "\xff\xfe"):
		text = fromUTF16(source[2:], binary.LittleEndian)
	case strings.HasPrefix(text, "\xfe\xff"):
		text = fromUTF16(source[2:], binary.BigEndian)
	case !utf8.ValidString(text):
		runes := make([]rune, len(source))
		for i, b := range source {
			runes[i] = rune(b)
		}
		text = string(runes)
	}
	text = strings.ReplaceAll(strings.TrimPrefix(text, "\uFEFF"), "\r\n", "\n")
	return strings.ReplaceAll(text, "\r", "\n")
}

func fromUTF16(source []byte, order binary.ByteOrder) string {
	units := make([]uint16, len(source)/2)
	for i := range units {
		units[i] = order.Uint16(source[2*i:])
	}
	return string(utf16.Decode(units))
}

// separatorOf finds what separates columns: what stands in the most lines, outside of
// quotation marks. Semicolons, tabs and bars come first, for beside them a comma may stand
// in numbers. Where there is none of them it is space, as gnuplot and R write it. A first
// line "sep=;" is how spreadsheets are told, and is cut off.
func separatorOf(text string) (separator rune, rest string) {
	if hint, after, _ := strings.Cut(text, "\n"); len(hint) == len("sep=;") && strings.HasPrefix(hint, "sep=") {
		return rune(hint[4]), "#\n" + after // so that lines keep their numbers
	}
	separator, most := ' ', 0
	for _, candidate := range "\t;|," {
		lines, quoted, counted := 0, false, false
		for _, r := range text {
			switch {
			case r == '"':
				quoted = !quoted
			case r == '\n':
				counted = false
			case r == candidate && !quoted && !counted:
				lines, counted = lines+1, true
			}
		}
		if lines > most {
			separator, most = candidate, lines
		}
	}
	return separator, text
}

// unruled takes out what only draws a table: the lines and outer bars of psql, MySQL and
// Markdown, and psql's "(24 rows)". Lines keep their numbers.
func unruled(text string) string {
	drawn := regexp.MustCompile(`^ *([-+|=: ]*---[-+|=: ]*|\(\d+ \pL+\)) *$`)
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if drawn.MatchString(line) {
			line = ""
		}
		lines[i] = strings.Trim(strings.TrimSpace(line), "|")
	}
	return strings.Join(lines, "\n")
}

// spaced separates columns that stand apart by spaces with tabs. A date and the time behind
// it stay one.
func spaced(text string) string {
	text = regexp.MustCompile(`(\d{1,4}[-./]\d{1,2}[-./]\d{1,4}) +(\d{1,2}:\d\d)`).ReplaceAllString(text, "${1}T$2")
	var out strings.Builder
	quoted, space := false, true
	for _, r := range text {
		if r == '"' {
			quoted = !quoted
		}
		if r == ' ' && !quoted {
			if !space {
				out.WriteByte('\t')
			}
			space = true
			continue
		}
		space = r == '\n'
		out.WriteRune(r)
	}
	return out.String()
}
