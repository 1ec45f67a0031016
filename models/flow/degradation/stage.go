package degradation

import (
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults    *faults.Stage
	Effects   *effects.Log
	Incidents *incidents.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	degradedPeriods []Period
}

func (st *Stage) Periods() []Period { return st.degradedPeriods }
