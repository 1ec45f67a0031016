package plot_test

import (
	"bytes"
	"errors"
	"fmt"
	"image/png"
	"math"
	"os"
	"path/filepath"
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
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// leaderCrashResult returns a result with n runs in which a partition leader crashes.
func leaderCrashResult(t *testing.T, origin result.Origin, seed uint64, n int) *result.Set {
	t.Helper()
	header := resulttest.NewExampleHeader()
	header.Origin = origin
	header.About = crashScenario()
	header.Grid = result.Grid{Step: time.Second, Count: 41}
	var all []*resulttest.RunBuilder
	for i := range n {
		s := rng.New(rng.DeriveSeed(seed, uint64(i)), "plot", "runs")
		outage := 9 - 2*s.Float64() + 1.125*s.Float64()
		var latencies []int64
		for range 500 {
			latencies = append(latencies, int64(1e9*0.005*math.Exp(0.4*s.Norm())))
		}
		for k := range 4 {
			latencies = append(latencies, int64(1e9*outage/float64(k+1)))
		}
		lag := make([]float64, 41)
		for k := range lag {
			since := float64(k) - 15
			switch {
			case k == 40:
				lag[k] = math.NaN()
			case since >= 0 && since < outage:
				lag[k] = 300 * since
			case since >= outage && since < outage+4:
				lag[k] = 300 * outage * (1 - (since-outage)/4)
			}
		}
		lost := 0.0
		if s.Float64() < 0.2 {
			lost = float64(s.IntN(40))
		}
		all = append(all, resulttest.NewRunBuilder().
			WithRecordCount("acked", 40000).WithRecordCount("delivered", 40000-lost).WithRecordCount("lost.acked",
			lost).
			WithValue("elections.clean", 4).
			WithValue("produce.stall", outage+0.3*s.Exp()).
			WithValue("leaderless.time", 4*outage).
			WithRatio("produce.availability", 360-4*outage, 360).
			WithDistribution("produce.latency", latencies...).
			WithDistribution("lag.records", 0, 0, 0, int64(300*outage)).
			WithDistribution("network.in", int64(1e6+10000*s.Norm()), int64(9e6+100000*s.Norm())).
			WithSeries("lag.records", lag...).
			WithSeries("records.phantom", slices.Repeat([]float64{math.NaN()}, 41)...))
	}
	return resulttest.NewResultSet(t, header, all...)
}

// crashScenario describes a scenario with one fault that heals and one that does not.
func crashScenario() result.About {
	return result.About{Duration: 35 * time.Second, Warmup: 5 * time.Second, Faults: []result.Fault{
		{
			At:    15 * time.Second,
			Until: 30 * time.Second,
			Words: "broker crash: leader of events-0",
			Kind:  scenario.BrokerCrash,
		},
		{
			At:    16 * time.Second,
			Until: result.NoEndTime,
			Words: "consumer crash: member 1 of viewing-history",
			Kind:  scenario.ConsumerCrash,
		},
	}}
}

// verificationFigures returns figures that compare predictions with measurements. The draws
// parameter is the number of predicted results. Each result stands for one random sample of the
// hardware parameters.
func verificationFigures(t *testing.T, draws int) []*plot.Figure {
	t.Helper()
	in := verify.ScenarioInput{Measured: leaderCrashResult(t, result.Measured, 99, 5)}
	for d := range draws {
		in.Predicted = append(in.Predicted, leaderCrashResult(t, result.Simulated, uint64(d), 120/draws))
	}
	v, err := verify.Compare([]verify.ScenarioInput{in})
	if err != nil {
		t.Fatal(err)
	}
	return plot.VerificationFigures(&v.Scenarios[0])
}

// renderFigure returns a figure as SVG and PNG. If $PAGES is set, it also saves both in that
// directory for inspection.
func renderFigure(t *testing.T, f *plot.Figure) (svg, picture []byte) {
	t.Helper()
	var a, b bytes.Buffer
	if err := errors.Join(f.WriteSVG(&a), f.WritePNG(&b)); err != nil {
		t.Fatal(err)
	}
	if dir := os.Getenv("PAGES"); dir != "" {
		path := filepath.Join(dir, f.Name)
		if err := errors.Join(os.WriteFile(path+".svg", a.Bytes(), 0o644),
			os.WriteFile(path+".png", b.Bytes(), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	return a.Bytes(), b.Bytes()
}

// checkValidImages checks that a figure renders to a valid PNG and to an SVG without NaN or Inf,
// and returns the SVG.
func checkValidImages(t *testing.T, f *plot.Figure) (svg string) {
	t.Helper()
	vector, picture := renderFigure(t, f)
	if !bytes.Contains(vector, []byte("<svg")) || !bytes.Contains(vector, []byte("</svg>")) {
		t.Errorf("%s: no SVG", f.Name)
	}
	for _, bad := range []string{"NaN", "Inf"} {
		if bytes.Contains(vector, []byte(bad)) {
			t.Errorf("%s: the SVG has %s in it", f.Name, bad)
		}
	}
	decoded, err := png.Decode(bytes.NewReader(picture))
	if err != nil {
		t.Fatalf("%s: %v", f.Name, err)
	}
	if size := decoded.Bounds().Size(); size.X < 700 || size.Y < 100 {
		t.Errorf("%s is only %v", f.Name, size)
	}
	if r, g, b, a := decoded.At(1, 1).RGBA(); r != 0xffff || g != 0xffff || b != 0xffff || a != 0xffff {
		t.Errorf("%s: the paper is not white", f.Name)
	}
	return string(vector)
}

func TestVerificationPlotsEveryMetricThatAffectsVerdict(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	var got []string
	svgs := map[string]string{}
	for _, f := range verificationFigures(t, 1) {
		got = append(got, f.Name)
		svgs[f.Name] = checkValidImages(t, f)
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
	checkContains(t, svgs["produce.latency"], "[ms]", "10 ms", "99.9")
	checkContains(t, svgs["produce.stall"], "[s]")
	for _, name := range []string{"overview", "produce.latency", "produce.stall", "time-lag.records"} {
		messages.Check(t, name, wordLabels(svgs[name]))
	}
}

func TestFiguresAreDeterministic(t *testing.T) {
	t.Parallel()
	first, second := verificationFigures(t, 4), verificationFigures(t, 4)
	if len(first) != len(second) {
		t.Fatalf("%d figures and %d", len(first), len(second))
	}
	for i := range first {
		svg, picture := renderFigure(t, first[i])
		again, pictureAgain := renderFigure(t, second[i])
		if !bytes.Equal(svg, again) || !bytes.Equal(picture, pictureAgain) {
			t.Errorf("%s differs", first[i].Name)
		}
	}
}

func TestNoFigureWithoutPlottableData(t *testing.T) {
	t.Parallel()
	if f := plot.VerificationOverviewFigure(&verify.ScenarioResult{
		Rows: []verify.MetricRow{{Metric: "fencings", Statistic: "value"}},
	}); f != nil {
		t.Errorf("an overview of nothing: %+v", f)
	}
	f := plot.FittedVsMeasured("t", "", "s", []plot.CalibrationPoint{
		{Measured: 0, Fitted: 1}, {Measured: math.NaN(), Fitted: 1},
	})
	if f != nil {
		t.Error("a scatter of nothing")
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
	svg := checkValidImages(t, plot.VerificationOverviewFigure(s))
	for _, wantText := range []string{"0 → 250", "7 … 10 s → 11 s"} {
		if !strings.Contains(svg, wantText) {
			t.Errorf("the overview does not say %q", wantText)
		}
	}
}

func TestFittedVsMeasuredHasAxesAndLegend(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	stream := rng.New(3, "fitted", "")
	var pairs []plot.CalibrationPoint
	for g := range 7 {
		for range 5 {
			m := 0.001 * math.Exp(2*stream.Norm())
			pairs = append(pairs, plot.CalibrationPoint{
				Category:  fmt.Sprintf("delivery.latency of group %d", g),
				Measured:  m,
				Fitted:    m * math.Exp(0.05*stream.Norm()),
				LogStdErr: 0.05,
			})
		}
	}
	f := plot.FittedVsMeasured("Latencies of a healthy cluster", "a machine", "s", pairs)
	svg := checkValidImages(t, f)
	checkContains(t, svg, "delivery.latency of group 6", "1 ms")
	messages.Check(t, "labels", wordLabels(svg))
}

func TestWriteErrorsAreReturned(t *testing.T) {
	t.Parallel()
	f := plot.FittedVsMeasured("t", "", "s", []plot.CalibrationPoint{{Measured: 1, Fitted: 1}})
	if err := f.WriteSVG(pagetest.FailingWriter{}); !errors.Is(err, pagetest.ErrDiskFull) {
		t.Errorf("SVG: %v", err)
	}
	if err := f.WritePNG(pagetest.FailingWriter{}); !errors.Is(err, pagetest.ErrDiskFull) {
		t.Errorf("PNG: %v", err)
	}
}

// wordLabels returns the distinct labels of an SVG that contain a word, one per line. It omits the
// numbers on the axes.
func wordLabels(svg string) string {
	var labels []string
	for _, m := range regexp.MustCompile(`<text[^>]*>([^<]*\pL{3}[^<]*)</text>`).FindAllStringSubmatch(svg, -1) {
		if label := m[1] + "\n"; !slices.Contains(labels, label) {
			labels = append(labels, label)
		}
	}
	return strings.Join(labels, "")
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
	day := plot.VerificationFigures(s)[0]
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
