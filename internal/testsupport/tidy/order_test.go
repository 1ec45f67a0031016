//go:build lint

package tidy

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestCoreHasNoMapIterationOrGoroutines type-checks every core package and rejects code that would
// let goroutine scheduling or map iteration order affect a result.
func TestCoreHasNoMapIterationOrGoroutines(t *testing.T) {
	t.Parallel()
	fset := token.NewFileSet()
	types := exportDataImporter(t, fset, modulePath+"/...")
	for _, p := range listModulePackages(t) {
		if !isDeterministicCorePackage(p.ImportPath) {
			continue
		}
		var files []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(fset, filepath.Join(p.Dir, name), nil, parser.ParseComments)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
		for _, finding := range findNondeterminism(t, fset, types, p.ImportPath, files) {
			t.Error(finding)
		}
	}
}

func TestFindNondeterminism(t *testing.T) {
	t.Parallel()
	const source = `package bad
type ages map[string]int
func f(m map[string]int, a ages, s []int) (n int) {
	for range m { n++ }
	for _, v := range a { n += v }
	for _, v := range a { n += v } //order: a sum has none
	for _, v := range s { n += v }
	for _, v := range a { n += v } //order:
	go f(m, a, s)
	return n
}
func g[M ~map[string]int](m M) (n int) {
	for range m { n++ }
	// order: a count has none
	for range m {
		for range m { n++ }
	}
	for range m { n++ } // order: a count has none
	for range m { n++ }
	return n
}
`
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "bad.go", source, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Join(
		findNondeterminism(t, fset, importer.Default(), "kafkasim/models/batch", []*ast.File{file}),
		"\n",
	)
	want := []int{4, 5, 8, 9, 13, 16, 19}
	for _, line := range want {
		if !strings.Contains(got, fmt.Sprintf("bad.go:%d:", line)) {
			t.Errorf("line %d is not reported", line)
		}
	}
	if n := strings.Count(got, "bad.go"); n != len(want) {
		t.Errorf("%d findings, want %d:\n%s", n, len(want), got)
	}
}

// findNondeterminism returns a "FILE:LINE:COL: message" finding for each go statement in a package,
// and for each range over a map that lacks an "order:" comment. The packages models and
// models/flow/impact may start goroutines, because they execute simulation runs in parallel.
func findNondeterminism(
	t *testing.T,
	fset *token.FileSet,
	imports types.Importer,
	path string,
	files []*ast.File,
) []string {
	t.Helper()
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
	config := types.Config{Importer: imports}
	if _, err := config.Check(path, fset, files, info); err != nil {
		t.Fatalf("type-check %s: %v", path, err)
	}
	var findings []string
	for _, file := range files {
		exempt := exemptLines(fset, file, "order")
		report := func(node ast.Node, what string) {
			findings = append(findings, fmt.Sprintf("%s: %s", fset.Position(node.Pos()), what))
		}
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.RangeStmt:
				if isMap(info.TypeOf(node.X)) && !exempt[fset.Position(node.Pos()).Line] {
					report(
						node,
						"range over a map, whose order is random: sort the keys, or add // order: and the reason",
					)
				}
			case *ast.GoStmt:
				if path != modulePath+"/models" && path != modulePath+"/models/flow/impact" {
					report(
						node,
						"a goroutine in the core: only the packages models and models/flow/impact run replications in parallel",
					)
				}
			}
			return true
		})
	}
	return findings
}

// exemptLines returns the numbers of the lines that have a comment such as "// order: a sum has none".
// The comment names a check and explains why it does not apply. At the end of a line, it covers that line. On a line
// of its own, it covers the statement or element below, but not the body of a loop, a condition or a function.
func exemptLines(fset *token.FileSet, file *ast.File, check string) map[int]bool {
	exemption := regexp.MustCompile(`^// ?` + check + `: \S`)
	lines := map[int]bool{}
	for _, group := range file.Comments {
		if !slices.ContainsFunc(group.List, func(c *ast.Comment) bool { return exemption.MatchString(c.Text) }) {
			continue
		}
		line := fset.Position(group.End()).Line
		lines[line] = true
		if endOfCodeAt(fset, file, line) > 0 {
			continue
		}
		for below := endOfCodeAt(fset, file, line+1); below > line; below-- {
			lines[below] = true
		}
	}
	return lines
}

// endOfCodeAt returns the last line of the code that starts on a line, up to its first block. It returns 0 if the
// line has no code.
func endOfCodeAt(fset *token.FileSet, file *ast.File, line int) int {
	end := 0
	for node := range ast.Preorder(file) {
		first := fset.Position(node.Pos()).Line
		last := fset.Position(node.End()).Line
		switch node.(type) {
		case *ast.CommentGroup, *ast.Comment:
			continue
		case *ast.BlockStmt:
			if line <= first && first <= end {
				return first
			}
		}
		if first == line || last == line {
			end = max(end, last)
		}
	}
	return end
}

// isMap reports whether t is a map, or a type parameter that may be one.
func isMap(t types.Type) bool {
	switch u := t.Underlying().(type) {
	case *types.Map:
		return true
	case *types.Interface:
		if _, parameter := types.Unalias(t).(*types.TypeParam); !parameter {
			return false
		}
		for embedded := range u.EmbeddedTypes() {
			if mayBeMap(embedded) {
				return true
			}
		}
	}
	return false
}

// mayBeMap reports whether a constraint element, which is a union or a single type, includes a map
// type.
func mayBeMap(t types.Type) bool {
	union, isUnion := t.(*types.Union)
	if !isUnion {
		return isMap(t)
	}
	for term := range union.Terms() {
		if isMap(term.Type()) {
			return true
		}
	}
	return false
}
