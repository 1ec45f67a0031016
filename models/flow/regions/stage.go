package regions

import (
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/latency"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/standby"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults    *faults.Stage
	Producers *producers.Stage
	Standby   *standby.Stage
	Consumers *consumers.Stage
	Latency   *latency.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
}
