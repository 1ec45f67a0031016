package syntax

import (
	"slices"
	"strings"
)

func (p *parser) statement() *Node {
	first, second := p.peek(), p.at(p.next+1)
	switch {
	case first.isOneOf("import") && (p.is(Go) || !second.isOneOf("( .")), p.is(Python) && first.isOneOf("from"),
		p.is(CSharp) && first.isOneOf("using global") && p.isUsingDirective():
		p.importStatement()
		return nil
	case first.isOneOf("{"):
		return p.block()
	case p.is(CSharp) && first.isOneOf("["): // an attribute
		return nil
	case p.is(Go) && p.accept("var const"):
		if p.peek().isOneOf("(") {
			return p.add(&Node{Kind: Block, Items: p.group(declarations)})
		}
		return p.declaration()
	case first.isOneOf("default") && second.isOneOf(": ->"), first.isOneOf("case") && !p.is(Python, Scala):
		p.caseLabel()
		return nil
	case p.is(Go) && first.kind == wordToken && second.isOneOf(",") && p.at(p.next+3).isOneOf(":= = ,"):
		return p.multipleAssignment()
	}
	return p.expression()
}

// isUsingDirective reports whether C#'s using starts an import, and not the declaration of a variable.
func (p *parser) isUsingDirective() bool {
	last := p.next + 1
	for p.at(last).kind == wordToken && p.at(last+1).isOneOf(". ::") {
		last += 2
	}
	return p.at(p.next+1).isOneOf("using static") ||
		(p.peek().text == "using" && p.at(last).kind == wordToken && p.at(last+1).isOneOf("; ="))
}

// caseLabel starts the branch for a case of a switch. Go's may send to a channel or receive from one.
func (p *parser) caseLabel() {
	d := &Decision{Labels: map[*Node][]string{}}
	previous := p.branch
	if previous != nil && previous.Decision != nil && previous.Decision.IsSwitch {
		d = previous.Decision
		p.branch = previous.Branch
	}
	d.IsSwitch = true
	p.branch = d.add(p.add(&Node{Kind: Block}))
	if p.peek().text == "default" {
		d.Default = p.branch
	}
	var labels []string
	if !p.is(Go) && p.at(p.next-1).isOneOf(":") { // An empty case continues with this one.
		labels = slices.Clone(d.Labels[previous])
		d.Labels[previous] = nil
	}
	p.next++
	end := p.next
	areLiterals := true
	for ; p.at(end).kind != endToken && !p.at(end).isOneOf(": -> case"); end = p.after(end) {
		if t := p.at(end); t.kind == stringToken || (t.kind == numberToken && !p.at(end-1).isOneOf("-")) {
			labels = append(labels, strings.Trim(t.text, "\"'`"))
		} else if t.text != "," {
			areLiterals = false
		}
	}
	if areLiterals {
		d.Labels[p.branch] = labels
	}
	if p.is(Go) {
		p.sequence(end, statements)
	}
	p.next = max(p.next, min(end+1, p.end))
}

// multipleAssignment parses Go's a, err := f(). Only the first variable gets the value, or the last one in a loop.
func (p *parser) multipleAssignment() *Node {
	target := p.name(nil)
	for p.accept(",") && p.peek().kind == wordToken {
		other := p.name(nil)
		if p.at(p.next + 1).isOneOf("range") {
			target = other
		}
	}
	return p.assignment(target, false)
}

func (p *parser) block() *Node {
	n := &Node{Kind: Block}
	if p.is(Kotlin) && p.at(p.next+2).isOneOf("->") {
		n.Text = p.at(p.next + 1).text
	}
	n.Items = p.group(statements)
	return p.add(n)
}

// body parses a block or a single statement.
func (p *parser) body() *Node {
	if p.peek().isOneOf("{") {
		return p.block()
	}
	return p.expression()
}

// alternative parses code that may not run.
func (p *parser) alternative(parse func() *Node) *Node {
	n := p.add(&Node{Kind: Block})
	p.branch = n
	n.Items = []*Node{parse()}
	p.branch = n.Branch
	return adopt(n)
}

// keywordExpression parses a construct that starts with a keyword. It returns nil if the next token is none.
func (p *parser) keywordExpression() *Node {
	t := p.peek()
	following := p.at(p.next + 1)
	hasHeader := following.isOneOf("( {") || p.is(Go, Python, Scala)
	switch {
	case p.accept("return"):
		return p.returnStatement()
	case p.is(Python, JavaScript, TypeScript) && p.accept("yield"):
		return p.yieldExpression()
	case t.isOneOf("if elif") && hasHeader:
		return p.ifStatement()
	case p.isSwitch(t) && hasHeader:
		return p.switchBody(p.header())
	case t.isOneOf("catch except") && hasHeader:
		return p.catchClause()
	case t.isOneOf("for foreach while") && hasHeader, t.isOneOf("do") && following.isOneOf("{"):
		return p.loopStatement()
	case p.is(Python) && t.isOneOf("with"), t.isOneOf("try finally using lock") && following.isOneOf("( {"):
		p.header()
		from := len(p.file.Nodes)
		body := p.body()
		if t.text == "finally" {
			body.Prefix = t.text
		} else if t.text == "try" {
			p.lastTry = Catch{From: from, To: len(p.file.Nodes)}
		}
		return body
	case p.is(Go) && t.isOneOf("struct interface") && following.isOneOf("{"):
		return p.goType()
	case p.isFunctionKeyword(t):
		return p.keywordFunction()
	case p.isClassKeyword(t) && following.kind == wordToken, p.is(Kotlin) && t.isOneOf("object"):
		return p.class()
	}
	return nil
}

func (p *parser) catchClause() *Node {
	try := p.lastTry
	clause := try
	start := p.next + 1
	subject := p.header()
	for i := start; i < p.next; i++ {
		clause.Header += p.at(i).text + " "
	}
	clause.Arm = p.switchBody(subject)
	p.file.Catches = append(p.file.Catches, clause)
	p.lastTry = try
	return clause.Arm
}

func (p *parser) loopStatement() *Node {
	loop := p.add(&Node{})
	p.loop = loop
	loop.Left = p.header()
	loop.Right = p.body()
	p.loop = loop.Loop
	return loop.Right
}

func (p *parser) isSwitch(t *token) bool {
	return (t.isOneOf("switch") && !p.is(Python)) || (p.is(Kotlin) && t.isOneOf("when")) ||
		(p.is(Go) && t.isOneOf("select")) ||
		(p.is(Python) && t.isOneOf("case") && t.startsLine && !p.at(p.next+1).isOneOf("= ."))
}

func (p *parser) isFunctionKeyword(t *token) bool {
	keywords := [...]string{
		Kotlin:     "fun",
		Scala:      "def",
		Go:         "func",
		Python:     "def",
		JavaScript: "function",
		TypeScript: "function",
		CSharp:     "",
	}
	return t.text == keywords[p.language]
}

func (p *parser) isClassKeyword(t *token) bool {
	return (!p.is(Go) && t.isOneOf("class")) || (!p.is(Go, Python) && t.isOneOf("interface")) ||
		(p.is(Java, CSharp) && t.isOneOf("record enum struct")) || (p.is(Scala) && t.isOneOf("object trait"))
}

func (p *parser) returnStatement() *Node {
	hasValue := !p.isStatementEnd()
	n := p.output(p.is(CSharp) && p.next > 1 && p.at(p.next-2).isOneOf("yield"))
	if hasValue && p.scope != nil {
		p.scope.Results = append(p.scope.Results, n)
	}
	return n
}

func (p *parser) yieldExpression() *Node {
	if !p.isStatementEnd() {
		p.accept("from")
	}
	return p.output(true)
}

func (p *parser) isStatementEnd() bool { return p.peek().startsLine || p.peek().isOneOf(";") }

// output parses the values of a return or a yield, and returns the first.
func (p *parser) output(isYield bool) *Node {
	var values []*Node
	if p.isStatementEnd() {
		values = append(values, p.add(&Node{Kind: Block}))
	} else {
		p.inValue = true
		values = append(values, p.expression())
	}
	for p.is(Go, Python) && p.mode == statements && p.accept(",") && !p.isStatementEnd() {
		values = append(values, p.expression())
	}
	if p.scope != nil {
		p.scope.Outputs = append(p.scope.Outputs, Output{values, isYield})
	}
	return values[0]
}

func (p *parser) ifStatement() *Node {
	d := &Decision{Test: p.header()}
	d.add(p.alternative(p.body))
	if d.Test != nil {
		d.Test.Decision = d
	}
	if p.peek().isOneOf(";") && p.at(p.next+1).isOneOf("else") {
		p.next++
	}
	if p.accept("else") || (p.is(Python) && p.peek().isOneOf("elif")) {
		d.Default = d.add(p.alternative(p.body))
	}
	return p.add(&Node{Kind: Choice, Items: d.Arms})
}

// switchBody parses a block whose statements are alternatives. If it has case labels, each starts an arm.
func (p *parser) switchBody(subject *Node) *Node {
	return p.alternative(func() *Node {
		p.branch.Decision = &Decision{Test: subject, IsSwitch: true, Labels: map[*Node][]string{}}
		n := p.body()
		if n.Is(Block) {
			n.Kind = Choice
		}
		return n
	})
}

// header parses a keyword and what follows it up to the body, and returns the last expression or nil. The variable
// of a loop gets the collection as its value.
func (p *parser) header() (last *Node) {
	isLoop := p.peek().isOneOf("for foreach")
	p.next++
	end := p.next
	next := p.next
	if p.is(Go, Python) {
		for end < min(p.end, p.next+maxLookahead) && !p.startsBody(end) {
			end = p.after(end)
		}
		next = end
	} else if p.peek().isOneOf("(") {
		end = p.peek().closer
		next = p.after(p.next)
		p.next++
	}
	for i := p.next + 1; isLoop && i < end; i = p.after(i) {
		if p.at(i).isOneOf("in of : <-") && p.at(i-1).kind == wordToken {
			p.tokens[i].kind = symbolToken
			p.tokens[i].text = ":="
			isLoop = false
		}
	}
	if items := p.sequence(end, statements); len(items) > 0 {
		last = items[len(items)-1]
	}
	p.next = max(p.next, next)
	return last
}

// startsBody reports whether a token is the brace after a header of Go or Python, and not that of a literal.
func (p *parser) startsBody(i int) bool {
	following := p.at(p.after(i))
	return p.at(i).isImplied ||
		(p.is(Go) && p.at(i).isOneOf("{") && (following.startsLine || following.isOneOf("else ;")))
}

func (p *parser) goType() *Node {
	n := p.add(&Node{Kind: Function, IsClass: true})
	if p.accept("interface") {
		p.next = p.after(p.next)
		return n
	}
	p.next++
	p.scope = n
	p.group(declarations)
	p.scope = n.Scope
	return n
}

// keywordFunction parses a function that starts with func, fun, def or function.
func (p *parser) keywordFunction() *Node {
	p.next++
	following := p.after(p.next)
	if p.is(Go) && p.peek().isOneOf("(") && p.at(following).kind == wordToken && p.at(following+1).isOneOf("(") {
		p.next = following // the receiver
	}
	// At the top level, Scala 3 mostly has extensions.
	name := ""
	isExtension := p.is(Scala) && p.scope == nil
	for p.peek().kind == wordToken || p.peek().isOneOf(". ?. * [") || p.afterTypeArguments(p.next) > p.next {
		if p.peek().startsLine {
			break
		}
		if p.peek().kind == wordToken {
			name = p.peek().text
		}
		isExtension = isExtension || p.peek().isOneOf(". ?.")
		p.next = max(p.after(p.next), p.afterTypeArguments(p.next))
	}
	n := p.function(name)
	n.IsExtension = isExtension
	return n
}

// isMethod reports whether the next word starts a method in a language that has no keyword for it.
func (p *parser) isMethod() bool {
	open := p.afterTypeArguments(p.next + 1)
	if !p.is(Java, CSharp, JavaScript, TypeScript) || !p.at(open).isOneOf("(") || p.peek().isOneOf("new async await") {
		return false
	}
	following := p.at(p.after(open))
	return (p.isClassBody && !p.inValue) ||
		(following.isOneOf("{") && ((p.is(CSharp) && !p.inValue) || (!following.startsLine && !p.is(CSharp))))
}

// function parses the parameters and the body of a function. A constructor gets the name of its class.
func (p *parser) function(name string) *Node {
	if HasWord("constructor __init__", name) && p.scope != nil {
		name = p.scope.Text
	}
	outer := p.state
	n := p.add(&Node{Kind: Function, Text: name})
	p.scope = n
	p.isClassBody = false
	p.next = p.afterTypeArguments(p.next)
	if p.peek().isOneOf("(") {
		n.IsExtension = p.is(CSharp) && p.at(p.next+1).isOneOf("this")
		n.Items = p.group(declarations)
	}
	if len(n.Items) > 0 && p.is(Python) && HasWord("self cls", n.Items[0].Left.Text) {
		n.Items = n.Items[1:]
	}
	p.skipToBody("{ = =>")
	if p.accept("= =>") {
		p.expressionBody(n)
	} else if p.peek().isOneOf("{") {
		n.Right = p.block()
	}
	p.state = outer
	return adopt(n)
}

func (p *parser) expressionBody(function *Node) {
	p.inValue = true
	function.Right = p.body()
	if !function.Right.Is(Block) || p.is(Scala) {
		function.Results = append(function.Results, function.Right)
		function.Outputs = append(function.Outputs, Output{Values: []*Node{function.Right}})
	}
}

// skipToBody skips result types and superclasses, up to one of the given tokens or the end of the declaration.
func (p *parser) skipToBody(starts string) {
	for range maxLookahead {
		t := p.peek()
		before := p.at(p.next - 1)
		switch {
		case t.isOneOf("{") && (before.isOneOf("interface struct") || (p.is(TypeScript) && before.isOneOf(": | &"))):
		case t.kind == endToken, t.isOneOf(starts) && (!p.is(Python) || t.isImplied), t.isOneOf(";"),
			t.isOneOf(",") && p.mode != statements:
			return
		case t.startsLine && !t.isOneOf(": throws where extends implements with") && !before.isOneOf(", :"):
			return
		}
		p.next = max(p.after(p.next), p.afterTypeArguments(p.next))
	}
}

// lambda parses a function with an arrow. It returns nil if none starts at the next token.
func (p *parser) lambda() *Node {
	arrow := p.after(p.next)
	if p.is(TypeScript) && p.peek().isOneOf("(") && p.at(arrow).isOneOf(":") && p.at(arrow+1).kind == wordToken {
		arrow = p.afterTypeArguments(arrow + 2)
	}
	isProperty := p.is(CSharp) && p.isClassBody && !p.inValue
	if isProperty || (!p.at(arrow).isOneOf("=>") && !(p.is(Java) && p.at(arrow).isOneOf("->"))) {
		return nil
	}
	outer := p.state
	n := p.add(&Node{Kind: Function})
	p.scope = n
	if p.peek().isOneOf("(") {
		n.Items = p.group(declarations)
	} else {
		n.Items = p.sequence(arrow, declarations)
	}
	p.next = max(p.next, arrow+1)
	p.expressionBody(n)
	p.state = outer
	return adopt(n)
}

func (p *parser) class() *Node {
	p.next++
	outer := p.state
	n := &Node{Kind: Function, IsClass: true}
	if p.peek().kind == wordToken {
		n.Text = p.peek().text
		p.next = p.afterTypeArguments(p.next + 1)
	}
	p.scope = p.add(n)
	p.base = ""
	p.inValue = false
	p.annotations()
	p.accept("private internal")
	p.accept("constructor")
	if p.peek().isOneOf("(") && !p.is(Python) {
		n.Items = p.group(declarations)
	}
	if p.peek().isOneOf("extends (") {
		for i := p.next + 1; p.at(i).kind == wordToken && (i == p.next+1 || p.at(i-1).isOneOf(".")); i += 2 {
			p.base = p.at(i).text
		}
	}
	if p.base != "" {
		n.Left = p.add(&Node{Kind: Name, Text: p.base})
	}
	p.skipToBody("{")
	if p.peek().isOneOf("{") {
		p.opensClass = true
		n.Right = p.block()
	}
	p.state = outer
	return adopt(n)
}

// stringLiteral parses a string. One with interpolated values becomes a concatenation.
func (p *parser) stringLiteral() *Node {
	raw := p.peek().text
	p.next++
	if end := strings.LastIndex(raw, "/"); raw[0] == '/' && end > 0 { // A regular expression may match anywhere.
		return p.add(&Node{Kind: String, Text: "^.*(" + raw[1:end] + ")"})
	}

	quote := max(0, strings.IndexAny(raw, "\"'`"))
	prefix := strings.ToLower(raw[:quote])
	text := strings.Trim(raw[quote:], raw[quote:quote+1])
	marker := ""
	switch {
	case p.is(Kotlin), p.is(Scala) && prefix != "":
		marker = "$"
	case p.language.Platform() == JavaScript && raw[0] == '`':
		marker = "${"
	case strings.ContainsAny(prefix, "f$"):
		marker = "{"
	}
	const maxParts = 16
	var parts []*Node
	for marker != "" && len(parts) < maxParts && !strings.Contains(text, `\$`) {
		before, rest, found := strings.Cut(text, marker)
		if !found {
			break
		}
		var code string
		if marker == "$" && !strings.HasPrefix(rest, "{") {
			code = rest[:lengthOfWord(rest, false)]
			text = rest[lengthOfWord(rest, false):]
		} else {
			code, text, _ = strings.Cut(strings.TrimPrefix(rest, "{"), "}")
		}
		parts = append(parts, p.add(&Node{Kind: String, Text: before}), p.interpolated(code))
	}
	n := p.add(&Node{Kind: String, Text: strings.ReplaceAll(text, `\$`, "$")})
	for _, part := range slices.Backward(parts) {
		n = p.add(&Node{Kind: Binary, Text: "+", Left: part, Right: n})
	}
	return n
}

// interpolated returns the node for the code in a string. Only a dotted name is followed.
func (p *parser) interpolated(code string) (n *Node) {
	for word := range strings.SplitSeq(strings.TrimSpace(code), ".") {
		switch {
		case word == "" || lengthOfWord(word, false) < len(word):
			return p.add(&Node{Kind: Unknown, Text: code})
		case n == nil:
			n = p.add(&Node{Kind: Name, Text: word})
		default:
			n = p.add(&Node{Kind: Member, Text: word, Left: n})
		}
	}
	return n
}
