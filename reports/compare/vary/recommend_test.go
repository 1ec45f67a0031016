package vary

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// yearlyRun returns a run of the yearly model with one objective on the given metric.
func yearlyRun(name, objective string, verdict result.Verdict, price, silent, rejected float64) VariantRun {
	run := runWithVerdicts(name, verdict)
	run.MonthlyPriceUSD, run.Spec.Objectives = price, []scenario.Objective{{Metric: objective}}
	run.Set.Years = &result.YearlyResult{Span: 1}
	run.Set.Metrics = []result.Metric{{Name: "records.lost.acked", Mean: silent}, {Name: "records.lost.buffer", Mean: rejected}}
	return run
}

func TestRecommendationWeighsDrawbacksAndObjectives(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		objective   string
		want        int
		wantPhrases []string
	}{
		"a far worse option is passed over, although it is cheaper": {"produce.availability", 2, []string{
			"Recommended: rf=3. 3 of 4 options meet the objective. Of these, rf=2 would reject far more records. Among the other 2, this one is the cheapest.",
			"rf=2 also passes and costs $2,000 less per month. However, it rejects 130 million records per year instead of 5.5 million.",
		}},
		"an objective decides what is good enough": {"records.lost.buffer", 1, []string{
			"Recommended: rf=2. 3 of 4 options meet the objective. This one is the cheapest.",
			"rf=3 also passes and costs $2,000 more per month. It rejects 5.5 million records per year instead of 130 million.",
		}},
	} {
		table := NewTable([]string{"rf"}, []VariantRun{
			yearlyRun("1", c.objective, result.Fail, 5000, 900, 0),
			yearlyRun("2", c.objective, result.Pass, 7000, 0, 130e6),
			yearlyRun("3", c.objective, result.Pass, 9000, 0, 5.5e6),
			yearlyRun("4", c.objective, result.Pass, 11000, 0, 5.5e6),
		}, nil)
		if *table.FirstPassingRowIndex != 1 || *table.RecommendedRowIndex != c.want {
			t.Errorf("%s: first %d, recommended %d; want 1 and %d", name, *table.FirstPassingRowIndex, *table.RecommendedRowIndex, c.want)
		}
		for _, wantPhrases := range c.wantPhrases {
			if !strings.Contains(table.Summary().String(), wantPhrases) {
				t.Errorf("%s: %q lacks %q", name, table.Summary(), wantPhrases)
			}
		}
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
			runs = append(runs, yearlyRun(fmt.Sprint(i+1), "produce.availability", verdict, 500*float64(1+random.IntN(4)), figure(), figure()))
		}
		table := NewTable([]string{"k"}, runs, nil)
		chosen := table.Rows[*table.RecommendedRowIndex]
		if chosen.Verdict != "pass" {
			t.Fatalf("seed %d: the recommended row does not pass", seed)
		}
		stated := table.Summary().String()
		for _, other := range table.Rows {
			for phrase, far := range map[string]bool{
				"It silently loses": chosen.Losses.SilentlyLostRecords > 4*other.Losses.SilentlyLostRecords, "It rejects": chosen.Losses.RejectedRecords > 4*other.Losses.RejectedRecords,
			} {
				if far && other.Verdict == "pass" && !strings.Contains(stated, phrase) {
					t.Errorf("seed %d: %+v is recommended over %+v with %q", seed, chosen.Losses, other.Losses, table.Summary())
				}
			}
		}
	}
}

func TestWarnsWhenReplicationFactorEqualsMinISR(t *testing.T) {
	t.Parallel()
	var runs []VariantRun
	for _, factor := range []string{"2", "3"} {
		spec, problems := scenarios.Parse("s.yaml", []byte(`{scenario: s, duration: 1 h, cluster: {brokers: 3},
  topics: [{name: orders, partitions: 3, replication_factor: `+factor+`, config: {min.insync.replicas: 2}}],
  producers: [{name: p, topic: orders, rate: 100/s, record_size: 1 KiB}]}`), nil)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		runs = append(runs, VariantRun{VariedValues: []string{factor}, Spec: spec, Set: new(result.Set)})
	}
	if got := NewTable([]string{"rf"}, runs, nil).Warnings; len(got) != 1 || !strings.HasPrefix(got[0], "rf=2: the replication factor of orders equals min.insync.replicas") {
		t.Errorf("warnings: %q", got)
	}
}

func TestClosestOptionIsNamedIfNonePasses(t *testing.T) {
	t.Parallel()
	var runs []VariantRun
	for i, lag := range []float64{900, 551, 523.4} {
		run := runWithVerdicts(fmt.Sprint(i+1), result.Fail)
		run.Spec.Objectives = []scenario.Objective{{Metric: "lag.time", Value: 10}}
		run.Set.Objectives[0].Observed, run.Set.Objectives[0].Unit = lag, "s"
		runs = append(runs, run)
	}
	if got, want := NewTable([]string{"consumers.g.autoscaler.max"}, runs, nil).Summary().String(), "The closest is autoscaler.max=3, at 8.7 min."; !strings.HasSuffix(got, want) {
		t.Errorf("%q does not end with %q", got, want)
	}
}

// A loose objective lets the least durable option win. The summary must state its loss, why it wins,
// and which durable option is best.
func TestSummaryOffersDurableAlternative(t *testing.T) {
	t.Parallel()
	var runs []VariantRun
	for _, c := range []struct {
		acks, factor            string
		price, silent, rejected float64
	}{{"1", "2", 6626, 302196, 42381}, {"1", "3", 7833, 26336, 65474}, {"all", "2", 6626, 0, 289e6}, {"all", "3", 7833, 0, 18.7e6}} {
		run := yearlyRun("", "durability.acked.nines", result.Pass, c.price, c.silent, c.rejected)
		run.VariedValues = []string{c.acks, c.factor}
		run.Spec.Clusters = []scenario.Cluster{{Brokers: slices.Repeat([]scenario.Broker{{Hardware: &scenario.Hardware{Name: "m5.large"}}}, 3)}}
		runs = append(runs, run)
	}
	want := "Recommended: acks=1 with RF=2. 4 of 4 options meet the objective. " +
		"Of these, acks=all with RF=2 and acks=all with RF=3 would reject far more records. Among the other 2, this one is the cheapest. " +
		"The recommended option does lose some acknowledged records, but few enough to meet your objectives. " +
		"Cluster: 3 brokers (m5.large). With storage, controllers and cross-zone traffic, the cluster costs $6,626 per month. " +
		"Silent loss: 300,000 acknowledged records per year. Rejected: 42,000 records per year. The application gets an error and can send these records again. " +
		"Alternative: acks=all with RF=3 also passes and costs $1,207 more per month. " +
		"It silently loses 0 records per year instead of 300,000. However, it rejects 19 million records per year instead of 42,000."
	if got := NewTable([]string{"producers.p.config.acks", "topics.t.replication_factor"}, runs, nil).Summary().String(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestSummaryDoesNotClaimThatDeletedRecordsSurvive(t *testing.T) {
	t.Parallel()
	for truncated, want := range map[float64]string{0: "no simulated failure lost an acknowledged record", 2000: "destroy records that consumers have already read"} {
		run := yearlyRun("1", "durability.acked.nines", result.Fail, 0, 0, 0)
		run.Spec.Groups = make([]scenario.Group, 1)
		run.Set.Metrics = append(run.Set.Metrics, result.Metric{Name: "records.truncated", Mean: truncated})
		if got := NewTable([]string{"rf"}, []VariantRun{run}, nil).Summary().String(); !strings.Contains(got, want) {
			t.Errorf("%v records truncated: %s", truncated, got)
		}
	}
}

func TestSweepShowsWhatWindowSettingsCost(t *testing.T) {
	t.Parallel()
	option := func(grace string, verdict result.Verdict, wrong, stateMiB float64, delay time.Duration) VariantRun {
		run := runWithVerdicts(grace, verdict)
		objectives := run.Set.Objectives
		run.Set = resulttest.NewResultSet(t, resulttest.NewExampleHeader(),
			resulttest.NewRunBuilder().WithValue("windows.wrong", wrong).WithValue("windows.state", stateMiB*(1<<20)).WithDistribution("windows.delay", int64(delay)))
		run.Set.Objectives = objectives
		return run
	}
	table := NewTable([]string{"grace"}, []VariantRun{option("2s", result.Fail, 900, 80, 2*time.Second), option("30s", result.Pass, 0, 120, 30*time.Second)}, nil)
	var cells []string
	for k := range table.Columns {
		if table.IsColumnShown(k) {
			cells = append(cells, table.Columns[k].Title+": "+table.FormatCell(1, k))
		}
	}
	if want := []string{"wrong window results: 0", "window state: 120 MiB", "result delay: 30 s"}; !slices.Equal(cells, want) {
		t.Errorf("the cells are %q, want %q", cells, want)
	}
	const want = "Trade-off: The window state takes up to 120 MiB, compared with 80 MiB for grace=2s. A result is final 30 s after its window ends, compared with 2 s for grace=2s."
	if got := table.Summary().String(); !strings.Contains(got, want) {
		t.Errorf("the summary %q lacks %q", got, want)
	}
}
