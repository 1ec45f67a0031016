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

func (st *Stage) Compacted() *CompactedLogs { return st.compacted }
