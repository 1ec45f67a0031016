// Package shell lists the commands that a shell script may run, with their variables replaced. It runs nothing and
// decides no condition: it follows every branch, and a variable on which the branches disagree is unknown.
package shell

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A Word is an argument. A part that the script does not determine is a placeholder such as ${NAME}.
type Word struct {
	Text           string
	Line, LastLine int
	// Origin is the line with the value of the word's last variable, or else the word's own line.
	Origin configfile.Location
}

// A Command is a call of a program, or a text such as a here-document that a program receives.
type Command struct {
	Words  []Word
	branch string // the numbers of the enclosing branches, each followed by a slash
}

// AlwaysFollows reports whether the command runs whenever an earlier command of its script has run.
func (c Command) AlwaysFollows(earlier Command) bool {
	return strings.HasPrefix(earlier.branch, c.branch)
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

// Commands returns the commands in order. ok is false if the script is invalid or exceeds a limit.
func (s Script) Commands() (commands []Command, ok bool) {
	w := &walker{Script: s, state: &state{variables: variables{}, functions: map[string]*function{}, branch: "0/"}}
	for _, p := range s.Environment {
		w.variables[p.Name] = []Word{{Text: p.Value, Origin: p.Location}}
	}
	if !w.walkScript() {
		return nil, false
	}
	for _, name := range slices.Sorted(maps.Keys(w.functions)) {
		if f := w.functions[name]; !f.isCalled { // Another script may call it.
			w.inBranch(func() { w.callFunction(f, nil) })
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
	commands     []Command
	steps, depth int
	branch       string // see Command
	branches     int    // the number of branches so far
	output       destination
	hasSourced   bool // another file may have set any variable
}

// A destination is where the output of a statement goes.
type destination int

const (
	toTerminal destination = iota
	toProgram              // or to a file or a variable
	toShell
)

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
		w.walkIf(n)
	case *syntax.CaseClause:
		w.walkCase(n)
	case *syntax.BinaryCmd:
		w.walkBinary(n)
	case *syntax.WhileClause:
		w.walk(n.Cond...)
		w.walkBranches("", nil, n.Do)
	case *syntax.ForClause:
		w.walkLoop(n)
	case *syntax.Subshell:
		w.isolate(func() { w.walk(n.Stmts...) })
	case *syntax.ArithmCmd, *syntax.LetClause:
		for _, name := range nameRegex().FindAllString(w.sourceOf(n), -1) {
			w.variables[name] = []Word{{Text: unknown}}
		}
	case *syntax.Stmt:
		w.walkStatement(n)
	default:
		return true
	}
	return false
}

func (w *walker) walkStatement(s *syntax.Stmt) {
	output := w.output
	if slices.ContainsFunc(s.Redirs, func(r *syntax.Redirect) bool {
		return (r.Op == syntax.RdrOut || r.Op == syntax.AppOut) && !strings.HasPrefix(r.Word.Lit(), "/dev/")
	}) {
		output = toProgram
	}
	w.withOutput(output, func() {
		w.walkRedirections(s)
		if s.Cmd != nil {
			syntax.Walk(s.Cmd, w.visit)
		}
	})
}

func (w *walker) withOutput(output destination, walk func()) {
	outer := w.output
	w.output = output
	walk()
	w.output = outer
}

var shellRegex = regex.Lazy(`(^|[\s/])(ba|da|z|s)?sh(\s|$)`)

func (w *walker) walkBinary(n *syntax.BinaryCmd) {
	if n.Op == syntax.AndStmt || n.Op == syntax.OrStmt {
		w.walk(n.X)
		w.walkBranches(w.sourceOf(n.X), nil, []*syntax.Stmt{n.Y})
		return
	}
	output := toProgram
	if shellRegex().MatchString(w.sourceOf(n.Y)) {
		output = toShell
	}
	w.withOutput(output, func() { w.walk(n.X) })
	w.isolate(func() { w.walk(n.Y) })
}

func (w *walker) walkIf(n *syntax.IfClause) {
	var conditions []string
	var branches [][]*syntax.Stmt
	var otherwise []*syntax.Stmt
	for ; n != nil && len(n.Cond) > 0; n = n.Else {
		conditions = append(conditions, w.sourceOf(n.Cond[len(n.Cond)-1]))
		branches = append(branches, slices.Concat(n.Cond, n.Then))
	}
	if n != nil {
		otherwise = n.Then
	}
	w.walkBranches(strings.Join(conditions, "\n"), append(branches, otherwise)...)
}

func (w *walker) walkCase(n *syntax.CaseClause) {
	conditions := []string{w.sourceOf(n.Word)}
	var branches [][]*syntax.Stmt
	for _, item := range n.Items {
		conditions = append(conditions, w.sourceOf(item.Patterns[0]))
		branches = append(branches, item.Stmts)
	}
	if !slices.Contains(conditions, "*") {
		branches = append(branches, nil)
	}
	w.walkBranches(strings.Join(conditions, "\n"), branches...)
}

// inBranch calls walk for statements that may not run.
func (w *walker) inBranch(walk func()) {
	outer := w.branch
	w.branches++
	w.branch += strconv.Itoa(w.branches) + "/"
	walk()
	w.branch = outer
}

// endBranch records that no later command follows those of the current branch.
func (w *walker) endBranch() {
	w.spend(len(w.commands))
	for i, c := range w.commands {
		if strings.HasPrefix(c.branch, w.branch) {
			w.commands[i].branch = "/" + c.branch
		}
	}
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

// walkBranches follows alternatives. condition is the source of the tests that select one of them.
func (w *walker) walkBranches(condition string, branches ...[]*syntax.Stmt) {
	var outcomes []variables
	merged := variables{}
	for _, branch := range branches {
		after := w.isolate(func() {
			w.inBranch(func() { w.walk(branch...) })
		})
		outcomes = append(outcomes, after)
		maps.Copy(merged, after)
	}
	if !w.spend(len(merged) * len(outcomes)) {
		return
	}
	for name := range merged { // order: each variable is independent
		for _, after := range outcomes {
			merged[name] = w.either(name, condition, merged[name], after[name])
		}
	}
	w.variables = merged
}

// either returns the value of a variable that has one of two values. If one comes from the script's caller, the
// other may be its default.
func (w *walker) either(name, condition string, a, b []Word) []Word {
	first := join(a)
	second := join(b)
	switch {
	case !w.spend((len(a) + len(b)) / 2), first.Text == second.Text:
		return a
	case isFromCaller(first.Text):
		return []Word{w.withFallback(name, first, second, w.isTested(condition, name, first))}
	case isFromCaller(second.Text):
		return []Word{w.withFallback(name, second, first, w.isTested(condition, name, second))}
	case configfile.WithDefaults(first.Text) == configfile.WithDefaults(second.Text):
		return []Word{w.withDefault(name, first)}
	}
	return []Word{{Text: unknown}}
}

func (w *walker) walkLoop(n *syntax.ForClause) {
	list, isList := n.Loop.(*syntax.WordIter)
	if !isList {
		w.walkBranches("", nil, n.Do)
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
		if w.output != toTerminal {
			w.commands = append(w.commands, Command{words, w.branch})
			w.walkQuotedScripts(n.Args, w.output == toShell)
		}
	case "exit":
		w.endBranch()
	case "source", ".":
		w.hasSourced = true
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
		w.commands = append(w.commands, Command{words, w.branch})
		w.walkQuotedScripts(n.Args, len(n.Args) == 1) // A Compose command may be nothing but a quoted script.
	}
}

// forgetNumbers makes all counts unknown, after a statement that may have changed any of them.
func (w *walker) forgetNumbers() {
	w.spend(len(w.variables))
	for name, value := range w.variables { // order: each variable is independent
		if isNumber(join(value)) {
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

// walkQuotedScripts follows the scripts of sh -c, ssh and eval, or with areScripts all quoted words.
func (w *walker) walkQuotedScripts(words []*syntax.Word, areScripts bool) {
	for i, word := range words {
		flag := words[max(0, i-1)].Lit()
		areScripts = areScripts || flag == "ssh" || flag == "eval"
		isScript := areScripts ||
			(strings.HasPrefix(flag, "-") && !strings.HasPrefix(flag, "--") && strings.HasSuffix(flag, "c"))
		text := w.sourceOf(word)
		if isScript && len(text) > 1 && strings.ContainsAny(text[:1], `"'`) {
			w.walkNested(text[1:len(text)-1], word)
		}
	}
}

// walkRedirections follows the input of a statement, unless cat only prints it.
func (w *walker) walkRedirections(s *syntax.Stmt) {
	call, isCall := s.Cmd.(*syntax.CallExpr)
	isCat := isCall && len(call.Args) > 0 && call.Args[0].Lit() == "cat"
	for _, r := range s.Redirs {
		input := w.expand(cmp.Or(r.Hdoc, r.Word))
		if (r.Hdoc == nil && r.Op != syntax.WordHdoc) || (isCat && w.output == toTerminal) {
			continue
		}
		w.commands = append(w.commands, Command{[]Word{input}, w.branch})
		if r.Hdoc != nil && isCall && (!isCat || w.output == toShell) {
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
