package incidents

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// stallCauseOf returns what the writes to a partition with the given replicas wait for in the stalls of an incident
// that begins at the given time. It returns nil if the run measures no waits.
func (st *Stage) stallCauseOf(at sim.Time, o *impact.Outcome, replicas []kafka.BrokerID) *breakdown.Cause {
	if !st.MeasuresWaits {
		return nil
	}
	cause := new(breakdown.Cause)
	for i, p := range o.StallPhases {
		phase := timespan.Span{From: at.Add(p.From), To: sim.Never}
		if i+1 < len(o.StallPhases) {
			phase.To = at.Add(o.StallPhases[i+1].From)
		}
		event, path := st.causeOfPhase(p.Event, phase, replicas)
		if st.causesByEvent[event] == nil {
			st.causesByEvent[event] = breakdown.CauseOf(event)
		}
		cause.ContinueOn(path, phase.From, st.causesByEvent[event])
	}
	return cause
}

// causeOfPhase completes a sampled event with the replica that is down. Samples simulate a full disk as a crash.
func (st *Stage) causeOfPhase(
	event wait.Event,
	phase timespan.Span,
	replicas []kafka.BrokerID,
) (wait.Event, wait.Path) {
	var path wait.Path
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		if !phase.Overlaps(timespan.Span{From: b.At, To: b.InSyncAt()}) {
			continue
		}
		failed := slices.IndexFunc(replicas, func(r kafka.BrokerID) bool { return slices.Contains(b.Brokers, r) })
		if failed < 0 {
			continue
		}
		path.Broker = cmp.Or(path.Broker, st.BrokerNumber(replicas[failed]))
		if event == wait.NoReplica || event == wait.TooFewReplicas {
			path.MissingReplicas = st.appendFailedReplicas(path.MissingReplicas, replicas, b)
		}
		if b.IsDiskFull && event == wait.NoReplica {
			event = wait.LeaderDiskFull
			path.Broker = st.BrokerNumber(replicas[failed])
		} else if b.IsDiskFull && event == wait.TooFewReplicas {
			event = wait.ReplicaDiskFull
			path.Broker = st.BrokerNumber(replicas[failed])
		}
	}
	return event, path
}

// appendFailedReplicas appends the numbers of the replicas that a fault takes down, unless the list has them.
func (st *Stage) appendFailedReplicas(numbers []int, replicas []kafka.BrokerID, b *faults.BrokerFault) []int {
	for _, r := range replicas {
		if n := st.BrokerNumber(r); slices.Contains(b.Brokers, r) && !slices.Contains(numbers, n) {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// explainHiddenRecords sets the StallCause of a read outage, if a write stall covers most of the time for which its
// oldest record is hidden.
func (st *Stage) explainHiddenRecords(x *effects.ReadOutage, writes breakdown.Stall) {
	_, last := st.LoadAndRunEnd()
	hidden := timespan.Span{From: x.From, To: min(x.HiddenUntil(), last)}
	if x.ProducerExpiryCutoff < hidden.To {
		hidden.From = max(hidden.From, x.ProducerExpiryCutoff)
	}
	if 2*(min(hidden.To, writes.To)-max(hidden.From, writes.From)) > hidden.To-hidden.From {
		x.StallCause = writes.Cause
	}
}

// explainResumption sets the ResumeCause of a read outage of partition p that begins with a silent
// leader. Its consumers notice the failure only when their fetches time out. If the leader is cut off only from its
// cluster, they get no error at all.
func (st *Stage) explainResumption(x *effects.ReadOutage, p int32) {
	topic, _ := st.Cluster.TopicOf(p)
	session := st.Spec.Clusters[st.Spec.Topics[topic].Cluster].Config.SessionTimeout
	start := timespan.Span{From: x.From.Add(-session), To: x.From.Add(session)}
	for i := 0; st.MeasuresWaits && i < len(st.Faults.BrokerFaults()); i++ {
		b := &st.Faults.BrokerFaults()[i]
		if !start.Contains(b.At) || (!b.IsSilent() && b.Partition == nil) {
			continue
		}
		switch leader := st.Cluster.LeaderAt(p, b.At); {
		case !slices.Contains(b.Brokers, leader):
		case b.IsSilent():
			x.ResumeCause = wait.RequestTimeout.On(wait.Consumer)
		case !b.Partition.ClientSides.IsCutOffFrom(b.Partition.BrokerSides[leader]):
			x.ResumeCause = wait.FormerLeader.On(wait.Consumer)
		}
	}
}
