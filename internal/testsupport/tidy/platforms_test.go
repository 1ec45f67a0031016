//go:build lint

package tidy

import (
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Every package must type-check on each operating system of `make dist`, because pre-commit builds them all.
// Compiling would take minutes, so the test only runs the type checker, and it skips the function
// bodies of dependencies.
func TestModuleTypeChecksOnOtherPlatforms(t *testing.T) {
	t.Parallel()
	for _, goos := range []string{"windows", "darwin"} {
		t.Run(goos, func(t *testing.T) {
			t.Parallel()
			known := mapImporter{"unsafe": types.Unsafe}
			for _, p := range listPlatformPackages(t, goos) {
				if p.ImportPath != "unsafe" {
					known[p.ImportPath] = p.typeCheck(t, known)
				}
			}
		})
	}
}

// A platformPackage is a package as `go list` describes it for one platform.
type platformPackage struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string
	Module          *struct{ Main bool }
}

// listPlatformPackages returns all packages of the module for an operating system, with
// dependencies first.
func listPlatformPackages(t *testing.T, goos string) (all []platformPackage) {
	t.Helper()
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "-json=ImportPath,Dir,GoFiles,ImportMap,Module",
		"./...")
	list.Dir, list.Env = "../../..", append(os.Environ(), "GOOS="+goos, "GOARCH=amd64", "CGO_ENABLED=0")
	text, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	for d := json.NewDecoder(strings.NewReader(string(text))); ; {
		var p platformPackage
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

type mapImporter map[string]*types.Package

func (i mapImporter) Import(path string) (*types.Package, error) { return i[path], nil }

func (p *platformPackage) typeCheck(t *testing.T, known mapImporter) *types.Package {
	t.Helper()
	files := token.NewFileSet()
	var trees []*ast.File
	for _, name := range p.GoFiles {
		tree, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		trees = append(trees, tree)
	}
	inModule := p.Module != nil && p.Module.Main
	imports := maps.Clone(known)
	// Map the import paths of packages that the standard library vendors to their actual packages.
	for path, actualPath := range p.ImportMap {
		imports[path] = known[actualPath]
	}
	config := types.Config{
		Importer: imports, IgnoreFuncBodies: !inModule, Sizes: types.SizesFor("gc", "amd64"), Error: func(err error) {
			if inModule {
				t.Error(err)
			}
		},
	}
	// Ignore the returned error, because the config.Error callback has already handled it.
	checked, _ := config.Check(p.ImportPath, files, trees, nil)
	return checked
}
