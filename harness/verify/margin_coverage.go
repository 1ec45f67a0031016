package verify

import "github.com/kafkasim/kafkasim/models/evidence"

// MarginCoverage counts the losses, duplicates, stalls and lags that are at most the upper end of their prediction
// interval with the model's margin. It does not affect the verdict.
type MarginCoverage struct {
	ModelName string          `json:"plane"`
	Factor    evidence.Margin `json:"factor"`
	evidence.Share
	Scores []evidence.Score `json:"scenarios"` // from which `make golden` derives the next margin
}

// NewMarginCoverage scores the predictions of one model. It returns nil without inputs.
func NewMarginCoverage(inputs []ScenarioInput) *MarginCoverage {
	if len(inputs) == 0 {
		return nil
	}
	model := inputs[0].Predicted[0].Plane
	c := &MarginCoverage{ModelName: model, Factor: evidence.MarginOf(model)}
	for i := range inputs {
		c.Scores = append(c.Scores, scoreUpperEnds(&inputs[i]))
	}
	c.Share = c.Factor.ShareOf(c.Scores)
	return c
}

func scoreUpperEnds(in *ScenarioInput) evidence.Score {
	score := evidence.Score{Scenario: in.Measured.Scenario}
	for _, group := range evidence.ScoredMetricGroups {
		for _, name := range group.Metrics {
			if r := newSeriesRow(in, name); r != nil {
				r.addToScore(&score)
			}
		}
	}
	return score
}

func (r *metricRowState) addToScore(score *evidence.Score) {
	upperEnd := float64(r.IntervalHigh)
	for _, v := range r.measuredValues {
		if v > 0 {
			score.ValueCount++
		}
		if v > upperEnd {
			excess := evidence.Excess{Metric: r.Metric, Unit: r.Unit, Measured: v, UpperEnd: upperEnd}
			score.Excesses = append(score.Excesses, excess)
		}
	}
}
