package windowing

import (
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Effects   *effects.Log
	Producers *producers.Stage
	Consumers *consumers.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
}
