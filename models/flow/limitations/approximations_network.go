package limitations

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// outageApproximations lists what the flow model approximates in network partitions and controller
// faults.
func (c *conditions) outageApproximations() []approximation {
	hasPartition, namesProducer, namesMembers, namesPart := c.partitionTargets()
	hasKeylessProducer := slices.ContainsFunc(c.spec.Producers, func(x scenario.Producer) bool {
		return x.Keys.Count == 0
	})
	usesTransactions := slices.ContainsFunc(c.spec.Producers, func(x scenario.Producer) bool {
		return x.Config.Transactional && !impact.HoldsRecordsDuringCommits(&x)
	}) ||
		c.query.HasGroup(func(g *scenario.Group) bool { return g.Delivery == scenario.ExactlyOnce })
	lag := []string{
		metricname.LagTime, metricname.LagRecords, metricname.LagCommitted, metricname.LagDrain,
		metricname.DeliveryLatency,
	}
	return []approximation{
		{
			applies: hasPartition,
			metrics: []string{
				metricname.NetworkIn, metricname.NetworkOut, metricname.DiskWrite,
				metricname.BrokerUtilizationPeak,
			},
			reason: "Broker traffic during a network partition includes the records of clients that are cut off or " +
				"stalled.",
		},
		{
			applies: hasPartition && len(c.spec.Groups) > 0, bias: result.TooHigh, metrics: lag,
			reason: "If a group's coordinator is isolated together with leaders, the group may rebalance and find " +
				"the new leaders sooner than in the model.",
		},
		{
			applies: hasPartition && usesTransactions, bias: result.TooLow,
			metrics: append([]string{metricname.ProduceStall, metricname.ProduceLatency}, lag...),
			reason: "An exactly-once group, or a transactional producer with arrivals: after_ack, stalls on all " +
				"partitions if it is cut off from one leader or its transaction coordinator. " +
				"In the model, only the partitions whose leaders it cannot reach stall.",
		},
		{
			applies: namesProducer && len(c.spec.Producers) > 1,
			metrics: []string{metricname.DeliveryLatency, metricname.LagRecords, metricname.ProduceAvailability},
			reason: "If only some producers of a topic are cut off, consumers process their stalled records both " +
				"on time and after the stall.",
		},
		{
			applies: hasKeylessProducer && classify.NeedsQuorumHistory(c.spec),
			metrics: []string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired},
			reason: "The records that a producer without keys sends to a stalled partition are estimated from its " +
				"partitioner's weights.",
		},
		{
			applies: (namesProducer || namesMembers) &&
				slices.ContainsFunc(c.spec.Producers, func(x scenario.Producer) bool { return !x.Config.Idempotence }),
			bias: result.TooLow, metrics: []string{metricname.LagTime, metricname.RecordsDuplicatedProduced},
			statistics: []string{"value", "max"},
			reason: "Without idempotence, a request that TCP retransmits after a network partition is appended " +
				"again. The model counts too few of them, and not their age.",
		},
		{
			applies: namesMembers,
			metrics: []string{metricname.RecordsDuplicatedConsumed, metricname.RebalancePause, metricname.LagCommitted},
			reason: "When a consumer reaches its coordinator again, and how many records it processes from lost " +
				"partitions until then, are estimates.",
		},
		{
			applies: namesPart,
			metrics: append([]string{metricname.RecordsLostBuffer, metricname.RecordsLostExpired}, lag...),
			reason: "A consumer node that is cut off counts as its group's first pod only, and a service instance " +
				"shares the buffers of all instances.",
		},
	}
}

// partitionTargets reports whether the scenario has a network partition, and whether one names a producer,
// the members of a group, or only a part of a client.
func (c *conditions) partitionTargets() (hasPartition, namesProducer, namesMembers, namesPart bool) {
	for i := range c.spec.Faults {
		f := &c.spec.Faults[i]
		if !classify.IsPartitionFault(f) {
			continue
		}
		hasPartition = true
		for _, t := range slices.Concat([]scenario.Target{f.Target}, f.Between[0], f.Between[1]) {
			namesProducer = namesProducer || t.Kind == scenario.TargetProducer || t.Kind == scenario.TargetService
			namesMembers = namesMembers || t.Kind == scenario.TargetGroupMember ||
				t.Kind == scenario.TargetConsumerNode || t.Kind == scenario.TargetClients
			namesPart = namesPart || t.Kind == scenario.TargetConsumerNode ||
				(t.Kind == scenario.TargetService && t.Node > 0)
		}
	}
	return hasPartition, namesProducer, namesMembers, namesPart
}

// linkApproximations lists the known limitations of links.
func (c *conditions) linkApproximations() []approximation {
	hasLinks := len(c.spec.Links) > 0
	changesRegion := slices.ContainsFunc(c.spec.Producers, func(x scenario.Producer) bool {
		return x.Sessions != nil && x.Sessions.RegionChange != nil
	})
	return []approximation{
		{
			applies: changesRegion && c.spec.HasWindows(),
			bias:    result.TooLow,
			metrics: []string{metricname.WindowsWrong},
			reason: "If a group receives the events of both regions, its window results treat a session that " +
				"changes region as if it had stayed.",
		},
		{
			applies: hasLinks, bias: result.TooLow,
			metrics: []string{metricname.RegionsDelay, metricname.ProduceLatency, metricname.DeliveryLatency},
			reason: "A link adds a fixed delay and has unlimited bandwidth. Packet loss, TCP slow start and " +
				"queueing below a connection's limit are left out.",
		},
		{
			applies: c.query.HasGroup(func(g *scenario.Group) bool {
				return g.Forward != nil && c.spec.CrossesLink(g)
			}), bias: result.TooLow, metrics: []string{metricname.DeliveryLatency},
			reason: "For consumers behind a router or mirror, a record's age counts from when it reaches their " +
				"cluster. regions.delay has the time before that.",
		},
		{
			applies: hasLinks && (c.hasTransactions || c.query.HasGroup(func(g *scenario.Group) bool {
				return g.Delivery == scenario.ExactlyOnce || g.CommitTiming() != scenario.CommitAfterProcessing
			})),
			bias:    result.TooLow,
			metrics: []string{metricname.RegionsDelay, metricname.ProduceLatency, metricname.LagTime},
			reason:  "Transactions and synchronous offset commits take no longer across a link than within a region.",
		},
		{
			applies: c.query.HasGroup(func(g *scenario.Group) bool {
				return g.Autoscaler != nil && c.spec.CrossesLink(g)
			}),
			bias:    result.TooLow,
			metrics: []string{metricname.RegionsDelay, metricname.LagTime, metricname.LagRecords},
			reason:  "An autoscaled group has the connections of its largest size on a link.",
		},
	}
}

// rackApproximations lists the limitations of traffic between zones and of follower fetching.
func (c *conditions) rackApproximations() []approximation {
	return []approximation{
		{
			applies: c.spec.HasSeveralRacks(), metrics: []string{metricname.NetworkCrossZone},
			reason: "Traffic between zones counts records as they are written, without protocol overhead, and " +
				"averages over all partition assignments.",
		},
		{
			applies: c.spec.HasFollowerFetching(),
			metrics: []string{metricname.DeliveryLatency, metricname.LagTime, metricname.LagRecords},
			reason: "The time until a follower receives a new high watermark is estimated from the cluster's " +
				"mean load.",
		},
		{
			applies: c.spec.HasFollowerFetching() && c.hasBrokerFault,
			metrics: []string{metricname.LagCommitted, metricname.LagDrain},
			reason: "Consumers that fetch from followers stall at most once per partition in a series of " +
				"overlapping faults.",
		},
	}
}
