package producers

import (
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/overload"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults      *faults.Stage
	Effects     *effects.Log
	Incidents   *incidents.Stage
	Degradation *degradation.Stage
	Overload    *overload.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	producers []Producer // copy of the scenario's producers, with their state in this run
}

// Start creates the state of each producer client.
func (st *Stage) Start() {
	st.producers = make([]Producer, len(st.Clients))
	for i := range st.producers {
		st.producers[i].Client = st.Clients[i]
	}
}

func (st *Stage) All() []Producer { return st.producers }
