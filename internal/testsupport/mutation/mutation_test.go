package mutation

import (
	"context"
	"encoding/json"
	"errors"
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
// detected in normal mode. Subtest names are checked only by TestEveryMutationIsCaught.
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

// TestEveryMutationIsCaught activates each mutation in turn and runs the tests that must catch it.
// It fails if they pass.
func TestEveryMutationIsCaught(t *testing.T) {
	if !effort.IsLong() {
		t.Skip("rebuilds the model tests and takes several minutes; run it with make long")
	}
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	bugs := mutations()
	binDir := buildMutatedTests(t, root, bugs)
	testsByPackage := map[string]string{}
	for number, m := range bugs {
		testsByPackage[m.pkg] += "|" + m.testPattern
		t.Run(strings.ReplaceAll(m.description, " ", "_"), func(t *testing.T) {
			t.Parallel()
			output, err := m.runTests(t.Context(), root, binDir, number+1)
			var failed *exec.ExitError
			switch {
			case strings.Contains(output, "no tests to run"):
				t.Errorf("%s matches no test in %s", m.testPattern, m.pkg)
			case err == nil:
				t.Errorf("the bug was not caught: %s (%s in %s)", m.description, m.testPattern, m.pkg)
			case !errors.As(err, &failed):
				t.Fatalf("the tests did not run: %v", err)
			case !strings.Contains(output, "--- FAIL"):
				t.Errorf("the test binary exited without reporting a test failure (%s):\n%s", m.description, output)
			default:
				t.Logf("caught: %s", firstFailureMessage(output))
			}
		})
	}
	for pkg, run := range testsByPackage {
		t.Run("no bug in "+pkg, func(t *testing.T) {
			t.Parallel()
			m := mutation{pkg: pkg, testPattern: run[1:], swarmHours: "0.2"}
			if output, err := m.runTests(t.Context(), root, binDir, 0); err != nil {
				t.Errorf("the tests fail with no bug active: %v\n%s", err, output)
			}
		})
	}
}

// runTests runs the tests that should catch the mutation, in a process where the mutation with the
// given number is active.
func (m *mutation) runTests(ctx context.Context, root, binDir string, number int) (output string, err error) {
	args := []string{"-test.run", m.testPattern}
	if strings.Contains(m.testPattern, swarmTestPattern) {
		args = append(args, "-swarm.hours="+m.swarmHours, "-swarm.failures=1",
			fmt.Sprintf("-swarm.first=%d", max(1, m.firstSeed)))
	}
	if strings.Contains(m.testPattern, flowVsBatchTestPattern) {
		args = append(args, "-day.runs=20") // the same number of runs as in make test
	}
	command := exec.CommandContext(ctx, filepath.Join(binDir, filepath.Base(m.pkg)+".test"), args...)
	command.Dir = filepath.Join(root, m.pkg)
	command.Env = append(os.Environ(), bugEnvVar+"="+strconv.Itoa(number), "GOMAXPROCS=1")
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

// firstFailureMessage returns the first message line after the name of the failing test.
func firstFailureMessage(output string) string {
	_, rest, _ := strings.Cut(output, "--- FAIL")
	lines := strings.Split(rest, "\n")
	for _, line := range lines[1:] {
		line = strings.TrimSpace(line)
		if line != "" && !strings.HasPrefix(line, "--- FAIL") && !strings.Contains(line, "simulated hours of load") {
			return line
		}
	}
	return strings.TrimSpace(lines[0])
}
