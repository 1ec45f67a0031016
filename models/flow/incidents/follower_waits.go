package incidents

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// A followerPhase is a period in which a replica is kept out of the ISR for one reason.
type followerPhase struct {
	timespan.Span
	broker kafka.BrokerID
	limit  faults.CatchUpLimit
}

// explainFollowers divides the under-replication and the ISR shrinks of an incident among the phases that the replicas
// of a class go through. The first partition represents the class.
func (st *Stage) explainFollowers(at sim.Time, class *partitionClass, o *impact.Outcome) {
	if !st.MeasuresWaits || o.UnderReplicatedTime <= 0 {
		return
	}
	waits := st.Effects.WaitMixes().OfTopic(class.topicIndex)
	shrinkAt := at.Add(o.ISRShrinkDelay)
	outOfSync := timespan.Span{From: shrinkAt, To: shrinkAt.Add(o.UnderReplicatedTime)}
	count := float64(len(class.partitions))
	shrinks := count * o.ISRShrinks
	for _, phase := range st.followerPhases(class.partitions[0], timespan.Span{From: at, To: outOfSync.To}) {
		end := min(phase.To, outOfSync.To)
		x := wait.Observation{At: end.Sub(0), Weight: shrinks}
		x.Parts.Add(phase.limit.Event.On(wait.Follower), end.Sub(phase.From).Seconds())
		x.Origin.Follower = st.BrokerNumber(phase.broker)
		if !phase.limit.IsOnLeader {
			x.Origin.Broker = x.Origin.Follower
		}
		waits.BeforeShrink.Add(&x, nil)
		shrinks = 0 // The first phase has caused them.
		x.Weight = count * end.Sub(max(phase.From, outOfSync.From)).Seconds()
		waits.OutOfSync.Add(&x, nil)
	}
}

// followerPhases returns the phases of the replicas of a partition that overlap a period, the earliest first.
func (st *Stage) followerPhases(p int32, period timespan.Span) (phases []followerPhase) {
	replicas := st.Cluster.Replicas(p)
	for i := range st.Faults.BrokerFaults() {
		b := &st.Faults.BrokerFaults()[i]
		failed := slices.IndexFunc(replicas, func(r kafka.BrokerID) bool { return slices.Contains(b.Brokers, r) })
		if failed >= 0 && b.Partition == nil && b.At < period.To {
			down := timespan.Span{From: b.At, To: b.LogRecoveryEnd()}
			phases = st.appendOutage(phases, replicas[failed], wait.FollowerDown, down, b)
		}
	}
	for _, cut := range st.Faults.NetworkPartitions() {
		if cut.ClusterIndex != st.Cluster.ClusterOf(replicas[0]) {
			continue
		}
		failed := slices.IndexFunc(replicas, func(r kafka.BrokerID) bool {
			return slices.Contains(cut.FencedBrokers, r)
		})
		if failed < 0 {
			failed = slices.IndexFunc(replicas, func(r kafka.BrokerID) bool { return cut.Separates(replicas[0], r) })
		}
		if failed >= 0 {
			phases = st.appendOutage(phases, replicas[failed], wait.FollowerCutOff, cut.Span, &cut.CatchUp)
		}
	}
	phases = slices.DeleteFunc(phases, func(x followerPhase) bool { return x.From >= x.To || !x.Overlaps(period) })
	slices.SortStableFunc(phases, func(a, b followerPhase) int { return cmp.Compare(a.From, b.From) })
	return phases
}

// appendOutage appends the outage of a broker, its wait for a controller and its catch-up.
func (st *Stage) appendOutage(
	phases []followerPhase, broker kafka.BrokerID, event wait.Event, outage timespan.Span, b *faults.BrokerFault,
) []followerPhase {
	phases = append(phases, followerPhase{outage, broker, faults.CatchUpLimit{Event: event}})
	if outage.To == sim.Never {
		return phases
	}
	frozen := timespan.Span{
		From: outage.To, To: st.Faults.NextActiveControllerTime(st.Cluster.ClusterOf(broker), outage.To),
	}
	catchUp := timespan.Span{From: frozen.To, To: frozen.To.Add(b.CatchUpTime)}
	limit := cmp.Or(b.CatchUpLimit, faults.CatchUpLimit{Event: wait.FollowerFetch})
	return append(phases,
		followerPhase{frozen, broker, faults.CatchUpLimit{Event: wait.FrozenISR}},
		followerPhase{catchUp, broker, limit})
}
