package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const acksNone = scenario.AcksNone

// observations lists what a finished replication saw, always in the same order.
func (w *world) observations() []result.Observation {
	s := w.sheet()
	w.checkBounds(s)
	for _, words := range s.Undrained() {
		w.warn(words)
	}
	return s.Observations()
}

// sheet is what the replication has counted.
func (w *world) sheet() *tally.Sheet {
	spec := *w.plan.spec
	spec.Producers, spec.Topics, spec.Groups = spec.Producers[:w.plan.own], w.plan.given.Topics, w.plan.given.Groups
	s := &tally.Sheet{
		Spec: &spec, Bounded: true, Throttles: true, Fencings: w.cluster.observed.fencings, Operations: w.injector.faults.work,
		// Writes are offered until the load ends, and only then missed.
		Load: min(w.engine.Now(), w.loadEnd).Sub(0) - prologue,
	}
	w.producerSheet(s)
	w.topicSheet(s)
	w.groupSheet(s)
	w.cluster.consumers.nodes.Report(w.engine.Now(), s)
	w.brokerSheet(s)
	w.serviceSheet(s)
	return s
}

// producerSheet fills in every record's end.
func (w *world) producerSheet(s *tally.Sheet) {
	bounds := w.cluster.lossBound()
	for p, c := range w.settle()[:w.plan.own] {
		o := &w.cluster.observed.producers[p]
		s.Producers = append(s.Producers, tally.Producer{
			Records: tally.Records{
				Generated: o.generated, Acked: c.acked, Delivered: c.ends[eventlog.Delivered],
				LostAcked: c.ends[eventlog.LostAcked], LostBuffer: o.buffer, LostExpired: c.ends[eventlog.LostExpired],
				LostUnconfirmed: c.ends[eventlog.LostUnconfirmed], LostClientCrash: c.ends[eventlog.LostClientCrash],
				LostRetention: c.ends[eventlog.LostRetention], LostSkipped: c.ends[eventlog.LostSkipped], InFlight: c.ends[eventlog.InFlight],
				Truncated: c.truncated, Phantom: c.phantom, DuplicatedWrite: c.written,
			},
			Bound: bounds[p], Latency: &w.cluster.observed.latency[p], Throttled: w.cluster.quotas.producers[p].Throttled(w.engine.Now()),
		})
	}
}

// checkBounds makes sure that no more acknowledged records are lost than the
// faults of the replication can cost: of all producers, of each topic's, of each.
func (w *world) checkBounds(s *tally.Sheet) {
	type cost struct{ bound, lost int64 }
	sums := make([]cost, 1+len(s.Spec.Topics)) // of all, then by topic
	parts := make([]cost, 0, len(s.Producers)+len(sums))
	for p := range s.Producers {
		x := &s.Producers[p]
		parts = append(parts, cost{x.Bound, x.LostAcked})
		for _, at := range []int{0, 1 + s.Spec.Producers[p].Topic} {
			sums[at].bound += x.Bound
			sums[at].lost += x.LostAcked
		}
	}
	for _, c := range append(parts, sums...) {
		if c.lost > c.bound {
			w.violate("%d acknowledged records are lost, and the faults of the replication can cost %d at most", c.lost, c.bound)
		}
	}
}

// topicSheet fills in the topics of the scenario; internal ones come after them.
func (w *world) topicSheet(s *tally.Sheet) {
	o, returning := &w.cluster.observed, w.returningBrokers()
	for t := range s.Spec.Topics {
		c := &o.topics[t]
		sum := tally.Topic{Clean: c.clean, Unclean: c.unclean, Shrinks: c.shrinks, Expands: c.expands, Failover: &o.failover[t]}
		topic := &w.plan.topics[t]
		for p := range w.existing[t] {
			x := &o.partitions[int(topic.first)+p]
			sum.Stall = max(sum.Stall, x.stall)
			if x.Leaderless && x.faultAt != sim.Never {
				sum.Unelected = max(sum.Unelected, w.engine.Now().Sub(x.faultAt))
			}
			sum.Leaderless += x.leaderlessTime
			sum.UnderReplicated += x.underReplicatedTime
			sum.Recovering = sum.Recovering || x.UnderReplicated && w.awaitsReplica(int(topic.first)+p, returning)
			sum.UnderMinISR += x.underMinTime
			sum.Unavailable += x.unavailableTime
		}
		s.Topics = append(s.Topics, sum)
	}
}

// returningBrokers reports for each broker whether its replicas can still rejoin the ISR: it is running or will
// restart, and no permanent fault keeps it out.
func (w *world) returningBrokers() []bool {
	returning, away := make([]bool, w.plan.brokers), w.stayAway()
	for b := range returning {
		returning[b] = !away[b] && w.cluster.answers(nodeID(b))
	}
	for i := range w.injector.faults.active {
		a, f := &w.injector.faults.active[i], &w.plan.spec.Faults[i]
		if a.begun && f.Duration == scenario.Forever && (f.Kind == scenario.NetworkPartition || f.Kind == scenario.NetworkLoss && f.Loss >= 1) {
			return make([]bool, w.plan.brokers) // a running broker may be cut off permanently
		}
		for _, n := range a.nodes {
			if a.begun && !a.ended && f.Duration != scenario.Forever && int(n) < w.plan.brokers {
				returning[n] = !away[n]
			}
		}
	}
	return returning
}

// awaitsReplica reports whether a partition's ISR lacks the replica of a returning broker.
func (w *world) awaitsReplica(p int, returning []bool) bool {
	for i, id := range w.cluster.assigned[p] {
		if returning[id-1] && !w.cluster.control.image[p].ISR.Has(kafka.ReplicaIndex(i)) {
			return true
		}
	}
	return false
}

// groupSheet fills in the groups.
func (w *world) groupSheet(s *tally.Sheet) {
	o := &w.cluster.observed
	for g := range w.plan.spec.Groups {
		c := &o.groups[g]
		sum := tally.Group{
			Rebalances: c.rebalances, Pause: c.pause, Paused: c.paused, Peak: o.lagPeak[g],
			LagRecords: &o.lagRecords[g], LagTime: &o.lagTime[g], LagCommitted: &o.committed[g],
			Members: &o.members[g], MemberTime: o.memberTime[g], Throttled: w.groupThrottled(g),
		}
		for k := range s.Spec.Groups[g].Topics {
			i := w.plan.groups[g].reading + k
			sum.Reads = append(sum.Reads, tally.Read{
				Duplicated: o.reads[i].duplicated, Disordered: o.reads[i].disordered, Delivery: &o.delivery[i],
				Fails: w.plan.spec.Groups[g].Processing.Failing != nil, Retried: o.reads[i].retried, DeadLettered: o.reads[i].deadLettered,
			})
		}
		s.Groups = append(s.Groups, sum)
	}
}

// groupThrottled is for how long a group was held back: in reading, or in writing what it has read if that was longer.
func (w *world) groupThrottled(group int) time.Duration {
	throttled := w.cluster.quotas.groups[group].Throttled(w.engine.Now())
	if writer := w.plan.members[w.plan.groups[group].first].writer; writer >= 0 {
		return max(throttled, w.cluster.quotas.producers[w.plan.producers[writer].producer].Throttled(w.engine.Now()))
	}
	return throttled
}

// serviceSheet fills in the services and who calls them.
func (w *world) serviceSheet(s *tally.Sheet) {
	if w.clients.services == nil {
		return
	}
	s.Requests, s.Services = w.clients.services.Requests(), w.clients.services.Used(w.engine.Now())
	for i := range s.Requests {
		r := &s.Requests[i]
		r.Age = w.cluster.observed.age[i]
		if r.Total != r.Answered+r.Failed+r.Dropped+r.InFlight {
			w.violate("of %d requests %d are answered, %d failed, %d dropped and %d under way", r.Total, r.Answered, r.Failed, r.Dropped, r.InFlight)
		}
	}
}

// brokerSheet fills in the brokers' loads.
func (w *world) brokerSheet(s *tally.Sheet) {
	o := &w.cluster.observed
	for b := range w.net.brokers {
		s.Brokers = append(s.Brokers, tally.Broker{In: &o.in[b], Out: &o.out[b], Written: &o.written[b]})
	}
	o.load.report(s)
}
