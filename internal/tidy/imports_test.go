package tidy

import (
	"slices"
	"strings"
	"testing"
)

// layers lists the top-level folders from the lowest to the highest. The empty name is the root
// package.
func layers() []string {
	return []string{"sim", "scenarios", "models", "reports", "", "harness", "cmd"}
}

// layerOf returns the index in layers of a package, or -1 if it belongs to no layer.
func layerOf(importPath string) int {
	if importPath != module && !strings.HasPrefix(importPath, module+"/") {
		return -1
	}
	folder, _, _ := strings.Cut(strings.TrimPrefix(importPath[len(module):], "/"), "/")
	return slices.Index(layers(), folder)
}

func TestNoPackageImportsAHigherLayer(t *testing.T) {
	t.Parallel()
	for _, p := range listModulePackages(t) {
		if strings.HasPrefix(p.ImportPath, module+"/internal/") {
			continue // test support, which may use any layer
		}
		layer := layerOf(p.ImportPath)
		if layer < 0 {
			t.Errorf("%s belongs to no layer", p.ImportPath)
			continue
		}
		for _, imported := range p.Imports {
			if layerOf(imported) > layer {
				t.Errorf("%s imports %s, which is in a higher layer", p.ImportPath, imported)
			}
		}
	}
}
