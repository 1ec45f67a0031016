package vary

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// yearlyRun returns a run of the yearly model with one objective on the given metric.
func yearlyRun(name, objective string, verdict result.Verdict, price, silent, rejected float64) VariantRun {
	run := runWithVerdicts(name, verdict)
	run.MonthlyPriceUSD = price
	run.Spec.Objectives = []scenario.Objective{{Metric: objective}}
	run.Set.Years = &result.YearlyResult{Span: 1}
	run.Set.Metrics = []result.Metric{
		{Name: "records.lost.acked", Mean: silent}, {Name: "records.lost.buffer", Mean: rejected},
	}
	return run
}

func TestRecommendationWeighsDrawbacksAndObjectives(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, c := range map[string]struct {
		objective string
		want      int
	}{
		"a far worse option is passed over, although it is cheaper": {"produce.availability", 2},
		"an objective decides what is good enough":                  {"records.lost.buffer", 1},
	} {
		table := NewTable([]string{"rf"}, []VariantRun{
			yearlyRun("1", c.objective, result.Fail, 5000, 900, 0),
			yearlyRun("2", c.objective, result.Pass, 7000, 0, 130e6),
			yearlyRun("3", c.objective, result.Pass, 9000, 0, 5.5e6),
			yearlyRun("4", c.objective, result.Pass, 11000, 0, 5.5e6),
		}, nil)
		if *table.FirstPassingRowIndex != 1 || *table.RecommendedRowIndex != c.want {
			t.Errorf("%s: first %d, recommended %d; want 1 and %d",
				name, *table.FirstPassingRowIndex, *table.RecommendedRowIndex, c.want)
		}
		messages.Check(t, name, table.Summary().String())
		for i, column := range table.Columns {
			if column.Name == "records.lost" && table.IsColumnShown(i) {
				t.Errorf("%s: silently lost and rejected records are shown as one sum", name)
			}
		}
	}
}

// For randomly generated results, the recommended option must meet all objectives. The summary must
// also mention each criterion on which that option is far worse than another passing option.
func TestSummaryStatesEveryDrawbackOfRecommendation(t *testing.T) {
	t.Parallel()
	for seed := range uint64(300) {
		random := rng.New(seed, "vary", "options")
		figure := func() float64 { return []float64{0, 10, 50, 2000, 1e6}[random.IntN(5)] }
		runs := []VariantRun{yearlyRun("0", "produce.availability", result.Pass, 1000, figure(), figure())}
		for i := range 1 + random.IntN(5) {
			verdict := []result.Verdict{result.Pass, result.Pass, result.Fail}[random.IntN(3)]
			runs = append(runs, yearlyRun(fmt.Sprint(i+1), "produce.availability", verdict,
				500*float64(1+random.IntN(4)), figure(), figure()))
		}
		table := NewTable([]string{"k"}, runs, nil)
		chosen := table.Rows[*table.RecommendedRowIndex]
		if chosen.Verdict != "pass" {
			t.Fatalf("seed %d: the recommended row does not pass", seed)
		}
		stated := table.Summary().String()
		for _, c := range rankingCriteria {
			var phrases []string // the values of the passing options that are far better
			for i := range runs {
				value := c.valueOf(&runs[i])
				if table.Rows[i].Verdict == "pass" && c.valueOf(&runs[*table.RecommendedRowIndex]) > 4*value {
					phrases = append(phrases, fmt.Sprintf(c.valueFormat, formatColumnValue(value, c.unit)))
				}
			}
			if len(phrases) > 0 &&
				!slices.ContainsFunc(phrases, func(p string) bool { return strings.Contains(stated, p) }) {
				t.Errorf("seed %d: %q contains none of %q", seed, stated, phrases)
			}
		}
	}
}

func TestWarnsWhenReplicationFactorEqualsMinISR(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	var runs []VariantRun
	for _, factor := range []string{"2", "3"} {
		spec, problems := parse.Scenario("s.yaml", []byte(`{scenario: s, duration: 1 h, cluster: {brokers: 3},
  topics: [{name: orders, partitions: 3, replication_factor: `+factor+`, config: {min.insync.replicas: 2}}],
  producers: [{name: p, topic: orders, rate: 100/s, record_size: 1 KiB}]}`), parse.Options{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		runs = append(runs, VariantRun{VariedValues: []string{factor}, Spec: spec, Set: new(result.Set)})
	}
	got := NewTable([]string{"rf"}, runs, nil).Warnings
	if len(got) != 1 || !strings.HasPrefix(got[0], "rf=2") {
		t.Fatalf("got the warnings %q, want one about rf=2", got)
	}
	messages.Check(t, "rf=2", got[0])
}

func TestClosestOptionIsNamedIfNonePasses(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	var runs []VariantRun
	for i, lag := range []float64{900, 551, 523.4} {
		run := runWithVerdicts(fmt.Sprint(i+1), result.Fail)
		run.Spec.Objectives = []scenario.Objective{{Metric: "lag.time", Value: 10}}
		run.Set.Objectives[0].Observed = lag
		run.Set.Objectives[0].Unit = "s"
		runs = append(runs, run)
	}
	messages.Check(t, "the third is closest",
		NewTable([]string{"consumers.g.autoscaler.max"}, runs, nil).Summary().String())
}

// A loose objective lets the least durable option win. The summary must state its loss, why it wins,
// and which durable option is best.
func TestSummaryOffersDurableAlternative(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	var runs []VariantRun
	for _, c := range []struct {
		acks, factor            string
		price, silent, rejected float64
	}{
		{"1", "2", 6626, 302196, 42381},
		{"1", "3", 7833, 26336, 65474},
		{"all", "2", 6626, 0, 289e6},
		{"all", "3", 7833, 0, 18.7e6},
	} {
		run := yearlyRun("", "durability.acked.nines", result.Pass, c.price, c.silent, c.rejected)
		run.VariedValues = []string{c.acks, c.factor}
		run.Spec.Clusters = []scenario.Cluster{
			{Brokers: slices.Repeat([]scenario.Broker{{Hardware: &scenario.Hardware{Name: "m5.large"}}}, 3)},
		}
		runs = append(runs, run)
	}
	table := NewTable([]string{"producers.p.config.acks", "topics.t.replication_factor"}, runs, nil)
	messages.Check(t, "acks and replication factor", table.Summary().String())
}

func TestSummaryDoesNotClaimThatDeletedRecordsSurvive(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, truncated := range []float64{0, 2000} {
		run := yearlyRun("1", "durability.acked.nines", result.Fail, 0, 0, 0)
		run.Spec.Groups = make([]scenario.Group, 1)
		run.Set.Metrics = append(run.Set.Metrics, result.Metric{Name: "records.truncated", Mean: truncated})
		table := NewTable([]string{"rf"}, []VariantRun{run}, nil)
		messages.Check(t, fmt.Sprint(truncated, " truncated"), table.Summary().String())
	}
}

func TestSweepShowsWhatWindowSettingsCost(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	option := func(grace string, verdict result.Verdict, wrong, stateMiB float64, delay time.Duration) VariantRun {
		run := runWithVerdicts(grace, verdict)
		objectives := run.Set.Objectives
		run.Set = resulttest.NewResultSet(t, resulttest.NewExampleHeader(),
			resulttest.NewRunBuilder().WithValue("windows.wrong", wrong).WithValue("windows.state", stateMiB*
				(1<<20)).WithDistribution("windows.delay", int64(delay)))
		run.Set.Objectives = objectives
		return run
	}
	table := NewTable([]string{"grace"}, []VariantRun{
		option("2s", result.Fail, 900, 80, 2*time.Second), option("30s", result.Pass, 0, 120, 30*time.Second),
	}, nil)
	var cells []string
	for k := range table.Columns {
		if table.IsColumnShown(k) {
			cells = append(cells, table.Columns[k].Title+": "+table.FormatCell(1, k))
		}
	}
	messages.Check(t, "cells", strings.Join(cells, "\n"))
	messages.Check(t, "summary", table.Summary().String())
}

func TestSummaryStatesLongStallOfRecommendedOption(t *testing.T) {
	t.Parallel()
	run := yearlyRun("3", "records.lost.acked", result.Pass, 0, 0, 0)
	stall := resulttest.NewRunBuilder().WithValue("produce.stall", 3600)
	run.Set.Metrics = resulttest.NewResultSet(t, resulttest.NewExampleHeader(), stall).Metrics
	golden.NewMessages(t).Check(t, "1 h", NewTable([]string{"rf"}, []VariantRun{run}, nil).Summary().Reason)
}

// String returns the whole summary as one paragraph.
func (s Summary) String() string {
	parts := []string{strings.TrimSpace(s.Headline + " " + s.Reason)}
	for _, l := range s.Lines {
		parts = append(parts, l.Label+": "+l.Text)
	}
	return strings.Join(parts, " ")
}
