package catchup

import (
	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/tally"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults *faults.Stage
	Load   *load.Stage
	Disks  *disks.Stage
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	operators []*clusterOperator // by scenario cluster; nil for a cluster without an operator
	// competition of each topic's records with catch-up traffic; nil if no replica caught up
	contentionByTopic [][ContentionKindCount]Contention
	clusterOperations tally.ClusterOperations
}

func (st *Stage) ContentionByTopic() [][ContentionKindCount]Contention { return st.contentionByTopic }

func (st *Stage) ClusterOperations() *tally.ClusterOperations { return &st.clusterOperations }
