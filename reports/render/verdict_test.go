package render

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// zoneLossResult returns a result of one run that loses zone a for two minutes. values holds further
// metrics.
func zoneLossResult(values map[string]float64) *result.Set {
	all := map[string]float64{
		"under_replicated.time":                600,
		"records.generated":                    1e6,
		"records.generated{topic=clickstream}": 9e5,
		"records.generated{topic=payments}":    1e5,
	}
	maps.Copy(all, values)
	set := resultWithMetrics()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		set.Metrics = append(set.Metrics, gaugeMetric(name, all[name]))
	}
	set.About = result.About{
		Text:     "cluster: {zones: 3}",
		Duration: 5 * time.Minute,
		Faults: []result.Fault{
			{
				At:         time.Minute,
				Until:      3 * time.Minute,
				Words:      "rack loss: rack a",
				Kind:       scenario.RackLoss,
				Target:     "rack a",
				TargetForm: result.FailureDomain,
			},
		},
	}
	return set
}

func verdictText(set *result.Set) string {
	v, unreported := resultVerdict(set, collectFindings(set))
	text := strings.TrimSpace(v.Headline + " " + v.Details)
	for i := range unreported {
		if f := &unreported[i]; !f.isInTable {
			text += "\n" + f.label + ": " + f.summaryLine().Text
		}
	}
	return text
}

func TestVerdictWithoutObjectivesStatesWhetherClusterSurvives(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, values := range map[string]map[string]float64{
		"a small loss": {
			"produce.stall": 30.2, "records.lost.acked": 5.2, "records.lost.acked{topic=clickstream}": 5.2,
		},
		"a short stall":          {"produce.stall": 9, "lag.time": 9.5},
		"a possible loss":        {"produce.stall": 9, "loss.bound.acked": 2044},
		"writes stop throughout": {"produce.stall": 121, "produce.stall{topic=payments}": 121},
		"reads stop throughout":  {"produce.stall": 0, "lag.time": 121},
		"a large loss":           {"produce.stall": 0, "records.lost.buffer": 123456},
		"no affected partition":  {"produce.stall": 0, "under_replicated.time": 0},
		"one lost record":        {"records.lost.acked": 1},
	} {
		messages.Check(t, name, verdictText(zoneLossResult(values)))
	}
}

func TestSurvivedFaultIsNamed(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, words := range []string{
		"broker crash: leader of events-0",
		"machine loss: broker 2",
		"disk loss: broker 2",
		"consumer crash: member 1 of g",
	} {
		set := zoneLossResult(map[string]float64{"produce.stall": 9})
		set.About.Faults[0].Words = words
		set.About.Faults[0].Kind = 0
		set.About.UpgradeFaults()
		messages.Check(t, words, set.SurvivedFault())
	}
}

func TestVerdictStartsWithObjectives(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	objective := func(v result.Verdict, expression, metric string, observed float64) result.ObjectiveResult {
		return result.ObjectiveResult{Verdict: v, Expression: expression, Metric: metric, Observed: observed}
	}
	passed := objective(result.Pass, "records.lost.buffer == 0", "records.lost.buffer", 0)
	for name, objectives := range map[string][]result.ObjectiveResult{
		"both pass":           {passed, passed},
		"one is inconclusive": {passed, {Verdict: result.Inconclusive}},
		"no data":             {{Verdict: result.NoData}},
		"lag fails": {
			passed, objective(result.Fail, "max(lag.time{group=b}) < 5 s", "lag.time{group=b}", 20),
		},
		"a count fails":  {objective(result.Fail, "max(rebalances) <= 10", "rebalances", 44)},
		"a mean fails":   {objective(result.Fail, "rebalances < 6", "rebalances", 80.8)},
		"an alert fails": {objective(result.Fail, "alert(Behind) < 1 min", "", math.NaN())},
	} {
		set := zoneLossResult(map[string]float64{
			"records.lost.acked": 7, "lag.time": 90, "lag.time{group=a}": 90, "lag.time{group=b}": 20,
		})
		set.Objectives = objectives
		messages.Check(t, name, verdictText(set))
	}
}

func TestVerdictBlamesFaultOnlyIfItMatters(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, faults := range map[string][]int{"untested": nil, "none matters": {}, "it matters": {1}} {
		set := zoneLossResult(map[string]float64{"produce.stall": 200, "under_replicated.time": 0})
		set.Cause = &result.Cause{Metric: "produce.stall", At: time.Minute, Faults: faults}
		got := verdictText(set)
		if strings.Contains(got, "zone a") != (len(faults) > 0) {
			t.Errorf("%s: %s", name, got)
		}
		messages.Check(t, name, got)
	}
}

func TestVerdictOnOutageStatesSurvivalBeforeObjectives(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		stall   float64
		verdict result.Verdict
	}{
		{128, result.Fail},
		{30, result.Fail},
		{128, result.Pass},
		{9, result.Pass},
	} {
		set := zoneLossResult(map[string]float64{"produce.stall": c.stall})
		set.Objectives = []result.ObjectiveResult{
			{Verdict: c.verdict, Expression: "max(produce.stall) < 20 s", Metric: "produce.stall"},
		}
		messages.Check(t, fmt.Sprintf("%g s, %v", c.stall, c.verdict), verdictText(set))
	}
}

func TestInconclusiveObjectivesFollowOutcomeOfShortOutage(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{"produce.stall": 30})
	set.About.Faults[0].Until = 95 * time.Second
	set.Objectives = []result.ObjectiveResult{{Verdict: result.Inconclusive}}
	golden.NewMessages(t).Check(t, "a stall of 30 s", verdictText(set))
}

func TestVerdictNamesTopicsAtRiskAndAcksOne(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, write := range []result.Write{
		{Producer: "web-*", Topic: "clickstream"}, {Producer: "shop", Topic: "payments"},
	} {
		set := zoneLossResult(map[string]float64{
			"produce.stall":                       128,
			"records.lost.buffer":                 5000,
			"records.lost.expired":                5000,
			"loss.bound.acked":                    1500,
			"loss.bound.acked{producer=web-1}":    600,
			"loss.bound.acked{topic=clickstream}": 600,
			"loss.bound.acked{producer=checkout}": 900,
			"loss.bound.acked{topic=orders}":      900,
		})
		set.Guarantees = []result.Guarantee{
			{Kind: "copies", Writes: []result.Write{write}, Level: 1, Settings: []string{"acks=1"}},
		}
		messages.Check(t, write.String(), verdictText(set))
	}
}

func TestReportUsesScenarioTermForRacks(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{"produce.stall": 9, "records.lost.acked": 5000})
	set.Cause = &result.Cause{
		Metric:   "records.lost.acked",
		Why:      "zone a was lost",
		Steps:    []result.TimelineEvent{{At: time.Minute, Words: "zone a was lost"}},
		Machines: []result.Machine{{Name: "broker 1", Rack: "a"}},
		Faults:   []int{1},
	}
	var out strings.Builder
	if err := WriteMarkdown(&out, set); err != nil {
		t.Fatal(err)
	}
	headline := resultReport(set).Verdict.Headline
	golden.NewMessages(t).Check(t, "headline", headline)
	if got := out.String(); strings.Contains(got, "rack a") || !strings.Contains(got, headline) {
		t.Errorf("want only zone a, also in the headline:\n%s", got)
	}
}

func TestLagReportOpensWithLagAtTimeOfDay(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	set := zoneLossResult(map[string]float64{"lag.time": 2030, "lag.time{group=billing}": 2030})
	set.About = result.About{Duration: 4 * time.Hour, Begins: "2026-12-01T06:00:00"}
	set.Grid = result.Grid{Step: time.Hour, Count: 4}
	set.Series = []result.SeriesSummary{timeSeriesOf("lag.time{group=billing}", 0, 500, 2030, 0)}
	d := resultReport(set)
	messages.Check(t, "headline", d.Verdict.Headline)
	messages.Check(t, "chart", d.Chart().Title)
	if cell := groupTable(set).Rows[0].Cells[0]; cell != "34 min at 08:00" || d.Verdict.Style == StyleSuccess {
		t.Errorf("the first screen has %q and the verdict %+v", cell, d.Verdict)
	}
}

func TestOverrideOfRunCountIsCalledRuns(t *testing.T) {
	t.Parallel()
	if got, want := describeOverrides([]string{"seed=7", "replications=1"}), "seed=7, runs=1"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestFirstScreenStatesOriginAndApproximations(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	measured := zoneLossResult(nil)
	approximate := zoneLossResult(map[string]float64{"produce.stall": 10})
	measured.Origin = result.Measured
	approximate.Approximations = []result.Approximation{{Metrics: []string{"produce.stall"}, Factor: 1.5}}
	for name, set := range map[string]*result.Set{"measured": measured, "approximate": approximate} {
		var h htmlWriter
		resultReport(set).writeFirstScreen(&h)
		messages.Check(t, name, regexp.MustCompile(`<p class="basis">.*`).FindString(h.String()))
	}
}

func TestHardwareGuessKeepsTheOnlyCaveat(t *testing.T) {
	var d Document
	d.SetCaveats([]string{"linger.ms is not modelled"}, false)
	d.AddHardwareGuess(&result.HardwareGuess{Words: "Set the hardware."})
	if v := d.Verdict; !strings.Contains(v.Notice, "linger.ms") || v.Details != "Set the hardware." {
		t.Errorf("the verdict is %+v", v)
	}
}
