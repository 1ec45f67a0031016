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

// Redacted stands where a password was. What a scenario, its files and its overrides say of
// passwords changes no answer and reaches no message, page or file.
const Redacted = "********"

// secretWords are in the names of all settings of Kafka's type PASSWORD (ConfigDef), of their
// equals in librdkafka, and of what serializers take.
func secretWords() []string {
	return []string{
		"passw", "passphrase", "secret", "jaas", "keystore.key", "private.key", "private_key", "key.pem", "credential", "user.info", "api.key", "api_key",
	}
}

// IsSecret reports whether a setting of this name is nobody's business, or a text has such a
// name in it.
func IsSecret(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(secretWords(), func(word string) bool { return strings.Contains(lower, word) })
}

// RedactLines hides the rest of each line from the value of its first secret on that is not
// hidden yet.
func RedactLines(text string) string {
	if !IsSecret(text) {
		return text
	}
	words := strings.ReplaceAll(strings.Join(secretWords(), "|"), ".", `\.`)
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

// RedactYAML is the text of a scenario, or of the value of an override, with its secrets
// hidden, those in comments too. Its lines keep their numbers.
func RedactYAML(text string) (shown string) {
	if !IsSecret(text) {
		return text
	}
	if len(text) > yamltree.MaxSource {
		return RedactLines(text)
	}
	defer func() {
		if recover() != nil { // the YAML library's bugs show in broken files
			shown = RedactLines(text)
		}
	}()
	text = strings.ReplaceAll(text, "\r\n", "\n")
	// The library miscounts columns behind a tab.
	tokens := lexer.Tokenize(strings.ReplaceAll(strings.TrimPrefix(text, "\uFEFF"), "\t", " "))
	c := &copier{lines: strings.Split(text, "\n")}
	for _, tk := range tokens {
		switch {
		case tk.Type == token.CommentType && IsSecret(tk.Value):
			c.to(tk.Position.Line-1, tk.Position.Column-1, true)
			c.out.WriteString(RedactLines(string(c.rest)))
			c.to(tk.Position.Line-1, math.MaxInt, false)
		case tk.Type == token.MappingValueType && tk.Prev != nil && tk.Next != nil && IsSecret(tk.Prev.Value):
			c.hide(tk.Next)
		}
	}
	c.to(len(c.lines), 0, true)
	return c.out.String()
}

// A copier writes a text again, from its beginning to its end.
type copier struct {
	lines  []string
	out    strings.Builder
	line   int    // where it is, counted from 0
	rest   []rune // of that line
	column int    // at which the rest begins
}

// to goes on to a place, and copies what lies before it or leaves it out. Lines keep their
// numbers, and what follows keeps its column.
func (c *copier) to(line, column int, copied bool) {
	for {
		if c.rest == nil && c.line < len(c.lines) {
			c.rest = []rune(c.lines[c.line])
		}
		n := len(c.rest)
		if c.line == line {
			n = max(0, min(n, column-c.column))
		}
		switch {
		case copied:
			c.out.WriteString(string(c.rest[:n]))
		case c.line == line && c.column == 0:
			c.out.WriteString(strings.Repeat(" ", n))
		}
		c.rest, c.column = c.rest[n:], c.column+n
		if c.line >= line || c.line >= len(c.lines)-1 {
			return
		}
		c.out.WriteByte('\n')
		c.line, c.rest, c.column = c.line+1, nil, 0
	}
}

// hide leaves out a single value, over as many lines as it has.
func (c *copier) hide(value *token.Token) {
	for value.Type == token.CommentType && value.Next != nil {
		value = value.Next
	}
	next := value.Next
	switch value.Type { //nolint:exhaustive // all others are single values
	case token.MappingStartType, token.SequenceStartType, token.SequenceEntryType, token.CollectEntryType, token.MappingEndType,
		token.SequenceEndType, token.CommentType, token.DocumentHeaderType, token.DocumentEndType:
		return
	case token.LiteralType, token.FoldedType: // the text stands in a token of its own
		for next != nil && next.Type == token.CommentType {
			next = next.Next
		}
		if next != nil {
			next = next.Next
		}
	}
	if next != nil && next.Type == token.MappingValueType {
		return // the next key: there is no value
	}
	at := value.Position
	c.to(at.Line-1, at.Column-1, true)
	c.out.WriteString(`"` + Redacted + `"`)
	switch {
	case next == nil:
		c.to(len(c.lines), 0, false)
	case next.Type != token.CommentType:
		c.to(next.Position.Line-1, next.Position.Column-1, false)
	case next.Position.Line == at.Line: // the comment goes too
		c.to(at.Line-1, math.MaxInt, false)
	default:
		c.to(next.Position.Line-1, 0, false)
	}
}
