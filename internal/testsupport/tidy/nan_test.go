//go:build lint

package tidy

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"testing"
)

// A missing figure is often NaN, and every ordered comparison with NaN is false.
func checkComparisons(t *testing.T, p *program) {
	t.Helper()
	for _, file := range p.files {
		for _, e := range findChecksThatAcceptNaN(p.info, file) {
			t.Errorf("%s: %s accepts NaN; write it in the form !(got <= limit)",
				p.fset.Position(e.Pos()), types.ExprString(e))
		}
	}
}

func TestFindChecksThatAcceptNaN(t *testing.T) {
	t.Parallel()
	checkReportedLines(t, findChecksThatAcceptNaN, `package bad
func f(t interface{ Error() }, x float64, n int, isKnown bool) {
	if x > 1 { t.Error() } // bad
	if n > 0 || (isKnown && (x < 1 || x > 2)) { t.Error() } // bad
	if float64(n)/float64(n) < 1 { t.Error() } // bad
	if !(x <= 1) || x != 1 || n > 1 || float64(n) > 1.5*float64(n) { t.Error() }
	if x > 0 && isKnown { t.Error() }
	if x > 1 { return }
}
`)
}

var failingMethod = regexp.MustCompile(`^(\w+\.)?(t|tb)\.(Error|Fatal)f?$`)

// findChecksThatAcceptNaN returns the comparisons of floats that fail a test only if they are true.
func findChecksThatAcceptNaN(info *types.Info, file *ast.File) (found []ast.Expr) {
	failsTest := func(s ast.Stmt) bool {
		e, isExpression := s.(*ast.ExprStmt)
		if !isExpression {
			return false
		}
		call, isCall := e.X.(*ast.CallExpr)
		return isCall && failingMethod.MatchString(types.ExprString(call.Fun))
	}

	for node := range ast.Preorder(file) {
		if check, isIf := node.(*ast.IfStmt); isIf && slices.ContainsFunc(check.Body.List, failsTest) {
			found = append(found, findDecidingComparisons(info, check.Cond)...)
		}
	}
	return found
}

func findDecidingComparisons(info *types.Info, condition ast.Expr) []ast.Expr {
	e, isBinary := ast.Unparen(condition).(*ast.BinaryExpr)
	switch {
	case !isBinary, e.Op == token.EQL, e.Op == token.NEQ:
		return nil
	case e.Op == token.LOR:
		return append(findDecidingComparisons(info, e.X), findDecidingComparisons(info, e.Y)...)
	case e.Op == token.LAND: // The left side selects the cases to check.
		return findDecidingComparisons(info, e.Y)
	case canBeNaN(info, e.X) || canBeNaN(info, e.Y):
		return []ast.Expr{e}
	default:
		return nil
	}
}

func canBeNaN(info *types.Info, e ast.Expr) bool {
	typed := info.Types[e]
	if typed.Type == nil || typed.Value != nil || typed.Type.Underlying() != types.Typ[types.Float64] {
		return false
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.BinaryExpr:
		return (e.Op == token.QUO && info.Types[e.Y].Value == nil) || canBeNaN(info, e.X) || canBeNaN(info, e.Y)
	case *ast.CallExpr:
		return !info.Types[e.Fun].IsType() || canBeNaN(info, e.Args[0])
	default:
		return true
	}
}
