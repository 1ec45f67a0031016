package results

import (
	"github.com/kafkasim/kafkasim/models/flow/calls"
	"github.com/kafkasim/kafkasim/models/flow/catchup"
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/overload"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/regions"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/windowing"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults      *faults.Stage
	Cleaners    *cleaners.Stage
	Load        *load.Stage
	Disks       *disks.Stage
	CatchUp     *catchup.Stage
	Effects     *effects.Log
	Incidents   *incidents.Stage
	Degradation *degradation.Stage
	Overload    *overload.Stage
	Producers   *producers.Stage
	Calls       *calls.Stage
	Consumers   *consumers.Stage
	Regions     *regions.Stage
	Windowing   *windowing.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	hasUnsimulatedOverload bool // catch-up traffic or reads from disk overloaded a broker
}

func (st *Stage) HasUnsimulatedOverload() bool { return st.hasUnsimulatedOverload }
