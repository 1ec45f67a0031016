package calls

import (
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults      *faults.Stage
	Degradation *degradation.Stage
	Producers   *producers.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	serviceRun ServiceRun
}

func (st *Stage) ServiceRun() *ServiceRun { return &st.serviceRun }
