package faults

import (
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// Input holds the run whose faults are resolved.
type Input struct {
	*setup.Run
}

// A Stage holds the resolved faults of one run. Callers must not assign to the values that it returns.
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
	hasSkipInRestart  bool
}

// CrashesByProducer returns the crashes of each producer in time order, or nil if the scenario has none.
func (st *Stage) CrashesByProducer() [][]ProducerCrash { return st.crashesByProducer }

// CrashWarnings returns a warning for each producer_crash fault that found no running instance.
func (st *Stage) CrashWarnings() []diag.Warning { return st.crashWarnings }

// BrokerFaults returns the faults that take brokers down or fence them, in time order.
func (st *Stage) BrokerFaults() []BrokerFault { return st.brokerFaults }

// ControllerOutages returns the outages of dedicated controllers, in time order.
func (st *Stage) ControllerOutages() []quorum.Outage { return st.controllerOutages }

// NetworkPartitions returns the network partitions in time order, once for each cluster that they affect.
func (st *Stage) NetworkPartitions() []*NetworkPartition { return st.networkPartitions }

// HasQuorumFault reports whether a fault depends on the active controller or stops only controllers. It is
// false until SimulateQuorums has run.
func (st *Stage) HasQuorumFault() bool { return st.hasQuorumFault }

// Start applies the faults that do not depend on the state of the brokers: it resolves the crashes of
// producers, changes the topics, and records when the writers of each stream discover new partitions.
func (st *Stage) Start() {
	st.resolveProducerCrashes()
	st.ApplyTopicFaults()
	st.addPartitioningHistories()
}
