package result

import "github.com/kafkasim/kafkasim/scenarios/operator"

type operatorLogEntryJSON struct {
	AtSeconds Figure              `json:"at"`
	Goal      string              `json:"goal"`
	State     string              `json:"state"`
	Step      string              `json:"step"`
	Facts     operator.EntryFacts `json:"facts,omitzero"`
}

func encodeOperatorLog(log []operator.Entry) (steps []operatorLogEntryJSON) {
	for _, e := range log {
		steps = append(steps, operatorLogEntryJSON{Figure(e.At.Seconds()), e.Goal, e.State, e.Step, e.Facts})
	}
	return steps
}

func (f *resultJSON) decodeOperatorLog(errs *decodeErrors) (log []operator.Entry) {
	for i, s := range f.OperatorLog {
		if !(s.AtSeconds >= 0) {
			errs.addf("operator: step %d is at %v", i+1, s.AtSeconds)
		}
		log = append(log, operator.Entry{
			At: secondsToDuration(s.AtSeconds), Goal: s.Goal, State: s.State, Step: s.Step, Facts: s.Facts,
		})
	}
	RestoreOperatorFacts(log)
	return log
}
