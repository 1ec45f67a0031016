//go:build lint

package tidy

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strings"
)

// A value is an expression or a variable that holds strings. A slice or map stands for all of its
// elements. Parameters, results and fields are variables too, and are shared by all calls and instances.
type value struct {
	expr     ast.Expr  // nil for a variable
	variable token.Pos // position of the variable's declaration
	result   int       // index of the result, if expr is a call
	isKey    bool      // whether the value stands for the keys of a map instead of its elements
}

// A source is a value that flows into another one, with the constant text that is joined to it on the way.
type source struct {
	value
	prefix, suffix string
}

// A comparison is a pair of values that the code tests for equality, or of which the first may start
// with the second.
type comparison struct {
	a, b     value
	isPrefix bool
}

// A dataFlow records where the strings of a program come from. It follows assignments, calls, returns
// and composite literals, but not interfaces, channels or substrings.
type dataFlow struct {
	info        *types.Info
	assignments map[value][]value // the values that are assigned to each variable
	comparisons []comparison
}

func newDataFlow(info *types.Info, files []*ast.File) *dataFlow {
	f := &dataFlow{info: info, assignments: map[value][]value{}}
	for _, file := range files {
		f.addStatements(file, nil)
	}
	return f
}

// addStatements records the assignments and comparisons below root, which is part of a function with the
// given results.
func (f *dataFlow) addStatements(root ast.Node, results *types.Tuple) {
	ast.Inspect(root, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncDecl:
			if signature, ok := f.info.TypeOf(n.Name).(*types.Signature); ok && n.Body != nil {
				f.addStatements(n.Body, signature.Results())
			}
			return false
		case *ast.FuncLit:
			if signature, ok := f.info.TypeOf(n).(*types.Signature); ok {
				f.addStatements(n.Body, signature.Results())
			}
			return false
		case *ast.ReturnStmt:
			for i := 0; i < results.Len() && len(n.Results) > 0; i++ {
				f.assign(results.At(i), nthValue(n.Results, i))
			}
		case *ast.AssignStmt:
			for i := 0; i < len(n.Lhs) && n.Tok != token.ADD_ASSIGN; i++ {
				f.assign(f.variableOf(n.Lhs[i]), nthValue(n.Rhs, i))
			}
		case *ast.ValueSpec:
			for i := 0; i < len(n.Names) && len(n.Values) > 0; i++ {
				f.assign(f.variableOf(n.Names[i]), nthValue(n.Values, i))
			}
		case *ast.RangeStmt:
			f.assign(f.variableOf(n.Key), value{expr: n.X, isKey: true})
			f.assign(f.variableOf(n.Value), value{expr: n.X})
		case *ast.CompositeLit:
			f.addFields(n)
		case *ast.CallExpr:
			f.addCall(n)
		case *ast.IndexExpr:
			f.compare(value{expr: n.X, isKey: true}, n.Index, false)
		case *ast.BinaryExpr:
			if n.Op == token.EQL || n.Op == token.NEQ {
				f.compare(value{expr: n.X}, n.Y, false)
			}
		case *ast.SwitchStmt:
			for _, clause := range n.Body.List {
				for _, e := range clause.(*ast.CaseClause).List {
					f.compare(value{expr: n.Tag}, e, false)
				}
			}
		}
		return true
	})
}

// nthValue returns the ith value of the right side of an assignment.
func nthValue(list []ast.Expr, i int) value {
	if len(list) == 1 {
		return value{expr: list[0], result: i}
	}
	return value{expr: list[i]}
}

// objectOf returns what a name or a selector refers to, or nil.
func (f *dataFlow) objectOf(e ast.Expr) types.Object {
	switch e := e.(type) {
	case *ast.Ident:
		return f.info.ObjectOf(e)
	case *ast.SelectorExpr:
		return f.info.ObjectOf(e.Sel)
	}
	return nil
}

// variableOf returns the variable that holds e, or nil.
func (f *dataFlow) variableOf(e ast.Expr) *types.Var {
	if element, ok := e.(*ast.IndexExpr); ok {
		return f.variableOf(element.X)
	}
	if v, ok := f.objectOf(e).(*types.Var); ok && isFollowed(v) {
		return v
	}
	return nil
}

// isFollowed reports whether a variable or function belongs to this module and is not generic. The uses of
// any other have nothing in common.
func isFollowed(object types.Object) bool {
	isGeneric := false
	switch o := object.(type) {
	case *types.Var:
		isGeneric = o.Origin() != o
	case *types.Func:
		isGeneric = o.Origin() != o || o.Signature().TypeParams() != nil
	}
	return !isGeneric && object.Pkg() != nil && strings.HasPrefix(object.Pkg().Path(), modulePath)
}

func (f *dataFlow) assign(to *types.Var, from value) {
	if to == nil || !isFollowed(to) {
		return
	}
	link := func(to, from value) { f.assignments[to] = append(f.assignments[to], from) }
	link(value{variable: to.Pos()}, from)
	if isMap(to.Type()) {
		from.isKey = true
		link(value{variable: to.Pos(), isKey: true}, from)
	}
	// The arguments of calls through a variable reach the function that was assigned to it.
	declared, isFunc := to.Type().Underlying().(*types.Signature)
	if assigned, ok := f.info.TypeOf(from.expr).(*types.Signature); ok && isFunc {
		for i := range min(declared.Params().Len(), assigned.Params().Len()) {
			link(value{variable: assigned.Params().At(i).Pos()}, value{variable: declared.Params().At(i).Pos()})
		}
	}
}

func (f *dataFlow) compare(a value, b ast.Expr, isPrefix bool) {
	if t := f.info.TypeOf(b); a.expr != nil && t != nil && strings.HasSuffix(t.Underlying().String(), "string") {
		f.comparisons = append(f.comparisons, comparison{a, value{expr: b}, isPrefix})
	}
}

func (f *dataFlow) addFields(literal *ast.CompositeLit) {
	t := f.info.TypeOf(literal)
	if pointer, ok := t.(*types.Pointer); ok {
		t = pointer.Elem()
	}
	if t == nil {
		return
	}
	fields, isStruct := t.Underlying().(*types.Struct)
	for i := 0; isStruct && i < len(literal.Elts); i++ {
		if pair, ok := literal.Elts[i].(*ast.KeyValueExpr); ok {
			f.assign(f.variableOf(pair.Key), value{expr: pair.Value})
		} else {
			f.assign(fields.Field(i), value{expr: literal.Elts[i]})
		}
	}
}

func (f *dataFlow) addCall(call *ast.CallExpr) {
	switch types.ExprString(call.Fun) {
	case "slices.Contains", "slices.Index", "slices.Equal":
		f.compare(value{expr: call.Args[0]}, call.Args[1], false)
	case "strings.HasPrefix", "strings.CutPrefix", "strings.TrimPrefix":
		f.compare(value{expr: call.Args[0]}, call.Args[1], true)
	}
	// A function such as slices.IndexFunc passes the elements of its first argument to its second.
	if strings.HasPrefix(types.ExprString(call.Fun), "slices.") && len(call.Args) == 2 {
		if callback, ok := f.info.TypeOf(call.Args[1]).(*types.Signature); ok && callback.Params().Len() == 1 {
			f.assign(callback.Params().At(0), value{expr: call.Args[0]})
		}
	}
	if signature := f.signatureOf(call); signature != nil && signature.Params().Len() > 0 {
		for i, argument := range call.Args {
			f.assign(signature.Params().At(min(i, signature.Params().Len()-1)), value{expr: argument})
		}
	}
}

// signatureOf returns the signature of the called function, or nil if the call is not followed.
func (f *dataFlow) signatureOf(call *ast.CallExpr) *types.Signature {
	t := f.info.Types[call.Fun]
	if function, ok := f.objectOf(call.Fun).(*types.Func); !t.IsValue() || (ok && !isFollowed(function)) {
		return nil
	}
	signature, _ := t.Type.Underlying().(*types.Signature)
	return signature
}

// constantText returns the value of a string constant, and whether e is one.
func (f *dataFlow) constantText(e ast.Expr) (string, bool) {
	if v := f.info.Types[e].Value; v != nil && v.Kind() == constant.String {
		return constant.StringVal(v), true
	}
	return "", false
}

// sourcesOf returns the values that flow directly into s.
func (f *dataFlow) sourcesOf(s source) (sources []source) {
	add := func(v value) { sources = append(sources, source{v, s.prefix, s.suffix}) }
	addExpr := func(e ast.Expr) { add(value{expr: e, isKey: s.isKey}) }
	switch e := s.expr.(type) {
	case nil:
		for _, v := range f.assignments[s.value] {
			add(v)
		}
	case *ast.Ident, *ast.SelectorExpr:
		if v := f.variableOf(e); v != nil {
			add(value{variable: v.Pos(), isKey: s.isKey})
		}
	case *ast.ParenExpr:
		addExpr(e.X)
	case *ast.IndexExpr:
		addExpr(e.X)
	case *ast.SliceExpr:
		if _, isList := f.info.TypeOf(e).(*types.Slice); isList {
			addExpr(e.X)
		}
	case *ast.CompositeLit:
		for _, element := range e.Elts {
			switch pair, isPair := element.(*ast.KeyValueExpr); {
			case isPair && s.isKey:
				add(value{expr: pair.Key})
			case isPair:
				addExpr(pair.Value)
			default:
				addExpr(element)
			}
		}
	case *ast.BinaryExpr:
		return f.operandsOf(e, s)
	case *ast.CallExpr:
		switch name := types.ExprString(e.Fun); {
		case name == "fmt.Sprintf", name == "strings.Cut" && s.result == 0 && types.ExprString(e.Args[1]) == `" "`:
			addExpr(e.Args[0])
		case name == "append", name == "string", name == "cmp.Or", strings.HasPrefix(name, "slices."):
			for _, argument := range e.Args {
				if _, isFunc := f.info.TypeOf(argument).(*types.Signature); !isFunc {
					addExpr(argument)
				}
			}
		case name == "maps.Keys":
			add(value{expr: e.Args[0], isKey: true})
		case f.signatureOf(e) != nil && s.result < f.signatureOf(e).Results().Len():
			add(value{variable: f.signatureOf(e).Results().At(s.result).Pos(), isKey: s.isKey})
		}
	}
	return sources
}

// operandsOf returns the sources of the start of a concatenation. It keeps at most one constant on each
// side, because a loop can extend a string without end.
func (f *dataFlow) operandsOf(sum *ast.BinaryExpr, s source) []source {
	first := source{value{expr: sum.X}, s.prefix, ""}
	if text, ok := f.constantText(sum.X); ok && s.prefix == "" && strings.HasSuffix(text, ".") {
		return []source{first, {value{expr: sum.Y}, text, s.suffix}}
	}
	if text, ok := f.constantText(sum.Y); ok {
		first.suffix = text
	}
	return []source{first}
}
