package syntax

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/alecthomas/chroma/v2"
	"github.com/alecthomas/chroma/v2/lexers"
)

// Chroma finds the comments and strings. Its lexers disagree on where other tokens end, so the code
// between them is split here.

// Limits that bound the time of the lexers, which read 0.6 to 1.3 MB/s of ordinary code.
const (
	MaxBytes     = 512 << 10
	maxLineBytes = 8 << 10
	// maxWordRun limits the words in a row, because the lexers for Java and C# need quadratic time for them.
	maxWordRun = 64
	// maxParentheses is well above the parser's limit, because prepareInput adds parentheses that are not closed.
	maxParentheses = 5000
	// MaxTokens limits Chroma's tokens, which include white space. Ordinary code has one for about 5 bytes.
	MaxTokens = 100_000
)

var (
	errMalformed = errors.New("its syntax is not recognized")
	errTooDeep   = errors.New("it is nested too deeply")
	// ErrTooManyTokens is the error for a file that has used up MaxTokens.
	ErrTooManyTokens = errors.New("it has more than 100,000 tokens")
)

type tokenKind uint8

const (
	endToken tokenKind = iota
	wordToken
	numberToken
	stringToken // the text includes the prefix and the quotes
	symbolToken
)

type token struct {
	kind       tokenKind
	text       string
	line       int
	column     int
	startsLine bool
	isImplied  bool // a brace that stands for indentation
	closer     int  // index of the bracket that closes this one; 0 for other tokens
}

type lexer struct {
	text      string
	tokens    []token
	offset    int // the end of what has been converted
	line      int
	lineStart int
	lastLine  int // the line on which the last token ends

	count, nesting int // of Chroma's tokens
}

func tokenize(ctx context.Context, language Language, text string) ([]token, error) {
	text = strings.ToValidUTF8(strings.ReplaceAll(text, "\r", ""), "?") + "\n"
	input, err := prepareInput(text)
	if err != nil {
		return nil, err
	}
	if language == Kotlin {
		input = blankTemplates(input)
	}
	next, err := lexers.Get(language.lexerName()).Tokenise(&chroma.TokeniseOptions{State: "root"}, input)
	if err != nil {
		return nil, fmt.Errorf("the lexer failed: %w", err)
	}
	l := &lexer{text: text, line: 1}
	if err := l.convert(ctx, next, language); err != nil {
		return nil, err
	}
	if language == Python || language == Scala {
		l.tokens = addImpliedBraces(l.tokens, language)
	}
	return l.tokens, matchBrackets(l.tokens)
}

// prepareInput checks the limits, and returns a text of the same length for Chroma. The lexers for C# and
// Kotlin take a line that starts with [ for an attribute, and would miss the strings in it.
func prepareInput(text string) (string, error) {
	if len(text) > MaxBytes {
		return "", errors.New("it is larger than 512 KiB")
	}
	input := []byte(text)
	offset := 0
	for line := range strings.Lines(text) {
		if len(line) > maxLineBytes {
			return "", errors.New("it has a line of more than 8 KiB")
		}
		if code := strings.TrimLeft(line, " \t"); code[0] == '[' {
			input[offset+len(line)-len(code)] = '('
		}
		offset += len(line)
	}
	return string(input), nil
}

// blankTemplates replaces the code in each ${…} of a string with spaces. The lexer for Kotlin expects such code to
// be on one line, and to contain no braces.
func blankTemplates(text string) string {
	const maxTemplateBytes = 2 << 10
	input := []byte(text)
	isInString := false
	for i := 0; i+1 < len(input); i++ {
		switch c := input[i]; {
		case c == '\\':
			i++
		case c == '\n' || c == '"':
			isInString = c == '"' && !isInString
		case !isInString && strings.HasPrefix(text[i:], "//"):
			i += max(0, strings.IndexByte(text[i:], '\n'))
		case isInString && strings.HasPrefix(text[i:], "${"):
			start := i + len("${")
			n := lengthBeforeCloser(text[start:min(len(text), start+maxTemplateBytes)])
			copy(input[start:], strings.Repeat(" ", n))
		}
	}
	return string(input)
}

// lengthBeforeCloser returns the offset of the first closing brace that has no opening one, or 0.
func lengthBeforeCloser(code string) int {
	depth := 0
	for i, c := range []byte(code) {
		switch {
		case c == '{':
			depth++
		case c == '}' && depth == 0:
			return i
		case c == '}':
			depth--
		}
	}
	return 0
}

// convert reads Chroma's tokens. A string includes the code that is interpolated in it.
func (l *lexer) convert(ctx context.Context, next chroma.Iterator, language Language) error {
	end := 0
	depth := 0
	words := 0
	inString := false
	inRawString := false
	for t := next(); t != chroma.EOF && ctx.Err() == nil; t = next() {
		start := end
		end = min(end+len(t.Value), len(l.text))
		isString := t.Type.InSubCategory(chroma.LiteralString) || depth > 0 || inRawString
		if isString != inString || (!isString && t.Type.InCategory(chroma.Comment)) {
			l.flush(start, inString)
		}
		inString = isString
		switch {
		case language == Go && t.Value == "`":
			inRawString = !inRawString
		case t.Type == chroma.LiteralStringInterpol:
			depth = max(0, depth+strings.Count(t.Value, "{")-strings.Count(t.Value, "}"))
		case strings.Contains(t.Value, "\n") && language.Platform() != JavaScript:
			depth = 0
		}
		if !isString && t.Type.InCategory(chroma.Comment) {
			l.advance(end)
		}
		words = countWords(words, t)
		if words > maxWordRun || l.isOpenComment(t, start, isString) {
			return errMalformed
		}
		if err := l.checkLimits(t); err != nil {
			return err
		}
	}
	l.flush(len(l.text), inString)
	return ctx.Err()
}

// checkLimits counts a token and the parentheses that it opens and closes.
func (l *lexer) checkLimits(t chroma.Token) error {
	if t.Type == chroma.Punctuation || t.Type == chroma.Operator {
		l.nesting += strings.Count(t.Value, "(") - strings.Count(t.Value, ")")
	}
	l.count++
	if l.count > MaxTokens {
		return ErrTooManyTokens
	}
	if l.nesting > maxParentheses {
		return errTooDeep
	}
	return nil
}

// countWords returns the number of words in a row after a further token.
func countWords(before int, t chroma.Token) int {
	switch {
	case t.Type.InCategory(chroma.Name):
		return before + 1
	case t.Type.InCategory(chroma.Text) && !strings.Contains(t.Value, "\n"), t.Type.InCategory(chroma.Keyword):
		return before
	}
	return 0
}

// isOpenComment reports whether a token starts a comment without an end. Each of those costs a search
// through the rest of the file.
func (l *lexer) isOpenComment(t chroma.Token, start int, isString bool) bool {
	return !isString && t.Value == "/" && strings.HasPrefix(l.text[start:], "/*") &&
		!strings.Contains(l.text[start:], "*/")
}

// flush converts the text up to end, which is either one string or code.
func (l *lexer) flush(end int, isString bool) {
	if isString && l.offset < end {
		l.add(stringToken, end)
	}
	for l.offset < end {
		rest := l.text[l.offset:end]
		switch c := rest[0]; {
		case c <= ' ':
			l.advance(l.offset + 1)
		case strings.HasPrefix(rest, "\\\n"): // The next line continues this one.
			l.advance(l.offset + len("\\\n"))
			l.lastLine = l.line
		case isDigit(c):
			l.add(numberToken, l.offset+lengthOfWord(rest, true))
		case isWordByte(c):
			l.add(wordToken, l.offset+lengthOfWord(rest, false))
		default:
			l.add(symbolToken, l.offset+lengthOfSymbol(rest))
		}
	}
}

func (l *lexer) add(kind tokenKind, end int) {
	l.tokens = append(l.tokens, token{
		kind:       kind,
		text:       l.text[l.offset:end],
		line:       l.line,
		column:     l.offset - l.lineStart,
		startsLine: l.line != l.lastLine,
	})
	l.advance(end)
	l.lastLine = l.line
}

func (l *lexer) advance(end int) {
	for ; l.offset < end; l.offset++ {
		if l.text[l.offset] == '\n' {
			l.line++
			l.lineStart = l.offset + 1
		}
	}
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isWordByte(c byte) bool {
	return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || isDigit(c) || c == '_' || c == '$' || c >= utf8.RuneSelf
}

func lengthOfWord(text string, isNumber bool) (n int) {
	for n < len(text) &&
		(isWordByte(text[n]) || (isNumber && text[n] == '.' && n+1 < len(text) && isDigit(text[n+1]))) {
		n++
	}
	return n
}

func lengthOfSymbol(text string) int {
	for _, n := range []int{len("==="), len("==")} {
		if len(text) >= n && !strings.Contains(text[:n], " ") &&
			HasWord("=== !== ... ??= ||= ++= == != <= >= && || ?? ?: ?. :: := += -= *= /= |= -> => <- ++ -- ** << !!",
				text[:n]) {
			return n
		}
	}
	return 1
}

func (t *token) isOneOf(list string) bool { return t.kind != stringToken && HasWord(list, t.text) }

// An indentation tracks the blocks inside one pair of brackets.
type indentation struct {
	first  token // the first token of the current statement
	blocks []int // the column of the statement that started each open block
}

// addImpliedBraces encloses the indented blocks of Python and Scala 3 in braces.
func addImpliedBraces(tokens []token, language Language) (out []token) {
	levels := []indentation{{}}
	closeBlocks := func(column, line int) {
		for level := &levels[len(levels)-1]; len(level.blocks) > 0 && level.blocks[len(level.blocks)-1] >= column; {
			level.blocks = level.blocks[:len(level.blocks)-1]
			out = append(out, token{kind: symbolToken, text: "}", line: line})
		}
	}
	for i, t := range tokens {
		if t.isOneOf(") ] }") && len(levels) > 1 {
			closeBlocks(0, t.line)
			levels = levels[:len(levels)-1]
		} else if t.startsLine {
			closeBlocks(t.column, t.line)
			levels[len(levels)-1].first = t
		}
		level := &levels[len(levels)-1]
		endsLine := i+1 < len(tokens) && tokens[i+1].startsLine
		opensPython := language == Python && t.isOneOf(":") && len(levels) == 1 &&
			level.first.isOneOf("def class if elif else for while try except finally with async match case")
		opensScala := language == Scala && t.isOneOf("= :") && endsLine && tokens[i+1].column > level.first.column
		if !opensPython && (!opensScala || t.text == "=") {
			out = append(out, t)
		}
		if opensPython || opensScala {
			out = append(out, token{kind: symbolToken, text: "{", line: t.line, isImplied: true})
			level.blocks = append(level.blocks, level.first.column)
			level.first.text = ""
		} else if t.isOneOf("( [ {") {
			levels = append(levels, indentation{first: level.first})
		}
	}
	closeBlocks(0, 0)
	return out
}

// matchBrackets links each opening bracket to its closing one.
func matchBrackets(tokens []token) error {
	var open []int
	for i := range tokens {
		switch t := &tokens[i]; {
		case t.isOneOf("( [ {"):
			open = append(open, i)
		case !t.isOneOf(") ] }"):
		case len(open) == 0:
			return errMalformed
		default:
			tokens[open[len(open)-1]].closer = i
			open = open[:len(open)-1]
		}
	}
	if len(open) > 0 {
		return errMalformed
	}
	return nil
}
