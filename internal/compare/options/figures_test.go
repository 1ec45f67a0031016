package options

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
)

func TestSearchIgnoresTheLossesOfOtherTopics(t *testing.T) {
	t.Parallel()
	option := func(name string, inOther, inOwn float64) Option {
		run := resulttest.NewRunBuilder().WithRecordCount("acked", 100).WithRecordCount("delivered", 100-inOther-inOwn).
			WithRecordCount("lost.acked", inOther+inOwn).
			WithValue("records.lost.acked{topic=other}", inOther).WithValue("records.lost.acked{topic=t}", inOwn)
		o := withRuns(t, newOption(t, name, nil, result.Fail, result.Pass), run)
		o.Set.Objectives[0].Observed = inOther + inOwn
		return o
	}
	table := NewTable(Input{
		Options: []Option{option("today", 2, 0), option("by chance", 3, 0), option("lossy", 3, 4)},
		Search:  &Search{Group: "g", Unrelated: []string{"records.lost.acked < 1"}, OtherTopics: []string{"other"}},
	})

	if cells := table.Columns[0].Cells; cells[1].Value != 2 || cells[2].Value != 7 {
		t.Errorf("the losses are %v and %v, want today's 2 and 7", cells[1].Value, cells[2].Value)
	}
	text := summaryOf(table)
	if !strings.HasPrefix(text, "Keep today: it meets 1 of 2 objectives") || strings.Contains(text, "Ruled out") ||
		!strings.Contains(text, "Tuning g does not fix records.lost.acked < 1") {
		t.Error(text)
	}
}

// The rows that only illustrate a kind have fewer runs than today and the best.
func TestSearchIgnoresAPassInFewerRuns(t *testing.T) {
	t.Parallel()
	option := func(name string, runs int, verdict result.Verdict) Option {
		o := newOption(t, name, nil, result.Pass, verdict)
		o.Set.Replications = runs
		o.IsPreferred = name == "best"
		return o
	}

	for runs, want := range map[int]string{6: "best", 20: "other"} {
		table := NewTable(Input{
			Options: []Option{
				option("today", 20, result.Fail), option("best", 20, result.Fail), option("other", runs, result.Pass),
			},
			Search: &Search{Group: "g", Unrelated: []string{"rebalances < 1"}},
		})
		if got := table.Rows[*table.Recommended].Name; got != want {
			t.Errorf("with a pass in %d runs, %s is recommended, want %s", runs, got, want)
		}
	}
}

func TestNinesWithHumanErrorAreThoseOfTheWeakestTopic(t *testing.T) {
	t.Parallel()
	set := &result.Set{Years: &result.YearlyResult{HumanError: &result.HumanErrorEffect{
		IsExcluded: true,
		OtherNines: map[string]result.NinesEstimate{
			"durability.stored.nines":          {Mean: 5.2},
			"durability.stored.nines{topic=a}": {Mean: 5.3},
			"durability.stored.nines{topic=b}": {Mean: 4.8},
			"durability.acked.nines{topic=b}":  {Mean: 4},
		},
	}}}
	if got := humanErrorNines(true).valueOf(Run{Set: set}, ""); got != 4.8 {
		t.Errorf("got %v nines, want 4.8", got)
	}
}

func TestFractionsOfACountAreLabelled(t *testing.T) {
	t.Parallel()
	counts := Column{Unit: "records"}
	for value, want := range map[float64]string{0: "0", 2.7e-15: "almost 0", 0.48: "0.48 on average", 3: "3"} {
		if got := counts.format(&Cell{Value: value}); got != want {
			t.Errorf("%v is shown as %q, want %q", value, got, want)
		}
	}
	if got := counts.format(&Cell{Value: 300, perRun: []float64{0, 0, 900}}); got != "300 on average" {
		t.Errorf("a rare count is shown as %q", got)
	}

	counts.IsObjective = true
	if got := counts.format(&Cell{Value: 0.0004}); got != "0.0004 on average" {
		t.Errorf("the figure of an objective is shown as %q", got)
	}
}

func TestStepsIncludeTheUpgradeAndTheProducers(t *testing.T) {
	t.Parallel()
	const upgrade = "Upgrade Kafka from 3.9 to 4.2. Then enable eligible leader replicas."
	for override, want := range map[string]string{
		"seed=2":                          upgrade,
		"producers.p.config.linger.ms=20": upgrade + " Then reconfigure producer p.",
	} {
		table := tableOf(newOption(t, "today", []string{"cluster.kafka=3.9"}),
			newOption(t, "new", []string{"cluster.kafka=4.2", override}))
		if got := table.Rows[1].describeSteps(table.today); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFailedSendsOfSeveralClustersAreRoughOnlyIfTheirSumIs(t *testing.T) {
	t.Parallel()
	yearWith := func(low, high float64) *result.Set {
		failed := result.Metric{
			Name: "records.lost.expired",
			Mean: high / 2,
			CI95: result.Interval{Low: low, High: high},
		}
		return &result.Set{Replications: 1, Years: &result.YearlyResult{Span: 1}, Metrics: []result.Metric{failed}}
	}

	for low, want := range map[float64]bool{0: true, 9000: false} {
		o := newOption(t, "two", nil)
		o.Set = yearWith(0, 500)
		o.MoreRuns = []Run{{o.Spec, yearWith(low, 10_000)}}
		if got := slices.ContainsFunc(tableOf(o).Columns, hasRoughFailedSends); got != want {
			t.Errorf("0 to 500 plus %v to 10,000 is rough: %v", low, got)
		}
	}
}

func TestNinesOfAllTopicsAreNotTitledAfterTodaysWeakest(t *testing.T) {
	t.Parallel()
	for weakest, want := range map[string]string{"t": "lowest nines", "": "nines of t"} {
		o := newOption(t, "today", nil)
		o.Set.Objectives = []result.ObjectiveResult{{Metric: "durability.stored.nines{topic=t}", WeakestTopic: weakest}}
		if got := tableOf(o).Columns[0].Title; got != want {
			t.Errorf("the title is %q, want %q", got, want)
		}
	}
}

func TestFailedOptionExplainsItsInconclusiveObjective(t *testing.T) {
	t.Parallel()
	small := newOption(t, "small", nil, result.Inconclusive, result.Fail)
	small.Set.Objectives[0].Words = "met, but the disks are too small"

	notes := tableOf(newOption(t, "today", nil, result.Pass, result.Pass), small).Notes
	if !slices.Contains(
		notes,
		"small: It is inconclusive on records.lost.acked < 1: met, but the disks are too small.",
	) {
		t.Error(notes)
	}
}
