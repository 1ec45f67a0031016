package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
)

// TestSummaryAndExplainAgree checks that the first root cause printed by --explain equals the
// summary's Why line, and that the autoscaler's section repeats the cause of the lag.
func TestSummaryAndExplainAgree(t *testing.T) {
	effort.SkipIfShort(t)
	whyLine, rootCause := regexp.MustCompile(`\n  Why +(.*(?:\n {4,}.*)*)`), regexp.MustCompile(`\nRoot cause: (.*(?:\n  \S.*)*)`)
	unwrapped := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for _, c := range []struct {
		file, plane string
		causes      int // root causes to compare; 2 if the output ends with an autoscaler section
		long        bool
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
		t.Run(c.file+"/"+c.plane, func(t *testing.T) {
			t.Parallel()
			if c.long {
				effort.SkipUnlessLong(t, "the other scenarios")
			}
			out := execute(models.Simulate, "run", "../../reports/explain/testdata/causes/"+c.file+".yaml", "--plane", c.plane, "--runs", "1", "--quiet", "--explain")
			why, causes := whyLine.FindStringSubmatch(out.stdout), rootCause.FindAllStringSubmatch(out.stdout, -1)
			if out.code != 0 || why == nil || len(causes) < c.causes {
				t.Fatalf("exit code %d:\n%s%s", out.code, out.stdout, out.stderr)
			}
			for _, cause := range [][]string{causes[0], causes[len(causes)-1]}[:c.causes] {
				if summary, explained := unwrapped(why[1]), unwrapped(cause[1]); summary != explained {
					t.Errorf("the summary gives %q, and --explain %q", summary, explained)
				}
			}
		})
	}
}
