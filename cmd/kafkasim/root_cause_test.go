package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
)

// TestSummaryAndExplainGiveSameRootCause checks that the first root cause printed by --explain
// equals the "Why" line of the result summary. If the explanation has a section on the autoscaler,
// that section must give the same cause for the lag.
func TestSummaryAndExplainGiveSameRootCause(t *testing.T) {
	whyLine := regexp.MustCompile(`\n  Why(?: lost| failed| slow| twice)?  +(.*(?:\n {4,}.*)*)`)
	rootCause := regexp.MustCompile(`\nRoot cause: (.*(?:\n  \S.*)*)`)
	unwrapped := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for _, c := range []struct {
		file, model string
		causes      int // number of root causes in the output to check; 2 if it ends with an autoscaler section
		isLongTest  bool
	}{
		{"autoscaler-at-maximum", "flow", 2, false},
		{"full-disk-small", "flow", 1, false},
		{"hot-key", "batch", 1, false},
		{"no-spare-replica", "flow", 1, false},
		{"autoscaler-at-maximum-small", "batch", 2, true},
		{"consumer-returns", "batch", 1, true},
		{"full-disk-small", "batch", 1, true},
		{"no-spare-replica", "batch", 1, true},
		{"open-transaction", "batch", 1, true},
		{"re-replication", "flow", 1, true},
	} {
		t.Run(c.file+"/"+c.model, func(t *testing.T) {
			t.Parallel()
			effort.LongIf(t, c.isLongTest)
			out := executeWithoutSearch(models.Simulate, "run", "../../reports/explain/testdata/causes/"+c.file+".yaml",
				"--plane", c.model, "--runs", "1", "--quiet", "--explain")
			why := whyLine.FindStringSubmatch(out.stdout)
			causes := rootCause.FindAllStringSubmatch(out.stdout, -1)
			if out.exitCode != 0 || why == nil || len(causes) < c.causes {
				t.Fatalf("exit code %d:\n%s%s", out.exitCode, out.stdout, out.stderr)
			}
			for _, cause := range [][]string{causes[0], causes[len(causes)-1]}[:c.causes] {
				if summary, explained := unwrapped(why[1]), unwrapped(cause[1]); summary != explained {
					t.Errorf("the summary gives %q, and --explain %q", summary, explained)
				}
			}
		})
	}
}
