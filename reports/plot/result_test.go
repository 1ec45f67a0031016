package plot_test

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/pagetest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// simulatedResult returns a result with a few series, some lost records and objectives.
func simulatedResult(t *testing.T) *result.Set {
	t.Helper()
	s := pagetest.LeaderCrashResult(t, result.Simulated, 1, 30)
	s.Objectives = []result.ObjectiveResult{
		{Expression: "max(produce.stall) < 12 s", Metric: "produce.stall", Limit: 12},
		{Expression: "P(produce.stall > 1 s) < 1", Metric: "produce.stall", Limit: math.NaN()},
	}
	line := slices.Repeat([]float64{2}, s.Grid.Count)
	for _, name := range []string{
		"leaders{broker=1}", "leaders{broker=2}", "lag.records{group=a}", "lag.records{group=b}",
	} {
		s.Series = append(s.Series, result.SeriesSummary{Name: name, Mean: line, Min: line, Max: line})
	}
	slices.SortFunc(s.Series, func(a, b result.SeriesSummary) int { return strings.Compare(a.Name, b.Name) })
	return s
}

func TestResultFiguresHaveExpectedNamesAndLabels(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	s := simulatedResult(t)
	svgs := map[string]string{}
	var names []string
	for _, f := range append(plot.ResultTimeCharts(s), plot.ResultDistributions(s)...) {
		pagetest.CheckValidImages(t, f)
		names = append(names, f.Name)
		svgs[f.Name] = pagetest.RenderInline(t, f)
	}
	want := []string{
		"time-lag-records", "time-leaders",
		"distribution-records.lost.acked", "distribution-produce.latency", "distribution-lag.records",
		"distribution-produce.stall", "distribution-leaderless.time",
	}
	if !slices.Equal(names, want) {
		t.Errorf("figures %v, want %v", names, want)
	}
	pagetest.CheckContains(t, svgs["distribution-produce.stall"], "p50 ", "p95 ")
	pagetest.CheckContains(t, svgs["distribution-produce.latency"], "10 ms", "1 s", "p99.9 ")
	for _, name := range []string{"time-leaders", "distribution-produce.stall", "distribution-lag.records"} {
		messages.Check(t, name, pagetest.WordLabels(svgs[name]))
	}
	tooltip := regexp.MustCompile(`<title>[^<]*\b15 s\n[^<]*</title>`).FindString(svgs["time-leaders"])
	messages.Check(t, "tooltip at the crash", tooltip)
	for _, name := range []string{"distribution-produce.stall", "distribution-lag.records"} {
		messages.Check(t, name+": first tooltip",
			regexp.MustCompile(`<title>[^<]*%[^<]*</title>`).FindString(svgs[name]))
	}
}

// The distribution of lost records must mark the upper bound on losses, even if no records were
// lost.
func TestLossDistributionShowsTheoreticalBound(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	var runs []*resulttest.RunBuilder
	for i := range 4 {
		runs = append(
			runs,
			resulttest.NewRunBuilder().WithRecordCount("acked", 100).WithRecordCount("delivered",
				100).WithValue("loss.bound.acked", float64(40+i)),
		)
	}
	figures := plot.ResultDistributions(resulttest.NewResultSet(t, resulttest.NewExampleHeader(), runs...))
	if len(figures) != 1 {
		t.Fatalf("%d figures, want 1", len(figures))
	}
	messages.Check(t, "a bound of 43", pagetest.WordLabels(pagetest.RenderInline(t, figures[0])))
}

// An inline figure must use the page's colors and fonts, have no title of its own, and fix the
// width of its text elements.
func TestInlineFiguresUsePageStyles(t *testing.T) {
	t.Parallel()
	for _, f := range slices.Concat(plot.ResultTimeCharts(simulatedResult(t)),
		plot.ResultDistributions(simulatedResult(t))) {
		if colours := regexp.MustCompile(`#[0-9A-Fa-f]{6}`).FindAllString(pagetest.RenderInline(t, f),
			-1); len(colours) > 0 {
			t.Errorf("%s: the colours %v do not follow the page", f.Name, colours)
		}
	}
	f := plot.ResultTimeCharts(simulatedResult(t))[0]
	text := pagetest.RenderInline(t, f)
	if strings.Contains(text, "font-family") || strings.Contains(text, "<?xml") ||
		strings.Contains(text, ">"+f.Title+"<") {
		t.Errorf("the figure has a font, a header or a title of its own:\n%s", text)
	}
	texts := regexp.MustCompile(`<text [^>]*>[^<]{2,}</text>`).FindAllString(text, -1)
	for _, e := range texts {
		if !strings.Contains(e, "textLength=") {
			t.Errorf("no width: %s", e)
		}
	}
	if len(texts) < 10 {
		t.Errorf("only %d texts", len(texts))
	}
	for _, v := range plot.CSSVariables() {
		if len(v.LightThemeColour) != 7 || len(v.DarkThemeColour) != 7 {
			t.Errorf("the colour %+v", v)
		}
	}
}

func TestBrokerLabelsIncludeClusterName(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	h := resulttest.NewExampleHeader()
	h.Grid = result.Grid{Step: time.Second, Count: 3}
	run := resulttest.NewRunBuilder()
	for _, name := range []string{
		"leaders{cluster=east,broker=1}", "leaders{cluster=west,broker=1}", "lag.time{group=a}",
	} {
		run.WithSeries(name, 1, 2, 3)
	}
	figures := plot.ResultTimeCharts(resulttest.NewResultSet(t, h, run))
	if len(figures) != 2 || figures[1].Name != "time-leaders" {
		t.Fatalf("%d figures, want the lag and the leaders", len(figures))
	}
	messages.Check(t, "east and west", pagetest.WordLabels(pagetest.RenderInline(t, figures[1])))
}

// Lines that share a color must differ in their dash pattern.
func TestManyLinesHaveDistinctStyles(t *testing.T) {
	t.Parallel()
	h := resulttest.NewExampleHeader()
	h.Grid = result.Grid{Step: time.Second, Count: 3}
	run := resulttest.NewRunBuilder()
	for b := range 14 {
		run.WithSeries("network.in{broker="+string(rune('a'+b))+"}", float64(b), float64(b), float64(b))
	}
	figures := plot.ResultTimeCharts(resulttest.NewResultSet(t, h, run))
	if len(figures) != 1 {
		t.Fatalf("%d figures", len(figures))
	}
	styles := map[string]int{}
	linePattern := regexp.MustCompile(`<path d="M[^"]*L[^"]*L[^"]*" style="([^"]*stroke:[^"]*)"`)
	for _, m := range linePattern.FindAllStringSubmatch(pagetest.RenderInline(t, figures[0]), -1) {
		styles[m[1]]++
	}
	for style, n := range styles {
		if n > 1 {
			t.Errorf("%d lines look the same: %s", n, style)
		}
	}
	if len(styles) < 14 {
		t.Errorf("only %d different lines", len(styles))
	}
}

// With 30 consumer groups, the six with the least lag must be omitted, and the figure's note must
// mention it.
func TestChartShowsOnlyHighestOfManySeries(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	s := pagetest.LeaderCrashResult(t, result.Simulated, 1, 30)
	s.Series = nil
	for i := range 30 {
		line := slices.Repeat([]float64{float64(100 + i)}, s.Grid.Count)
		s.Series = append(s.Series, result.SeriesSummary{
			Name: fmt.Sprintf("lag.records{group=g%02d}", i), Mean: line, Min: line, Max: line,
		})
	}
	figures := plot.ResultTimeCharts(s)
	if len(figures) != 1 {
		t.Fatalf("%d figures, want 1", len(figures))
	}
	messages.Check(t, "caption", figures[0].HTMLCaption)
	svg := pagetest.RenderInline(t, figures[0])
	if !strings.Contains(svg, ">g29<") || !strings.Contains(svg, ">g06<") || strings.Contains(svg, ">g05<") {
		t.Error("the lines are not those of the groups g06 … g29")
	}
}
