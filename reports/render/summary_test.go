package render

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// findingLines returns the lines on all findings and notes of a result, including those of the verdict and the tables.
func findingLines(set *result.Set) (lines []SummaryLine) {
	for _, f := range collectFindings(set) {
		lines = append(lines, f.summaryLine())
	}
	return slices.Concat(lines, summarizeGaps(set), buildNotes(set))
}

// causeLines returns the lines of the causes in the summary.
func causeLines(set *result.Set) (lines []SummaryLine) {
	shown, _ := listCauses(set)
	for _, cause := range shown.Blocks {
		lines = append(lines, cause.(Section).Blocks[0].(SummaryList)...)
	}
	return lines
}

// fixLines returns the lines of all fixes for the root cause.
func fixLines(set *result.Set) []SummaryLine {
	c := listedCause{Cause: set.Cause, source: set}
	return c.summarizeFixes(c.fixes(), false)
}

// A warning that the user's files may have been misinterpreted is announced before the verdict,
// follows it directly, and is not repeated.
func TestInputWarningIsAnnouncedFirstAndShownOnce(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const inputWarning, otherWarning = "ack in producer.properties is no setting of Kafka", "one controller is no quorum"
	b := result.NewBuilder(result.Header{
		Origin: result.Simulated, About: result.About{Duration: time.Minute, Doubts: []string{inputWarning}},
	})
	b.AddWarnings([]diag.Warning{{Text: inputWarning}, {Text: otherWarning}})
	var observations []result.Observation
	for _, name := range result.RecordCountMetricNames {
		observations = append(observations, result.Observation{Name: name, Observed: true})
	}
	if err := b.Add(result.Replication{Observations: observations}); err != nil {
		t.Fatal(err)
	}
	set := b.Build()
	var out strings.Builder
	if err := WriteTerminal(&out, set, TerminalOptions{}); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(out.String(), "\n")
	if !strings.Contains(lines[0], inputWarning) {
		t.Errorf("want the output to begin with the warning:\n%s", &out)
	}
	messages.Check(t, "first lines", strings.Join(lines[:2], "\n"))
	if strings.Count(out.String(), inputWarning) != 1 || strings.Count(out.String(), otherWarning) != 1 {
		t.Errorf("want each warning once:\n%s", out.String())
	}
}

func TestSuggestedFlagIsNotSplitAcrossLines(t *testing.T) {
	t.Parallel()
	const setting = "consumers.billing.autoscaler.ensure_even_distribution_of_partitions=true"
	set := &result.Set{
		Replications: 1,
		Cause:        &result.Cause{Cures: []result.Fix{{Setting: "even distribution", Overrides: []string{setting}}}},
	}
	var out strings.Builder
	if err := WriteTerminal(&out, set, TerminalOptions{Width: 60}); err != nil {
		t.Fatal(err)
	}
	if got := out.String(); !strings.Contains(got, " --set "+setting+"\n") {
		t.Errorf("the flag is split:\n%s", got)
	}
}

func TestUnlabelledSummaryLineIsNestedInMarkdown(t *testing.T) {
	t.Parallel()
	list := SummaryList{{Label: "Lost", Text: "nothing"}, {Text: "in any run"}}

	var markdown strings.Builder
	err := (&Document{Sections: []Section{{Blocks: []Block{list}}}}).WriteMarkdown(&markdown)
	if want := "- **Lost**: nothing\n  - in any run\n"; err != nil || !strings.Contains(markdown.String(), want) {
		t.Errorf("got %q, %v, want %q", &markdown, err, want)
	}
}
