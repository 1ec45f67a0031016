package faults

import (
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
}

// A Stage holds the state of this stage in one run.
type Stage struct {
	Input
	crashesByProducer [][]ProducerCrash // nil if no producer crashes
	crashWarnings     []diag.Warning
	brokerFaults      []BrokerFault
	pendingRestarts   [][]BrokerFault // remaining steps of each rolling restart, while faults are resolved
	controllerOutages []quorum.Outage // outages of dedicated controllers
	networkPartitions []*NetworkPartition
	quorumByCluster   []quorum.History
	hasQuorumFault    bool // a fault depends on the active controller, or stops only controllers
}

func (st *Stage) CrashesByProducer() [][]ProducerCrash { return st.crashesByProducer }

func (st *Stage) CrashWarnings() []diag.Warning { return st.crashWarnings }

func (st *Stage) BrokerFaults() []BrokerFault { return st.brokerFaults }

func (st *Stage) ControllerOutages() []quorum.Outage { return st.controllerOutages }

func (st *Stage) NetworkPartitions() []*NetworkPartition { return st.networkPartitions }

func (st *Stage) HasQuorumFault() bool { return st.hasQuorumFault }

// Start applies the faults that do not depend on the state of the brokers: it resolves the crashes of
// producers, changes the topics, and records when the writers of each stream discover new partitions.
func (st *Stage) Start() {
	st.resolveProducerCrashes()
	st.ApplyTopicFaults()
	st.addPartitioningHistories()
}
