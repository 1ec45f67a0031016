package load

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the run and the stages that this one uses.
type Input struct {
	*setup.Run
	Faults   *faults.Stage
	Cleaners *cleaners.Stage
}

// A Stage holds the extra traffic of one run, and computes the regular traffic on demand.
type Stage struct {
	Input
	extraLoads []Extra
	// summedLoads holds, by cluster, the result of MeanLoadForGroups in a large scenario. It is nil
	// until that is called.
	summedLoads []*MeanBrokerLoad
	// latestIntervals is the previous result of SteadyIntervals, whose divisions of the traffic the next call reuses.
	latestIntervals []SteadyInterval
}

// Extra returns the temporary traffic that has been added so far.
func (st *Stage) Extra() []Extra { return st.extraLoads }

// AddExtra adds temporary traffic to the brokers' load.
func (st *Stage) AddExtra(loads ...Extra) {
	st.extraLoads = append(st.extraLoads, loads...)
}

// ClearExtra removes all temporary traffic, before the stages that add it are repeated.
func (st *Stage) ClearExtra() { st.extraLoads = nil }

// Detach makes a copy of the stage independent of its original.
func (st *Stage) Detach() {
	st.extraLoads = slices.Clone(st.extraLoads)
	st.summedLoads = nil
}
