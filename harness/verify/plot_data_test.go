package verify_test

import (
	"bytes"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestPlotDataHoldsPredictionAndMeasurement builds plot data from two simulations with different
// hardware profiles and one measurement. The data must be complete and survive a JSON round trip.
func TestPlotDataHoldsPredictionAndMeasurement(t *testing.T) {
	t.Parallel()
	header := resulttest.NewExampleHeader()
	header.Grid = result.Grid{Step: time.Second, Count: 3}
	header.About = result.About{
		Description: "A leader dies.",
		Text:        "scenario: x\n",
		Overrides:   []string{"seed=7"},
		Duration:    3 * time.Second,
		Warmup:      time.Second,
		Faults: []result.Fault{
			{
				At:     time.Second,
				Until:  2 * time.Second,
				Words:  "broker crash: broker 1",
				Kind:   scenario.BrokerCrash,
				Target: "broker 1",
			},
			{
				At:     2 * time.Second,
				Until:  result.NoEndTime,
				Words:  "disk loss: broker 2",
				Kind:   scenario.DiskLoss,
				Target: "broker 2",
			},
		},
	}
	nan := math.NaN()
	newSet := func(origin result.Origin, latency int64, n int, lag ...float64) *result.Set {
		h := header
		h.Origin = origin
		var runs []*resulttest.RunBuilder
		for range n {
			runs = append(runs,
				resulttest.NewRunBuilder().WithRecordCount("delivered", 10).WithRecordCount("acked", 10).
					WithDistribution("produce.latency", latency).WithDistribution("produce.latency{topic=t}", latency).
					WithSeries("lag.records", lag...).WithSeries("leaderless", nan, nan, nan))
		}
		return resulttest.NewResultSet(t, h, runs...)
	}
	in := verify.ScenarioInput{
		// The predicted mean at the first time point is weighted by the number of runs: (1 +
		// 3·5)/4. Neither prediction has a value at the last time point.
		Predicted: []*result.Set{
			newSet(result.Simulated, 1e6, 1, 1, nan, nan), newSet(result.Simulated, 3e6, 3, 5, 1./3, nan),
		},
		Measured: newSet(result.Measured, 2e6, 2, 4, 2, 1),
	}
	v, err := verify.Compare([]verify.ScenarioInput{in})
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	if err := v.WriteJSON(&file); err != nil {
		t.Fatal(err)
	}
	read, err := verify.Read(&file)
	if err != nil {
		t.Fatal(err)
	}
	p := read.Scenarios[0].PlotData
	if len(p.TimeSeries) != 1 || p.TimeSeries[0].Name != "lag.records" {
		t.Fatalf("time lines: %+v", p.TimeSeries)
	}
	line := &p.TimeSeries[0]
	for name, c := range map[string]struct{ got, want []result.Figure }{
		"predicted":       {line.Predicted.Mean, []result.Figure{4, 0.33333, result.Figure(nan)}},
		"predicted range": {line.Predicted.Low, []result.Figure{1, 0.33333, result.Figure(nan)}},
		"measured":        {line.Measured.High, []result.Figure{4, 2, 1}},
	} {
		same := func(a, b result.Figure) bool { return a == b || (math.IsNaN(float64(a)) && math.IsNaN(float64(b))) }
		if !slices.EqualFunc(c.got, c.want, same) {
			t.Errorf("%s: %v, want %v", name, c.got, c.want)
		}
	}
	if len(p.Distributions) != 1 || p.Distributions[0].Metric != "produce.latency" {
		t.Fatalf("pooled: %+v", p.Distributions)
	}
	pooled := &p.Distributions[0]
	last := len(pooled.QuantileLevels) - 1
	if pooled.QuantileLevels[last] != 1 || pooled.Low[last] != 0.001 || pooled.High[last] != 0.003 ||
		pooled.Predicted[last] != 0.002 || pooled.Measured[last] != 0.002 {
		t.Errorf("pooled: %+v", pooled)
	}
	about := p.About()
	if about.Duration != 3*time.Second || about.Warmup != time.Second ||
		!slices.Equal(about.Faults, header.About.Faults) || about.Text != header.About.Text {
		t.Errorf("about: %+v", about)
	}
}

func TestPlotDataResamplesPredictionWithAnotherGrid(t *testing.T) {
	t.Parallel()
	newSet := func(step time.Duration, lag ...float64) *result.Set {
		h := resulttest.NewExampleHeader()
		h.Grid = result.Grid{Step: step, Count: len(lag)}
		return resulttest.NewResultSet(t, h, resulttest.NewRunBuilder().WithRecordCount("delivered", 10).
			WithRecordCount("acked", 10).WithSeries("lag.records", lag...))
	}
	v, err := verify.Compare([]verify.ScenarioInput{{
		Predicted: []*result.Set{newSet(3*time.Second, 1, 7)},
		Measured:  newSet(time.Second, 2, 2, 2, 2),
	}})
	if err != nil {
		t.Fatal(err)
	}
	got := v.Scenarios[0].PlotData.TimeSeries
	if len(got) != 1 || !slices.Equal(got[0].Predicted.Mean, []result.Figure{1, 1, 7, 7}) {
		t.Errorf("the series are %+v", got)
	}
}
