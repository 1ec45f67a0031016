package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

// A test is a top-level test or fuzz function.
type test struct {
	dir, name                                      string
	hasLongCases, hasSeeds, isMeasuredOnce, isReal bool
}

// targets returns the Makefile's targets that run a test, except for make test if there is another.
func (t test) targets() []string {
	switch {
	case t.hasSeeds || (t.hasLongCases && t.isMeasuredOnce):
		return []string{"long", "measure"}
	case t.hasLongCases:
		return []string{"long"}
	case t.isMeasuredOnce:
		return []string{"measure"}
	case t.isReal:
		return []string{"real"}
	default:
		return []string{"test"}
	}
}

// references holds the names that each function of a package's test files mentions, such as helper and effort.Long.
type references map[string][]string

// findTests returns the tests of a module, sorted by directory.
func findTests(module fs.FS) ([]test, error) {
	packages := map[string]references{}
	err := fs.WalkDir(module, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && file != "." && isIgnored(entry.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(file, "_test.go"):
			return nil
		}
		dir := path.Dir(file)
		if packages[dir] == nil {
			packages[dir] = references{}
		}
		return packages[dir].addFile(module, file)
	})

	var tests []test
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		tests = append(tests, packages[dir].listTests(dir)...)
	}
	return tests, err
}

func isIgnored(dir string) bool {
	return dir == "testdata" || dir == "node_modules" || strings.HasPrefix(dir, ".") || strings.HasPrefix(dir, "_")
}

func (r references) addFile(module fs.FS, file string) error {
	source, err := fs.ReadFile(module, file)
	if err != nil {
		return err
	}
	tree, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
	if err != nil {
		return err
	}

	for _, declaration := range tree.Decls {
		if f, isFunction := declaration.(*ast.FuncDecl); isFunction {
			r[f.Name.Name] = append(r[f.Name.Name], namesIn(f)...)
		}
	}
	return nil
}

func namesIn(f *ast.FuncDecl) (names []string) {
	for node := range ast.Preorder(f) {
		switch n := node.(type) {
		case *ast.Ident:
			names = append(names, n.Name)
		case *ast.SelectorExpr:
			if qualifier, isName := n.X.(*ast.Ident); isName {
				names = append(names, qualifier.Name+"."+n.Sel.Name)
			}
		}
	}
	return names
}

func (r references) listTests(dir string) (tests []test) {
	for _, name := range slices.Sorted(maps.Keys(r)) {
		if !strings.HasPrefix(name, "Test") && !strings.HasPrefix(name, "Fuzz") {
			continue
		}
		uses := map[string]bool{}
		r.follow(name, uses)
		tests = append(tests, test{
			dir:  dir,
			name: name,
			hasLongCases: uses["effort.Long"] || uses["effort.LongIf"] || uses["effort.IsLong"] ||
				uses["effort.Cases"] || uses["effort.Sample"] || uses["effort.Size"],
			hasSeeds:       uses["effort.Counts"],
			isMeasuredOnce: uses["effort.MeasureOnce"],
			isReal:         uses["effort.Real"],
		})
	}
	return tests
}

// follow adds every name that a function reaches, also through other functions.
func (r references) follow(name string, reached map[string]bool) {
	if reached[name] {
		return
	}
	reached[name] = true
	for _, next := range r[name] {
		r.follow(next, reached)
	}
}
