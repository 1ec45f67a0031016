//go:build lint

package tidy

import (
	"go/ast"
	"go/constant"
	"go/types"
	"regexp"
	"testing"
)

// checkLazyPatterns compiles the constant arguments of regex.Lazy. An invalid one would only panic on first use.
func checkLazyPatterns(t *testing.T, p *program) {
	t.Helper()
	count := 0
	for _, file := range p.files {
		for node := range ast.Preorder(file) {
			call, isCall := node.(*ast.CallExpr)
			if !isCall || len(call.Args) != 1 {
				continue
			}
			value := p.info.Types[call.Args[0]].Value
			if value == nil || types.ExprString(call.Fun) != "regex.Lazy" {
				continue
			}
			count++
			if _, err := regexp.Compile(constant.StringVal(value)); err != nil {
				t.Errorf("%s: %v", p.fset.Position(call.Pos()), err)
			}
		}
	}
	if count == 0 {
		t.Error("found no call of regex.Lazy")
	}
}
