// Package shell lists the commands that a shell script may run, with their variables replaced. It runs nothing and
// decides no condition: it follows every branch, and a variable on which the branches disagree is unknown.
package shell

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/kafkasim/kafkasim/internal/formats/configfile"
	"github.com/kafkasim/kafkasim/internal/regex"
)

// A Word is an argument. A part that the script does not determine is a placeholder such as ${NAME}.
type Word struct {
	Text string
	Line int
	// Origin is the line with the value of the word's last variable, or else the word's own line.
	Origin configfile.Location
}

// A Script is a text with its surroundings.
type Script struct {
	Text        string
	Start       configfile.Location
	Environment []configfile.Property
	// KeepsDefaults gives a placeholder the script's default, as in ${NAME:3}.
	KeepsDefaults bool
}

// Limits on the work for one script, because loops, functions and variables can multiply each other.
const (
	maxScriptBytes = 256 << 10
	maxSteps       = 2_000_000 // statements, copied variables and expanded bytes
	maxDepth       = 8         // of functions and nested scripts
)

// Commands returns the words of each command, in order. ok is false if the script is invalid or exceeds a limit.
func (s Script) Commands() (commands [][]Word, ok bool) {
	w := &walker{Script: s, state: &state{variables: variables{}, functions: map[string]*function{}}}
	for _, p := range s.Environment {
		w.variables[p.Name] = []Word{{Text: p.Value, Origin: p.Location}}
	}
	if !w.walkScript() {
		return nil, false
	}
	for _, name := range slices.Sorted(maps.Keys(w.functions)) {
		if f := w.functions[name]; !f.isCalled { // Another script may call it.
			w.callFunction(f, nil)
		}
	}
	return w.commands, w.steps <= maxSteps
}

// variables holds the elements of each array, and the one value of any other variable.
type variables map[string][]Word

// arguments is the name of the array of a function's arguments.
const arguments = "@"

type function struct {
	script   *walker
	body     *syntax.Stmt
	isCalled bool
}

// A state is shared by a script and those nested in it.
type state struct {
	variables    variables
	shadowed     variables // the values to restore when the current function returns
	functions    map[string]*function
	commands     [][]Word
	steps, depth int
}

// A walker follows the statements of one script.
type walker struct {
	Script
	*state
}

func (w *walker) spend(steps int) bool {
	w.steps += steps
	return w.steps <= maxSteps
}

func (w *walker) walkScript() (ok bool) {
	if len(w.Text) > maxScriptBytes || w.depth > maxDepth || !w.spend(len(w.Text)) {
		return false
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(w.Text), "")
	if err != nil {
		return false
	}
	w.depth++
	w.walk(file.Stmts...)
	w.depth--
	return true
}

func (w *walker) walk(statements ...*syntax.Stmt) {
	for _, s := range statements {
		syntax.Walk(s, w.visit)
	}
}

var nameRegex = regex.Lazy(`[A-Za-z_]\w*`)

// visit follows a node, and reports whether its children remain to be followed.
func (w *walker) visit(node syntax.Node) bool {
	if !w.spend(1) {
		return false
	}
	switch n := node.(type) {
	case *syntax.CallExpr:
		w.call(n)
	case *syntax.DeclClause:
		w.declare(n)
	case *syntax.FuncDecl:
		if n.Name != nil {
			w.functions[n.Name.Value] = &function{script: w, body: n.Body}
		}
	case *syntax.IfClause:
		w.walkBranches(branchesOf(n)...)
	case *syntax.CaseClause:
		branches := [][]*syntax.Stmt{nil}
		for _, item := range n.Items {
			branches = append(branches, item.Stmts)
		}
		w.walkBranches(branches...)
	case *syntax.BinaryCmd:
		w.walk(n.X)
		w.walkBranches(nil, []*syntax.Stmt{n.Y})
	case *syntax.WhileClause:
		w.walk(n.Cond...)
		w.walkBranches(nil, n.Do)
	case *syntax.ForClause:
		w.walkLoop(n)
	case *syntax.Subshell:
		w.isolate(func() { w.walk(n.Stmts...) })
	case *syntax.ArithmCmd, *syntax.LetClause:
		for _, name := range nameRegex().FindAllString(w.sourceOf(n), -1) {
			w.variables[name] = []Word{{Text: unknown}}
		}
	case *syntax.Stmt:
		w.walkHereDocuments(n)
		return true
	default:
		return true
	}
	return false
}

func branchesOf(n *syntax.IfClause) [][]*syntax.Stmt {
	switch {
	case n == nil:
		return [][]*syntax.Stmt{nil}
	case len(n.Cond) == 0:
		return [][]*syntax.Stmt{n.Then}
	}
	return append([][]*syntax.Stmt{slices.Concat(n.Cond, n.Then)}, branchesOf(n.Else)...)
}

// isolate calls walk with a copy of the variables, and returns that copy.
func (w *walker) isolate(walk func()) variables {
	before := w.variables
	if !w.spend(len(before)) {
		return nil
	}
	w.variables = maps.Clone(before)
	walk()
	after := w.variables
	w.variables = before
	return after
}

func (w *walker) walkBranches(branches ...[]*syntax.Stmt) {
	var outcomes []variables
	merged := variables{}
	for _, branch := range branches {
		after := w.isolate(func() { w.walk(branch...) })
		outcomes = append(outcomes, after)
		maps.Copy(merged, after)
	}
	if !w.spend(len(merged) * len(outcomes)) {
		return
	}
	for name := range merged { // order: each variable is independent
		for _, after := range outcomes {
			merged[name] = w.either(name, merged[name], after[name])
		}
	}
	w.variables = merged
}

// either returns the value of a variable that has one of two values. If one comes from the script's caller, the
// other is its default.
func (w *walker) either(name string, a, b []Word) []Word {
	first := join(a)
	second := join(b)
	switch {
	case !w.spend((len(a) + len(b)) / 2), first.Text == second.Text:
		return a
	case isFromCaller(first.Text):
		return []Word{w.withDefault(name, second)}
	case isFromCaller(second.Text), configfile.WithDefaults(first.Text) == configfile.WithDefaults(second.Text):
		return []Word{w.withDefault(name, first)}
	}
	return []Word{{Text: unknown}}
}

func (w *walker) walkLoop(n *syntax.ForClause) {
	list, isList := n.Loop.(*syntax.WordIter)
	if !isList {
		w.walkBranches(nil, n.Do)
		return
	}
	items := w.fields(list.Items...)
	if len(items) == 0 {
		items = []Word{{Text: unknown}}
	}
	for _, item := range items {
		if strings.ContainsAny(configfile.WithDefaults(item.Text), "*?{") {
			item.Text = unknown
		}
		w.variables[list.Name.Value] = []Word{item}
		w.walk(n.Do...)
	}
}

func (w *walker) declare(n *syntax.DeclClause) {
	for _, a := range n.Args {
		if a.Name == nil {
			continue
		}
		_, isShadowed := w.shadowed[a.Name.Value]
		if w.shadowed != nil && !isShadowed && (n.Variant.Value == "local" || n.Variant.Value == "declare") {
			w.shadowed[a.Name.Value] = w.variables[a.Name.Value]
		}
		if !a.Naked {
			w.assign(a)
		}
	}
}

func (w *walker) assign(a *syntax.Assign) {
	var value []Word
	if a.Append {
		value = slices.Clone(w.variables[a.Name.Value])
	}
	switch {
	case a.Index != nil, !w.spend(len(join(value).Text)):
		value = []Word{{Text: unknown}}
	case a.Array != nil:
		for _, element := range a.Array.Elems {
			value = append(value, w.fields(element.Value)...)
		}
	default:
		word := w.expand(a.Value)
		word.Text = join(value).Text + word.Text
		value = []Word{word}
	}
	w.variables[a.Name.Value] = value
}

func (w *walker) call(n *syntax.CallExpr) {
	words := w.fields(n.Args...)
	follow := func() {
		for _, a := range n.Assigns {
			w.assign(a)
		}
		if len(words) > 0 {
			w.addCommand(n, words)
		}
	}
	if len(words) > 0 && len(n.Assigns) > 0 { // The assignments apply only to this command.
		w.isolate(follow)
	} else {
		follow()
	}
}

func (w *walker) addCommand(n *syntax.CallExpr, words []Word) {
	if f := w.functions[words[0].Text]; f != nil {
		w.callFunction(f, words[1:])
		return
	}
	switch words[0].Text {
	case "echo", "printf":
	case "source", ".":
		w.forgetNumbers()
	case "shift":
		count := 1
		if len(words) > 1 {
			count, _ = strconv.Atoi(words[1].Text) // An unknown count is 0.
		}
		given := w.variables[arguments]
		w.variables[arguments] = nil
		if count > 0 && count <= len(given) {
			w.variables[arguments] = given[count:]
		}
	case "read", "unset", "mapfile", "readarray":
		for _, name := range words[1:] {
			w.variables[name.Text] = []Word{{Text: unknown}}
		}
	default:
		w.commands = append(w.commands, words)
		w.walkQuotedScripts(n.Args)
	}
}

// forgetNumbers makes all counts unknown, after a statement that may have changed any of them.
func (w *walker) forgetNumbers() {
	w.spend(len(w.variables))
	for name, value := range w.variables { // order: each variable is independent
		if _, err := strconv.Atoi(join(value).Text); err == nil {
			w.variables[name] = []Word{{Text: unknown}}
		}
	}
}

func (w *walker) callFunction(f *function, given []Word) {
	if w.depth > maxDepth {
		return
	}
	f.isCalled = true
	outer := w.shadowed
	w.shadowed = variables{arguments: w.variables[arguments]}
	w.variables[arguments] = given
	w.depth++
	f.script.walk(f.body)
	w.depth--
	maps.Copy(w.variables, w.shadowed)
	w.shadowed = outer
}

// walkQuotedScripts follows the scripts of sh -c, ssh and eval. A Compose command may be nothing but such a script.
func (w *walker) walkQuotedScripts(words []*syntax.Word) {
	for i, word := range words {
		flag := words[max(0, i-1)].Lit()
		isScript := len(words) == 1 || words[0].Lit() == "ssh" || words[0].Lit() == "eval" ||
			(strings.HasPrefix(flag, "-") && !strings.HasPrefix(flag, "--") && strings.HasSuffix(flag, "c"))
		text := w.sourceOf(word)
		if isScript && len(text) > 1 && strings.ContainsAny(text[:1], `"'`) {
			w.walkNested(text[1:len(text)-1], word)
		}
	}
}

// walkHereDocuments follows the input of any command but cat, which usually prints instructions.
func (w *walker) walkHereDocuments(s *syntax.Stmt) {
	call, isCall := s.Cmd.(*syntax.CallExpr)
	for _, r := range s.Redirs {
		if r.Hdoc != nil && isCall && len(call.Args) > 0 && call.Args[0].Lit() != "cat" {
			w.walkNested(w.sourceOf(r.Hdoc), r.Hdoc)
		}
	}
}

func (w *walker) walkNested(text string, at syntax.Node) {
	nested := *w
	nested.Text = strings.NewReplacer(`\"`, `"`, `\$`, "$").Replace(text)
	nested.Start = w.locate(at)
	w.isolate(func() { nested.walkScript() })
}

func (w *walker) sourceOf(n syntax.Node) string {
	end := min(int(n.End().Offset()), len(w.Text))
	return w.Text[min(int(n.Pos().Offset()), end):end]
}

func (w *walker) locate(n syntax.Node) configfile.Location {
	return configfile.Location{File: w.Start.File, Line: w.Start.Line + int(n.Pos().Line()) - 1}
}
