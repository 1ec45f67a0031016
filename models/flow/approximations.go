package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Approximations lists the metrics that can differ from the batch model's in this scenario by more than
// the tolerances in docs/accuracy.md. TestFlowModelAgreesWithBatchModel (package models) fails for any
// difference that is not listed, and for a headline figure that differs by more than its factor.
func (m *Model) Approximations() []result.Approximation {
	c := m.precomputed.conditions()
	var list []result.Approximation
	for _, a := range slices.Concat(c.brokerApproximations(), c.producerApproximations(), m.precomputed.sourceApproximations(&c), c.consumerApproximations(), m.precomputed.tieredApproximations(), m.precomputed.groupFeatureApproximations(&c), m.precomputed.compactionApproximations(&c), m.precomputed.outageApproximations(), m.precomputed.clientAndTopicFaultApproximations(&c), m.precomputed.operatorApproximations(), m.precomputed.linkApproximations(&c), m.precomputed.rackApproximations(&c), m.precomputed.overloadApproximations(), m.precomputed.partitionCostApproximations(), m.precomputed.degradationApproximations()) {
		if a.applies {
			list = append(list, result.Approximation{Metrics: a.metrics, Statistics: a.statistics, Bias: a.bias, Factor: a.factor, Reason: a.reason})
		}
	}
	return list
}

// An approximation describes a known limitation of the flow model and whether it applies to the
// scenario.
type approximation struct {
	applies             bool
	metrics, statistics []string
	bias                result.Bias
	factor              float64 // the largest measured ratio to the batch model's figure, rounded up, if it exceeds 2
	reason              string
}

// conditions holds the properties of a scenario that determine which known inaccuracies of the flow
// model apply to it.
type conditions struct {
	mayLoseQuorum              bool
	stopsCombinedQuorum        bool // whether a clean stop of one combined node can take the controller quorum down
	hasProducers, hasConsumers bool // whether the scenario has any producer, and any consumer group

	hasBrokerFault         bool
	hasWriteStall          bool // some fault stalls writes: it is no clean shutdown, or it leaves too few replicas
	losesOnlyReplica       bool
	hasReassignment        bool
	hasReplicationThrottle bool // a reassignment has a replication throttle

	hasKeylessProducer, hasAcksZeroProducer, hasTransactions, hasBursts bool // whether any producer has no keys, acks=0, transactions, or traffic bursts
	hasThrottledProducer, hasGroupNearQuota                             bool

	hasRebalances, hasSlowDownstream, hasFastConsumers, hasLongPolls, hasOverloadedGroup, commitsEachPoll bool // each flag is true if at least one consumer group has the named property

	exceedsPollInterval bool // a slow_downstream fault makes a full poll take longer than max.poll.interval.ms
}

const (
	// fastConsumerTimePerRecord is the processing time per record below which a consumer keeps pace with a
	// producer that flushes its buffer. A Java producer sends about one 16 KB batch per millisecond
	// and partition.
	fastConsumerTimePerRecord = 500 * time.Microsecond
	// longPollThreshold is the processing time of a full poll above which the poll noticeably delays a
	// commit.
	longPollThreshold = time.Second
)

func (p *precomputedScenario) conditions() conditions {
	c := conditions{hasProducers: len(p.spec.Producers) > 0, hasConsumers: len(p.spec.Groups) > 0}
	for i := range p.spec.Faults {
		c.addFault(p.spec, &p.spec.Faults[i])
		c.mayLoseQuorum = c.mayLoseQuorum || canLoseQuorum(p.spec, &p.spec.Faults[i])
	}
	for i := range p.spec.Producers {
		x := &p.spec.Producers[i]
		c.hasKeylessProducer = c.hasKeylessProducer || x.Keys.Count == 0
		c.hasAcksZeroProducer = c.hasAcksZeroProducer || x.Config.Acks == scenario.AcksNone
		c.hasTransactions = c.hasTransactions || x.Config.Transactional
		c.hasBursts = c.hasBursts || len(x.Rate.Bursts) > 0
		c.hasThrottledProducer = c.hasThrottledProducer || p.producers[i].backlog != nil
	}
	for i := range p.spec.Groups {
		g := &p.spec.Groups[i]
		record := g.Processing.Time / time.Duration(max(1, g.Processing.Threads))
		c.hasRebalances = c.hasRebalances || g.Autoscaler != nil
		c.hasFastConsumers = c.hasFastConsumers || record <= fastConsumerTimePerRecord
		c.hasLongPolls = c.hasLongPolls || record.Seconds()*float64(g.Config.MaxPollRecords) >= longPollThreshold.Seconds()
		c.hasOverloadedGroup = c.hasOverloadedGroup || p.peakGroupInputRate(g)*record.Seconds() > float64(g.MaxMembers())
		c.commitsEachPoll = c.commitsEachPoll || g.Commit != scenario.CommitAfterProcessing
		c.hasGroupNearQuota = c.hasGroupNearQuota || p.groupQuotas[i].IsNearLimit(p.streams)
	}
	return c
}

func (c *conditions) addFault(spec *scenario.Spec, f *scenario.Fault) {
	c.hasRebalances = c.hasRebalances || slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return zones.StopsGroup(spec, f, &g) })
	if f.Move != nil {
		c.hasReassignment, c.hasReplicationThrottle = true, c.hasReplicationThrottle || f.Move.Throttle != scenario.Unthrottled
	}
	isCombinedController := classify.IsControllerFault(f) && spec.Clusters[f.Target.Cluster].Controllers == 0
	if !classify.IsPartitionFault(f) && !isCombinedController && (!classify.IsBrokerFault(f.Kind) || f.Target.Kind == scenario.TargetGroupMember) {
		c.hasRebalances = c.hasRebalances || f.Target.Kind == scenario.TargetGroupMember && f.Kind != scenario.SlowDownstream || f.Kind == scenario.NodeLoss
		if f.Kind == scenario.SlowDownstream {
			c.hasSlowDownstream = true
			c.exceedsPollInterval = c.exceedsPollInterval || classify.IsEvictedBySlowdown(spec, &spec.Groups[f.Target.Group])
		}
		return
	}
	c.hasBrokerFault = true
	c.stopsCombinedQuorum = c.stopsCombinedQuorum || canStopCombinedQuorum(&spec.Clusters[f.Target.Cluster], f.Kind)
	c.hasWriteStall = c.hasWriteStall || !slices.Contains([]scenario.FaultKind{scenario.BrokerStop, scenario.RollingRestart, scenario.ReplaceBroker}, f.Kind)
	for i := range spec.Topics {
		t := &spec.Topics[i]
		c.hasWriteStall = c.hasWriteStall || t.ReplicationFactor == t.EffectiveMinISR()
		c.losesOnlyReplica = c.losesOnlyReplica || t.ReplicationFactor == 1 && f.Kind.Traits().DestroysData
	}
}

// canLoseQuorum reports whether a fault can stop a controller of a quorum that has none to spare.
func canLoseQuorum(spec *scenario.Spec, f *scenario.Fault) bool {
	c := &spec.Clusters[f.Target.Cluster]
	return c.VoterCount() < 3 && (classify.IsControllerFault(f) || classify.StopsBrokers(f) && (c.Controllers == 0 || f.Kind == scenario.RackLoss))
}

// canStopCombinedQuorum reports whether a fault cleanly stops a broker that the quorum may depend on.
func canStopCombinedQuorum(c *scenario.Cluster, kind scenario.FaultKind) bool {
	return c.Controllers == 0 && c.VoterCount() < 3 && (kind == scenario.BrokerStop || kind == scenario.RollingRestart)
}

// peakGroupInputRate returns an upper bound on the records per second that a group receives.
func (p *precomputedScenario) peakGroupInputRate(g *scenario.Group) (rate float64) {
	for _, topic := range g.Topics {
		for _, i := range p.streamIndexesByTopic[topic] {
			rate += p.streams[i].PeakRate(0, p.streams[i].RateCurve().End())
		}
	}
	return rate
}

func (c *conditions) brokerApproximations() []approximation {
	return []approximation{
		{
			applies: c.hasProducers, bias: result.TooLow,
			metrics: []string{"network.in", "network.out", "disk.write"}, statistics: []string{"p99", "max"},
			reason: "Broker traffic is computed from average rates, without bursts of a few seconds.",
		},
		{
			applies: c.hasProducers, bias: result.TooLow, metrics: []string{"broker.utilization.peak"},
			reason: "Utilization is computed from average rates, without bursts of a few seconds.",
		},
		{
			applies: c.hasBrokerFault, bias: result.TooLow,
			metrics: []string{"network.in", "network.out", "disk.write"}, statistics: []string{"mean"},
			reason: "After a very short outage, the model ignores the traffic that the broker needs to catch up.",
		},
		{
			applies: c.hasReassignment, metrics: []string{"network.out"},
			reason: "After a reassignment, the preferred leader takes over at once instead of at the controller's next check.",
		},
		{
			applies: c.hasReassignment, bias: result.TooHigh, metrics: []string{"broker.utilization.peak"},
			reason: "A small replica counts as written to disk when it is copied, although the page cache spreads the writes.",
		},
		{
			applies: c.hasReplicationThrottle, bias: result.TooLow,
			metrics: []string{"produce.stall", "produce.latency", "delivery.latency", "lag.time", "lag.records"}, statistics: []string{"value", "p99", "max"},
			reason: "A replication throttle works in bursts and can hold up a partition for several seconds. The model uses an even rate.",
		},
		{
			applies: c.losesOnlyReplica, metrics: []string{"records.truncated", "records.lost.acked", "produce.latency", "lag.time"},
			reason: "A partition loses its only replica. The amount of unflushed data and the time until clients reconnect are estimates.",
		},
	}
}

func (c *conditions) producerApproximations() []approximation {
	leaderChanges := c.hasBrokerFault || c.hasReassignment
	return []approximation{
		{
			applies: c.hasKeylessProducer && c.hasWriteStall,
			metrics: []string{"produce.stall", "produce.latency", "delivery.latency", "lag.records", "lag.time", "lag.committed", "lag.drain"},
			reason:  "Producers without keys avoid a stalled partition. The records that still reach it are estimated from the partitioner's weights.",
		},
		{
			applies: c.hasAcksZeroProducer && leaderChanges, bias: result.TooHigh, metrics: []string{"records.lost.unconfirmed"}, factor: 3,
			reason: "With acks=0, the number of records that are sent to a former leader is an estimate.",
		},
		{
			applies: c.hasAcksZeroProducer && leaderChanges,
			metrics: []string{"records.delivered", "durability.end_to_end", "durability.end_to_end.nines"},
			reason:  "The losses of a producer with acks=0 are counted only for the first seconds after a leader change.",
		},
		{
			applies: c.hasTransactions && c.hasWriteStall, metrics: []string{"records.lost.expired", "records.lost.buffer", "records.acked"},
			reason: "Records queue up in the application while a commit is blocked. The model estimates how fast they are sent afterwards, and how many a failed transaction loses.",
		},
		{
			applies: c.hasTransactions && c.hasWriteStall && c.hasConsumers, metrics: []string{"delivery.latency", "lag.time", "lag.records"},
			reason: "Blocked transactions delay a share of the records in every partition. The model delays that share of the partitions instead.",
		},
		{
			applies: c.mayLoseQuorum && c.hasWriteStall, bias: result.TooHigh, metrics: []string{"records.lost.expired"}, factor: 3,
			reason: "Without a controller, the ISR cannot shrink. Records that expire meanwhile count as lost, although many are in the log.",
		},
		{
			applies: c.stopsCombinedQuorum, bias: result.TooHigh, metrics: []string{"produce.stall", "produce.latency", "delivery.latency", "lag.time", "lag.records", "leaderless.time"},
			reason: "The stopped broker is also needed for the controller quorum. When it restarts, the model may make it wait for its old session to expire.",
		},
		{
			applies: c.hasThrottledProducer && c.hasReassignment, bias: result.TooLow, factor: 3,
			metrics: []string{"lag.time"}, statistics: []string{"max"},
			reason: "A quota applies on each broker, and the model does not change it when partitions move.",
		},
		{
			applies: c.hasThrottledProducer,
			metrics: []string{
				"produce.latency", "delivery.latency", "produce.stall", "lag.time", "lag.records", "throttled.time",
				"records.acked", "records.delivered", "records.in_flight_at_end", "consumers.time",
			},
			reason: "A producer exceeds its quota. Each broker throttles it in bursts, but the model uses an even rate for the initial brokers.",
		},
	}
}

func (c *conditions) consumerApproximations() []approximation {
	return []approximation{
		{
			applies: c.hasConsumers && c.hasBrokerFault, metrics: []string{"lag.records"}, statistics: []string{"p99", "max"}, factor: 8,
			reason: "When writes resume after a stall, the waiting records arrive in a burst. The size of that brief backlog is hard to predict.",
		},
		{
			applies: c.hasConsumers && (c.hasBrokerFault || c.hasLongPolls || c.hasBursts), bias: result.TooLow,
			metrics: []string{"lag.committed"}, statistics: []string{"p99", "max"},
			reason: "Real commits are sometimes delayed, for example while the coordinator moves. The model ignores these delays.",
		},
		{
			applies: c.hasLongPolls, metrics: []string{"lag.drain"},
			reason: "Processing one poll takes a second or more, so the model cannot time the recovery precisely.",
		},
		{
			applies: c.hasFastConsumers && c.hasWriteStall, bias: result.TooHigh, metrics: []string{"lag.time"}, statistics: []string{"max"},
			reason: "A dashboard can miss a lag that lasts only a moment. The model always reports it.",
		},
		{
			applies: c.hasLongPolls && c.hasRebalances || c.exceedsPollInterval, metrics: []string{"rebalance.pause"},
			reason: "A rebalance waits for the consumers that are processing a poll. The sizes of those polls are estimated.",
		},
		{
			applies: c.hasOverloadedGroup, metrics: []string{"delivery.latency", "lag.time"}, statistics: []string{"p99", "max"},
			reason: "While a group is overloaded, its lag depends on which partitions it reads first. The model only estimates that order.",
		},
		{
			applies: c.hasOverloadedGroup, metrics: []string{"network.out"},
			reason: "The model counts fetch traffic as if all groups kept up. A group that lags really fetches its records later.",
		},
		{
			applies: c.commitsEachPoll, bias: result.TooLow, metrics: []string{"network.in", "network.out", "disk.write"},
			reason: "A group commits its offsets for every poll, and the traffic of commits is not counted.",
		},
		{
			applies: c.hasSlowDownstream, bias: result.TooLow, metrics: []string{"delivery.latency"}, statistics: []string{"p99", "max"},
			reason: "A slow consumer works through its backlog partition by partition, but the model takes the oldest records first.",
		},
		{
			applies: c.hasGroupNearQuota,
			metrics: []string{
				"delivery.latency", "lag.time", "lag.records", "lag.committed", "lag.drain", "rebalance.pause", "throttled.time",
				"records.delivered", "records.in_flight_at_end", "consumers.time",
			},
			reason: "A consumer group is near its quota. Each broker throttles whole fetches, but the model uses an even rate for the initial brokers.",
		},
	}
}
