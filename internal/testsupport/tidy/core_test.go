//go:build lint

package tidy

import (
	"strings"
	"testing"
)

const modulePath = "github.com/kafkasim/kafkasim"

// isDeterministicCorePackage reports whether a package must not depend on the wall clock, the
// network, subprocesses or map iteration order. The core consists of the root package and all lower
// layers, with the exceptions below.
func isDeterministicCorePackage(pkg string) bool {
	linksHTTP := isBelow(pkg, "reports/alerts", "internal/alerts/drill") // through Prometheus' rule engine
	usesSystem := isBelow(pkg, "internal/scanner/folder", "internal/scanner/repository", "internal/system")
	if linksHTTP || usesSystem || isBelow(pkg, "internal/testsupport") {
		return false
	}

	layer := layerIndexOf(pkg)
	return layer >= 0 && layer <= layerIndexOf(modulePath)
}

// forbiddenCoreImports returns the packages that would give the core access to the network or to
// other processes.
func forbiddenCoreImports() []string {
	return []string{"net", "net/http", "net/rpc", "os/exec", "os/signal", "plugin"}
}

func TestCoreImportsNoNetworkOrProcessPackages(t *testing.T) {
	t.Parallel()
	packages := listDeps(t)
	for _, p := range listModulePackages(t) {
		if !isDeterministicCorePackage(p.ImportPath) {
			continue
		}
		for _, target := range forbiddenCoreImports() {
			if path := shortestImportChain(packages, p.ImportPath, target); path != nil {
				t.Errorf("the core reaches %s: %s", target, strings.Join(path, " -> "))
			}
		}
	}
}

func TestShortestImportChain(t *testing.T) {
	t.Parallel()
	packages := map[string]listedPackage{
		"kafkasim/sim": {Imports: []string{"a", "c"}},
		"a":            {Imports: []string{"b", "a"}},
		"b":            {Imports: []string{"net"}},
		"os/exec":      {Imports: []string{"c"}},
	}
	if got, want := strings.Join(shortestImportChain(packages, "kafkasim/sim", "net"), " "),
		"kafkasim/sim a b net"; got != want {
		t.Errorf("path to net = %q, want %q", got, want)
	}
	if got := shortestImportChain(packages, "kafkasim/sim", "os/exec"); got != nil {
		t.Errorf("path to os/exec = %v, want none: nothing imports it", got)
	}
}

// shortestImportChain returns a shortest chain of imports from one package to another, or nil if
// there is none.
func shortestImportChain(packages map[string]listedPackage, from, to string) []string {
	parent := map[string]string{from: ""}
	queue := []string{from}
	for len(queue) > 0 {
		at := queue[0]
		queue = queue[1:]
		if at == to {
			var path []string
			for p := at; p != ""; p = parent[p] {
				path = append([]string{p}, path...)
			}
			return path
		}
		for _, next := range packages[at].Imports {
			if _, seen := parent[next]; !seen {
				parent[next] = at
				queue = append(queue, next)
			}
		}
	}
	return nil
}
