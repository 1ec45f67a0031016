//go:build lint

package tidy

import (
	"slices"
	"strings"
	"testing"
)

// layers has the top-level folders from the lowest to the highest. The root package is ".".
var layers = []string{"sim", "scenarios", "models", "reports", "internal", ".", "harness", "cmd"}

// folderOf returns the folder of a package, and whether it is in this module.
func folderOf(importPath string) (string, bool) {
	if importPath == modulePath {
		return ".", true
	}
	return strings.CutPrefix(importPath, modulePath+"/")
}

// layerIndexOf returns the layer that contains a package, or -1 if it belongs to none.
func layerIndexOf(importPath string) int {
	folder, isInModule := folderOf(importPath)
	if !isInModule {
		return -1
	}
	top, _, _ := strings.Cut(folder, "/")
	return slices.Index(layers, top)
}

// isBelow reports whether a package of this module is one of the folders, or below one.
func isBelow(importPath string, folders ...string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool {
		return strings.HasPrefix(importPath+"/", modulePath+"/"+folder+"/")
	})
}

func TestNoPackageImportsAHigherLayer(t *testing.T) {
	t.Parallel()
	for _, p := range listModulePackages(t) {
		layer := layerIndexOf(p.ImportPath)
		if layer < 0 {
			t.Errorf("%s belongs to no layer", p.ImportPath)
			continue
		}
		for _, imported := range p.Imports {
			if layerIndexOf(imported) > layer {
				t.Errorf("%s imports %s, which is in a higher layer", p.ImportPath, imported)
			}
		}
	}
}

// The layers alone would allow the root package to reach the scanner.
func TestLibraryDoesNotLinkTheScanner(t *testing.T) {
	t.Parallel()
	packages := listModulePackages(t)
	byPath := indexByImportPath(packages)
	for _, p := range packages {
		if !isBelow(p.ImportPath, "internal/scanner") {
			continue
		}
		if chain := shortestImportChain(byPath, modulePath, p.ImportPath); chain != nil {
			t.Errorf("the library reaches the scanner: %s", strings.Join(chain, " -> "))
		}
	}
}

// This test also covers the test support that lies beside its subject, such as models/kafka/kafkatest.
func TestCommandDoesNotLinkTestSupport(t *testing.T) {
	t.Parallel()
	packages := indexByImportPath(listModulePackages(t))
	if chain := shortestImportChain(packages, modulePath+"/cmd/kafkasim", "testing"); chain != nil {
		t.Errorf("the command reaches test support: %s", strings.Join(chain, " -> "))
	}
}
