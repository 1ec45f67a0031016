package verify

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func TestLossesDecideTheVerdict(t *testing.T) {
	t.Parallel()
	e, _ := scenarios.ByName("zombie-leader-acks-1") // Its bound is below 30,000 records.
	spec, _ := parse.Scenario(e.Name, e.Source, parse.Options{})
	type values = map[string][][]float64
	const acked, dropped = metricname.RecordsLostAcked, metricname.RecordsLostBuffer
	for _, c := range []struct {
		name                                        string
		predicted                                   []float64
		lost, generated                             float64
		lostByControl, controlDrops, predictedDrops float64
		controlWarning                              diag.Kind
		sequences                                   int
		want                                        Verdict
	}{
		{name: "within the factor", lost: 1500, want: Pass},
		{name: "too many", lost: 1501, want: Fail},
		{name: "too few", lost: 660, want: Fail},
		{name: "within 100 records", predicted: []float64{10}, lost: 110, want: Pass},
		{name: "nothing lost", predicted: []float64{10}, want: Fail},
		{name: "not lost in every run", predicted: []float64{0, 1000, 1000}, want: NoData},
		{name: "above the bound", predicted: []float64{30_000}, lost: 30_000, want: Fail},
		{name: "too short to exceed the bound", lost: 1000, generated: 1000, want: NoData},
		{name: "repetitions of one sequence", lost: 1000, sequences: 1, want: NoData},
		{name: "the control loses a record", lost: 1000, lostByControl: 1, want: Fail},
		{name: "the control drops a record", lost: 1000, controlDrops: 1, want: Fail},
		{name: "the control drops far more", lost: 1000, controlDrops: 200, predictedDrops: 1, want: Fail},
		{name: "the control skips a fault", lost: 1000, controlWarning: diag.FaultSkipped, want: NoData},
	} {
		if c.predicted == nil {
			c.predicted = []float64{1000}
		}
		newInput := func(predicted, measured values) *ScenarioInput {
			measured[metricname.RecordsGenerated] = [][]float64{{cmp.Or(c.generated, 40_000)}}
			simulated := newResultSetFromSamples(t, result.Simulated, 1, len(predicted[acked][0]), predicted)
			return &ScenarioInput{
				Predicted: []*result.Set{simulated},
				Measured:  newResultSetFromSamples(t, result.Measured, 1, 1, measured),
			}
		}
		sequence := NewLossRuns(spec, newInput(values{acked: {c.predicted}}, values{acked: {{c.lost}}}), false, nil)
		control := newInput(values{acked: {{0}}, dropped: {{c.predictedDrops}}},
			values{acked: {{c.lostByControl}}, dropped: {{c.controlDrops}}})
		control.Measured.Warnings = []diag.Warning{{Kind: c.controlWarning}}
		var series Series
		for _, r := range append(NewLossRuns(spec, control, true, sequence), sequence...) {
			for i := range MinLossSequences {
				r.Scenario = fmt.Sprint("case ", i%cmp.Or(c.sequences, MinLossSequences))
				series.Losses = append(series.Losses, r)
			}
		}
		var v Verification
		v.SetSeries(&series)
		if v.Verdict != c.want {
			t.Errorf("%s: the verdict is %s, want %s: %+v", c.name, v.Verdict, c.want, series.LossSummary)
		}
	}
}
