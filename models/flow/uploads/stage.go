package uploads

import (
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim"
)

// Input holds the run and the stages that this one uses.
type Input struct {
	*setup.Run
	Faults *faults.Stage
	Load   *load.Stage
}

// A Stage holds the upload backlog of one run.
type Stage struct {
	Input
	history History
}

// History returns the result of the latest simulation.
func (st *Stage) History() *History { return &st.history }

// A LogSizeFunc returns the mean size of each partition's local log in bytes.
type LogSizeFunc func(at sim.Time) []float64

// Simulate computes the upload backlog through the run, given the broker faults and reassignments that are
// known so far. It calls logSizes only for a topic that becomes tiered during the run.
func (st *Stage) Simulate(logSizes LogSizeFunc) {
	st.history = (History{})
	if !st.HasTieredStorage {
		return
	}
	u := simulator{
		Input:      st.Input,
		history:    &st.history,
		logSizesAt: logSizes,
		backlog:    make([]float64, st.Cluster.PartitionCount()),
		brokers:    make([]brokerUploads, st.Cluster.BrokerCount()+1),
	}
	u.run()
}

// Finish repeats the simulation of uploads with the records that were actually written, and adds
// its traffic and warnings to the run.
func (st *Stage) Finish(logSizes LogSizeFunc) {
	if len(st.history.samples) == 0 {
		return
	}
	st.Simulate(logSizes)
	st.Load.AddExtra(st.history.loads...)
	if st.history.bottleneck != "" {
		st.Warn(diag.UploadsOverloaded.Warning(
			"uploads to the object store fell behind the producers, because " + st.history.bottleneck))
	}
}
