package mutation

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
)

// The text that a mutation replaces must occur exactly once in the current source.
func TestEachMutationMatchesSourceExactlyOnce(t *testing.T) {
	for _, m := range mutations() {
		text, err := os.ReadFile(filepath.Join("../../..", m.file))
		if n := strings.Count(string(text), m.old); err != nil || n != 1 {
			t.Errorf("%s: the old text occurs %d times in %s, want 1 (read error: %v)", m.description, n, m.file, err)
		}
	}
}

// Every alternative in a test pattern must match a test function, so that renaming a test is
// detected in make test. Subtest names are checked only by TestEveryMutationIsCaught.
func TestEachPatternMatchesATest(t *testing.T) {
	namesByPackage := map[string][]string{}
	for _, m := range mutations() {
		if namesByPackage[m.pkg] == nil {
			namesByPackage[m.pkg] = listTests(t, filepath.Join("../../..", m.pkg))
		}
		for alternative := range strings.SplitSeq(m.testPattern, "|") {
			topLevel, _, _ := strings.Cut(alternative, "/")
			if !slices.ContainsFunc(namesByPackage[m.pkg], regexp.MustCompile(topLevel).MatchString) {
				t.Errorf("%s: %s matches no test in %s", m.description, topLevel, m.pkg)
			}
		}
	}
}

// listTests returns the names of the test functions in dir.
func listTests(t *testing.T, dir string) (names []string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	declaration := regexp.MustCompile(`\nfunc (Test\w+)\(\w+ \*testing\.T\)`)
	for _, path := range paths {
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range declaration.FindAllSubmatch(source, -1) {
			names = append(names, string(match[1]))
		}
	}
	return names
}

// TestEveryMutationIsCaught activates each mutation in turn, and runs the tests that must catch it as CI runs them.
func TestEveryMutationIsCaught(t *testing.T) {
	effort.MeasureOnce(t)
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	bugs := mutations()
	binDir := buildMutatedTests(t, root, bugs)

	for i, m := range bugs {
		t.Run(m.description, func(t *testing.T) {
			t.Parallel()
			for _, target := range []string{effort.QuickTarget, effort.LongTarget} {
				p := testProcess{root: root, binDir: binDir, pkg: m.pkg, target: target}
				if p.catches(t, m.testPattern, i+1) {
					return
				}
			}
			t.Errorf("the tests %q of %s do not catch the bug", m.testPattern, m.pkg)
		})
	}
}

// A testProcess runs the mutated tests of a package in one target.
type testProcess struct{ root, binDir, pkg, target string }

// catches reports whether a test fails with the bug. That test must pass without it.
func (p testProcess) catches(t *testing.T, pattern string, bug int) bool {
	t.Helper()
	output, err := p.run(t.Context(), pattern, bug)
	if err == nil {
		return false
	}
	failures := regexp.MustCompile(`--- FAIL: (\S+)`).FindAllStringSubmatch(output, -1)
	if failures == nil {
		t.Fatalf("the tests ended without reporting a failure: %v\n%s", err, output)
	}

	name := failures[len(failures)-1][1]
	exactly := "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
	if output, err := p.run(t.Context(), exactly, 0); err != nil {
		t.Fatalf("%s also fails without the bug: %v\n%s", name, err, output)
	}
	t.Logf("caught in make %s by %s", cmp.Or(p.target, "test"), name)
	return true
}

// run runs the matching tests with the bug of that number, or with none for 0.
func (p testProcess) run(ctx context.Context, pattern string, bug int) (output string, err error) {
	binary := filepath.Join(p.binDir, filepath.Base(p.pkg)+".test")
	command := exec.CommandContext(ctx, binary, "-test.run", pattern, "-test.failfast")
	command.Dir = filepath.Join(p.root, p.pkg)
	command.Env = append(os.Environ(),
		bugEnvVar+"="+strconv.Itoa(bug), effort.Variable+"="+p.target, "GOLDEN=", "GOMAXPROCS=1")
	text, err := command.CombinedOutput()
	return string(text), err
}

// buildMutatedTests compiles the test binaries with all mutations in them and returns their
// directory. It uses a compiler overlay, so the source tree is not modified.
func buildMutatedTests(t *testing.T, root string, bugs []mutation) (binDir string) {
	t.Helper()
	dir := t.TempDir()
	replace := map[string]string{}
	files := map[string]map[int]mutation{}
	packages := []string{}
	for number, m := range bugs {
		if files[m.file] == nil {
			files[m.file] = map[int]mutation{}
		}
		files[m.file][number+1] = m
		packages = append(packages, m.pkg)
	}
	write := func(path, text string) {
		mutated := filepath.Join(dir, strings.ReplaceAll(path, string(filepath.Separator), "_"))
		if err := os.WriteFile(mutated, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		replace[filepath.Join(root, path)] = mutated
	}
	for path, bugs := range files {
		original, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			t.Fatal(err)
		}
		name, mutated, err := injectMutations(string(original), bugs)
		if err != nil {
			t.Fatal(err)
		}
		write(path, mutated)
		write(filepath.Join(filepath.Dir(path), "active_bug.go"), fmt.Sprintf(bugSelectorSource, name))
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	overlay := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(overlay, text, 0o600); err != nil {
		t.Fatal(err)
	}
	slices.Sort(packages)
	args := append([]string{"test", "-c", "-overlay", overlay, "-vet=off", "-o", dir + "/"},
		slices.Compact(packages)...)
	command := exec.CommandContext(t.Context(), "go", args...)
	command.Dir = root
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("the mutated tests do not compile: %v\n%s", err, output)
	}
	return dir
}
