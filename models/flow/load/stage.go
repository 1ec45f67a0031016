package load

import (
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults   *faults.Stage
	Cleaners *cleaners.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	extraLoads []Extra
}

func (st *Stage) Extra() []Extra { return st.extraLoads }
