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

// observations returns the metrics of a finished simulation run, always in the same order.
func (w *world) observations() []result.Observation {
	s := w.collectCounts()
	w.checkLossBounds(s)
	for _, warning := range s.UnfinishedWarnings() {
		w.warn(warning)
	}
	return s.Observations()
}

// collectCounts gathers all counters of the simulation run.
func (w *world) collectCounts() *tally.Counts {
	spec := *w.topology.spec
	spec.Producers, spec.Topics, spec.Groups = spec.Producers[:w.topology.scenarioProducerCount], w.topology.originalSpec.Topics, w.topology.originalSpec.Groups
	s := &tally.Counts{
		Spec: &spec, HasMaxPossibleLoss: true, HasThrottledTimes: true, Fencings: w.cluster.metrics.fencingCount, Operations: w.injector.faults.operationStats,
		// Availability is measured only while producers generate load.
		LoadDuration: min(w.engine.Now(), w.loadEndTime).Sub(0) - prologueDuration,
	}
	w.addProducerCounts(s)
	w.addTopicCounts(s)
	w.addGroupCounts(s)
	w.cluster.consumers.nodePools.FillNodeMetrics(w.engine.Now(), s)
	w.addBrokerCounts(s)
	w.addServiceCounts(s)
	return s
}

// addProducerCounts determines the final outcome of every record and adds each producer's counts to
// s.
func (w *world) addProducerCounts(s *tally.Counts) {
	bounds := w.cluster.maxAckedLossByProducer()
	for p, c := range w.determineRecordOutcomes()[:w.topology.scenarioProducerCount] {
		o := &w.cluster.metrics.producers[p]
		s.Producers = append(s.Producers, tally.Producer{
			RecordCounts: tally.RecordCounts{
				Generated: o.generated, Acked: c.acked, Delivered: c.byOutcome[eventlog.Delivered],
				LostAcked: c.byOutcome[eventlog.LostAcked], LostBuffer: o.droppedByBuffer, LostExpired: c.byOutcome[eventlog.LostExpired],
				LostUnconfirmed: c.byOutcome[eventlog.LostUnconfirmed], LostClientCrash: c.byOutcome[eventlog.LostClientCrash],
				LostRetention: c.byOutcome[eventlog.LostRetention], LostSkipped: c.byOutcome[eventlog.LostSkipped], InFlight: c.byOutcome[eventlog.InFlight],
				Truncated: c.truncated, WrittenButReportedFailed: c.failedButWritten, DuplicatedWrites: c.duplicated,
			},
			MaxPossibleAckedLoss: bounds[p], Latency: &w.cluster.metrics.produceLatency[p], ThrottledTime: w.cluster.quotas.producers[p].ThrottledTime(w.engine.Now()),
		})
	}
}

// checkLossBounds verifies that no more acknowledged records were lost than the run's injected
// faults can account for. It checks the total, each topic and each producer.
func (w *world) checkLossBounds(s *tally.Counts) {
	type cost struct{ bound, lost int64 }
	sums := make([]cost, 1+len(s.Spec.Topics)) // the total, followed by one entry per topic
	parts := make([]cost, 0, len(s.Producers)+len(sums))
	for p := range s.Producers {
		x := &s.Producers[p]
		parts = append(parts, cost{x.MaxPossibleAckedLoss, x.LostAcked})
		for _, at := range []int{0, 1 + s.Spec.Producers[p].Topic} {
			sums[at].bound += x.MaxPossibleAckedLoss
			sums[at].lost += x.LostAcked
		}
	}
	for _, c := range append(parts, sums...) {
		if c.lost > c.bound {
			w.failInvariant("%d acknowledged records are lost, and the faults of the replication can cost %d at most", c.lost, c.bound)
		}
	}
}

// addTopicCounts adds the counts of the scenario's topics to s. It omits internal topics.
func (w *world) addTopicCounts(s *tally.Counts) {
	o, returning := &w.cluster.metrics, w.brokersThatCanRejoinISR()
	for t := range s.Spec.Topics {
		c := &o.topics[t]
		sum := tally.Topic{CleanElections: c.cleanElections, UncleanElections: c.uncleanElections, ISRShrinks: c.isrShrinks, ISRExpands: c.isrExpansions, FailoverTimes: &o.failoverTime[t]}
		topic := &w.topology.topics[t]
		for p := range w.createdPartitionCountByTopic[t] {
			x := &o.partitions[int(topic.firstPartition)+p]
			sum.LongestProduceStall = max(sum.LongestProduceStall, x.longestStall)
			if x.Leaderless && x.leaderFailedAt != sim.Never {
				sum.LongestPendingFailover = max(sum.LongestPendingFailover, w.engine.Now().Sub(x.leaderFailedAt))
			}
			sum.LeaderlessTime += x.leaderlessTime
			sum.UnderReplicatedTime += x.underReplicatedTime
			sum.HasRecoveringReplica = sum.HasRecoveringReplica || x.UnderReplicated && w.isWaitingForReplicaToRejoin(int(topic.firstPartition)+p, returning)
			sum.UnderMinISRTime += x.underMinISRTime
			sum.UnavailableTime += x.unavailableTime
		}
		s.Topics = append(s.Topics, sum)
	}
}

// brokersThatCanRejoinISR reports for each broker whether its replicas can still rejoin the ISR.
// They can if the broker is running or will restart, and no permanent fault isolates it.
func (w *world) brokersThatCanRejoinISR() []bool {
	returning, down := make([]bool, w.topology.brokerCount), w.permanentlyDownBrokers()
	for b := range returning {
		returning[b] = !down[b] && w.cluster.isResponsive(nodeID(b))
	}
	for i := range w.injector.faults.active {
		a, f := &w.injector.faults.active[i], &w.topology.spec.Faults[i]
		if a.started && f.Duration == scenario.Forever && (f.Kind == scenario.NetworkPartition || f.Kind == scenario.NetworkLoss && f.Loss >= 1) {
			return make([]bool, w.topology.brokerCount) // a running broker may be cut off permanently
		}
		for _, n := range a.nodes {
			if a.started && !a.ended && f.Duration != scenario.Forever && int(n) < w.topology.brokerCount {
				returning[n] = !down[n]
			}
		}
	}
	return returning
}

// isWaitingForReplicaToRejoin reports whether a partition's ISR lacks a replica whose broker can
// still rejoin it.
func (w *world) isWaitingForReplicaToRejoin(p int, returning []bool) bool {
	for i, id := range w.cluster.assignments[p] {
		if returning[id-1] && !w.cluster.controlPlane.committedPartitionStates[p].ISR.Has(kafka.ReplicaIndex(i)) {
			return true
		}
	}
	return false
}

// addGroupCounts adds the counts of each consumer group to s.
func (w *world) addGroupCounts(s *tally.Counts) {
	o := &w.cluster.metrics
	for g := range w.topology.spec.Groups {
		c := &o.groups[g]
		sum := tally.Group{
			Rebalances: c.rebalances, LongestRebalancePause: c.longestRebalancePause, HasRebalancePause: c.hadRebalancePause, LagPeak: o.lagPeak[g],
			LagRecords: &o.lagRecords[g], LagTime: &o.lagTime[g], LagCommitted: &o.committedLag[g],
			MemberCounts: &o.groupSize[g], MemberTime: o.memberUptimeByGroup[g], ThrottledTime: w.groupThrottleTime(g),
		}
		for k := range s.Spec.Groups[g].Topics {
			i := w.topology.groups[g].firstSubscriptionIndex + k
			sum.ConsumptionByTopic = append(sum.ConsumptionByTopic, tally.TopicConsumption{
				Duplicated: o.consumptionBySubscription[i].duplicated, OutOfOrder: o.consumptionBySubscription[i].outOfOrder, DeliveryLatency: &o.deliveryLatency[i],
				CanProcessingFail: w.topology.spec.Groups[g].Processing.Failing != nil, Retried: o.consumptionBySubscription[i].retried, DeadLettered: o.consumptionBySubscription[i].deadLettered,
			})
		}
		s.Groups = append(s.Groups, sum)
	}
}

// groupThrottleTime returns how long quotas throttled a group's fetches or its forwarding producer,
// whichever is longer.
func (w *world) groupThrottleTime(group int) time.Duration {
	throttled := w.cluster.quotas.groups[group].ThrottledTime(w.engine.Now())
	if forwarder := w.topology.members[w.topology.groups[group].firstMember].producer; forwarder >= 0 {
		return max(throttled, w.cluster.quotas.producers[w.topology.producers[forwarder].specIndex].ThrottledTime(w.engine.Now()))
	}
	return throttled
}

// addServiceCounts adds the request counts and thread usage of the application services to s.
func (w *world) addServiceCounts(s *tally.Counts) {
	if w.clients.services == nil {
		return
	}
	s.Requests, s.Services = w.clients.services.RequestCounts(), w.clients.services.ThreadUsage(w.engine.Now())
	for i := range s.Requests {
		r := &s.Requests[i]
		r.TimeUntilWriteVisible = w.cluster.metrics.viewAgeByCaller[i]
		if r.Total != r.Answered+r.Failed+r.Dropped+r.InFlight {
			w.failInvariant("of %d requests %d are answered, %d failed, %d dropped and %d under way", r.Total, r.Answered, r.Failed, r.Dropped, r.InFlight)
		}
	}
}

// addBrokerCounts adds each broker's network, disk and utilization figures to s.
func (w *world) addBrokerCounts(s *tally.Counts) {
	o := &w.cluster.metrics
	for b := range w.net.brokers {
		s.Brokers = append(s.Brokers, tally.Broker{NetworkIn: &o.bytesIn[b], NetworkOut: &o.bytesOut[b], DiskWrite: &o.bytesWritten[b]})
	}
	o.utilization.writeToCounts(s)
}
