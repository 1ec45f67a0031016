package render

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
)

// TestYearsTellOfPartitionsNotOfWriters: where these have a standby they do not wait for as long as a partition
// takes no writes.
func TestYearsTellOfPartitionsNotOfWriters(t *testing.T) {
	t.Parallel()
	available := result.Metric{Name: "produce.availability", Mean: 0.5, CI95: result.Interval{Low: 0.5, High: 0.5}}
	told := yearsInWords(&result.Set{Years: &result.Years{Span: 1}, Metrics: []result.Metric{available}})
	i := slices.IndexFunc(told, func(s statement) bool { return s.lead == "Writes" })
	if want := "an average partition accepts none for 182.6 days (182.6 … 182.6 days)"; i < 0 || told[i].words != want {
		t.Errorf("%+v, want %q", told, want)
	}
}

// TestYearsShowNoUntriedAdvice: what would have prevented one incident was not tried over a year.
func TestYearsShowNoUntriedAdvice(t *testing.T) {
	t.Parallel()
	for plane, want := range map[string]bool{"years": false, "batch": true} {
		set := &result.Set{Cause: &result.Cause{Why: "it broke", Cures: []result.Cure{{Setting: "another one", Price: "more"}}}}
		set.Plane = plane
		if got := slices.ContainsFunc(causeInWords(set), func(s statement) bool { return s.lead == "Fix" }); got != want {
			t.Errorf("%s shows advice: %v", plane, got)
		}
	}
}

// TestYearsKnowNoNinesOfWhatNobodyHears: a producer with acks=0 has no acknowledged record to lose.
func TestYearsKnowNoNinesOfWhatNobodyHears(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		acks []string
		want string
	}{
		{[]string{"acks=0"}, "Durable: not known"},
		{[]string{"acks=0", "acks=1"}, "Unheard: nobody is told"},
		{[]string{"acks=1"}, "Durable: at least 9 nines"},
	} {
		set := &result.Set{Years: &result.Years{Span: 1}, Metrics: []result.Metric{{Name: "durability.acked.nines", Mean: 9, Bound: true}}}
		for _, acks := range c.acks {
			set.Guarantees = append(set.Guarantees, result.Guarantee{Kind: "copies", Settings: []string{acks}})
		}
		var told []string
		for _, s := range yearsInWords(set) {
			told = append(told, s.lead+": "+s.words)
		}
		if all := strings.Join(told, "\n"); !strings.Contains(all, c.want) || strings.Contains(all, "nines") != slices.Contains(c.acks, "acks=1") {
			t.Errorf("%v: %s", c.acks, all)
		}
	}
}

// TestLeaderlessPartitionsAreNoMoreThanElections: twelve partitions of which all copies were away for 5 min had
// no leader for an hour together; that a few others were led again within 8 s does not make 450 of them.
func TestLeaderlessPartitionsAreNoMoreThanElections(t *testing.T) {
	t.Parallel()
	set := &result.Set{Replications: 1, Metrics: []result.Metric{
		{Name: "elections.clean", Mean: 28}, {Name: "elections.unclean", Mean: 0}, {Name: "leader.failover", Mean: 8},
	}}
	if got, want := leaderless(set, 3600), "partitions had no leader, for 60 min if their times are summed"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got, want := leaderless(set, 32), "4 partitions had no leader for 8 s"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
