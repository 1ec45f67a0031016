package verify

import (
	"errors"
	"fmt"

	"github.com/kafkasim/kafkasim/models/result"
)

// An Input holds the prediction and the measurement of one scenario.
type Input struct {
	// Predicted holds one simulated Set per draw of the hardware profile, or a single Set if the
	// profile is treated as exact. All samples are pooled.
	Predicted []*result.Set
	// Measured is a Set with one sample per repetition.
	Measured *result.Set
	// Disturbed lists the repetitions affected by interference on the machine. They count like the
	// others, but the verification names them and also reports the coverage without them.
	Disturbed []Disturbance
}

// A Disturbance identifies a repetition that was affected by something outside the scenario.
type Disturbance struct {
	Repetition int    `json:"repetition"` // starting at 1
	Reason     string `json:"reason"`
}

// NewInput pairs a prediction with its measurement. It finds the disturbed repetitions in the
// measurement's warnings.
func NewInput(predicted []*result.Set, measured *result.Set) Input {
	in := Input{Predicted: predicted, Measured: measured}
	for _, w := range measured.Warnings {
		if n, reason, found := result.ParseDisturbedWarning(w); found {
			in.Disturbed = append(in.Disturbed, Disturbance{Repetition: n, Reason: reason})
		}
	}
	return in
}

// validate returns an error if a Set is missing or the Sets belong to different scenarios.
func (in *Input) validate() error {
	if len(in.Predicted) == 0 || in.Measured == nil {
		return errors.New("a prediction or a measurement is missing")
	}
	for _, p := range in.Predicted {
		if p.Scenario != in.Measured.Scenario || p.SpecSHA256 != in.Measured.SpecSHA256 {
			return fmt.Errorf("the prediction is of %s (spec %.12s) and the measurement of %s (spec %.12s): they cannot be compared",
				p.Scenario, p.SpecSHA256, in.Measured.Scenario, in.Measured.SpecSHA256)
		}
	}
	return nil
}

// totalReplications returns the number of replications in all predicted Sets.
func (in *Input) totalReplications() int {
	n := 0
	for _, p := range in.Predicted {
		n += p.Replications
	}
	return n
}
