package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestYearlySummaryReportsPartitionDowntime checks that downtime is attributed to partitions and
// not to producers. A producer that can fail over to a standby cluster does not wait for the whole
// outage.
func TestYearlySummaryReportsPartitionDowntime(t *testing.T) {
	t.Parallel()
	available := result.Metric{Name: "produce.availability", Mean: 0.5, CI95: result.Interval{Low: 0.4, High: 0.6}}
	lines := findingLines(&result.Set{
		Years: &result.YearlyResult{Span: 1}, Metrics: []result.Metric{available},
	})
	golden.NewMessages(t).Check(t, "available half of the time", labelledLines(lines[len(lines)-1:]))
}

func TestYearlyVerdictStatesWhatIsLeftOut(t *testing.T) {
	t.Parallel()
	set := &result.Set{Replications: 1, Years: &result.YearlyResult{
		Span:                1,
		UncountedDuplicates: []string{"settle"},
		Covered:             []result.FailureScope{{Failure: result.DiskFailure}},
		LeftOut:             []result.FailureScope{{Failure: result.RegionLoss}},
	}}
	v := resultReport(set).Verdict
	golden.NewMessages(t).Check(t, "disks only",
		v.Headline+"\n"+v.Details+"\n"+labelledLines(summarizeGaps(set)))
}

func TestNinesBesideFailoverStateWhatTheyLeaveOut(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, leftOut := range map[string]result.FailureScope{ // order: the cases are independent
		"all regions": {Failure: result.RegionLoss},
		"one region":  {Failure: result.RegionLoss, Clusters: []string{"west"}},
		"no region":   {Failure: result.NetworkFailure},
	} {
		yearly := &result.Set{
			Replications: 1, Metrics: []result.Metric{{Name: "durability.acked.nines", Mean: 9, Bound: true}},
			Years: &result.YearlyResult{
				Span:    1,
				Covered: []result.FailureScope{{Failure: result.DiskFailure}},
				LeftOut: []result.FailureScope{leftOut},
			},
		}
		yearly.Guarantees = []result.Guarantee{{Kind: "copies", Settings: []string{"acks=all"}}}
		set := &result.Set{Yearly: yearly}
		if name == "all regions" {
			set.About.Faults = []result.Fault{{Kind: scenario.GroupSwitchToMirror, Peers: "cluster west"}}
		}
		messages.Check(t, name, sectionText(t, yearSection(set), TerminalOptions{ShowAllTables: true}))
	}
}

// TestYearlySummaryOmitsUntestedFixes checks that a fix for a single incident is not suggested,
// because it was not tested over a whole year.
func TestYearlySummaryOmitsUntestedFixes(t *testing.T) {
	t.Parallel()
	for model, want := range map[string]bool{"years": false, "batch": true} {
		set := &result.Set{
			Cause: &result.Cause{Why: "it broke", Cures: []result.Fix{{Setting: "another one", TradeOff: "more"}}},
		}
		set.Plane = model
		if got := strings.Contains(summaryText(causeLines(set)), "another one"); got != want {
			t.Errorf("%s shows advice: %v", model, got)
		}
	}
}

// TestYearlyDurabilityIsUnknownWithAcksZero checks that no nines are claimed for a producer with
// acks=0, which has no acknowledged records to lose.
func TestYearlyDurabilityIsUnknownWithAcksZero(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, settings := range []string{"acks=0", "acks=0 acks=1", "acks=1"} {
		set := &result.Set{
			Replications: 1,
			Years:        &result.YearlyResult{Span: 1},
			Metrics:      []result.Metric{{Name: "durability.acked.nines", Mean: 9, Bound: true}},
		}
		for acks := range strings.FieldsSeq(settings) {
			set.Guarantees = append(set.Guarantees, result.Guarantee{Kind: "copies", Settings: []string{acks}})
		}
		messages.Check(t, settings, verdictText(set)+"\n"+labelledLines(summarizeGaps(set)))
	}
}

// The mean of an event that happens once in centuries must not read like a loss in every year.
func TestYearlyTruncationIsCalledRareIfTypicalYearHasNone(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, counts := range map[string][]float64{
		"rare":       {0, 0, 57e6},
		"every year": {100, 200, 300},
	} {
		var runs []*resulttest.RunBuilder
		for _, n := range counts {
			runs = append(runs,
				resulttest.NewRunBuilder().WithRecordCount("acked", 1e9).WithRecordCount("truncated", n))
		}
		set := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runs...)
		set.Years = &result.YearlyResult{Span: 1}
		messages.Check(t, name, verdictText(set))
	}
}

func TestDurabilityOfFewLosslessRunsHasNoInterval(t *testing.T) {
	t.Parallel()
	cells := durabilityCells(&result.Metric{Unit: "ratio", Mean: 1, CI95: result.Interval{Low: 0.05, High: 1}})
	golden.NewMessages(t).Check(t, "interval", cells[1])
}

func TestYearLeadsWithStoredNines(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, isExcluded := range map[string]bool{"excluded": true, "included": false} { // order: independent cases
		other := 10.4
		if isExcluded {
			other = 4.2
		}
		yearly := &result.Set{
			Replications: 1,
			Metrics: []result.Metric{
				{Name: "durability.acked.nines", Mean: 13.8},
				{Name: "durability.stored.nines", Mean: 6.1},
				{Name: "durability.stored.nines{topic=clicks}", Mean: 4.3},
				{Name: "durability.stored.nines{topic=orders}", Mean: 6.1},
			},
			Years: &result.YearlyResult{Span: 1, HumanError: &result.HumanErrorEffect{
				IsExcluded: isExcluded,
				OtherNines: map[string]result.NinesEstimate{
					"durability.stored.nines{topic=clicks}": {Mean: 4.3},
					"durability.stored.nines{topic=orders}": {Mean: other},
				},
			}},
		}
		yearly.Guarantees = []result.Guarantee{{Kind: "copies", Settings: []string{"acks=all"}}}
		messages.Check(
			t,
			name,
			describeNines(&result.Set{Yearly: yearly}, []string{"{topic=clicks}", "{topic=orders}"}),
		)
	}
}

func TestRoughFailedSendsHaveTheirIntervals(t *testing.T) {
	t.Parallel()
	yearly := &result.Set{Replications: 1, Years: &result.YearlyResult{Span: 1}}
	var labels []string
	for i, interval := range []result.Interval{
		{Low: 0, High: 8}, {Low: 2.1, High: 174000}, {Low: 900, High: 4000}, {Low: 0.002, High: 870}, {Low: 0, High: 50},
	} {
		labels = append(labels, fmt.Sprintf("{topic=t%d}", i))
		yearly.Metrics = append(yearly.Metrics, result.Metric{Name: "records.lost.expired" + labels[i], CI95: interval})
	}

	set := &result.Set{Yearly: yearly}
	golden.NewMessages(t).Check(t, "three of five", describeRoughFailedSends(set, labels))
	if note := describeRoughFailedSends(set, []string{labels[0], labels[2]}); note != "" {
		t.Errorf("figures of a known magnitude have the note %q", note)
	}
}

func labelledLines(lines []SummaryLine) (text string) {
	for _, s := range lines {
		text += s.Label + ": " + s.Text + "\n"
	}
	return text
}
