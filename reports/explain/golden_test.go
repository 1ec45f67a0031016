package explain_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/explain"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// maxRunsToSearch is the maximum number of runs that a test simulates while looking for the
// expected failure mode.
const maxRunsToSearch = 200

func mustParse(t *testing.T, text string) *scenario.Spec {
	t.Helper()
	spec, problems := scenarios.Parse("story.yaml", []byte(text), nil)
	if len(problems) > 0 {
		t.Fatalf("the scenario is invalid: %v", problems)
	}
	return spec
}

// observedMetricValue returns the value of a count or gauge in one run.
func observedMetricValue(t *testing.T, rep result.Replication, name string) float64 {
	t.Helper()
	for i := range rep.Observations {
		if rep.Observations[i].Name == name {
			return rep.Observations[i].Value
		}
	}
	t.Fatalf("no observation is called %s", name)
	return 0
}

// TestExplanationsMatchGoldenFiles checks the explanations in testdata. Each file covers one cause
// of loss, duplication or stall, with a scenario that triggers it:
//
//	explain metric=NAME class=WORDS
//	the scenario
//	----
//	the run number, the metric's value in that run, and the explanation
//
// The class argument names the failure mode that the scenario is designed to trigger. The test uses
// the first run with that failure mode. Pass -rewrite to update the files.
func TestExplanationsMatchGoldenFiles(t *testing.T) {
	for _, path := range globFiles(t, "testdata/*.txt") {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txt"), func(t *testing.T) {
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				t.Helper()
				var metric, failureMode string
				d.ScanArgs(t, "metric", &metric)
				d.ScanArgs(t, "class", &failureMode)
				return renderExplanation(t, mustParse(t, d.Input), metric, failureMode)
			})
		})
	}
}

// globFiles returns the files that match the patterns. Each pattern must match at least one file.
func globFiles(t *testing.T, patterns ...string) []string {
	t.Helper()
	var all []string
	for _, pattern := range patterns {
		found, err := filepath.Glob(pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("%s: %d files, %v", pattern, len(found), err)
		}
		all = append(all, found...)
	}
	return all
}

// renderExplanation returns the text of the explanation for the first run in which the metric is
// explained by the given failure mode.
func renderExplanation(t *testing.T, spec *scenario.Spec, metric, failureMode string) string {
	t.Helper()
	for n := range maxRunsToSearch {
		events, rep, err := models.RecordEventLog(t.Context(), spec, models.Options{}, n)
		if err != nil {
			t.Fatal(err)
		}
		explanation, found := explain.Explain(events, metric)
		if counted := observedMetricValue(t, rep, metric); found && counted == 0 {
			t.Fatalf("replication %d has a story, and the ledger counts none", n+1)
		}
		if !found || strings.ReplaceAll(explanation.FailureMode, " ", "-") != failureMode {
			continue
		}
		var text strings.Builder
		fmt.Fprintf(&text, "replication %d: %s = %s\n\n", n+1, metric, format.Number(observedMetricValue(t, rep, metric)))
		if err := explain.Write(&text, &explanation, 100); err != nil {
			t.Fatal(err)
		}
		return text.String()
	}
	return fmt.Sprintf("in %d replications nothing of %s (%s) happened\n", maxRunsToSearch, metric, failureMode)
}
