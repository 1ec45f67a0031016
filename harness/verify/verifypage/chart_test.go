package verifypage_test

import (
	"bytes"
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/harness/verify/verifypage"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/pagetest"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
)

// verificationFigures returns figures that compare predictions with measurements. The draws
// parameter is the number of predicted results. Each result stands for one random sample of the
// hardware parameters.
func verificationFigures(t *testing.T, draws int) []*plot.Figure {
	t.Helper()
	in := verify.ScenarioInput{Measured: pagetest.LeaderCrashResult(t, result.Measured, 99, 5)}
	for d := range draws {
		in.Predicted = append(in.Predicted, pagetest.LeaderCrashResult(t, result.Simulated, uint64(d), 120/draws))
	}
	v, err := verify.Compare([]verify.ScenarioInput{in})
	if err != nil {
		t.Fatal(err)
	}
	return verifypage.VerificationFigures(&v.Scenarios[0])
}

func TestVerificationPlotsEveryMetricThatAffectsVerdict(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	var got []string
	svgs := map[string]string{}
	for _, f := range verificationFigures(t, 1) {
		got = append(got, f.Name)
		svgs[f.Name] = pagetest.CheckValidImages(t, f)
	}
	want := []string{
		"overview", "time-lag.records", "records.delivered", "records.lost.acked", "produce.latency", "produce.stall",
		"produce.availability", "leaderless.time", "lag.records", "network.in",
	}
	// Ignore the durability figures. They are derived from the lost records, and are plotted only
	// because they vary between replications.
	got = slices.DeleteFunc(got, func(name string) bool { return strings.HasPrefix(name, "durability.") })
	if !slices.Equal(got, want) {
		t.Errorf("figures %v, want %v", got, want)
	}
	pagetest.CheckContains(t, svgs["produce.latency"], "[ms]", "10 ms", "99.9")
	pagetest.CheckContains(t, svgs["produce.stall"], "[s]")
	for _, name := range []string{"overview", "produce.latency", "produce.stall", "time-lag.records"} {
		messages.Check(t, name, pagetest.WordLabels(svgs[name]))
	}
}

func TestFiguresAreDeterministic(t *testing.T) {
	t.Parallel()
	first, second := verificationFigures(t, 4), verificationFigures(t, 4)
	if len(first) != len(second) {
		t.Fatalf("%d figures and %d", len(first), len(second))
	}
	for i := range first {
		svg, picture := pagetest.RenderFigure(t, first[i])
		again, pictureAgain := pagetest.RenderFigure(t, second[i])
		if !bytes.Equal(svg, again) || !bytes.Equal(picture, pictureAgain) {
			t.Errorf("%s differs", first[i].Name)
		}
	}
}

func TestOverviewHandlesZeroWidthIntervalsAndOutliers(t *testing.T) {
	t.Parallel()
	nan := result.Figure(math.NaN())
	s := &verify.ScenarioResult{Name: "s", Verdict: verify.Fail, Rows: []verify.MetricRow{
		{
			Metric:          "records.lost.acked",
			Statistic:       "value",
			Unit:            "records",
			CountsInVerdict: true,
			Measured:        []result.Figure{0, 500, nan},
			MeasuredMedian:  250,
		},
		{
			Metric:          "produce.stall",
			Statistic:       "value",
			Unit:            "s",
			CountsInVerdict: true,
			IntervalLow:     7,
			IntervalHigh:    10,
			PredictedMedian: 8.6,
			Measured:        []result.Figure{8, 11, 99},
			MeasuredMedian:  11,
		},
	}}
	svg := pagetest.CheckValidImages(t, verifypage.VerificationOverviewFigure(s))
	for _, wantText := range []string{"0 → 250", "7 … 10 s → 11 s"} {
		if !strings.Contains(svg, wantText) {
			t.Errorf("the overview does not say %q", wantText)
		}
	}
}

func TestVerificationPlotsTheDayOfAGroupWithASizeSeries(t *testing.T) {
	t.Parallel()
	values := []result.Figure{1, 5, 1}
	band := verify.SeriesWithRange{Low: values, Mean: values, High: values}
	s := &verify.ScenarioResult{PlotData: &verify.PlotData{DurationSeconds: 2, SeriesStepSeconds: 1}}
	for _, name := range []string{"records.generated", "lag.time{group=g}", "consumers.members{group=g}"} {
		s.PlotData.TimeSeries = append(s.PlotData.TimeSeries,
			verify.SeriesComparison{Name: name, Predicted: band, Measured: band})
	}
	day := verifypage.VerificationFigures(s)[0]
	var svg strings.Builder
	if err := day.WriteSVG(&svg); err != nil || day.Name != "day-g" {
		t.Fatalf("the first figure is %s: %v", day.Name, err)
	}
	for _, panel := range []string{"Traffic", "Consumers", "Lag"} {
		if !strings.Contains(svg.String(), panel) {
			t.Errorf("the panel %s is missing", panel)
		}
	}
}

func TestNoOverviewWithoutPlottableData(t *testing.T) {
	t.Parallel()
	if f := verifypage.VerificationOverviewFigure(&verify.ScenarioResult{
		Rows: []verify.MetricRow{{Metric: "fencings", Statistic: "value"}},
	}); f != nil {
		t.Errorf("an overview of nothing: %+v", f)
	}
}

func TestInlineFiguresUsePageColours(t *testing.T) {
	t.Parallel()
	for _, f := range verificationFigures(t, 4) {
		if colours := regexp.MustCompile(`#[0-9A-Fa-f]{6}`).FindAllString(pagetest.RenderInline(t, f),
			-1); len(colours) > 0 {
			t.Errorf("%s: the colours %v do not follow the page", f.Name, colours)
		}
	}
}
