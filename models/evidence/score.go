package evidence

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Score holds what it takes to test any Margin on the losses, duplicates, stalls and lags of one scenario.
type Score struct {
	Scenario string `json:"scenario"`
	// ValueCount is the number of measured values above 0. A 0 is below every upper end, so it tests nothing.
	ValueCount int      `json:"values"`
	Excesses   []Excess `json:"above,omitempty"`
}

// An Excess is a measured value above the upper end of its prediction interval.
type Excess struct {
	Metric   string  `json:"metric"`
	Unit     string  `json:"unit"`
	Measured float64 `json:"measured"`
	UpperEnd float64 `json:"high"`
}

// minScenariosForLimit is the number of scenarios from which a Share has an UpperLimit. With fewer, the limit is so
// wide that a poor share could meet the target.
const minScenariosForLimit = 10

// A Share is the part of the measured values that a margin covers.
type Share struct {
	ValueCount   int `json:"values"`
	CoveredCount int `json:"covered"`
	// UpperLimit is the share's one-sided 95 % confidence limit. It is unknown with too few scenarios.
	UpperLimit result.Figure `json:"upper_limit"`
}

// Fraction returns NaN if there are no values.
func (s Share) Fraction() float64 { return float64(s.CoveredCount) / float64(s.ValueCount) }

// MeetsTarget reports whether the share is not significantly less than MarginCoverage.
func (s Share) MeetsTarget() bool {
	return s.Fraction() >= MarginCoverage || s.UpperLimit >= MarginCoverage
}

// ShareOf returns the share of the values that the margin covers.
func (m Margin) ShareOf(scores []Score) Share {
	return shareWithin(scores, func(int) Margin { return m })
}

// shareWithin applies a margin to each score, by its index. One error moves several metrics in all repetitions, so the
// independent samples are the scenarios, and not the values.
func shareWithin(scores []Score, marginAt func(i int) Margin) Share {
	const twoSidedConfidence = 0.9
	share := Share{UpperLimit: result.UnknownFigure()}
	var covered, all []float64
	for i, score := range scores {
		if score.ValueCount == 0 {
			continue
		}
		margin := marginAt(i)
		count := score.ValueCount
		for _, e := range score.Excesses {
			if e.Measured > margin.Apply(e.UpperEnd, e.Unit) {
				count--
			}
		}
		share.ValueCount += score.ValueCount
		share.CoveredCount += count
		covered = append(covered, float64(count))
		all = append(all, float64(score.ValueCount))
	}
	if len(all) >= minScenariosForLimit {
		share.UpperLimit = result.Figure(min(1, stats.RatioInterval(covered, all, twoSidedConfidence).High))
	}
	return share
}
