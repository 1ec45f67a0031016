package checkpage

import (
	"math"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// yearWithFailedSends returns a year of a billion records, whose end-to-end nines have the given interval.
func yearWithFailedSends(failed float64, nines result.Interval) *result.Set {
	set := &result.Set{Metrics: []result.Metric{
		{Name: metricname.DurabilityEndToEndNines, Mean: 9 - math.Log10(failed), CI95: nines},
		{Name: metricname.RecordsGenerated, Mean: 1e9},
		{Name: metricname.RecordsLostBuffer, Mean: failed},
	}}
	set.Years = &result.YearlyResult{Span: 1}
	return set
}

func TestUncertainYearlyLossHasItsInterval(t *testing.T) {
	t.Parallel()
	for want, nines := range map[string]result.Interval{
		"1,000":                {Low: 5.9, High: 6.1},
		"1,000 (100 … 10,000)": {Low: 5, High: 7},
		"1,000 (0 … 10,000)":   {Low: 5, High: math.NaN()},
	} {
		got := describeYearlyLoss(yearWithFailedSends(1000, nines), metricname.DurabilityEndToEndNines)
		if got != want {
			t.Errorf("%v nines: got %q, want %q", nines, got, want)
		}
	}
}

func TestCheckShowsTheNinesWithTheOtherHumanError(t *testing.T) {
	t.Parallel()
	year := func(withError float64) *result.Set {
		set := &result.Set{Metrics: []result.Metric{
			{Name: metricname.DurabilityAckedNines, Mean: 11}, {Name: metricname.DurabilityStoredNines, Mean: 10},
		}}
		nines := result.NinesEstimate{Mean: withError}
		set.Years = &result.YearlyResult{Span: 1, HumanError: &result.HumanErrorEffect{
			IsExcluded: true, OtherNines: map[string]result.NinesEstimate{metricname.DurabilityAckedNines: nines},
		}}
		return set
	}

	lines := SummarizeCheckedYear(&gate.YearSummary{Before: year(8.35), After: year(8.21)})
	acked, other := lines[1].Text, lines[2].Text
	hasFigures := strings.HasPrefix(other, "8.35") && strings.Contains(other, "→ 8.21")
	if !strings.HasSuffix(acked, render.BeforeBeingRead) || !hasFigures ||
		!strings.HasSuffix(other, render.BeforeBeingRead+", with human error (wiped disks)") {
		t.Errorf("got the lines %+v", lines)
	}
}

func TestSummaryOfATopicOmitsTheTotals(t *testing.T) {
	t.Parallel()
	year := func(total float64) *result.Set {
		set := &result.Set{Metrics: []result.Metric{
			{Name: "durability.stored.nines", Mean: total}, {Name: "durability.stored.nines{topic=old}", Mean: 10},
		}}
		set.Years = &result.YearlyResult{Span: 1}
		return set
	}

	lines := SummarizeCheckedYear(&gate.YearSummary{Before: year(10), After: year(5), Topic: "old"})
	if !strings.HasPrefix(lines[0].Text, "old,") || !strings.HasPrefix(lines[1].Text, "still 10") {
		t.Errorf("got the lines %+v", lines)
	}
}

func TestCostThatRoundsToNothingIsOmitted(t *testing.T) {
	t.Parallel()
	for after, want := range map[float64]int{1001: 0, 1500: 1} {
		lines := summarizeTrade(&gate.YearSummary{
			Before: yearWithFailedSends(1000, result.Interval{}),
			After:  yearWithFailedSends(after, result.Interval{}),
			Costs:  []string{metricname.RecordsLostBuffer},
		})
		if len(lines) != want {
			t.Errorf("1,000 → %v failed sends: got %v, want %d lines", after, lines, want)
		}
	}
}

func TestPullRequestHasTheRowsOfAChangedScenario(t *testing.T) {
	t.Parallel()
	year := &result.Set{Metrics: []result.Metric{
		{Name: "durability.acked.nines", Mean: 7.4},
		{Name: "durability.acked.nines{topic=clickstream}", Mean: 7.3},
		{Name: "durability.acked.nines{topic=payments}", Mean: 13},
	}}
	year.Years = &result.YearlyResult{Span: 1}
	day := &result.Set{Metrics: []result.Metric{
		{Name: "records.generated{topic=clickstream}", Mean: 9e5},
		{Name: "records.generated{topic=payments}", Mean: 1e5},
		{Name: "records.lost.acked", Mean: 120},
		{Name: "records.lost.acked{topic=clickstream}", Mean: 120},
		{Name: "records.lost.acked{topic=payments}"},
	}}
	day.Replications = 3
	year.Guarantees = []result.Guarantee{{Kind: "copies", Settings: []string{"acks=1"}}}
	day.Yearly = year

	report := &gate.Report{Scenarios: []gate.ScenarioReport{{Name: "day", Result: day}}}
	var page strings.Builder
	err := WriteCheckMarkdown(&page, report)
	if err != nil || !strings.Contains(page.String(), "| clickstream | 7.3 | 120 |") {
		t.Errorf("got %v and:\n%s", err, &page)
	}
}
