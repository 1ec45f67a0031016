package scraping

import (
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults      *faults.Stage
	Cleaners    *cleaners.Stage
	Disks       *disks.Stage
	Effects     *effects.Log
	Incidents   *incidents.Stage
	Degradation *degradation.Stage
	Producers   *producers.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
}
