package render

import (
	"hash/fnv"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// This file describes lines by their indentation and words. Unlike a YAML parser, that also works for
// templates, inline patches and embedded files.

// A line is a line of an input or of a manifest.
type line struct {
	file     int // index of the file or manifest
	number   int // from 1
	offset   int // of text in the file
	text     string
	key      string // before the first colon or equals sign
	value    string // after it, without quotes
	label    string // for a key called value, the name or path that precedes it
	path     string // the keys above it
	words    wordSet
	resource *resource
	literals []literal
}

// A resource identifies the YAML document that contains a line.
type resource struct{ kind, name string }

// A literal is a number, size, boolean or keyword in a line.
type literal struct {
	text   string
	offset int // in the line
}

// A wordSet is a Bloom filter of the stems of words, which makes the comparison of two lines cheap.
type wordSet [8]uint64

// stemLength makes replicas, replicaCount and replication.factor share a word.
const stemLength = 5

// with returns the set with the words of a text, in any naming style.
func (s wordSet) with(text string) wordSet {
	start := 0
	for i := 0; i <= len(text); i++ {
		isLetter := i < len(text) && (unicode.IsLetter(rune(text[i])) || unicode.IsDigit(rune(text[i])))
		if isLetter && (i == start || !unicode.IsUpper(rune(text[i])) || !unicode.IsLower(rune(text[i-1]))) {
			continue
		}
		if i > start {
			hash := fnv.New32a()
			_, _ = hash.Write([]byte(strings.ToLower(text[start:min(i, start+stemLength)]))) // It never fails.
			bit := hash.Sum32() % uint32(len(s)*64)
			s[bit/64] |= 1 << (bit % 64)
		}
		start = i
		if !isLetter {
			start++
		}
	}
	return s
}

func (s *wordSet) countShared(other *wordSet) (n int) {
	for i := range s {
		n += bits.OnesCount64(s[i] & other[i])
	}
	return n
}

// A scope is a map or list item that encloses a line.
type scope struct {
	indent      int
	path, label string
	words       wordSet
}

// maxLineBytes skips minified data, and maxScopes bounds the length of a path.
const (
	maxLineBytes = 2000
	maxScopes    = 50
)

// readLines describes the lines of a text, except comments and blank lines.
func readLines(file int, text string) (lines []*line) {
	scopes := []scope{{indent: -1}}
	current := &resource{}
	number := 0
	offset := 0
	for raw := range strings.Lines(text) {
		l := &line{file: file, number: number + 1, offset: offset, text: strings.TrimRight(raw, " \r\n")}
		number++
		offset += len(raw)
		content := strings.TrimLeft(l.text, " \t-")
		if strings.HasPrefix(raw, "---") {
			scopes = []scope{{indent: -1}}
			current = &resource{}
		}
		isOnlyAction := strings.HasPrefix(content, "{{") && !strings.Contains(content, ":")
		if strings.TrimSpace(raw) == "" || strings.HasPrefix(content, "#") || len(raw) > maxLineBytes || isOnlyAction {
			continue
		}
		l.resource = current
		scopes = l.describe(scopes, content)
		lines = append(lines, l)
	}
	return lines
}

// describe fills in a line from its content after the indentation, and returns the scopes for the next line.
func (l *line) describe(scopes []scope, content string) []scope {
	indent := len(l.text) - len(content)
	dash := strings.IndexByte(l.text[:indent], '-')
	outer := 2 * indent // The scope of an item lies between a key at the dash's column and the keys in the item.
	if dash >= 0 {
		outer = 2*dash + 1
	}
	for len(scopes) > maxScopes || scopes[len(scopes)-1].indent >= outer {
		scopes = scopes[:len(scopes)-1]
	}
	if dash >= 0 {
		top := scopes[len(scopes)-1]
		scopes = append(scopes, scope{indent: outer, path: top.path, words: top.words})
	}
	top := &scopes[len(scopes)-1]
	l.key = content
	l.path = top.path
	if i := strings.IndexAny(content, ":="); i >= 0 {
		l.key = strings.Trim(content[:i], ` "'`)
		l.value = strings.Trim(content[i+1:], ` "',`)
	}
	switch {
	case l.key == "kind" && l.path == "":
		l.resource.kind = l.value
	case l.key == "name" && l.path == ".metadata":
		l.resource.name = l.value
	case l.key == "name" || l.key == "path":
		top.label = l.value
		top.words = top.words.with(l.value)
	case l.key == "value":
		l.label = top.label
	}
	l.words = top.words.with(content)
	if !strings.Contains(content, "{{") { // A number in an action, such as an indentation, is not a setting.
		l.literals = findLiterals(l.text)
	}
	return append(scopes, scope{indent: 2 * indent, path: l.path + "." + l.key, words: top.words.with(l.key)})
}

func findLiterals(text string) (found []literal) {
	text, _, _ = strings.Cut(text, " #")
	start := 0
	for i := 0; i <= len(text); i++ {
		isDefault := i > 0 && strings.HasPrefix(text[i-1:], ":-") // as in ${NAME:-3}
		if i < len(text) && !isDefault && !strings.ContainsRune(" \t\"'=:,;{}[]()\\", rune(text[i])) {
			continue
		}
		if token := text[start:i]; token != "" && changeLiteral(token, 1) != "" {
			found = append(found, literal{token, start})
		}
		start = i + 1
	}
	return found
}

// splitNumber splits a number from its unit, such as Gi or ms.
func splitNumber(text string) (number int64, unit string, ok bool) {
	digits := strings.TrimRight(text, "KMGTBikmsdh")
	if digits == "" || (digits[0] != '-' && !unicode.IsDigit(rune(digits[0]))) {
		return 0, "", false
	}
	number, err := strconv.ParseInt(digits, 10, 60) // The rest of the range is room for changes.
	return number, text[len(digits):], err == nil
}

// changeLiteral returns another value of the same type, or "" if the text is not a literal.
func changeLiteral(text string, step int) string {
	if number, unit, ok := splitNumber(text); ok {
		return strconv.FormatInt(number+int64(step), 10) + unit
	}
	switch lower := strings.ToLower(text); {
	case lower == "true" || lower == "false":
		return strconv.FormatBool(lower == "false")
	case slices.Contains([]string{"all", "none", "one", "leader", "ephemeral", "persistent-claim"}, lower):
		return strconv.Itoa(step + 1)
	}
	return ""
}

// shape returns the line with its context, but without its literals, so that it is the same after a change.
func (l *line) shape() string {
	var out strings.Builder
	out.WriteString(l.resource.kind + l.path + "\n" + l.label + "\n")
	from := 0
	for _, lit := range l.literals {
		out.WriteString(l.text[from:lit.offset])
		from = lit.offset + len(lit.text)
	}
	return strings.ReplaceAll(out.String()+l.text[from:], `"`, "")
}
