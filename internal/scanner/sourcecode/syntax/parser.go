package syntax

import (
	"context"
	"slices"
	"strings"
)

// maxDepth limits the nesting of expressions and statements.
const maxDepth = 400

// maxLookahead limits the tokens of a type or of the head of a declaration, so that parsing takes linear time.
const maxLookahead = 200

// A mode is the kind of items between two brackets.
type mode uint8

const (
	statements   mode = iota
	arguments         // also the items of a list
	members           // of a map or object
	declarations      // parameters, and Go's fields and constants
)

// A state is what the parser restores at the end of a bracket.
type state struct {
	end           int
	mode          mode
	scope, branch *Node
	loop          *Node
	base          string // the superclass of the enclosing class
	isClassBody   bool   // the items are the members of a class
	opensClass    bool   // the next bracket is the body of a class
	inValue       bool   // the item's = has been passed
}

type parser struct {
	lastTry Catch // the positions of the try block that has ended last
	state
	file      *File
	language  Language
	tokens    []token
	next      int
	depth     int
	isTooDeep bool
}

// Parse returns the tree of a file in a supported language. The error completes "not read, because".
func Parse(ctx context.Context, path, text string) (*File, error) {
	f := &File{Path: path, Language: LanguageOf(path), Named: map[string][]*Node{}}
	tokens, err := tokenize(ctx, f.Language, text)
	if err != nil {
		return nil, err
	}
	p := &parser{file: f, language: f.Language, tokens: tokens}
	p.sequence(len(tokens), statements)
	if p.isTooDeep {
		return nil, errTooDeep
	}
	f.Skipped = p.skippedCalls()
	return f, nil
}

// skippedCalls checks the parser. It returns the names that are called in the tokens, but have no node at that line.
func (p *parser) skippedCalls() map[string]int {
	type place struct {
		name string
		line int
	}
	isParsed := map[place]bool{}
	skipped := map[string]int{}
	for _, n := range p.file.Nodes {
		if n.Is(Name, Member, Function) {
			isParsed[place{n.Text, n.Line}] = true
		}
	}
	p.end = len(p.tokens)
	for i, t := range slices.Backward(p.tokens) {
		isCall := t.kind == wordToken && p.at(p.afterTypeArguments(i+1)).text == "(" &&
			(!p.is(Go) || p.at(i-1).text == ".")
		if isCall && !isParsed[place{t.text, t.line}] {
			skipped[t.text] = t.line
		}
	}
	return skipped
}

// at returns a token, or an end token if it is outside the current brackets.
func (p *parser) at(i int) *token {
	if i < 0 || i >= p.end {
		return &token{startsLine: true}
	}
	return &p.tokens[i]
}

func (p *parser) peek() *token { return p.at(p.next) }

// after returns the index that follows a token, or the whole bracket that it opens.
func (p *parser) after(i int) int { return max(i, p.at(i).closer) + 1 }

func (p *parser) accept(list string) bool {
	found := p.peek().isOneOf(list)
	if found {
		p.next++
	}
	return found
}

func (p *parser) is(languages ...Language) bool { return slices.Contains(languages, p.language) }

// add completes a node and makes it the parent of its operands.
func (p *parser) add(n *Node) *Node {
	n.File = p.file
	n.Position = len(p.file.Nodes)
	n.Scope = p.scope
	n.Branch = p.branch
	n.Loop = p.loop
	if n.Line == 0 {
		last := &p.tokens[max(0, min(p.next, len(p.tokens))-1)]
		n.Line = last.line
		n.Column = last.column
	}
	p.file.Nodes = append(p.file.Nodes, n)
	if n.Text != "" && n.Is(Name, Member, Pair, Function) {
		p.file.Named[n.Text] = append(p.file.Named[n.Text], n)
	}
	return adopt(n)
}

func adopt(n *Node) *Node {
	for _, child := range append([]*Node{n.Left, n.Right}, n.Items...) {
		if child != nil {
			child.Parent = n
		}
	}
	return n
}

// enter counts a level of nesting, and reports whether it is allowed. The caller decrements depth.
func (p *parser) enter() bool {
	p.depth++
	if p.depth > maxDepth {
		p.isTooDeep = true
	}
	if p.isTooDeep {
		p.next = len(p.tokens)
	}
	return !p.isTooDeep
}

// group parses the items of the bracket that starts at the next token.
func (p *parser) group(m mode) []*Node {
	closer := p.peek().closer
	p.next++
	items := p.sequence(closer, m)
	p.next = max(p.next, closer+1)
	return items
}

// sequence parses items up to a token, and skips what separates them.
func (p *parser) sequence(end int, m mode) (items []*Node) {
	outer := p.state
	p.end = end
	p.mode = m
	p.isClassBody = p.opensClass
	p.opensClass = false
	for p.next < end {
		start := p.next
		p.inValue = m != statements
		if n := p.item(); n != nil {
			items = append(items, n)
		}
		if p.next == start {
			p.next = p.after(start)
		}
	}
	p.state = outer
	return items
}

func (p *parser) item() (n *Node) {
	annotations := p.annotations()
	switch {
	case p.peek().kind == endToken || p.peek().isOneOf(", ; :"):
		return nil
	case p.mode == declarations:
		n = p.declaration()
	case p.mode == statements:
		n = p.statement()
	default:
		n = p.element()
	}
	if n != nil {
		n.Annotations = append(n.Annotations, annotations...)
	}
	return n
}

func (p *parser) annotations() (all []*Node) {
	for p.accept("@") {
		var n *Node
		for p.peek().kind == wordToken {
			if p.at(p.next+1).isOneOf(":") && p.is(Kotlin) { // @field:Value
				p.next += 2
			}
			n = p.name(n)
			if !p.accept(".") {
				break
			}
		}
		if n != nil && p.peek().isOneOf("(") && !p.peek().startsLine {
			all = append(all, p.add(&Node{Kind: Call, Left: n, Line: n.Line, Items: p.group(arguments)}))
		} else if n != nil {
			all = append(all, n)
		}
	}
	return all
}

// name parses an identifier, which is a member if it has a receiver.
func (p *parser) name(receiver *Node) *Node {
	t := p.peek()
	p.next++
	if receiver == nil {
		return p.add(&Node{Kind: Name, Text: t.text})
	}
	return p.add(&Node{Kind: Member, Text: t.text, Left: receiver})
}

// element parses an argument, or an item of a list, map or object.
func (p *parser) element() *Node {
	first, second := p.peek(), p.at(p.next+1)
	isScript := p.language.Platform() == JavaScript
	switch {
	case p.accept("**"):
		return p.add(&Node{Kind: Spread, Left: p.expression()})
	case first.kind != wordToken:
	case isScript && p.mode == members && (second.kind == endToken || second.isOneOf(", =")):
		pair := &Node{Kind: Pair, Text: first.text, Right: p.name(nil)}
		if p.accept("=") {
			pair.Left = p.expression() // the default in a destructuring pattern
		}
		return p.add(pair)
	case second.isOneOf("=") && !isScript, second.isOneOf(":") && !p.is(Python, Scala):
		p.next += 2
		return p.nameFunction(p.add(&Node{Kind: Pair, Text: first.text, Line: first.line, Right: p.expression()}),
			first.text)
	}
	n := p.expression()
	switch {
	case p.is(Scala) && p.accept(":"): // a type ascription
		p.skipType()
	case p.accept(":"):
		return p.add(&Node{Kind: Pair, Left: n, Line: first.line, Right: p.expression()})
	case p.is(CSharp) && n.Is(Assign) && n.Left.Is(List): // ["key"] = value
		n.Kind = Pair
		n.Text = ""
	case p.is(CSharp) && p.mode == members && first.isOneOf("{") && len(n.Items) == 2: // {"key", value}
		n.Kind = Pair
		n.Left = n.Items[0]
		n.Right = n.Items[1]
		n.Items = nil
	}
	return n
}

// nameFunction gives a lambda the name to which n binds it.
func (p *parser) nameFunction(n *Node, name string) *Node {
	if f := n.Right; f.Is(Function) && f.Text == "" && name != "" {
		f.Text = name
		p.file.Named[name] = append(p.file.Named[name], f)
	}
	return n
}

// declaration parses a parameter, or a field, variable or constant of Go.
func (p *parser) declaration() *Node {
	name := -1
	tag := -1
	pattern := -1
	isNamed := false
	for start := p.next; p.peek().kind != endToken && !p.peek().isOneOf(", ; =") &&
		(p.next == start || !p.is(Go) || !p.peek().startsLine); {
		switch t := p.peek(); {
		case t.kind == wordToken && !isNamed:
			name = p.next
			isNamed = p.is(Go)
		case t.kind == stringToken:
			tag = p.next
		case t.isOneOf("{") && name < 0:
			pattern = p.next
		case t.isOneOf(": ?:"):
			isNamed = true
		case t.isOneOf("{") && p.at(p.next-1).isOneOf("struct"):
			p.group(declarations)
			continue
		}
		p.next = max(p.after(p.next), p.afterTypeArguments(p.next))
	}
	n := &Node{Kind: Assign, Text: "=", IsDeclaration: true, Line: p.at(max(name, pattern)).line}
	if pattern >= 0 {
		end := p.next
		p.next = pattern
		n.Left = p.add(&Node{Kind: Name, Text: "{}"})
		p.destructure(p.group(members), n.Left)
		p.next = max(p.next, end)
	} else {
		n.Left = p.add(&Node{Kind: Name, Text: p.at(name).text, Line: n.Line})
	}
	if tag >= 0 {
		n.Annotations = []*Node{p.add(&Node{Kind: String, Text: p.at(tag).text})}
	}
	if p.accept("=") {
		n.Right = p.expression()
	} else if p.is(Go) && name >= 0 {
		n.Items = p.zeroValue(name + 1)
	}
	return p.add(n)
}

// zeroValue returns the literal that a Go type such as kafka.Writer stands for, if one starts at a token.
func (p *parser) zeroValue(i int) []*Node {
	if p.at(i).kind != wordToken || p.at(i).startsLine || !p.at(i+1).isOneOf(".") {
		return nil
	}
	typeName := p.add(&Node{Kind: Member, Text: p.at(i + 2).text, Left: p.add(&Node{Kind: Name, Text: p.at(i).text})})
	return []*Node{p.add(&Node{Kind: Call, Left: typeName})}
}

// destructure declares the variables of a JavaScript pattern such as {topic, acks = 1}.
func (p *parser) destructure(pattern []*Node, source *Node) {
	for _, pair := range pattern {
		if !pair.Is(Pair) || pair.Text == "" || !pair.Right.Is(Name) {
			continue
		}
		object := source
		if source.Name() != "env" { // The members of process.env are variables.
			object = p.add(&Node{Kind: List, Items: []*Node{source}})
		}
		value := p.add(&Node{Kind: Member, Text: pair.Text, Line: pair.Line, Left: object})
		if pair.Left != nil {
			value = p.add(&Node{Kind: Binary, Text: "??", Left: value, Right: pair.Left})
		}
		pair.Kind = Unknown
		p.add(&Node{Kind: Assign, Text: "=", IsDeclaration: true, Left: pair.Right, Right: value})
	}
}

// afterTypeArguments returns the index after a list such as <K, V> that starts at i, or i if there is none.
func (p *parser) afterTypeArguments(i int) int {
	if p.is(Scala) && p.at(i).isOneOf("[") {
		return p.after(i)
	}
	if p.is(Go, Python, Scala) || !p.at(i).isOneOf("<") {
		return i
	}
	for k, depth := i, 0; k < i+maxLookahead; k = p.after(k) {
		switch t := p.at(k); {
		case t.isOneOf("<"):
			depth++
		case t.isOneOf(">"):
			depth--
			if depth == 0 {
				return k + 1
			}
		case t.kind != wordToken && !t.isOneOf(", . ? [ * : & | {"):
			return i
		}
	}
	return i
}

func (p *parser) skipType() {
	for start := p.next; p.peek().kind != endToken && !p.peek().isOneOf(", ; = by") &&
		(p.next == start || !p.peek().startsLine); {
		p.next = max(p.after(p.next), p.afterTypeArguments(p.next))
	}
}

// importStatement records an import. Go's may be a list.
func (p *parser) importStatement() {
	if p.is(Go) && p.at(p.next+1).isOneOf("(") {
		end := p.after(p.next+1) - 1
		for p.next += 2; p.next < end; {
			if !p.accept(";") {
				p.importLine(end)
			}
		}
		p.next = end + 1
		return
	}
	p.importLine(p.end)
}

func (p *parser) importLine(limit int) {
	end := p.after(p.next)
	for end < limit && !p.at(end).startsLine && !p.at(end).isOneOf(";") {
		end = p.after(end)
	}
	var words []string
	for ; p.next < min(end, limit); p.next++ {
		words = append(words, strings.ReplaceAll(p.peek().text, "'", `"`))
	}
	p.file.Imports = append(p.file.Imports, strings.ReplaceAll(strings.Join(words, " "), " . ", "."))
}
