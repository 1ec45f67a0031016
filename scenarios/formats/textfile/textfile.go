// Package textfile decodes the text files that users supply. Files written on Windows may begin with a
// byte order mark and may be UTF-16.
package textfile

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Normalize returns source as UTF-8 without a byte order mark. If lines end with a bare carriage
// return, as in old editors and some exports, the carriage returns become newlines. Everything else is
// unchanged, including invalid UTF-8.
func Normalize(source []byte) []byte {
	text := decodeByByteOrderMark(source)
	if bytes.IndexByte(text, '\n') < 0 {
		return bytes.ReplaceAll(text, []byte{'\r'}, []byte{'\n'})
	}
	return text
}

// NormalizeLines is like Normalize, and also replaces Windows line endings with \n.
func NormalizeLines(source string) string {
	return strings.ReplaceAll(string(Normalize([]byte(source))), "\r\n", "\n")
}

// Decode returns source as valid UTF-8 in which all line endings are \n. It is for files that other
// programs export, such as a spreadsheet's "Unicode text".
//
// An unknown encoding is read as Latin-1. That keeps numbers readable, because the no-break space that
// separates thousands is the same byte in every Windows code page.
func Decode(source []byte) string {
	text := string(decodeByByteOrderMark(source))
	if !utf8.ValidString(text) {
		runes := make([]rune, len(source))
		for i, b := range source {
			runes[i] = rune(b)
		}
		text = string(runes)
	}
	text = strings.TrimPrefix(text, "\uFEFF") // A file that was converted to UTF-16 can have two marks.
	return strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
}

func decodeByByteOrderMark(source []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), source) // Invalid input is replaced.
	// A byte that a shell has appended to UTF-16, such as a newline, is half a character.
	return bytes.TrimSuffix(text, []byte(string(utf8.RuneError)))
}
