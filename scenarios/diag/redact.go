package diag

import (
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"

	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// Redacted is the placeholder for a secret. Secrets in a scenario, its imported files or its
// overrides do not affect the results and never appear in a message, report or output file.
const Redacted = "********"

// secretKeywords returns substrings that cover the names of all settings of Kafka's type PASSWORD
// (ConfigDef), their librdkafka equivalents, and the credentials of serializers.
func secretKeywords() []string {
	return []string{
		"passw", "passphrase", "secret", "jaas", "keystore.key", "private.key", "private_key", "key.pem", "credential", "user.info", "api.key", "api_key",
	}
}

// IsSecret reports whether text is or contains the name of a secret setting, such as a password.
func IsSecret(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(secretKeywords(), func(word string) bool { return strings.Contains(lower, word) })
}

// RedactLines redacts each line from the first secret value that is not yet redacted to the end of
// the line.
func RedactLines(text string) string {
	if !IsSecret(text) {
		return text
	}
	words := strings.ReplaceAll(strings.Join(secretKeywords(), "|"), ".", `\.`)
	name := regexp.MustCompile(`(?i)(?:` + words + `)[\w.-]*["']?[ \t]*[:=][ \t]*`)
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		for _, at := range name.FindAllStringIndex(line, -1) {
			if value := strings.Trim(line[at[1]:], "\r\" "); value != "" && !strings.HasPrefix(value, Redacted) {
				lines[i] = line[:at[1]] + Redacted
				break
			}
		}
	}
	return strings.Join(lines, "\n")
}

// RedactYAML returns the text of a scenario or an override value with its secrets redacted,
// including those in comments. Line numbers are preserved.
func RedactYAML(text string) (redacted string) {
	if !IsSecret(text) {
		return text
	}
	if len(text) > yamltree.MaxSourceBytes {
		return RedactLines(text)
	}
	defer func() {
		if recover() != nil { // the YAML library can panic on malformed input
			redacted = RedactLines(text)
		}
	}()
	text = strings.ReplaceAll(text, "\r\n", "\n")
	// Replace tabs, because the YAML library miscounts columns after a tab.
	tokens := lexer.Tokenize(strings.ReplaceAll(strings.TrimPrefix(text, "\uFEFF"), "\t", " "))
	r := &redactor{lines: strings.Split(text, "\n")}
	for _, tk := range tokens {
		switch {
		case tk.Type == token.CommentType && IsSecret(tk.Value):
			r.advanceTo(tk.Position.Line-1, tk.Position.Column-1, true)
			r.out.WriteString(RedactLines(string(r.rest)))
			r.advanceTo(tk.Position.Line-1, math.MaxInt, false)
		case tk.Type == token.MappingValueType && tk.Prev != nil && tk.Next != nil && IsSecret(tk.Prev.Value):
			r.redactValue(tk.Next)
		}
	}
	r.advanceTo(len(r.lines), 0, true)
	return r.out.String()
}

// A redactor copies a text from start to end and can skip parts of it.
type redactor struct {
	lines  []string
	out    strings.Builder
	line   int    // index of the current line, from 0
	rest   []rune // unread remainder of the current line
	column int    // column at which rest begins
}

// advanceTo moves to the given position. It copies the text before that position if keep is true
// and skips it otherwise. Line numbers and the column of the following text are preserved.
func (r *redactor) advanceTo(line, column int, keep bool) {
	for {
		if r.rest == nil && r.line < len(r.lines) {
			r.rest = []rune(r.lines[r.line])
		}
		n := len(r.rest)
		if r.line == line {
			n = max(0, min(n, column-r.column))
		}
		switch {
		case keep:
			r.out.WriteString(string(r.rest[:n]))
		case r.line == line && r.column == 0:
			r.out.WriteString(strings.Repeat(" ", n))
		}
		r.rest, r.column = r.rest[n:], r.column+n
		if r.line >= line || r.line >= len(r.lines)-1 {
			return
		}
		r.out.WriteByte('\n')
		r.line, r.rest, r.column = r.line+1, nil, 0
	}
}

// redactValue replaces a scalar value, which may span several lines, with the Redacted placeholder.
func (r *redactor) redactValue(value *token.Token) {
	for value.Type == token.CommentType && value.Next != nil {
		value = value.Next
	}
	next := value.Next
	switch value.Type { //nolint:exhaustive // all others are single values
	case token.MappingStartType, token.SequenceStartType, token.SequenceEntryType, token.CollectEntryType, token.MappingEndType,
		token.SequenceEndType, token.CommentType, token.DocumentHeaderType, token.DocumentEndType:
		return
	case token.LiteralType, token.FoldedType: // a block scalar's text is in a separate token
		for next != nil && next.Type == token.CommentType {
			next = next.Next
		}
		if next != nil {
			next = next.Next
		}
	}
	if next != nil && next.Type == token.MappingValueType {
		return // the token is the next key, so the value is empty
	}
	at := value.Position
	r.advanceTo(at.Line-1, at.Column-1, true)
	r.out.WriteString(`"` + Redacted + `"`)
	switch {
	case next == nil:
		r.advanceTo(len(r.lines), 0, false)
	case next.Type != token.CommentType:
		r.advanceTo(next.Position.Line-1, next.Position.Column-1, false)
	case next.Position.Line == at.Line: // also drop a comment on the same line
		r.advanceTo(at.Line-1, math.MaxInt, false)
	default:
		r.advanceTo(next.Position.Line-1, 0, false)
	}
}
