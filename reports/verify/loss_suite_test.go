package verify

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func TestLossesDecideTheVerdict(t *testing.T) {
	t.Parallel()
	e, _ := scenarios.ByName("zombie-leader-acks-1") // It generates 27,000 records.
	spec, _ := scenarios.Parse(e.Name, e.Source, nil)
	newRuns := func(isControl bool, predicted []float64, lost, dropped float64) []LossRun {
		return NewLossRuns(spec, &ScenarioInput{
			Predicted: []*result.Set{newResultSetFromSamples(t, result.Simulated, 1, len(predicted),
				map[string][][]float64{metricname.RecordsLostAcked: {predicted}})},
			Measured: newResultSetFromSamples(t, result.Measured, 1, 1, map[string][][]float64{
				metricname.RecordsLostAcked: {{lost}}, metricname.RecordsLostBuffer: {{dropped}},
			}),
		}, isControl)
	}
	for _, c := range []struct {
		name                                  string
		predicted                             []float64
		lost, lostByControl, droppedByControl float64
		want                                  Verdict
	}{
		{"within the factor", []float64{1000}, 1500, 0, 0, Pass},
		{"too many", []float64{1000}, 1501, 0, 0, Fail},
		{"too few", []float64{1000}, 660, 0, 0, Fail},
		{"within 100 records", []float64{10}, 110, 0, 0, Pass},
		{"nothing lost", []float64{10}, 0, 0, 0, Fail},
		{"not lost in every run", []float64{0, 1000, 1000}, 0, 0, 0, NoData},
		{"above the bound", []float64{30_000}, 30_000, 0, 0, Fail},
		{"the control loses a record", []float64{1000}, 1000, 1, 0, Fail},
		{"the control drops a record", []float64{1000}, 1000, 0, 1, Fail},
	} {
		var v Verification
		v.SetSeries(&Series{Losses: append(newRuns(false, c.predicted, c.lost, 0),
			newRuns(true, []float64{0}, c.lostByControl, c.droppedByControl)...)})
		if v.Verdict != c.want {
			t.Errorf("%s: the verdict is %s, want %s: %+v", c.name, v.Verdict, c.want, v.Series.LossSummary)
		}
	}
}
