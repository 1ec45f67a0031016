package catchup

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/operator"
	"github.com/kafkasim/kafkasim/sim"
)

// Input holds the run and the stages that this one uses.
type Input struct {
	*setup.Run
	Faults *faults.Stage
	Load   *load.Stage
	Disks  *disks.Stage
}

// A Stage holds the reassignments, operators and contention of one run.
type Stage struct {
	Input
	operators []*clusterOperator // by scenario cluster; nil for a cluster without an operator
	// competition of each topic's records with catch-up traffic; nil if no replica caught up
	contentionByTopic [][ContentionKindCount]Contention
	rejoinStalls      []RejoinStall
	clusterOperations tally.ClusterOperations
}

// ContentionByTopic returns how each topic's records competed with catch-up traffic, or nil if none did.
func (st *Stage) ContentionByTopic() [][ContentionKindCount]Contention { return st.contentionByTopic }

// ClusterOperations returns the reassignments and rolling restarts of the run. Callers must not change them.
func (st *Stage) ClusterOperations() *tally.ClusterOperations { return &st.clusterOperations }

// Simulate simulates reassignments and the catch-up of returning brokers until they finish or the load
// ends. It replaces the result of an earlier call.
func (st *Stage) Simulate() {
	st.Cluster.ClearReassignments()
	st.Load.ClearExtra()
	st.contentionByTopic = nil
	st.rejoinStalls = nil
	st.clusterOperations.Reassignments = nil
	st.clusterOperations.RollingRestarts = nil
	st.operators = make([]*clusterOperator, len(st.Spec.Clusters))
	st.Faults.RestorePlannedDowntimes()
	for clusterIndex := range st.Spec.Clusters {
		st.simulateCluster(clusterIndex)
	}
	st.Cluster.SortReassignments()
	st.Faults.CopyCatchUpToFencedBrokers()
}

// OperatorElectionTime returns the first time after at when the operator makes a broker the leader
// of its partitions again.
func (st *Stage) OperatorElectionTime(broker kafka.BrokerID, at sim.Time) sim.Time {
	if o := st.operators[st.Cluster.ClusterOf(broker)]; o != nil {
		if i := slices.IndexFunc(o.electionTimes[broker], func(t sim.Time) bool { return t > at }); i >= 0 {
			return o.electionTimes[broker][i]
		}
	}
	return sim.Never
}

// OperatorLog returns the logs of all operators in time order. With several clusters, each goal
// starts with the name of its cluster.
func (st *Stage) OperatorLog() (all []operator.Entry) {
	for c, o := range st.operators {
		if o != nil {
			all = operator.MergeLog(all, o.Operator, st.Spec.ClusterLabel(c))
		}
	}
	return all
}
