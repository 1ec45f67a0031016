//go:build lint

package tidy

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// listedPackage holds the fields of `go list -json` that these tests use.
type listedPackage struct {
	ImportPath   string
	Dir          string
	Export       string // path of the file with the package's export data
	GoFiles      []string
	TestGoFiles  []string
	XTestGoFiles []string
	Imports      []string
	TestImports  []string
	XTestImports []string
	Standard     bool
}

// listModulePackages lists the packages of this module.
func listModulePackages(t *testing.T) []listedPackage {
	t.Helper()
	var own []listedPackage
	for _, p := range goList(t,
		"-json=ImportPath,Dir,GoFiles,TestGoFiles,XTestGoFiles,Imports,TestImports,XTestImports", modulePath+"/...") {
		if !strings.HasPrefix(p.ImportPath, modulePath+"/.") {
			own = append(own, p)
		}
	}
	if len(own) < 5 {
		t.Fatalf("go list finds only %d packages of %s", len(own), modulePath)
	}
	return own
}

// listDeps returns this module's packages and all their dependencies, keyed by import path.
func listDeps(t *testing.T) map[string]listedPackage {
	t.Helper()
	return indexByImportPath(goList(t, "-deps", "-json=ImportPath,Imports,Standard", modulePath+"/..."))
}

// exportDataImporter compiles the given packages and their dependencies, and returns an importer for them.
func exportDataImporter(t *testing.T, fset *token.FileSet, packages ...string) types.Importer {
	t.Helper()
	exports := indexByImportPath(goList(t,
		append([]string{"-deps", "-export", "-json=ImportPath,Export"}, packages...)...))
	return importer.ForCompiler(fset, "gc", func(path string) (io.ReadCloser, error) {
		if exports[path].Export == "" {
			return nil, fmt.Errorf("no types for %s", path)
		}
		return os.Open(exports[path].Export)
	})
}

func indexByImportPath(packages []listedPackage) map[string]listedPackage {
	m := make(map[string]listedPackage, len(packages))
	for _, p := range packages {
		m[p.ImportPath] = p
	}
	return m
}

func goList(t *testing.T, args ...string) []listedPackage {
	t.Helper()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), "go", append([]string{"list"}, args...)...)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil {
		t.Fatalf("go list %s: %v\n%s", strings.Join(args, " "), err, stderr.String())
	}
	var packages []listedPackage
	for decoder := json.NewDecoder(&stdout); ; {
		var p listedPackage
		err := decoder.Decode(&p)
		if errors.Is(err, io.EOF) {
			return packages
		}
		if err != nil {
			t.Fatalf("go list %s: %v", strings.Join(args, " "), err)
		}
		packages = append(packages, p)
	}
}
