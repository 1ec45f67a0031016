package tidy

import (
	"slices"
	"strings"
	"testing"
)

// architectureLayers returns the top-level folders from the lowest import layer to the highest. The
// empty name is the root package.
func architectureLayers() []string {
	return []string{"sim", "scenarios", "models", "reports", "", "harness", "cmd"}
}

// layerIndexOf returns the index in architectureLayers of the layer that contains a package, or -1
// if the package belongs to no layer.
func layerIndexOf(importPath string) int {
	if importPath != modulePath && !strings.HasPrefix(importPath, modulePath+"/") {
		return -1
	}
	folder, _, _ := strings.Cut(strings.TrimPrefix(importPath[len(modulePath):], "/"), "/")
	return slices.Index(architectureLayers(), folder)
}

func TestNoPackageImportsAHigherLayer(t *testing.T) {
	t.Parallel()
	for _, p := range listModulePackages(t) {
		if strings.HasPrefix(p.ImportPath, modulePath+"/internal/") {
			continue // Skip internal packages, which support tests and may import any layer.
		}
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
