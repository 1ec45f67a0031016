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

	"github.com/kafkasim/kafkasim/internal/effort"
)

// TestTheCommandIsForEachSystem: all that `make dist` builds for other systems has its types there. Code, which would take minutes, is
// not made, and of other modules only what they offer is looked at.
func TestTheCommandIsForEachSystem(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, system := range []string{"windows", "darwin"}[:effort.Choose(1, 1, 2)] { // what Linux alone has, Windows lacks too
		t.Run(system, func(t *testing.T) {
			t.Parallel()
			known := typed{"unsafe": types.Unsafe}
			for _, p := range parts(t, system) {
				if p.ImportPath != "unsafe" {
					known[p.ImportPath] = p.check(t, known)
				}
			}
		})
	}
}

// A part is a package as `go list` tells of it.
type part struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string
	Module          *struct{ Main bool }
}

// parts are all packages of the command, each behind those that it imports.
func parts(t *testing.T, system string) (all []part) {
	t.Helper()
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "-json=ImportPath,Dir,GoFiles,ImportMap,Module", "./cmd/kafkasim")
	list.Dir, list.Env = "../..", append(os.Environ(), "GOOS="+system, "GOARCH=amd64", "CGO_ENABLED=0")
	text, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	for d := json.NewDecoder(strings.NewReader(string(text))); ; {
		var p part
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

type typed map[string]*types.Package

func (i typed) Import(path string) (*types.Package, error) { return i[path], nil }

func (p *part) check(t *testing.T, known typed) *types.Package {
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
	ours := p.Module != nil && p.Module.Main
	imports := maps.Clone(known)
	for path, is := range p.ImportMap { // of what the standard library has copied
		imports[path] = known[is]
	}
	config := types.Config{Importer: imports, IgnoreFuncBodies: !ours, Sizes: types.SizesFor("gc", "amd64"), Error: func(err error) {
		if ours {
			t.Error(err)
		}
	}}
	checked, _ := config.Check(p.ImportPath, files, trees, nil) // Error has said it
	return checked
}
