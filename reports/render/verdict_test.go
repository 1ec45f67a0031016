package render

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// zoneLossResult returns a result of one run that loses zone a for two minutes. values holds further
// metrics.
func zoneLossResult(values map[string]float64) *result.Set {
	all := map[string]float64{"under_replicated.time": 600, "records.generated": 1e6, "records.generated{topic=clickstream}": 9e5, "records.generated{topic=payments}": 1e5}
	maps.Copy(all, values)
	set := resultWithMetrics()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		set.Metrics = append(set.Metrics, gaugeMetric(name, all[name]))
	}
	set.About = result.About{Text: "cluster: {zones: 3}", Duration: 5 * time.Minute, Faults: []result.Fault{{At: time.Minute, Until: 3 * time.Minute, Words: "rack loss: rack a", Kind: scenario.RackLoss, Target: "rack a", TargetForm: result.FailureDomain}}}
	return set
}

func verdictText(set *result.Set) string {
	v := resultReport(set).verdict
	return strings.TrimSpace(v.headline + " " + v.details)
}

func TestVerdictWithoutObjectivesStatesWhetherClusterSurvives(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		values map[string]float64
		want   string
	}{
		{
			map[string]float64{"produce.stall": 30.2, "records.lost.acked": 5.2, "records.lost.acked{topic=clickstream}": 5.2},
			"The cluster survives losing zone a, but about 5 acknowledged records are lost on topic clickstream. Writes stall for up to 30 s.",
		},
		{map[string]float64{"produce.stall": 9, "lag.time": 9.5}, "The cluster survives losing zone a, and no records are lost. Writes stall for up to 9 s."},
		{
			map[string]float64{"produce.stall": 9, "loss.bound.acked": 2044},
			"The cluster survives losing zone a, but acknowledged records might be lost. That did not happen in this run, but in the worst case 2,000 records could be lost. Writes stall for up to 9 s.",
		},
		// Writes or reads stop for the whole outage, or many records are lost.
		{map[string]float64{"produce.stall": 121, "produce.stall{topic=payments}": 121}, "The cluster does not survive losing zone a: writes to topic payments stall for up to 121 s."},
		{map[string]float64{"produce.stall": 0, "lag.time": 121}, "Consumer lag peaks at 121 s."},
		{map[string]float64{"produce.stall": 0, "records.lost.buffer": 123456}, "Full producer buffers drop about 120,000 records."},
		// The fault had no effect on any partition.
		{map[string]float64{"produce.stall": 0, "under_replicated.time": 0}, "No records are lost."},
		{map[string]float64{"records.lost.acked": 1}, "A single acknowledged record is lost."},
	} {
		if got := verdictText(zoneLossResult(c.values)); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

func TestSurvivedFaultIsNamed(t *testing.T) {
	t.Parallel()
	for words, want := range map[string]string{
		"broker crash: leader of events-0": "a crash of the leader of events-0",
		"machine loss: broker 2":           "losing the machine of broker 2",
		"disk loss: broker 2":              "losing the disks of broker 2",
		"consumer crash: member 1 of g":    "",
	} {
		set := zoneLossResult(map[string]float64{"produce.stall": 9})
		set.About.Faults[0].Words, set.About.Faults[0].Kind = words, 0
		set.About.RestoreFaultKinds()
		if got := set.SurvivedFault(); got != want {
			t.Errorf("%s: got %q, want %q", words, got, want)
		}
	}
}

func TestVerdictStartsWithObjectives(t *testing.T) {
	t.Parallel()
	objective := func(v result.Verdict, expression, metric string, observed float64) result.ObjectiveResult {
		return result.ObjectiveResult{Verdict: v, Expression: expression, Metric: metric, Observed: observed}
	}
	passed := objective(result.Pass, "records.lost.buffer == 0", "records.lost.buffer", 0)
	for want, objectives := range map[string][]result.ObjectiveResult{
		"Both objectives are met. About 7 acknowledged records are lost.":                    {passed, passed},
		"1 of 2 objectives is inconclusive after 1 run. About 7":                             {passed, {Verdict: result.Inconclusive}},
		"The objective has no data. About 7":                                                 {{Verdict: result.NoData}},
		"1 of 2 objectives fails: consumer lag of group b peaks at 20 s. About 7":            {passed, objective(result.Fail, "max(lag.time{group=b}) < 5 s", "lag.time{group=b}", 20)},
		"The objective fails: max(rebalances) is 44, but must be <= 10. About 7":             {objective(result.Fail, "max(rebalances) <= 10", "rebalances", 44)},
		"The objective fails: alert(Behind) < 1 min. About 7 acknowledged records are lost.": {objective(result.Fail, "alert(Behind) < 1 min", "", math.NaN())},
	} {
		set := zoneLossResult(map[string]float64{"records.lost.acked": 7, "lag.time": 90, "lag.time{group=a}": 90, "lag.time{group=b}": 20})
		set.Objectives = objectives
		if got := verdictText(set); !strings.HasPrefix(got, want) {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestVerdictBlamesFaultOnlyIfCauseBeginsDuringIt(t *testing.T) {
	t.Parallel()
	for at, want := range map[time.Duration]bool{10 * time.Second: false, time.Minute: true, 4 * time.Minute: false} {
		set := zoneLossResult(map[string]float64{"produce.stall": 200, "under_replicated.time": 0})
		set.Cause = &result.Cause{Metric: "produce.stall", At: at}
		if got := verdictText(set); strings.HasSuffix(got, " when zone a is lost.") != want {
			t.Errorf("the cause begins at %v: %s", at, got)
		}
	}
}

func TestVerdictOnOutageStatesSurvivalBeforeObjectives(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		stall   float64
		verdict result.Verdict
		want    string
	}{
		{128, result.Fail, "The cluster does not survive losing zone a: writes stall for up to 128 s. The objective fails."},
		{30, result.Fail, "The cluster survives losing zone a, but the objective fails: writes stall for up to 30 s."},
		{128, result.Pass, "The cluster does not survive losing zone a: writes stall for up to 128 s. The objective is met."},
		{9, result.Pass, "The cluster survives losing zone a, and no records are lost. Writes stall for up to 9 s. The objective is met."},
	} {
		set := zoneLossResult(map[string]float64{"produce.stall": c.stall})
		set.Objectives = []result.ObjectiveResult{{Verdict: c.verdict, Expression: "max(produce.stall) < 20 s", Metric: "produce.stall"}}
		if got := verdictText(set); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}

func TestInconclusiveObjectivesFollowOutcomeOfShortOutage(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{"produce.stall": 30})
	set.About.Faults[0].Until, set.Objectives = 95*time.Second, []result.ObjectiveResult{{Verdict: result.Inconclusive}}
	if got, want := verdictText(set), "Writes stall for up to 30 s. The objective is inconclusive after 1 run."; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestVerdictNamesTopicsAtRiskAndAcksOne(t *testing.T) {
	t.Parallel()
	for subject, want := range map[string]string{
		"web-* → clickstream": " Producers with acks=1 can lose acknowledged records on topic clickstream. That did not happen in this run, but in the worst case 600 ",
		"shop → payments":     " Acknowledged records might be lost on topics orders and clickstream. That did not happen in this run, but in the worst case 1,500 ",
	} {
		set := zoneLossResult(map[string]float64{
			"produce.stall": 128, "records.lost.buffer": 5000, "records.lost.expired": 5000,
			"loss.bound.acked": 1500, "loss.bound.acked{producer=web-1}": 600, "loss.bound.acked{topic=clickstream}": 600,
			"loss.bound.acked{producer=checkout}": 900, "loss.bound.acked{topic=orders}": 900,
		})
		set.Guarantees = []result.Guarantee{{Kind: "copies", Subjects: []string{subject}, Level: 1, Settings: []string{"acks=1"}}}
		if got := verdictText(set); !strings.Contains(got, want) {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestVerdictOmitsRiskIfOnlyELRIsMissing(t *testing.T) {
	t.Parallel()
	for racksLost, isRiskReported := range []bool{true, false} {
		set := zoneLossResult(map[string]float64{"produce.stall": 9, "loss.bound.acked": 2044})
		set.Guarantees = []result.Guarantee{{Kind: "racks.lost", Level: racksLost}, {Kind: "on_disk", Settings: []string{"eligible_leader_replicas=false"}}}
		verdict, details := verdictText(set), summaryText(summarizeLosses(set))
		if strings.Contains(verdict, "might be lost") != isRiskReported || strings.Contains(details, "eligible leader replicas") == isRiskReported {
			t.Errorf("records survive the loss of %d racks: %s %s", racksLost, verdict, details)
		}
	}
}

func TestReportUsesScenarioTermForRacks(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{"produce.stall": 9, "records.lost.acked": 5000})
	set.Cause = &result.Cause{
		Metric: "records.lost.acked", Why: "rack a was lost", Steps: []result.TimelineEvent{{At: time.Minute, Words: "rack a was lost"}},
		Machines: []result.Machine{{Name: "broker 1", Rack: "a"}}, Facts: result.CauseFacts{NamesOnlyFault: true},
	}
	var out strings.Builder
	if err := WriteMarkdown(&out, set); err != nil {
		t.Fatal(err)
	}
	if got := out.String(); strings.Contains(got, "rack a") || !strings.Contains(got, "records are lost when zone a is lost.") {
		t.Errorf("want only zone a, also in the headline:\n%s", got)
	}
}

func TestLossProbabilityIsOmittedForFewRuns(t *testing.T) {
	t.Parallel()
	for high, want := range map[float64]bool{0.708: false, 0.04: true} {
		set := zoneLossResult(map[string]float64{"loss.bound.acked": 600, "loss.probability": 0})
		m, _ := set.Metric("loss.probability")
		m.CI95 = result.Interval{High: high}
		if got := strings.Join(describeLossCertainty(set), " "); strings.Contains(got, "is at most") != want {
			t.Errorf("with an upper limit of %v: %s", high, got)
		}
	}
}

func TestLagReportOpensWithLagAtTimeOfDay(t *testing.T) {
	t.Parallel()
	set := zoneLossResult(map[string]float64{"lag.time": 2030, "lag.time{group=billing}": 2030})
	set.About, set.Grid = result.About{Duration: 4 * time.Hour, Begins: "2026-12-01T06:00:00"}, result.Grid{Step: time.Hour, Count: 4}
	set.Series = []result.SeriesSummary{timeSeriesOf("lag.time{group=billing}", 0, 500, 2030, 0)}
	d := resultReport(set)
	if want := "Consumer lag of group billing peaks at 34 min at 08:00."; d.verdict.headline != want || d.verdict.style == styleSuccess {
		t.Errorf("the verdict is %+v, want %q", d.verdict, want)
	}
	if d.keyFigures[0].value != "34 min" || !strings.HasPrefix(d.chart().Title, "Consumer lag") {
		t.Errorf("the first screen has %+v and the chart %q", d.keyFigures, d.chart().Title)
	}
}

func TestComparisonOpensWithRecommendation(t *testing.T) {
	t.Parallel()
	row := func(metric, unit string, a, b result.Figure, v compare.Verdict) compare.Row {
		return compare.Row{
			Metric: metric, Statistic: "value", Unit: unit, Verdict: v, SampleSize: 3,
			EstimateA: compare.Estimate{Value: a}, EstimateB: compare.Estimate{Value: b}, Difference: b - a,
		}
	}
	longerStall := row("produce.stall", "s", 9, 12, compare.Worse)
	for want, rows := range map[string][]compare.Row{
		"B (acks=all) is better: it reduces acknowledged records lost from 610 to 0. However, it increases longest write stall from 9 s to 12 s.": {
			row("records.lost.acked", "records", 614, 0, compare.Better), longerStall,
		},
		"A is better: it reduces longest write stall from 12 s to 9 s.": {longerStall},
		"Neither is better in every respect. B (acks=all) reduces reassignment time from 60 s to 30 s. However, it increases longest write stall from 9 s to 12 s.": {
			row("reassign.time", "s", 60, 30, compare.Better), longerStall,
		},
		"The comparison is inconclusive after 3 runs. In these runs, B reduces acknowledged records lost from 610 to 0. There are too few runs to confirm the differences statistically.": {
			row("records.lost.acked", "records", 614, 0, compare.NotSignificant),
		},
	} {
		v := comparisonVerdict(&compare.Comparison{Rows: rows, B: compare.ResultDescription{Overrides: []string{"producers.p.config.acks=all"}}})
		if got := v.headline + " " + v.details; !strings.HasPrefix(got, want) {
			t.Errorf("got  %s\nwant %s", got, want)
		}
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
	measured, approximate := zoneLossResult(nil), zoneLossResult(nil)
	measured.Origin = result.Measured
	approximate.Approximations = []result.Approximation{{Metrics: []string{"lag.time"}}}
	for want, set := range map[string]*result.Set{"measured on real Kafka": measured, "simulated. The figures for consumer lag are approximate": approximate} {
		var h htmlWriter
		if resultReport(set).writeFirstScreen(&h); !strings.Contains(h.String(), want) {
			t.Errorf("the first screen lacks %q:\n%s", want, h.String())
		}
	}
}

func TestHardwareGuessKeepsTheOnlyCaveat(t *testing.T) {
	var d document
	d.setCaveats([]string{"linger.ms is not modelled"}, false)
	d.leadWithHardwareGuess(&result.HardwareGuess{Words: "Set the hardware."})
	if v := d.verdict; !strings.Contains(v.notice, "linger.ms") || v.details != "Set the hardware." {
		t.Errorf("the verdict is %+v", v)
	}
}
