package plot_test

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/pagetest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/plot"
)

func steadyRun() *resulttest.RunBuilder {
	return resulttest.NewRunBuilder().WithSeries("records.generated", 90, 90, 90, 90, 90, 90, 90)
}

func TestDayChartShowsWorstRunAndEventsBetweenSamples(t *testing.T) {
	t.Parallel()
	run := steadyRun().WithSeries("lag.time{group=g}", 0, 0, 20, 0, 0, 0, 0).
		WithSeries("under_replicated", 0, 0, 0, 0, 0, 0, 0)
	set := resultWithSeries(t, time.Hour, run)
	lag, _ := set.SeriesByName("lag.time{group=g}")
	lag.Max[2] = 45
	set.Activity = result.Activity{
		Rebalances:       result.GridCounts{0, 0, 2},
		UncleanElections: result.GridCounts{0, 0, 7},
		UnderReplicated:  result.GridCounts{0, 0, 60},
		Consumers:        result.GridCounts{3, 3, 8, 8, 8, 3, 3},
	}
	pagetest.CheckContains(t, pagetest.RenderInline(t, plot.DayChart(set, "{group=g}")), ">3 to 8<", ">peak 60<",
		">unclean elections<",
		"01:00 to 02:00\nTraffic: 90/s\nConsumers: 8\nRebalances: up to 2\nConsumer lag: 45 s\n"+
			"Under-replicated partitions: 60\nUnclean elections: up to 7")
	if plot.DayChart(resultWithSeries(t, time.Minute, run), "{group=g}") != nil {
		t.Error("a run of six minutes has a day chart")
	}
}

func TestWritesChartWithoutShortfallShowsOnlyInput(t *testing.T) {
	t.Parallel()
	for lowest, want := range map[float64]bool{89: true, 60: false} {
		run := steadyRun().WithSeries("records.acked", 90, 90, lowest, 90, 90, 90, 90)
		if got := plot.WritesLeadChart(resultWithSeries(t, time.Second, run)).ShowsOnlyInput; got != want {
			t.Errorf("with a dip to %v records/s, ShowsOnlyInput is %v", lowest, got)
		}
	}
}

func TestCloseUpShowsTheIncidentThatLosesRecords(t *testing.T) {
	t.Parallel()
	set := &result.Set{Replications: 1, Replay: &playback.Replay{Run: 1}}
	set.About.Duration = 24 * time.Hour
	for at := time.Hour; at <= 6*time.Hour; at += time.Hour {
		set.About.Faults = append(set.About.Faults, result.Fault{At: at, Until: at + 10*time.Minute})
	}
	set.Replay.Main.Totals.Lost.Set(playback.MillisOf(time.Hour), 100)
	set.Replay.Main.Totals.Lost.Set(playback.MillisOf(6*time.Hour), 800)

	chart := plot.IncidentChart(set)
	pagetest.CheckContains(t, chart.Title+pagetest.RenderInline(t, chart), "from 05:58 to 06:15", ">up to 700<")
}
