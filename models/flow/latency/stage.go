package latency

import (
	"github.com/kafkasim/kafkasim/models/flow/catchup"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	CatchUp     *catchup.Stage
	Effects     *effects.Log
	Degradation *degradation.Stage
	Producers   *producers.Stage
	Consumers   *consumers.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	producersBehindCatchUp []int // producers that queued up for longer than the sample of a catch-up can measure
	// consumer groups that never lagged; equivalent groups share their latency distributions
	lagFreeGroups []*consumers.Group
}

func (st *Stage) ProducersBehindCatchUp() []int { return st.producersBehindCatchUp }
