package result

import "github.com/kafkasim/kafkasim/scenarios/operator"

type fileStep struct {
	At    Figure `json:"at"`
	Goal  string `json:"goal"`
	State string `json:"state"`
	Step  string `json:"step"`
}

func encodeOperatorLog(log []operator.Entry) (steps []fileStep) {
	for _, e := range log {
		steps = append(steps, fileStep{Figure(e.At.Seconds()), e.Goal, e.State, e.Step})
	}
	return steps
}

func (f *fileSet) decodeOperatorLog(errs *decodeErrors) (log []operator.Entry) {
	for i, s := range f.Operator {
		if !(s.At >= 0) {
			errs.addf("operator: step %d is at %v", i+1, s.At)
		}
		log = append(log, operator.Entry{At: secondsToDuration(s.At), Goal: s.Goal, State: s.State, Step: s.Step})
	}
	return log
}
