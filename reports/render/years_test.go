package render

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
)

// TestYearlySummaryReportsPartitionDowntime checks that downtime is attributed to partitions and
// not to producers. A producer that can fail over to a standby cluster does not wait for the whole
// outage.
func TestYearlySummaryReportsPartitionDowntime(t *testing.T) {
	t.Parallel()
	available := result.Metric{Name: "produce.availability", Mean: 0.5, CI95: result.Interval{Low: 0.4, High: 0.6}}
	lines := summarizeYearlyModelResult(&result.Set{Years: &result.YearlyResult{Span: 1}, Metrics: []result.Metric{available}})
	i := slices.IndexFunc(lines, func(s summaryLine) bool { return s.label == "Writes" })
	if want := "an average partition is unavailable for 183 days per year (146 … 219 days)"; i < 0 || lines[i].text != want {
		t.Errorf("%+v, want %q", lines, want)
	}
}

// TestYearlySummaryOmitsUntestedFixes checks that a fix for a single incident is not suggested,
// because it was not tested over a whole year.
func TestYearlySummaryOmitsUntestedFixes(t *testing.T) {
	t.Parallel()
	for model, want := range map[string]bool{"years": false, "batch": true} {
		set := &result.Set{Cause: &result.Cause{Why: "it broke", Cures: []result.Fix{{Setting: "another one", TradeOff: "more"}}}}
		set.Plane = model
		if got := slices.ContainsFunc(summarizeRootCause(set), func(s summaryLine) bool { return s.label == "Fix" }); got != want {
			t.Errorf("%s shows advice: %v", model, got)
		}
	}
}

// TestYearlyDurabilityIsUnknownWithAcksZero checks that no nines are claimed for a producer with
// acks=0, which has no acknowledged records to lose.
func TestYearlyDurabilityIsUnknownWithAcksZero(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		acks []string
		want string
	}{
		{[]string{"acks=0"}, "Durability: unknown"},
		{[]string{"acks=0", "acks=1"}, "Not counted: the yearly model does not count"},
		{[]string{"acks=1"}, "Durability: at least 9 nines"},
	} {
		set := &result.Set{Years: &result.YearlyResult{Span: 1}, Metrics: []result.Metric{{Name: "durability.acked.nines", Mean: 9, Bound: true}}}
		for _, acks := range c.acks {
			set.Guarantees = append(set.Guarantees, result.Guarantee{Kind: "copies", Settings: []string{acks}})
		}
		var lines []string
		for _, s := range summarizeYearlyModelResult(set) {
			lines = append(lines, s.label+": "+s.text)
		}
		if all := strings.Join(lines, "\n"); !strings.Contains(all, c.want) || strings.Contains(all, "nines") != slices.Contains(c.acks, "acks=1") {
			t.Errorf("%v: %s", c.acks, all)
		}
	}
}

// If all replicas of twelve partitions are down for 5 min, the leaderless time summed over
// partitions is one hour. A few other partitions fail over in 8 s. The summary must not divide the
// hour by 8 s and report 450 leaderless partitions.
func TestLeaderlessPartitionCountNeverExceedsElections(t *testing.T) {
	t.Parallel()
	set := &result.Set{Replications: 1, Metrics: []result.Metric{
		{Name: "elections.clean", Mean: 28}, {Name: "elections.unclean", Mean: 0}, {Name: "leader.failover", Mean: 8},
	}}
	if got, want := describeLeaderlessTime(set, 3600), "partitions had no leader for a combined 60 min"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	set.About.Duration = 5 * time.Minute
	if got, want := describeLeaderlessTime(set, 3600), "on average, 12 partitions were without a leader at a time"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got, want := describeLeaderlessTime(set, 32), "4 partitions had no leader for about 8 s"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	set.About.Faults = make([]result.Fault, 2) // The same partitions may fail over twice.
	if got, want := describeLeaderlessTime(set, 32), "4 failovers of 8 s each"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

// The mean of an event that happens once in centuries must not read like a loss in every year.
func TestYearlyTruncationIsCalledRareIfTypicalYearHasNone(t *testing.T) {
	t.Parallel()
	for want, counts := range map[string][]float64{
		"The long-term average is 19 million records per year, but most years have no such incident.": {0, 0, 57e6},
		"Incidents delete an average of 200 records per year that":                                    {100, 200, 300},
	} {
		var runs []*resulttest.RunBuilder
		for _, n := range counts {
			runs = append(runs, resulttest.NewRunBuilder().WithRecordCount("acked", 1e9).WithRecordCount("truncated", n))
		}
		set := resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runs...)
		set.Years = &result.YearlyResult{Span: 1}
		if got := describeYearlyTruncation(set); !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

func TestDurabilityOfFewLosslessRunsHasNoInterval(t *testing.T) {
	t.Parallel()
	if got := durabilityCells(&result.Metric{Unit: "ratio", Mean: 1, CI95: result.Interval{Low: 0.05, High: 1}}); got[1] != "too few runs" {
		t.Errorf("%q", got)
	}
}
