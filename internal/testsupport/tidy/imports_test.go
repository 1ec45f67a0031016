//go:build lint

package tidy

import (
	"path"
	"strings"
	"testing"
)

// The import layers, from the lowest to the highest.
const (
	engineLayer = iota
	scenarioLayer
	modelLayer
	scannerLayer
	reportLayer
	studyLayer
	libraryLayer
	harnessLayer
	commandLayer
	testSupportLayer
)

// layerByFolder gives the layer of a folder, and of all folders below it that have no entry.
var layerByFolder = map[string]int{
	"sim":                  engineLayer,
	"sim/regex":            scenarioLayer,
	"scenarios/formats":    scenarioLayer,
	"scenarios":            scenarioLayer,
	"models":               modelLayer,
	"internal/scanner":     scannerLayer,
	"reports":              reportLayer,
	"internal/study":       studyLayer,
	"internal/check":       studyLayer,
	"internal/plan":        studyLayer,
	"harness":              harnessLayer,
	"internal/system":      harnessLayer,
	"cmd":                  commandLayer,
	"internal/testsupport": testSupportLayer,

	// These parts of the scanner read the disk and start processes.
	"internal/scanner/folder":     commandLayer,
	"internal/scanner/repository": commandLayer,
}

// layerIndexOf returns the layer that contains a package, or -1 if it belongs to none.
func layerIndexOf(importPath string) int {
	if importPath == modulePath {
		return libraryLayer
	}
	folder, isInModule := strings.CutPrefix(importPath, modulePath+"/")
	if !isInModule {
		return -1
	}
	for ; folder != "."; folder = path.Dir(folder) {
		if layer, found := layerByFolder[folder]; found {
			return layer
		}
	}
	return -1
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

// The layers alone would allow the root package to reach the scanner through a report.
func TestLibraryDoesNotLinkTheScanner(t *testing.T) {
	t.Parallel()
	packages := listModulePackages(t)
	byPath := indexByImportPath(packages)
	for _, p := range packages {
		if layerIndexOf(p.ImportPath) != scannerLayer {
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
