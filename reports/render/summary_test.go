package render

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// summaryAsOneLine returns the summary lines of a result, joined into one string.
func summaryAsOneLine(set *result.Set) string {
	var all []string
	for _, s := range slices.Concat(buildSummary(set, detailLineBuilders(set)),
		buildSummary(set, causeLineBuilders)) {
		all = append(all, s.Label+": "+s.Text)
	}
	return strings.Join(all, ". ")
}

func TestSummaryReportsLossLagAndCost(t *testing.T) {
	messages := golden.NewMessages(t)
	lag := new(stats.Sketch)
	lag.Add(int64(4*time.Minute), 1)
	for _, c := range []struct {
		model string
		lost  float64
	}{
		{"flow", 0},
		{"flow", 12},
		{"batch", 0},
	} {
		b := result.NewBuilder(result.Header{Plane: c.model, Origin: result.Simulated, Guarantees: []result.Guarantee{
			{Kind: "copies", Subjects: []string{"web → clicks", "web → views"}, Level: 1, Settings: []string{"acks=1"}},
			{
				Kind:     "copies",
				Subjects: []string{"shop → orders"},
				Level:    2,
				Settings: []string{"acks=all", "min.insync.replicas=2"},
			},
		}})
		observation := func(name string, v float64) result.Observation {
			return result.Observation{Name: name, Observed: true, Value: v}
		}
		observations := []result.Observation{
			observation("consumers.time", 1200*3600), {Name: "lag.time", Observed: true, Distribution: lag},
		}
		outcomes := map[string]float64{
			"records.generated": 1000, "records.delivered": 1000 - c.lost, "records.lost.acked": c.lost,
		}
		for _, name := range result.RecordCountMetricNames {
			observations = append(observations, observation(name, outcomes[name]))
		}
		if err := b.Add(result.Replication{Observations: observations}); err != nil {
			t.Fatal(err)
		}
		messages.Check(t, fmt.Sprintf("%+v", c), summaryAsOneLine(b.Build()))
	}
}

func TestPerRunSuffixIsInsertedBeforeRelativeClause(t *testing.T) {
	messages := golden.NewMessages(t)
	messages.Check(t, "noun", nounPhrase{"records", ""}.perRun(&result.Set{Replications: 12}))
	messages.Check(t, "relative clause",
		nounPhrase{"records", "that nobody read"}.perRun(&result.Set{Replications: 12}))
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
