package standby

import (
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Effects   *effects.Log
	Producers *producers.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	primaryOutages []PrimaryOutage
}

func (st *Stage) PrimaryOutages() []PrimaryOutage { return st.primaryOutages }
