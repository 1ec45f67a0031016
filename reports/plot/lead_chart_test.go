package plot_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/pagetest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resultWithSeries returns a result of one run with samples every step, and a fault from the second
// to the fifth sample.
func resultWithSeries(t *testing.T, step time.Duration, run *resulttest.RunBuilder) *result.Set {
	t.Helper()
	h := resulttest.NewExampleHeader()
	h.Grid = result.Grid{Step: step, Count: 7}
	h.About = result.About{
		Duration: 6 * step,
		Faults: []result.Fault{
			{At: step, Until: 4 * step, Words: "rack loss: rack a", Kind: scenario.RackLoss, Target: "rack a"},
		},
	}
	return resulttest.NewResultSet(t, h, run)
}

func TestWritesLeadChartMarksFaultAndRecovery(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	chart := func(acked ...float64) *plot.Figure {
		run := resulttest.NewRunBuilder().WithSeries("records.generated", 90, 90, 90, 90, 90, 90,
			90).WithSeries("records.acked", acked...)
		return plot.WritesLeadChart(resultWithSeries(t, 10*time.Second, run))
	}
	recovered := chart(90, 0, 40, 230, 90, 90, 90)
	messages.Check(t, "recovery", pagetest.WordLabels(pagetest.RenderInline(t, recovered))+recovered.HTMLCaption)
	messages.Check(t, "some partitions stall for longer",
		pagetest.WordLabels(pagetest.RenderInline(t, chart(90, 0, 80, 80, 200, 90, 90))))
	messages.Check(t, "no recovery", pagetest.WordLabels(pagetest.RenderInline(t, chart(90, 0, 0, 0, 0, 0, 0))))
}

func TestWritesLeadChartDoesNotMarkFullRecoveryDuringLongestStall(t *testing.T) {
	t.Parallel()
	run := resulttest.NewRunBuilder().WithSeries("records.generated", 90, 90, 90, 90, 90, 90,
		90).WithSeries("records.acked", 90, 0, 170, 87, 87, 99, 90)
	set := resultWithSeries(t, 10*time.Second, run)
	set.Metrics = []result.Metric{{Name: "produce.stall", Mean: 38}}
	set.About.Text = "cluster: {zones: 3}"
	golden.NewMessages(t).Check(t, "a stall of 38 s",
		pagetest.WordLabels(pagetest.RenderInline(t, plot.WritesLeadChart(set))))
}

func TestLagLeadChartUsesTimeOfDay(t *testing.T) {
	t.Parallel()
	set := resultWithSeries(t, time.Hour,
		resulttest.NewRunBuilder().WithSeries("lag.time{group=g}", 0, 0, 900, 400, 1, 0, 0))
	set.About.Begins = "2026-12-01T05:00:00"
	set.Objectives = []result.ObjectiveResult{{Metric: "lag.time{group=g}", Limit: 120}}
	svg := pagetest.RenderInline(t, plot.LagLeadChart(set, "{group=g}"))
	pagetest.CheckContains(t, svg, ">07:00<")
	golden.NewMessages(t).Check(t, "from 05:00", pagetest.WordLabels(svg))
}

func TestRecurringLagHasNoCatchUpTime(t *testing.T) {
	t.Parallel()
	set := resultWithSeries(t, time.Hour,
		resulttest.NewRunBuilder().WithSeries("lag.time{group=g}", 90, 9, 80, 9, 80, 9, 0))
	if at, found := plot.CatchUpTime(set, "{group=g}"); found {
		t.Errorf("caught up at %v, although the group caught up and fell behind several times", at)
	}
}

func TestBarChartOmitsColumnsInsteadOfBreakingWords(t *testing.T) {
	t.Parallel()
	chart := plot.BarChart{
		Rows: []plot.BarRow{{Name: "acks 1"}, {Name: "acks all", Emphasis: plot.EmphasisRecommended}},
	}
	for _, title := range []string{"durability.end_to_end.nines", "USD per month", "longest stall", "p99 latency"} {
		chart.Columns = append(chart.Columns, plot.BarColumn{
			Title: title, Bars: []plot.Bar{{Value: 7, Label: "7 s"}, {Value: math.NaN(), Label: "–"}},
		})
	}
	svg := pagetest.RenderInline(t, chart.Figure())
	pagetest.CheckContains(t, svg, ">durability.end_to_end.nines<", ">USD per month<", ">acks all<", ">7 s<")
	if strings.Contains(svg, "p99 latency") || strings.Contains(svg, "NaN") || strings.Contains(svg, "…") {
		t.Errorf("want only the columns whose headings fit:\n%s", svg)
	}
}

func TestGroupCatchesUpAtItsUsualLag(t *testing.T) {
	t.Parallel()
	for before, want := range map[float64]time.Duration{3: 3 * time.Hour, 0: 6 * time.Hour, 25: 6 * time.Hour} {
		set := resultWithSeries(t, time.Hour,
			resulttest.NewRunBuilder().WithSeries("lag.time{group=g}", before, 40, 12, 3, 4, 3, 1))
		if at, found := plot.CatchUpTime(set, "{group=g}"); !found || at != want {
			t.Errorf("with %g s of lag before the fault, it caught up at %v, want %v", before, at, want)
		}
	}
}
