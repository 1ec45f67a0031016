package uploads

import (
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults *faults.Stage
	Load   *load.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	uploads History
}

func (st *Stage) History() *History { return &st.uploads }
