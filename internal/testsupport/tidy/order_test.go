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
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
)

// TestCoreHasNoMapIterationOrGoroutines type-checks every core package and rejects code that would
// let goroutine scheduling or map iteration order affect a result.
func TestCoreHasNoMapIterationOrGoroutines(t *testing.T) {
	effort.SkipIfShort(t)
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
	return n
}
`
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "bad.go", source, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Join(findNondeterminism(t, fset, importer.Default(), "kafkasim/models/batch", []*ast.File{file}), "\n")
	for _, line := range []string{"bad.go:4:", "bad.go:5:", "bad.go:8:", "bad.go:9:", "bad.go:13:"} {
		if !strings.Contains(got, line) {
			t.Errorf("nothing said of %s", line)
		}
	}
	if n := strings.Count(got, "bad.go"); n != 5 {
		t.Errorf("%d findings, want 5:\n%s", n, got)
	}
}

// findNondeterminism returns a "FILE:LINE:COL: message" finding for each go statement in a package,
// and for each range over a map that lacks an "order:" comment. The packages models and
// models/impact may start goroutines, because they execute simulation runs in parallel.
func findNondeterminism(t *testing.T, fset *token.FileSet, imports types.Importer, path string, files []*ast.File) []string {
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
					// order: and the reason")
					report(node, "range over a map, whose order is random: sort the keys, or end the line in
				}
			case *ast.GoStmt:
				if path != modulePath+"/models" && path != modulePath+"/models/impact" {
					report(node, "a goroutine in the core: only the packages models and models/impact run replications in parallel")
				}
			}
			return true
		})
	}
	return findings
}

// exemptLines returns the numbers of the lines that end in a comment such as "// order: a sum has none".
// The comment names a check and explains why it does not apply to that line.
func exemptLines(fset *token.FileSet, file *ast.File, check string) map[int]bool {
	exemption := regexp.MustCompile(`^// ?` + check + `: \S`)
	lines := map[int]bool{}
	for _, group := range file.Comments {
		for _, comment := range group.List {
			if exemption.MatchString(comment.Text) {
				lines[fset.Position(comment.Pos()).Line] = true
			}
		}
	}
	return lines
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
