//go:build lint

package tidy

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The rules share one type check of the module, which takes over a gigabyte.
func TestRulesThatNeedTypes(t *testing.T) {
	t.Parallel()
	p := loadModule(t)
	t.Run("lazy patterns compile", func(t *testing.T) { checkLazyPatterns(t, p) })
	t.Run("package variables never change", func(t *testing.T) { checkPackageVariables(t, p) })
	t.Run("metric and model names are declared", func(t *testing.T) { checkNames(t, p) })
	t.Run("no check accepts NaN", func(t *testing.T) { checkComparisons(t, p) })
}

// A program holds the syntax and types of this module's packages and their tests.
type program struct {
	fset         *token.FileSet
	info         *types.Info
	files        []*ast.File
	dependencies types.Importer            // for the standard library and other modules
	sources      map[string][]*ast.File    // files of each package without its tests, by import path
	packages     map[string]*types.Package // packages without their tests, by import path
}

func newProgram() *program {
	return &program{
		fset: token.NewFileSet(), sources: map[string][]*ast.File{}, packages: map[string]*types.Package{},
		info: &types.Info{
			Types: map[ast.Expr]types.TypeAndValue{},
			Defs:  map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
		},
	}
}

// loadModule type-checks this module from source, so that all packages and their tests agree on the
// position of each declaration.
func loadModule(t *testing.T) *program {
	t.Helper()
	p := newProgram()
	var dependencies []string
	listed := listModulePackages(t)
	for _, l := range listed {
		p.sources[l.ImportPath] = p.parse(t, l.Dir, l.GoFiles)
		dependencies = slices.Concat(dependencies, l.Imports, l.TestImports, l.XTestImports)
	}
	slices.Sort(dependencies)
	dependencies = slices.DeleteFunc(slices.Compact(dependencies), func(path string) bool {
		return strings.HasPrefix(path, modulePath)
	})
	p.dependencies = exportDataImporter(t, p.fset, dependencies...)
	for _, l := range listed {
		p.check(l.ImportPath, slices.Concat(p.sources[l.ImportPath], p.parse(t, l.Dir, l.TestGoFiles)), p.info)
		p.check(l.ImportPath+"_test", p.parse(t, l.Dir, l.XTestGoFiles), p.info)
	}
	return p
}

func (p *program) parse(t *testing.T, dir string, names []string) (files []*ast.File) {
	t.Helper()
	for _, name := range names {
		file, err := parser.ParseFile(p.fset, filepath.Join(dir, name), nil,
			parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	p.files = append(p.files, files...)
	return files
}

// check type-checks a package. Without info, it skips the bodies of functions. It ignores type errors,
// because an external test sees its package without the declarations of the internal tests.
func (p *program) check(path string, files []*ast.File, info *types.Info) *types.Package {
	config := types.Config{Importer: p, IgnoreFuncBodies: info == nil, Error: func(error) {}}
	checked, _ := config.Check(path, p.fset, files, info)
	return checked
}

// Import implements types.Importer.
func (p *program) Import(path string) (*types.Package, error) {
	if p.sources[path] == nil {
		return p.dependencies.Import(path)
	}
	if p.packages[path] == nil {
		p.packages[path] = p.check(path, p.sources[path], nil)
	}
	return p.packages[path], nil
}
