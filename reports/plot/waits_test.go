package plot_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/pagetest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/plot"
)

func TestEveryReasonHasItsOwnLabelAndColour(t *testing.T) {
	t.Parallel()
	later := plot.StyleOfReason("later_reason")
	if later.Label != "later_reason" {
		t.Errorf("an unknown reason has the label %q", later.Label)
	}
	taken := []string{later.CSSColour()}
	for _, v := range plot.CSSVariables() { // A page would replace these colors in the chart, but not in the bar.
		taken = append(taken, v.LightThemeColour)
	}
	for _, r := range wait.Reasons {
		style := plot.StyleOfReason(r)
		if slices.Contains(taken, style.Label) || slices.Contains(taken, style.CSSColour()) {
			t.Errorf("%s needs a label and a color of its own in StyleOfReason", r)
		}
		if contrast := contrastWithBlack(t, style.CSSColour()); !(contrast >= 4.5) {
			t.Errorf("black text on %s has a contrast ratio of %.1f", r, contrast)
		}
		taken = append(taken, style.Label, style.CSSColour())
	}
}

// contrastWithBlack returns the contrast ratio of WCAG 2, for a color whose channels are all above 10.
func contrastWithBlack(t *testing.T, hex string) float64 {
	t.Helper()
	var r, g, b uint8
	if _, err := fmt.Sscanf(hex, "#%02X%02X%02X", &r, &g, &b); err != nil {
		t.Fatal(err)
	}
	linear := func(channel uint8) float64 { return math.Pow((float64(channel)/255+0.055)/1.055, 2.4) }
	return (0.2126*linear(r) + 0.7152*linear(g) + 0.0722*linear(b) + 0.05) / 0.05
}

func TestWaitChartStacksReasonsOnTheClockOfTheReport(t *testing.T) {
	t.Parallel()
	about := result.About{Duration: 4 * time.Hour, Begins: "2026-03-02T08:00:00Z"}
	f := plot.WaitChart(&about, &wait.Timeline{Step: 3600, Series: []wait.ReasonSeries{
		{Reason: wait.Link, Seconds: []float64{0.1, 0.1, 0.1}},
		{Reason: wait.Processing, Seconds: []float64{0, 40}},
		{Reason: wait.Commit, Seconds: []float64{10, 70, 0}},
	}}, "time-waits", "Lag by reason", "")
	pagetest.RenderFigure(t, f)
	text := pagetest.RenderInline(t, f)
	label := func(r wait.Reason) string { return plot.StyleOfReason(r).Label }
	for _, want := range []string{
		">100</text>",   // Only the sum of the reasons reaches this tick.
		">12:00</text>", // The axis covers the run, although the timeline ends earlier.
		"<title>at 10:00\n" + label(wait.Commit) + " 70 s\n" + label(wait.Processing) + " 40 s</title>",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the chart lacks %q", want)
		}
	}
	if strings.Contains(text, label(wait.Link)) || strings.Contains(text, "NaN") {
		t.Error("the chart has an invisible reason or NaN")
	}
	if n := strings.Count(text, ">2</text>"); n != 2 {
		t.Errorf("the number of the second band occurs %d times, want once in the legend and once in the band", n)
	}
}

func TestWaitChartNumbersNarrowSpike(t *testing.T) {
	t.Parallel()
	timeline := &wait.Timeline{Step: 1, Series: []wait.ReasonSeries{{Reason: wait.NoLeader, Seconds: []float64{0, 90}}}}
	f := plot.WaitChart(&result.About{Duration: 100 * time.Second}, timeline, "name", "title", "")
	if n := strings.Count(pagetest.RenderInline(t, f), ">1</text>"); n != 2 {
		t.Errorf("the number occurs %d times, want once in the legend and once beside the spike", n)
	}
}

func TestEmptyOrDamagedTimelineHasNoChart(t *testing.T) {
	t.Parallel()
	of := func(seconds ...float64) []wait.ReasonSeries {
		return []wait.ReasonSeries{{Reason: wait.Commit, Seconds: seconds}}
	}
	for _, timeline := range []*wait.Timeline{
		nil, {Step: 1}, {Step: 1, Series: of(0, -1)}, {Step: 0, Series: of(1)}, {Step: 1e300, Series: of(1)},
	} {
		if plot.WaitChart(&result.About{}, timeline, "name", "title", "") != nil {
			t.Errorf("%+v has a chart", timeline)
		}
	}
}
