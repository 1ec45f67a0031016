package diag

import (
	"math"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"

	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// RedactedPlaceholder is the placeholder for a secret. Secrets in a scenario, its imported files or its
// overrides do not affect the results and never appear in a message, report or output file.
const RedactedPlaceholder = "********"

// secretKeywords lists the substrings that identify the name of a secret setting. They match all
// settings of Kafka's type PASSWORD (ConfigDef), their librdkafka equivalents, and serializer
// credentials.
var secretKeywords = []string{
	"passw", "passphrase", "secret", "jaas", "keystore.key", "private.key", "private_key", "key.pem", "credential",
	"user.info", "api.key", "api_key",
}

// ContainsSecretSettingName reports whether text is or contains the name of a secret setting, such as a password.
func ContainsSecretSettingName(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(secretKeywords, func(word string) bool { return strings.Contains(lower, word) })
}

var secretKeyRegex = regex.Lazy(`(?i)(?:` + strings.ReplaceAll(strings.Join(secretKeywords, "|"), ".", `\.`) +
	`)[\w.-]*["']?[ \t]*[:=][ \t]*`)

// RedactLines hides secrets in plain text. On each line, it finds the first secret setting whose
// value is not yet redacted, and replaces that value and the rest of the line with the placeholder.
func RedactLines(text string) string {
	if !ContainsSecretSettingName(text) {
		return text
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		for _, at := range secretKeyRegex().FindAllStringIndex(line, -1) {
			value := strings.Trim(line[at[1]:], "\r\" ")
			if value != "" && !strings.HasPrefix(value, RedactedPlaceholder) {
				lines[i] = line[:at[1]] + RedactedPlaceholder
				break
			}
		}
	}
	return strings.Join(lines, "\n")
}

// RedactYAML returns the text of a scenario or an override value with its secrets redacted,
// including those in comments. Line numbers are preserved.
func RedactYAML(text string) (redacted string) {
	if !ContainsSecretSettingName(text) {
		return text
	}
	if len(text) > yamltree.MaxSourceBytes {
		return RedactLines(text)
	}
	defer func() {
		// Fall back to line-based redaction, because the YAML library can panic on malformed input.
		if recover() != nil {
			redacted = RedactLines(text)
		}
	}()
	text = textfile.NormalizeLines(text)
	// Replace tabs, because the YAML library miscounts columns after a tab.
	tokens := lexer.Tokenize(strings.ReplaceAll(text, "\t", " "))
	r := &redactor{lines: strings.Split(text, "\n")}
	for _, tk := range tokens {
		switch {
		case tk.Type == token.CommentType && ContainsSecretSettingName(tk.Value):
			r.advanceTo(tk.Position.Line-1, tk.Position.Column-1, true)
			r.out.WriteString(RedactLines(string(r.restOfLine)))
			r.advanceTo(tk.Position.Line-1, math.MaxInt, false)
		case tk.Type == token.MappingValueType && tk.Prev != nil && tk.Next != nil &&
			ContainsSecretSettingName(tk.Prev.Value):
			r.redactValue(tk.Next)
		}
	}
	r.advanceTo(len(r.lines), 0, true)
	return r.out.String()
}

// A redactor copies YAML text to out from start to end, skipping the secret values.
type redactor struct {
	lines      []string
	out        strings.Builder
	lineIndex  int    // zero-based index of the input line that is being read
	restOfLine []rune // unread remainder of the current line
	column     int    // column at which the unread remainder of the line begins
}

// advanceTo moves to the given position. It copies the text before that position if keep is true
// and skips it otherwise. Line numbers and the column of the following text are preserved.
func (r *redactor) advanceTo(line, column int, keep bool) {
	for {
		if r.restOfLine == nil && r.lineIndex < len(r.lines) {
			r.restOfLine = []rune(r.lines[r.lineIndex])
		}
		n := len(r.restOfLine)
		if r.lineIndex == line {
			n = max(0, min(n, column-r.column))
		}
		switch {
		case keep:
			r.out.WriteString(string(r.restOfLine[:n]))
		case r.lineIndex == line && r.column == 0:
			r.out.WriteString(strings.Repeat(" ", n))
		}
		r.restOfLine = r.restOfLine[n:]
		r.column += n
		if r.lineIndex >= line || r.lineIndex >= len(r.lines)-1 {
			return
		}
		r.out.WriteByte('\n')
		r.lineIndex++
		r.restOfLine = nil
		r.column = 0
	}
}

// redactValue replaces a scalar value, which may span several lines, with RedactedPlaceholder.
func (r *redactor) redactValue(value *token.Token) {
	for value.Type == token.CommentType && value.Next != nil {
		value = value.Next
	}
	next := value.Next
	switch value.Type { //nolint:exhaustive // all other tokens are scalar values
	case token.MappingStartType, token.SequenceStartType, token.SequenceEntryType, token.CollectEntryType,
		token.MappingEndType,
		token.SequenceEndType, token.CommentType, token.DocumentHeaderType, token.DocumentEndType:
		return
	case token.LiteralType, token.FoldedType:
		// Skip one more token, because the lexer puts a block scalar's text in a separate token.
		for next != nil && next.Type == token.CommentType {
			next = next.Next
		}
		if next != nil {
			next = next.Next
		}
	}
	if next != nil && next.Type == token.MappingValueType {
		return // There is no value to redact, because the token is already the next key.
	}
	at := value.Position
	r.advanceTo(at.Line-1, at.Column-1, true)
	r.out.WriteString(`"` + RedactedPlaceholder + `"`)
	switch {
	case next == nil:
		r.advanceTo(len(r.lines), 0, false)
	case next.Type != token.CommentType:
		r.advanceTo(next.Position.Line-1, next.Position.Column-1, false)
	case next.Position.Line == at.Line:
		// Remove the secret value together with the comment that follows it on the same line.
		r.advanceTo(at.Line-1, math.MaxInt, false)
	default:
		r.advanceTo(next.Position.Line-1, 0, false)
	}
}
