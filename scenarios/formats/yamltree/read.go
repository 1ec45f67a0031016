// Package yamltree defines the tree of YAML values with source positions that all packages share.
// Read parses the subset of YAML that scenarios use, and its error messages describe how to correct
// the problem. configfile.ReadYAML builds the same tree from other programs' files. The package does
// not interpret any keys.
package yamltree

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	yaml "github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// These limits keep the parsing time of the worst accepted file well under a second. The YAML
// library recurses for each nesting level and for each key of a block map, and it copies the path
// of every node. Its running time therefore grows with the products of these sizes.
const (
	MaxSourceBytes        = 1 << 20 // largest accepted file size, 1 MiB
	maxTokens             = 200_000
	maxNestingDepth       = 20
	maxKeysPerBlockMap    = 1_000 // maximum number of keys in one indented (block-style) YAML map
	maxEmptyValues        = 1_000 // limit on map keys and list entries without a value
	maxKeyLength          = 100   // maximum length of a map key; Kafka's longest setting name has 62 characters
	maxYAMLIndicatorChars = 200_000
)

// Read parses source into a tree. If it returns problems, the tree may be nil or incomplete. Some
// problems quote the source, unless hasSecrets is set.
func Read(source []byte, hasSecrets bool) (*Node, []Problem) {
	if problems := CheckSourceText(source); len(problems) > 0 {
		return nil, problems
	}
	l := &treeLoader{hasSecrets: hasSecrets}
	text := NormalizeSpaces(textfile.NormalizeLines(string(source)))
	root := l.load(text)
	if len(l.problemList) > 0 && !hasSecrets {
		if causes := findUnquotedLabels(text, l.problemList[0].Position.Line); len(causes) > 0 {
			return nil, causes
		}
	}
	return root, l.problemList
}

// labelledItemRegex matches an unquoted comparison in a list in brackets, such as lag{group=g} < 5.
var labelledItemRegex = regex.Lazy(`(?:^|[\[,]) *(\w[\w.() ]*\{[^{}=:]*=[^{}]*\}[ )]*[<>=!≤≥](?:,\d|[^,\]#])*)`)

// findUnquotedLabels reports the list items on a line whose braces YAML takes for a map. The YAML library's own
// error depends on what follows the braces, and does not show this cause.
func findUnquotedLabels(source string, number int) (found problemList) {
	lines := strings.Split(source, "\n")
	if number < 1 || number > len(lines) {
		return nil
	}
	line := lines[number-1]
	isInBrackets := linesInsideBrackets(lines)[number-1]
	for _, match := range labelledItemRegex().FindAllStringSubmatchIndex(line, -1) {
		before := line[:match[2]]
		if found.hasTooMany() || (!isInBrackets && !strings.Contains(before, "[")) {
			break
		}
		found.add(
			Position{Line: number, Column: 1 + utf8.RuneCountInString(before)},
			"invalid YAML: inside [ ], quote text that contains braces; write %q",
			strings.TrimSpace(line[match[2]:match[3]]),
		)
	}
	return found
}

// CheckSourceText checks the size, encoding and characters of source before it is passed to the YAML library.
func CheckSourceText(source []byte) []Problem {
	var found problemList
	if len(source) > MaxSourceBytes {
		found.add(startOfFile(), "the file has %d bytes; the maximum for a scenario is 1 MiB", len(source))
		return found
	}
	indicators := 0
	lines := strings.Split(string(textfile.Normalize(source)), "\n")
	within := linesInsideBrackets(lines)
	for i, line := range lines {
		line = strings.TrimSuffix(line, "\r")
		indicators += countYAMLIndicatorChars(line)
		if within[i] {
			line = NormalizeSpaces(line)
		}
		found.checkLineCharacters(line, Position{Line: i + 1, Column: 1})
		if found.hasTooMany() {
			return found
		}
	}
	if indicators > maxYAMLIndicatorChars {
		found.add(startOfFile(), "the file has %d brackets, commas and other YAML indicators; the maximum is %d",
			indicators, maxYAMLIndicatorChars)
	}
	return found
}

func countYAMLIndicatorChars(line string) int {
	count := 0
	for i := range len(line) {
		switch {
		case strings.IndexByte("[]{},@`%&*!|>", line[i]) >= 0:
			count++
		case strings.IndexByte("?:-", line[i]) >= 0 && (i+1 == len(line) || line[i+1] == ' '):
			count++
		}
	}
	return count
}

// checkLineCharacters reports the first tab in the indentation, invalid UTF-8 sequence or control character in
// a line.
func (p *problemList) checkLineCharacters(line string, at Position) {
	content := strings.TrimLeft(line, " \t")
	if i := strings.IndexByte(line[:len(line)-len(content)], '\t'); i >= 0 && content != "" {
		at.Column += i
		p.add(at, "the indentation contains a tab, which YAML does not allow; use spaces")
		return
	}
	for i, c := range line {
		switch {
		case c == utf8.RuneError && !strings.HasPrefix(line[i:], "\uFFFD"):
			p.add(at, "the file is not valid UTF-8; save it as UTF-8")
			return
		case c == 0:
			p.add(at, textfile.NULProblem)
			return
		case (c < ' ' && c != '\t') || c == 0x7f:
			p.add(at, "unexpected control character U+%04X; remove it", c)
			return
		}
		at.Column++
	}
}

// A treeLoader converts the YAML library's syntax tree into Nodes.
type treeLoader struct {
	problemList
	hasSecrets bool // whether the source may contain passwords, in which case errors must not quote it
}

// load parses source within the size limits. A panic in the YAML library is reported as a problem
// with the file, because only malformed files trigger the library's bugs.
func (l *treeLoader) load(source string) (root *Node) {
	defer func() {
		if recovered := recover(); recovered != nil {
			root = nil
			l.add(startOfFile(), "the YAML parser failed: %v", recovered)
		}
	}()
	tokens := lexer.Tokenize(source)
	if !l.checkTokens(tokens) {
		return nil
	}
	file, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		l.reportSyntaxError(err, source)
		return nil
	}
	for _, document := range file.Docs {
		if document.Body != nil {
			return l.convertNode(document.Body)
		}
	}
	return &Node{Kind: Empty, Position: startOfFile()}
}

func startOfFile() Position { return Position{Line: 1, Column: 1} }

func tokenPosition(tk *token.Token) Position {
	if tk == nil || tk.Position == nil {
		return startOfFile()
	}
	return Position{Line: max(1, tk.Position.Line), Column: max(1, tk.Position.Column)}
}

func (l *treeLoader) reportSyntaxError(err error, source string) {
	if p, found := FindJSONError(source); found && LooksLikeJSON(source) {
		l.add(p.Position, "invalid JSON: %s", p.Message)
		return
	}
	var yamlErr yaml.Error
	if !errors.As(err, &yamlErr) {
		l.add(startOfFile(), "invalid YAML: %v", err)
		return
	}
	at := tokenPosition(yamlErr.GetToken())
	message := yamlErr.GetMessage()
	if l.hasSecrets {
		message, _, _ = strings.Cut(message, `"`)
		// Cut off the character that an "unknown escape" error quotes, because it may be part of a password.
		message, _, _ = strings.Cut(message, " character '")
		message = strings.TrimRight(message, ": ")
	}
	l.add(at, "invalid YAML: %s; %s", message, syntaxHint(message))
}

// syntaxHint returns a likely fix for a syntax error message from the YAML library.
func syntaxHint(message string) string {
	for _, known := range []struct{ substring, hint string }{
		{"mapping value is not allowed", "indent all keys of a map equally, and quote any text that contains \": \""},
		{"',' or '}' must be specified", "an earlier { is not closed, or a comma is missing"},
		{"flow mapping end token", "close the { with }"},
		{"',' or ']' must be specified", "an earlier [ is not closed, or a comma is missing"},
		{"sequence end token", "close the [ with ]"},
		{"double-quoted text", "add the closing \""},
		{"single-quoted text", "add the closing '"},
		{"non-map value is specified", "write key: value, with the same indentation as the previous keys"},
		{"'`' is a reserved character", "remove the Markdown fence lines (```)"},
		{"is a reserved character", "quote text that starts with this character"},
	} {
		if strings.Contains(message, known.substring) {
			return known.hint
		}
	}
	return "check the indentation, brackets and quotes on this line and the previous one"
}

// checkTokens rejects YAML features that scenarios do not support, and input that would take too
// long to parse. It reports whether the tokens are acceptable.
func (l *treeLoader) checkTokens(tokens token.Tokens) bool {
	before := len(l.problemList)
	c := tokenChecker{loader: l}
	for i, tk := range tokens {
		if i >= maxTokens {
			l.add(tokenPosition(tk), "the file is too long: it has more than %d YAML tokens", maxTokens)
			return false
		}
		c.checkToken(tk)
		if c.aborted || l.hasTooMany() {
			return false
		}
	}
	return len(l.problemList) == before
}

// tokenChecker tracks the nesting of a file token by token, to enforce the limits.
type tokenChecker struct {
	loader          *treeLoader
	openBrackets    []openBracket // stack of the [ and { brackets that are still open
	openBlocks      []openBlock   // stack of the enclosing block maps and lists, by increasing indentation
	documentCount   int
	sawDocumentEnd  bool // whether the YAML document end marker (...) has been seen
	sawContent      bool // whether a token other than a comment, directive or document header has been seen
	directiveLine   int  // line number of the most recent YAML directive, such as %YAML
	emptyValueCount int
	aborted         bool // whether checking has stopped because of an exceeded limit or a second document
}

type openBlock struct{ column, keyCount int }

// openBracket describes an open bracket: whether it opens a map, and whether its current entry has a
// colon.
type openBracket struct{ isMap, hasColon bool }

func (c *tokenChecker) checkToken(tk *token.Token) {
	if c.sawDocumentEnd && tk.Type != token.CommentType && tk.Type != token.DocumentEndType {
		c.rejectSecondDocument(tk)
		return
	}
	switch tk.Type { //nolint:exhaustive // other tokens need no check
	case token.AnchorType, token.AliasType:
		c.reject(
			tk, "YAML anchors and aliases (& and *) are not supported; repeat the value, "+
				"or quote text that starts with & or *",
		)
	case token.TagType:
		c.reject(tk, "YAML tags (!) are not supported; quote text that starts with !")
	case token.MergeKeyType:
		c.reject(tk, "YAML merge keys (<<) are not supported; repeat the entries")
	case token.MappingKeyType:
		c.reject(tk, "complex YAML keys (?) are not supported; write key: value")
	case token.DirectiveType:
		c.reject(tk, "YAML directives (%%) are not supported; remove the line")
		c.directiveLine = tk.Position.Line
	case token.DocumentHeaderType:
		c.documentCount++
		if c.documentCount > 1 || c.sawContent {
			c.rejectSecondDocument(tk)
		}
	case token.DocumentEndType:
		c.sawDocumentEnd = true
	case token.SequenceStartType, token.MappingStartType:
		c.openBrackets = append(c.openBrackets, openBracket{isMap: tk.Type == token.MappingStartType})
	case token.CollectEntryType:
		c.endBracketedEntry(tk)
	case token.SequenceEndType, token.MappingEndType:
		c.endBracketedEntry(tk)
		c.openBrackets = c.openBrackets[:max(0, len(c.openBrackets)-1)]
	case token.SequenceEntryType:
		c.enterBlock(tk.Position.Column, tk)
		c.checkForEmptyValue(tk)
	case token.MappingValueType:
		c.checkKey(tk)
		c.checkForEmptyValue(tk)
	}
	c.sawContent = c.sawContent ||
		(tk.Type != token.CommentType && tk.Type != token.DocumentHeaderType && tk.Position.Line != c.directiveLine)
	if len(c.openBrackets)+len(c.openBlocks) > maxNestingDepth && !c.aborted {
		c.reject(tk, "the file has more than %d levels of nesting; a scenario needs fewer than ten", maxNestingDepth)
		c.aborted = true
	}
}

func (c *tokenChecker) rejectSecondDocument(tk *token.Token) {
	c.reject(tk, "a second YAML document starts here; put each scenario in its own file")
	c.aborted = true
}

func (c *tokenChecker) reject(tk *token.Token, format string, args ...any) {
	c.loader.add(tokenPosition(tk), format, args...)
}

// checkKey checks the length and nesting of the key that precedes a colon.
func (c *tokenChecker) checkKey(colon *token.Token) {
	key := colon.Prev
	if key == nil {
		return
	}
	if len(key.Value) > maxKeyLength {
		c.reject(key, "the key has %d characters; the maximum is %d", len(key.Value), maxKeyLength)
		c.aborted = true
	}
	if len(c.openBrackets) == 0 {
		c.enterBlock(key.Position.Column, key)
	} else {
		c.openBrackets[len(c.openBrackets)-1].hasColon = true
	}
}

// endBracketedEntry handles the end of an entry inside brackets. A map entry without a colon counts as a key
// without a value.
func (c *tokenChecker) endBracketedEntry(tk *token.Token) {
	if len(c.openBrackets) == 0 {
		return
	}
	top := &c.openBrackets[len(c.openBrackets)-1]
	if top.isMap && !top.hasColon && tk.Type == token.CollectEntryType {
		c.countEmptyValue(tk)
	}
	top.hasColon = false
}

// enterBlock records a block map key or a list entry that starts in the given column.
func (c *tokenChecker) enterBlock(column int, tk *token.Token) {
	for len(c.openBlocks) > 0 && c.openBlocks[len(c.openBlocks)-1].column > column {
		c.openBlocks = c.openBlocks[:len(c.openBlocks)-1]
	}
	if len(c.openBlocks) == 0 || c.openBlocks[len(c.openBlocks)-1].column < column {
		c.openBlocks = append(c.openBlocks, openBlock{column: column})
	}
	if tk.Type == token.SequenceEntryType {
		return
	}
	top := &c.openBlocks[len(c.openBlocks)-1]
	top.keyCount++
	if top.keyCount > maxKeysPerBlockMap {
		c.reject(tk, "the map has too many keys; the maximum is %d", maxKeysPerBlockMap)
		c.aborted = true
	}
}

// checkForEmptyValue counts an empty value if no value follows tk, which is a list dash or a map
// colon. Outside brackets, a value on a later line must be indented further than its dash or key.
// The number of empty values is limited, because the YAML parser shifts all following tokens for
// each one, which is slow.
func (c *tokenChecker) checkForEmptyValue(tk *token.Token) {
	next := tk.Next
	column := tk.Position.Column
	if tk.Type == token.MappingValueType && tk.Prev != nil {
		column = tk.Prev.Position.Column
	}
	for next != nil && next.Type == token.CommentType {
		next = next.Next
	}
	if next == nil {
		return
	}
	switch next.Type { //nolint:exhaustive // the listed tokens cannot start a value at the same level
	case token.CollectEntryType, token.MappingEndType, token.SequenceEndType, token.MappingValueType:
	default:
		isNestedList := next.Type == token.SequenceEntryType && tk.Type == token.MappingValueType &&
			next.Position.Column == column
		if len(c.openBrackets) > 0 || isNestedList || next.Position.Line == tk.Position.Line ||
			next.Position.Column > column {
			return
		}
	}
	c.countEmptyValue(tk)
}

func (c *tokenChecker) countEmptyValue(tk *token.Token) {
	c.emptyValueCount++
	if c.emptyValueCount > maxEmptyValues {
		c.reject(tk, "more than %d keys and list entries have no value; add values or remove them", maxEmptyValues)
		c.aborted = true
	}
}

// convertNode converts one value of the syntax tree. Constructs that checkTokens rejects cannot
// occur here.
func (l *treeLoader) convertNode(from ast.Node) *Node {
	n := &Node{Position: tokenPosition(from.GetToken())}
	switch from := from.(type) {
	case *ast.MappingNode:
		n.Kind = Map
		l.convertEntries(n, from.Values)
		if from.Start != nil && from.IsFlowStyle {
			n.Position = tokenPosition(from.Start)
		}
	case *ast.MappingValueNode:
		n.Kind = Map
		l.convertEntries(n, []*ast.MappingValueNode{from})
	case *ast.SequenceNode:
		n.Kind = List
		n.Position = tokenPosition(from.Start)
		for _, item := range from.Values {
			if next := l.convertNode(item); !n.joinSplitItem(next) {
				n.Items = append(n.Items, next)
			}
		}
	case *ast.NullNode:
		n.Kind = Empty
	case *ast.StringNode:
		n.Kind = Scalar
		n.Text = from.Value
		tk := from.GetToken()
		n.Quoted = tk.Type == token.SingleQuoteType || tk.Type == token.DoubleQuoteType
	case *ast.LiteralNode:
		n.Kind = Scalar
		n.Quoted = true
		n.IsBlock = true
		if from.Value != nil {
			n.Text = from.Value.Value
		}
	case *ast.BoolNode, *ast.IntegerNode, *ast.FloatNode, *ast.InfinityNode, *ast.NanNode:
		n.Kind = Scalar
		n.Text = from.GetToken().Value
	default:
		n.Kind = Empty
		l.add(n.Position, "YAML %s is not supported in a scenario", strings.ToLower(from.Type().String()))
	}
	return n
}

// convertEntries converts the entries of a map and reports duplicate keys.
func (l *treeLoader) convertEntries(n *Node, values []*ast.MappingValueNode) {
	if len(values) > 0 && values[0].Key != nil {
		n.Position = tokenPosition(values[0].Key.GetToken())
	}
	first := make(map[string]Position, len(values))
	for _, v := range values {
		tk := v.Key.GetToken()
		e := Entry{Key: tk.Value, Position: tokenPosition(tk), Value: l.convertNode(v.Value)}
		if e.Value.Kind == Empty {
			// Give an empty value the position of its key, because it has no text of its own.
			e.Value.Position = e.Position
		}
		if n.joinSplitEntry(e) {
			continue
		}
		if firstPosition, isDuplicate := first[e.Key]; isDuplicate {
			where := ""
			if firstPosition.Line != e.Line {
				where = fmt.Sprintf(", first on line %d", firstPosition.Line)
			}
			l.add(e.Position, "%s appears twice%s; keep one", e.Key, where)
			continue
		}
		first[e.Key] = e.Position
		n.Entries = append(n.Entries, e)
	}
}
