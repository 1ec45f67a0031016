package overload

import (
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults      *faults.Stage
	Load        *load.Stage
	Effects     *effects.Log
	Degradation *degradation.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	overloadedResourcesByBroker [][load.ResourcesPerBroker]bool // resources that the regular traffic overloads; nil if it cannot
}

func (st *Stage) OverloadedResourcesByBroker() [][load.ResourcesPerBroker]bool {
	return st.overloadedResourcesByBroker
}
