package syntax

// expression parses an expression, an assignment or a declaration. It never returns nil.
func (p *parser) expression() *Node {
	defer func() { p.depth-- }()
	if !p.enter() {
		return p.add(&Node{})
	}
	start := p.next
	n := p.conditional()
	// Words before a name are modifiers or its type.
	isDeclared := n.Is(Name) && p.next > start+1 && p.at(p.next-1).text == n.Text &&
		!p.at(start).isOneOf("return await throw yield * & ... (")
	if p.mode == statements && !p.inValue && n.Is(Name, Member) {
		isDeclared = p.skipRestOfDeclaration() || isDeclared
	}
	return p.assignment(n, isDeclared && !p.inValue)
}

// skipRestOfDeclaration skips the type after a name, or the accessors of a property, and reports whether there are any.
func (p *parser) skipRestOfDeclaration() bool {
	switch {
	case p.is(CSharp) && p.isClassBody && p.peek().isOneOf("{"):
		p.next = p.after(p.next)
	case !p.is(Go, Java, CSharp) && p.accept(": ?:"):
		p.skipType()
	default:
		return false
	}
	return true
}

func (p *parser) assignment(target *Node, isDeclared bool) *Node {
	operator := p.peek()
	n := &Node{Kind: Assign, Text: "=", Left: target, Line: target.Line}
	n.IsDeclaration = target.Is(Name) &&
		(isDeclared || operator.isOneOf(":=") || (p.is(Python) && operator.isOneOf("=")))
	switch {
	case p.accept("= := ??= ||="), isDeclared && p.accept("=> by"):
	case p.accept("+= ++= |="):
		n.Text = "+="
	case p.accept("-= *= /="):
		n.Text = operator.text
	case !operator.startsLine && target.Is(Name) && p.accept("++ --"):
		n.Text = operator.text[:1] + "="
		n.Right = p.add(&Node{Kind: Number, Text: "1"})
		return p.add(n)
	case n.IsDeclaration:
		return p.add(n)
	default:
		return target
	}
	p.inValue = true
	n.Right = p.expression()
	if target.Is(List) && p.language.Platform() == JavaScript {
		p.destructure(target.Items, n.Right)
		return n.Right
	}
	return p.nameFunction(p.add(n), target.Name())
}

func (p *parser) conditional() *Node {
	n := p.binary(1)
	switch {
	case p.is(Python) && p.peek().isOneOf("if") && (!p.peek().startsLine || p.mode != statements):
		p.next++
		test := p.binary(1)
		if p.accept("else") {
			return p.choice(test, n, p.expression())
		}
	case !p.is(Kotlin, Scala) && p.accept("?"):
		p.inValue = true
		first := p.expression()
		if p.accept(":") {
			return p.choice(n, first, p.expression())
		}
		return p.add(&Node{Kind: Choice, Items: []*Node{first}})
	}
	return n
}

// choice returns a conditional expression.
func (p *parser) choice(test, first, second *Node) *Node {
	d := &Decision{Test: test}
	d.add(p.add(&Node{Kind: Block, Items: []*Node{first}}))
	d.Default = d.add(p.add(&Node{Kind: Block, Items: []*Node{second}}))
	return p.add(&Node{Kind: Choice, Items: d.Arms})
}

// precedence returns the rank of the next token as a binary operator, or 0 if it is none.
func (p *parser) precedence() int {
	t := p.peek()
	switch {
	case p.isActorOperator():
		return 2
	case t.startsLine && p.mode == statements && (t.kind == wordToken || t.isOneOf("* & - ++ <-")),
		t.isOneOf("?:") && !p.is(Kotlin):
		return 0
	case t.isOneOf("to") && !p.is(Kotlin), t.isOneOf("or and") && !p.is(Python), t.isOneOf("++") && !p.is(Scala),
		t.isOneOf("is") && p.is(Go):
		return 0
	}
	for i, operators := range []string{
		"to ->", "|| ?? ?: or", "&& and", "== != === !== < > <= >= in is instanceof", "+ - ++ | &", "* / % << **",
	} {
		if t.isOneOf(operators) {
			return i + 1
		}
	}
	return 0
}

// isActorOperator reports whether the next token is the ! or ? with which Scala sends to an actor. A negation has no
// space after it.
func (p *parser) isActorOperator() bool {
	t := p.peek()
	following := p.at(p.next + 1)
	return p.is(Scala) && t.isOneOf("! ?") && !t.startsLine && following.kind != endToken &&
		(following.startsLine || following.column > t.column+1)
}

func (p *parser) binary(minPrecedence int) *Node {
	n := p.operand()
	for rank := p.precedence(); rank >= minPrecedence; rank = p.precedence() {
		operator := p.peek().text
		p.next++
		switch {
		case operator == "->" && p.is(Kotlin): // a lambda, or a branch of when
			return p.body()
		case operator == "!" || operator == "?":
			method := p.add(&Node{
				Kind: Member, Text: map[string]string{"!": "tell", "?": "ask"}[operator], Left: n, Line: n.Line,
			})
			n = p.add(&Node{Kind: Call, Left: method, Line: n.Line, Items: []*Node{p.binary(rank + 1)}})
		case rank == 1:
			n = p.add(&Node{Kind: Pair, Left: n, Line: n.Line, Right: p.binary(rank + 1)})
		default:
			n = p.add(&Node{Kind: Binary, Text: operator, Left: n, Line: n.Line, Right: p.binary(rank + 1)})
		}
	}
	return n
}

// operand parses an operand. Of several that follow each other, such as modifiers, a type and a name, it
// returns the last.
func (p *parser) operand() *Node {
	defer func() { p.depth-- }()
	for p.enter() {
		start := p.next
		n := p.prefixed()
		t := p.peek()
		first := p.at(start)
		isPrefix := n.Is(Name, Member, Index) || (first.isOneOf("( [") && p.next == p.after(start))
		isOperand := (t.kind == wordToken && !t.isOneOf("if else for by then") && p.precedence() == 0) ||
			t.kind == numberToken || t.kind == stringToken ||
			(n.Is(Name) && HasWord("const let var default", n.Text) && t.isOneOf("{")) || t.isOneOf("@")
		if !isPrefix || !isOperand || t.startsLine || p.next == start {
			return n
		}
		p.depth--
		p.annotations()
	}
	return p.add(&Node{})
}

// prefixed parses an operand, and records the keyword before it.
func (p *parser) prefixed() *Node {
	prefix := ""
	for {
		t := p.peek()
		keywords := [...]string{
			Go: "go defer", Python: "del", JavaScript: "void delete", TypeScript: "void delete", CSharp: "",
		}[p.language]
		hasOperand := p.at(p.next+1).kind == wordToken && !p.at(p.next+1).startsLine
		if p.accept("await async") || ((hasOperand || p.is(Go)) && p.accept(keywords)) {
			prefix = t.text
		} else if !p.accept("& * ... typeof") && (!p.is(Go) || !p.accept("range")) {
			break
		}
	}
	n := p.unary()
	if prefix != "" {
		n.Prefix = prefix
	}
	return n
}

func (p *parser) unary() *Node {
	switch {
	case p.peek().isOneOf("-") && p.at(p.next+1).kind == numberToken:
		p.next += 2
		return p.postfixed(p.add(&Node{Kind: Number, Text: "-" + p.at(p.next-1).text}), false)
	case p.peek().isOneOf("<-"):
		before := p.at(p.next - 1)
		operator := "<-"
		if !p.peek().startsLine &&
			((before.kind == wordToken && !before.isOneOf("case return")) || before.isOneOf(") ]")) {
			operator = "send"
		}
		p.next++
		return p.add(&Node{Kind: Unknown, Text: operator, Left: p.operand()})
	case p.accept("! !! -"), p.is(Python) && p.accept("not"):
		return p.add(&Node{Kind: Unknown, Left: p.operand()})
	case p.accept("+"):
		return p.operand()
	case !p.is(Go, Python, Kotlin) && p.accept("new"):
		p.inValue = true
		if p.peek().kind != wordToken {
			return p.postfixed(p.add(&Node{Kind: Name, Text: "new"}), true)
		}
		n := p.postfixed(p.name(nil), true)
		n.Prefix = "new"
		return n
	case p.peek().kind == wordToken:
		if n := p.keywordExpression(); n != nil {
			return p.continueKeywordExpression(n)
		}
		if p.isMethod() {
			p.next++
			return p.function(p.at(p.next - 1).text)
		}
	}
	return p.postfixed(p.primary(), false)
}

// continueKeywordExpression parses the call of a function literal, or the values after an anonymous struct.
func (p *parser) continueKeywordExpression(n *Node) *Node {
	if p.is(Go) && n.Is(Function) && !p.peek().startsLine {
		return p.postfixed(n, n.IsClass)
	}
	return n
}

func (p *parser) primary() *Node {
	t := p.peek()
	if t.kind == wordToken || t.isOneOf("(") {
		if n := p.lambda(); n != nil {
			return n
		}
	}
	switch {
	case p.is(Go) && t.isOneOf("map [") && p.at(p.next+1).isOneOf("[ ] ..."):
		return p.goCollectionType()
	case t.kind == wordToken:
		return p.name(nil)
	case t.kind == numberToken:
		p.next++
		return p.add(&Node{Kind: Number, Text: t.text})
	case t.kind == stringToken:
		return p.stringLiteral()
	case t.isOneOf("{") && p.is(Kotlin, Scala), t.isImplied:
		return p.block()
	case t.isOneOf("{"):
		return p.add(&Node{Kind: List, Line: t.line, Items: p.group(members)})
	case t.isOneOf("( ["):
		items := p.group(arguments)
		if t.text == "(" && len(items) == 1 {
			return items[0]
		}
		return p.add(&Node{Kind: List, Line: t.line, Items: items})
	}
	return p.add(&Node{})
}

// goCollectionType parses a type such as []kafka.TopicConfig. Each literal in the braces that follow
// becomes a call of the element type.
func (p *parser) goCollectionType() *Node {
	isMap := p.accept("map")
	for p.peek().isOneOf("[ * map") {
		p.next = p.after(p.next)
	}
	qualifier := ""
	name := p.peek().text
	p.next++
	if p.accept(".") {
		qualifier = name
		name = p.peek().text
		p.next++
	} else if HasWord("interface struct", name) {
		p.next = p.after(p.next)
	}
	if isMap || !p.peek().isOneOf("{") {
		return p.add(&Node{Kind: Name, Text: "map"})
	}
	items := p.group(members)
	for i, item := range items {
		if item.Is(List) {
			elementType := p.add(&Node{
				Kind: Member, Text: name, Line: item.Line, Left: p.add(&Node{Kind: Name, Text: qualifier}),
			})
			items[i] = p.add(&Node{Kind: Call, Left: elementType, Line: item.Line, Right: item})
		}
	}
	return p.add(&Node{Kind: List, Items: items})
}

// postfixed parses the members, calls and indexes after n. isNew reports that n is a type after new.
func (p *parser) postfixed(n *Node, isNew bool) *Node {
	for {
		if n.Is(Name, Member) {
			p.next = p.afterTypeArguments(p.next)
		}
		switch t := p.peek(); {
		case p.accept(". ?. ::"):
			p.next = p.afterTypeArguments(p.next)
			if p.peek().kind == wordToken {
				n = p.name(n)
			}
		case t.isOneOf("{") && p.hasInitializer(n, isNew):
			n = p.initializer(n)
			isNew = false
		case t.startsLine:
			return n
		case t.isOneOf("("):
			n = p.call(n)
		case t.isOneOf("[") && !(n.Is(Name) && HasWord("const let var", n.Text)):
			n = p.add(&Node{
				Kind: Index, Left: n, Line: t.line, Right: p.add(&Node{Kind: List, Items: p.group(arguments)}),
			})
		case !p.skipSuffix():
			return n
		}
	}
}

// skipSuffix skips what does not change a value, such as a cast, and reports whether there was any.
func (p *parser) skipSuffix() bool {
	switch {
	case !p.isActorOperator() && p.accept("! !! ..."):
	case !p.is(Go, Java) && p.accept("as satisfies"):
		p.accept("?")
		p.next++
		for p.accept(".") {
			p.next++
		}
		p.next = p.afterTypeArguments(p.next)
	case p.is(CSharp) && p.peek().isOneOf("?") && p.at(p.next+1).kind == wordToken && !p.inValue &&
		(p.isClassBody || p.at(p.next+2).isOneOf("= ;")):
		p.next++
	default:
		return false
	}
	return true
}

func (p *parser) call(function *Node) *Node {
	isSuper := (function.Text == "super" && !p.is(Python)) ||
		(function.Text == "__init__" && function.Left.Name() == "super")
	if isSuper && p.base != "" {
		function = p.add(&Node{Kind: Name, Text: p.base})
	}
	n := p.add(&Node{Kind: Call, Left: function, Line: function.Line, Items: p.group(arguments)})
	if HasWord("require import", function.Text) && len(n.Items) == 1 {
		p.file.Imports = append(p.file.Imports, `import "`+n.Items[0].Text+`"`)
	}
	return n
}

// hasInitializer reports whether the brace after n belongs to it.
func (p *parser) hasInitializer(n *Node, isNew bool) bool {
	isCallable := n.Is(Name, Member) || (n.Is(Call) && n.Right == nil)
	return isNew || (!p.peek().startsLine && isCallable && (p.is(Kotlin, Scala) || (p.is(Go) && !n.Is(Call))))
}

func (p *parser) initializer(n *Node) *Node {
	if !n.Is(Call) {
		n = &Node{Kind: Call, Left: n, Line: n.Line}
	}
	switch {
	case p.is(Go, CSharp) || n.Left.Is(Index):
		n.Right = p.add(&Node{Kind: List, Items: p.group(members)})
	case p.is(Scala) && n.Name() == "match":
		n.Right = p.switchBody(nil)
	default:
		n.Right = p.block()
	}
	if n.File == nil {
		return p.add(n)
	}
	return adopt(n)
}
