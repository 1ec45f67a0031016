package consumers

import (
	"github.com/kafkasim/kafkasim/models/flow/calls"
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/remotereads"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/standby"
	"github.com/kafkasim/kafkasim/models/flow/uploads"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/nodes"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Faults      *faults.Stage
	Cleaners    *cleaners.Stage
	Load        *load.Stage
	Uploads     *uploads.Stage
	Disks       *disks.Stage
	Effects     *effects.Log
	Incidents   *incidents.Stage
	Degradation *degradation.Stage
	Producers   *producers.Stage
	Standby     *standby.Stage
	Calls       *calls.Stage
}

// A Stage holds the groups of one run. Call Reset, Simulate, FinishRemoteReads and ApplyCacheEviction, in this order.
type Stage struct {
	Input
	groups        []*group
	remoteReaders *remotereads.Pool
	nodePools     *nodes.NodePools                  // nodes on which group members run
	newObserver   func(group int, v *View) Observer // nil if the groups are not observed
	loadIntervals []load.SteadyInterval             // valid once fetchQueues has an entry
	fetchQueues   map[kafka.BrokerID][]load.QueuePeriod
}

// NodePools returns the nodes on which the groups' pods have run.
func (st *Stage) NodePools() *nodes.NodePools { return st.nodePools }

// Reset discards the groups and their observers, and empties the node pools.
func (st *Stage) Reset() {
	st.groups = make([]*group, len(st.Spec.Groups))
	st.nodePools = nodes.New(st.Spec, 0)
	st.newObserver = nil
	st.fetchQueues = map[kafka.BrokerID][]load.QueuePeriod{}
	st.remoteReaders = st.newRemoteReaders()
}
