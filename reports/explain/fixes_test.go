package explain_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestEveryFixReducesItsMetric applies each fix that is suggested for the scenarios in testdata and
// testdata/cures on its own, reruns the scenario with the same seeds, and checks that the explained
// metric decreases. It also checks that these scenarios cover every call of addFix. make test explains
// every case for that check, but applies the fixes of only every third one. make long applies all.
func TestEveryFixReducesItsMetric(t *testing.T) {
	var all []fixTestCase
	for _, file := range globFiles(t, "testdata/*.txt", "testdata/cures/*.yaml") {
		all = append(all, readFixTestCases(t, file)...)
	}
	sites := findFixCallSites(t)
	ran := 0
	for i, x := range all {
		t.Run(x.name, func(t *testing.T) {
			if i%effort.ByTestMode(10, 1, 1) != 0 {
				t.Skip("make test runs every case")
			}
			ran++
			explanation, runs := findExplanationWithFailureMode(t, &x)
			fixes := slices.DeleteFunc(explanation.Fixes, func(f explain.Fix) bool { return len(f.Overrides) == 0 })
			for _, c := range fixes {
				markCallSiteSuggested(sites, c.Description)
			}
			if i%effort.ByTestMode(1, 3, 1) != 0 {
				return
			}
			before := simulateAndSumMetric(t, &x, runs, nil)
			for _, c := range fixes {
				after := simulateAndSumMetric(t, &x, runs, c.Overrides)
				t.Logf("%s = %.4g, with %s %.4g", x.metric, before, c.Description, after)
				if after >= before {
					t.Errorf("%s = %.4g, and %.4g with the cure %q, %v", x.metric, before, after, c.Description, c.Overrides)
				}
			}
		})
	}
	for _, o := range sites {
		if !o.wasSuggested && ran == len(all) { // Require every fix to have been suggested, but only if no test case was skipped.
			t.Errorf("%s: no scenario of testdata is offered %q, so nobody has tried it", o.position, o.descriptionFormat)
		}
	}
}

// A fixTestCase is a scenario, together with the metric and the failure mode whose suggested fixes
// are tested.
type fixTestCase struct{ name, metric, failureMode, scenario string }

// readFixTestCases parses a file in testdata. Each test case starts with a line of the form
// "metric=NAME class=FAILURE-MODE", followed by a scenario that ends at a line of dashes or at the
// end of the file.
func readFixTestCases(t *testing.T, file string) []fixTestCase {
	t.Helper()
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	var found []fixTestCase
	for _, part := range regexp.MustCompile(`(?m)^.*metric=`).Split(string(source), -1)[1:] {
		head, rest, _ := strings.Cut(part, "\n")
		metric, failureMode, _ := strings.Cut(head, " class=")
		scenario, _, _ := strings.Cut(rest, "\n----")
		found = append(found, fixTestCase{name, metric, failureMode, scenario})
	}
	return found
}

// findExplanationWithFailureMode simulates runs of a test case until one shows the expected failure
// mode. It returns that run's explanation and how many runs to simulate when testing the fixes.
// That count always includes the explained run.
func findExplanationWithFailureMode(t *testing.T, x *fixTestCase) (explanation explain.Explanation, runs int) {
	t.Helper()
	minRuns := effort.ByTestMode(2, 4, 4)
	spec := mustParse(t, x.scenario)
	for n := range maxRunsToSearch {
		events, _, err := models.RecordEventLog(t.Context(), spec, models.Options{}, n)
		if err != nil {
			t.Fatal(err)
		}
		if explanation, found := explain.Explain(events, x.metric); found && strings.ReplaceAll(explanation.FailureMode, " ", "-") == x.failureMode {
			return explanation, max(minRuns, n+1)
		}
	}
	t.Fatalf("none of %d replications tells of %s, %s", maxRunsToSearch, x.metric, x.failureMode)
	return explain.Explanation{}, 0
}

// simulateAndSumMetric simulates the test case with the given overrides and returns the sum of its metric over
// all runs.
func simulateAndSumMetric(t *testing.T, x *fixTestCase, runs int, overrides []scenario.Override) float64 {
	t.Helper()
	overrides = append([]scenario.Override{{Path: "replications", Value: strconv.Itoa(runs)}}, overrides...)
	spec, problems := scenarios.Parse("cure.yaml", []byte(x.scenario), overrides)
	if len(problems) > 0 {
		t.Errorf("a cure that no scenario takes: %v", problems)
		return 0
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	m, found := set.Metric(x.metric)
	if !found || len(m.PerRunValues("value")) == 0 {
		t.Fatalf("%s has no value per run", x.metric)
	}
	sum := 0.0
	for _, v := range m.PerRunValues("value") {
		sum += v
	}
	return sum
}

// A fixCallSite is a call of explainer.addFix in the package's source.
type fixCallSite struct {
	position           token.Position
	descriptionFormat  string
	descriptionPattern *regexp.Regexp
	wasSuggested       bool
}

// findFixCallSites returns every call of explainer.addFix, with the description that it passes.
func findFixCallSites(t *testing.T) []*fixCallSite {
	t.Helper()
	var found []*fixCallSite
	positions := token.NewFileSet()
	for _, name := range globFiles(t, "*.go") {
		file, err := parser.ParseFile(positions, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			if method, ok := call.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "addFix" {
				found = append(found, parseFixCallSite(t, positions.Position(call.Pos()), call.Args[0]))
			}
			return true
		})
	}
	return found
}

// markCallSiteSuggested marks the call site that produced a fix description. If several match, it picks the
// one with the longest text.
func markCallSiteSuggested(sites []*fixCallSite, description string) {
	var best *fixCallSite
	for _, o := range sites {
		if o.descriptionPattern.MatchString(description) && (best == nil || len(o.descriptionFormat) > len(best.descriptionFormat)) {
			best = o
		}
	}
	if best != nil {
		best.wasSuggested = true
	}
}

// formatVerbPattern matches a fmt verb such as %s.
var formatVerbPattern = regexp.MustCompile(`%[a-z]`)

// parseFixCallSite extracts the description of a fix, which must be a string literal or a call with
// a literal format string.
func parseFixCallSite(t *testing.T, at token.Position, arg ast.Expr) *fixCallSite {
	t.Helper()
	if call, ok := arg.(*ast.CallExpr); ok && len(call.Args) > 0 {
		arg = call.Args[0]
	}
	literal, ok := arg.(*ast.BasicLit)
	if !ok {
		t.Fatalf("%s: write the words of the cure there, or this test cannot tell whether they are ever offered", at)
	}
	text, err := strconv.Unquote(literal.Value)
	if err != nil {
		t.Fatal(err)
	}
	return &fixCallSite{position: at, descriptionFormat: text, descriptionPattern: regexp.MustCompile("^" + formatVerbPattern.ReplaceAllString(regexp.QuoteMeta(text), ".*") + "$")}
}
