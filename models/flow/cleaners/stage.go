package cleaners

import (
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults *faults.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	compacted *CompactedLogs // nil until CleanedLogs needs it
}

// Utilization returns the busy fraction of the busiest broker's cleaner threads. Some topic must be cleaned.
func (st *Stage) Utilization() float64 { return st.compacted.Utilization }
