package yamltree

import (
	"bytes"
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

// NormalizeText returns source as UTF-8 without a byte order mark. Files written on Windows may
// begin with a byte order mark and may be UTF-16. If lines end with a bare carriage return, as in
// old editors and some exports, the carriage returns become newlines. Everything else is unchanged.
func NormalizeText(source []byte) []byte {
	text := decodeByByteOrderMark(source)
	if bytes.IndexByte(text, '\n') < 0 {
		return bytes.ReplaceAll(text, []byte{'\r'}, []byte{'\n'})
	}
	return text
}

func decodeByByteOrderMark(source []byte) []byte {
	var order binary.ByteOrder
	switch {
	case bytes.HasPrefix(source, []byte{0xef, 0xbb, 0xbf}):
		return source[3:]
	case bytes.HasPrefix(source, []byte{0xff, 0xfe}):
		order = binary.LittleEndian
	case bytes.HasPrefix(source, []byte{0xfe, 0xff}):
		order = binary.BigEndian
	default:
		return source
	}
	units := make([]uint16, 0, len(source)/2)
	for rest := source[2:]; len(rest) >= 2; rest = rest[2:] {
		units = append(units, order.Uint16(rest))
	}
	return []byte(string(utf16.Decode(units)))
}

// NormalizeSpaces replaces tabs, and the special spaces that word processors and web pages insert,
// with ordinary spaces. YAML treats special spaces as letters, and the parser drops tabs inside
// values.
func NormalizeSpaces(text string) string {
	return strings.Map(func(r rune) rune {
		switch r {
		case '\t', '\u00a0', '\u2007', '\u2009', '\u202f':
			return ' '
		}
		return r
	}, text)
}

// linesInsideBrackets reports for each line whether it begins inside a YAML flow collection, that
// is, inside [] or {}. The caller allows tabs as indentation in such lines, because JSON is often
// indented with tabs. The result may be wrong for a malformed file.
func linesInsideBrackets(lines []string) []bool {
	within := make([]bool, len(lines))
	depth, quote := 0, byte(0)
	for i, line := range lines {
		within[i] = depth > 0
		for k := 0; k < len(line); k++ {
			c := line[k]
			switch {
			case quote == '"' && c == '\\':
				k++
			case quote != 0:
				if c == quote {
					quote = 0
				}
			case c == '#' && (k == 0 || line[k-1] == ' ' || line[k-1] == '\t'):
				k = len(line)
			case (c == '"' || c == '\'') && strings.IndexByte(" \t:,[{-", previousByte(line, k)) >= 0:
				quote = c
			case c == '[' || c == '{':
				depth++
			case c == ']' || c == '}':
				depth = max(0, depth-1)
			}
		}
	}
	return within
}

// previousByte returns the byte before index k of line, or a space if k is 0.
func previousByte(line string, k int) byte {
	if k == 0 {
		return ' '
	}
	return line[k-1]
}
