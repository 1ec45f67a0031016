package result

import (
	"bufio"
	"bytes"
	"io"
	"math"
	"strconv"
	"strings"
)

// writeIndentedJSON formats compact JSON for reading and diffing. Each object member gets its own line,
// but a list of numbers and a map of quantiles each stay on one line.
func writeIndentedJSON(w io.Writer, text []byte) error {
	buffered := bufio.NewWriterSize(w, jsonWriteBytes)
	depth := 0
	for i := 0; i < len(text); i++ {
		out := buffered.AvailableBuffer()
		end := i + 1 // index just past the current JSON token
		switch text[i] {
		case '"':
			for ; text[end] != '"'; end++ {
				if text[end] == '\\' {
					end++
				}
			}
			end++
		case '{', '[':
			if isSingleLineValue(text[i:]) {
				end += bytes.IndexAny(text[i:], "]}")
				_, _ = buffered.Write(appendSpaced(out, text[i:end])) // Flush reports the error.
				i = end - 1
				continue
			}
			depth++
		case '}', ']':
			depth--
			out = appendNewline(out, depth)
		}
		out = append(out, text[i:end]...)
		switch text[i] {
		case '{', '[', ',':
			out = appendNewline(out, depth)
		case ':':
			out = append(out, ' ')
		}
		_, _ = buffered.Write(out)
		i = end - 1
	}
	_ = buffered.WriteByte('\n')
	return buffered.Flush()
}

// jsonWriteBytes is the size of each write. The result of thousands of topics has a thousand times as much.
const jsonWriteBytes = 64 << 10

// appendSpaced appends a value with a space after each comma and colon.
func appendSpaced(out, value []byte) []byte {
	for _, c := range value {
		out = append(out, c)
		if c == ',' || c == ':' {
			out = append(out, ' ')
		}
	}
	return out
}

func appendNewline(out []byte, depth int) []byte {
	return append(append(out, '\n'), strings.Repeat("  ", depth)...)
}

// isSingleLineValue reports whether the JSON array or object at the start of text is printed on one
// line. This applies to empty values, to arrays whose first element is neither a string nor an
// object, and to objects with numeric keys, such as quantiles.
func isSingleLineValue(text []byte) bool {
	switch text[1] {
	case ']', '}':
		return true
	case '"':
		return text[0] == '{' && text[2] >= '0' && text[2] <= '9'
	}
	return text[1] != '{'
}

// appendJSONNumber appends the shortest decimal that parses back to v, or null if v is not finite. Like
// JavaScript, it uses no exponent from 1e-6 up to 1e21.
func appendJSONNumber(out []byte, v float64) []byte {
	switch a := math.Abs(v); {
	case math.IsNaN(v) || math.IsInf(v, 0):
		return append(out, "null"...)
	case a == 0: // Write zero as "0", so that negative zero does not appear as "-0".
		return append(out, '0')
	case a < 1e-6 || a >= 1e21:
		return strconv.AppendFloat(out, v, 'e', -1, 64)
	}
	return strconv.AppendFloat(out, v, 'f', -1, 64)
}
