package yamltree

import (
	"encoding/json"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// LooksLikeJSON reports whether text starts like a JSON object.
func LooksLikeJSON(text string) bool {
	return strings.HasPrefix(strings.TrimSpace(text), "{") &&
		strings.HasPrefix(strings.TrimSpace(strings.TrimSpace(text)[1:]), `"`)
}

var stringOrTrailingCommaRegex = regex.Lazy(`"(?:[^"\\\n]|\\.)*"|,\s*[}\]]`)

// FindJSONError returns the first syntax error of a JSON text. It allows a comma before a closing
// bracket, as YAML and .NET do. The message never quotes the text, which may contain secrets.
func FindJSONError(text string) (p Problem, found bool) {
	text = stringOrTrailingCommaRegex().ReplaceAllStringFunc(text, func(match string) string {
		if match[0] == ',' {
			return " " + match[1:]
		}
		return match
	})
	var syntaxErr *json.SyntaxError
	if !errors.As(json.Unmarshal([]byte(text), new(json.RawMessage)), &syntaxErr) {
		return p, false
	}
	before := text[:max(0, syntaxErr.Offset-1)]
	p.Line = 1 + strings.Count(before, "\n")
	p.Column = 1 + utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:])
	p.Message = "the text is not a valid value; put text in double quotes"
	for _, known := range []struct{ substring, message string }{ // encoding/json has no error codes.
		{"unexpected end", "the file ends too early; add the missing } or ]"},
		{"after object key:value pair", "a comma or } is missing before this point"},
		{"after array element", "a comma or ] is missing before this point"},
		{"after object key", "a colon is missing after the key"},
		{
			"beginning of object key",
			"a key is expected here; put it in double quotes, or remove the extra comma or bracket",
		},
		{"after top-level value", "the outermost value has already ended; add the missing {, or remove the extra }"},
		{"in string literal", "a string is not closed; add the closing \""},
		{"escape", "a string has an invalid escape; write a backslash as \\\\"},
	} {
		if strings.Contains(syntaxErr.Error(), known.substring) {
			p.Message = known.message
			break
		}
	}
	return p, true
}
