//go:build lint

package tidy

import (
	"go/ast"
	"go/parser"
	"go/types"
	"regexp"
	"strings"
	"testing"
)

// checkPackageVariables protects the tables that parallel runs and tests share. It follows a table
// into the local variables that are declared from it, but not through calls or the fields of other values.
func checkPackageVariables(t *testing.T, p *program) {
	t.Helper()
	for _, file := range p.files {
		for _, e := range findSharedWrites(p.info, file) {
			t.Errorf("%s: changing %s modifies a package variable; use slices.Clone, slices.Clip or maps.Clone first",
				p.fset.Position(e.Pos()), types.ExprString(e))
		}
	}
}

func TestFindSharedWrites(t *testing.T) {
	t.Parallel()
	checkReportedLines(t, findSharedWrites, `package bad
import ("slices"; "sync")
type row struct{ n int; list []int }
var (count int; rows []row; byName map[string]*row; cache sync.Map)
func f(own []int) {
	count++ // bad
	rows = nil // bad
	rows[0].n = 1 // bad
	delete(byName, "a") // bad
	cache.Store(1, 2) // bad
	_ = append(rows[:1], row{}) // bad
	_ = append(slices.Clip(rows), rows...)
	slices.Reverse(slices.Clip(rows)) // bad
	slices.Reverse(slices.Clone(rows))
	for _, r := range rows {
		r.n++
		slices.Sort(r.list) // bad
	}
	if r, ok := byName["a"]; ok {
		r.n = 1 // bad
		r = nil
	}
	first := &rows[0]
	*first = row{} // bad
	own[count] = count
}
`)
}

// checkReportedLines checks that a rule reports exactly the lines of source that end with "// bad".
func checkReportedLines(t *testing.T, rule func(*types.Info, *ast.File) []ast.Expr, source string) {
	t.Helper()
	p := newProgram()
	p.dependencies = exportDataImporter(t, p.fset, "slices", "sync")
	file, err := parser.ParseFile(p.fset, "bad.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	p.check(modulePath+"/bad", []*ast.File{file}, p.info)
	isReported := map[int]bool{}
	for _, e := range rule(p.info, file) {
		isReported[p.fset.Position(e.Pos()).Line] = true
	}
	for i, line := range strings.Split(source, "\n") {
		if want := strings.HasSuffix(line, "// bad"); isReported[i+1] != want {
			t.Errorf("%q: reported is %t, want %t", line, !want, want)
		}
	}
}

// modifyingFunction matches the functions that may write to their first argument.
var modifyingFunction = regexp.MustCompile(`^(append|clear|copy|delete|maps\.(Copy|DeleteFunc|Insert)|` +
	`slices\.(AppendSeq|Insert|Replace|Reverse|(Compact|Delete|Sort|SortStable)(Func)?)|` +
	`sort\.(Float64s|Ints|Strings|Slice|SliceStable|Sort|Stable))$`)

// findSharedWrites returns the expressions through which a file modifies the package variables of this module.
func findSharedWrites(info *types.Info, file *ast.File) []ast.Expr {
	w := writeFinder{info: info, isAlias: map[types.Object]bool{}}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return n.Name.Name != "TestMain" // It may fix the version before any test runs.
		case *ast.AssignStmt:
			for i, target := range n.Lhs {
				w.checkTarget(target)
				w.declare(target, n.Rhs[min(i, len(n.Rhs)-1)])
			}
		case *ast.RangeStmt:
			w.declare(n.Value, n.X)
		case *ast.IncDecStmt:
			w.checkTarget(n.X)
		case *ast.CallExpr:
			w.checkCall(n)
		}
		return true
	})
	return w.found
}

type writeFinder struct {
	info    *types.Info
	isAlias map[types.Object]bool // the local variables that hold a shallow copy of shared data
	found   []ast.Expr
}

func (w *writeFinder) declare(target, value ast.Expr) {
	if name, ok := target.(*ast.Ident); ok && w.info.Defs[name] != nil {
		w.isAlias[w.info.Defs[name]] = w.isShared(value)
	}
}

func (w *writeFinder) checkTarget(target ast.Expr) {
	for e := target; e != nil; e = operandOf(e) {
		if w.isPackageVariable(e) || (e != target && isReference(w.info.TypeOf(e)) && w.isShared(e)) {
			w.found = append(w.found, target)
			return
		}
	}
}

func (w *writeFinder) checkCall(call *ast.CallExpr) {
	if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
		// The types of sync and sync/atomic exist only to be modified.
		method, ok := w.info.Uses[selector.Sel].(*types.Func)
		if ok && strings.HasPrefix(method.FullName(), "(*sync") {
			w.checkTarget(selector.X)
		}
	}
	name := types.ExprString(call.Fun)
	if !modifyingFunction.MatchString(name) || (name == "append" && isClip(call.Args[0])) {
		return
	}
	if w.isShared(call.Args[0]) {
		w.found = append(w.found, call.Args[0])
	}
}

// isShared reports whether e is a part of a package variable, or a shallow copy of one.
func (w *writeFinder) isShared(e ast.Expr) bool {
	if name, ok := e.(*ast.Ident); ok && w.isAlias[w.info.Uses[name]] {
		return true
	}
	return e != nil && (w.isPackageVariable(e) || w.isShared(operandOf(e)))
}

func (w *writeFinder) isPackageVariable(e ast.Expr) bool {
	name, _ := e.(*ast.Ident)
	if selector, ok := e.(*ast.SelectorExpr); ok {
		name = selector.Sel
	}
	v, ok := w.info.Uses[name].(*types.Var)
	return ok && v.Kind() == types.PackageVar && strings.HasPrefix(v.Pkg().Path(), modulePath)
}

// operandOf returns the expression whose memory e refers to, or nil.
func operandOf(e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return e.X
	case *ast.IndexExpr:
		return e.X
	case *ast.SliceExpr:
		return e.X
	case *ast.StarExpr:
		return e.X
	case *ast.UnaryExpr:
		return e.X
	case *ast.ParenExpr:
		return e.X
	case *ast.CallExpr:
		if isClip(e) {
			return e.Args[0]
		}
	}
	return nil
}

func isClip(e ast.Expr) bool {
	call, ok := e.(*ast.CallExpr)
	return ok && types.ExprString(call.Fun) == "slices.Clip"
}

func isReference(t types.Type) bool {
	if t == nil {
		return false
	}
	switch t.Underlying().(type) {
	case *types.Pointer, *types.Slice, *types.Map:
		return true
	}
	return false
}
