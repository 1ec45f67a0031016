package cleaners

import (
	"math"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/sim"
)

// Input holds the run and the stages that this one uses.
type Input struct {
	*setup.Run
	Faults *faults.Stage
}

// A Stage holds the history of the compacted logs of one run.
type Stage struct {
	Input
	history *history // nil until CleanedLogs needs it
}

// A history is the result of one simulation of the cleaners.
type history struct {
	byPartition     Logs
	utilization     float64             // of the busiest broker's cleaner threads
	recordsByStream []compaction.Inflow // the load that the simulation assumed
}

// CleanedLogs returns the logs that are cleaned, or nil if no topic is. It simulates the cleaners on first use.
func (st *Stage) CleanedLogs() Logs {
	if st.KeysByTopic == nil {
		return nil
	}
	if st.history == nil {
		st.history = st.newSimulator().simulate()
	}
	return st.history.byPartition
}

// CleanedLog returns the log of one partition, or nil if its topic is not cleaned.
func (st *Stage) CleanedLog(topic, number int) *compaction.Log {
	if !st.IsCleaned(topic) {
		return nil
	}
	return st.CleanedLogs()[st.Cluster.FirstPartition(topic)+number]
}

// Utilization returns the busy fraction of the busiest broker's cleaner threads, or 0 if no topic is cleaned.
func (st *Stage) Utilization() float64 {
	if st.CleanedLogs() == nil {
		return 0
	}
	return st.history.utilization
}

// DiscardIfOutdated drops the cleaners' history if the load of a compacted topic has changed
// since it was simulated, as after a failover or behind a forwarding group that lags.
func (st *Stage) DiscardIfOutdated() {
	const tolerance = 0.02
	for i := 0; st.history != nil && i < len(st.Streams); i++ {
		s := &st.Streams[i]
		assumed := st.history.recordsByStream[i].Total()
		if st.IsCleaned(s.TopicIndex) &&
			math.Abs(s.RecordsBetween(0, sim.Time(st.Spec.Duration))-assumed) > tolerance*assumed {
			st.history = nil
		}
	}
}

// ApplyReassignments simulates the cleaners again once the times of the reassignments are known.
func (st *Stage) ApplyReassignments() {
	if st.KeysByTopic != nil && len(st.Cluster.Reassignments()) > 0 {
		st.history = st.newSimulator().simulate()
	}
}
