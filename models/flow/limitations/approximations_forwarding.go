package limitations

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// forwardingApproximations lists the known limitations of forwarding groups and of their readers.
func (c *conditions) forwardingApproximations() []approximation {
	hasForwarder := c.query.HasGroup(func(g *scenario.Group) bool { return g.Forward != nil })
	isReadDownstream := c.query.HasGroup(c.readsForwardedRecords)
	return []approximation{
		{
			applies: len(c.spec.Faults) > 0 && isReadDownstream,
			metrics: []string{metricname.LagRecords, metricname.LagTime}, statistics: []string{"p99", "max"},
			reason: "A forwarding group that catches up writes in bursts. " +
				"The next group's brief backlog is estimated as if " +
				"its members shared them evenly.",
		},
		{
			applies:    c.hasBrokerFault && hasForwarder && len(c.spec.Clusters) > 1,
			metrics:    []string{metricname.ProduceStall, metricname.RegionsDelay, metricname.LagTime},
			statistics: []string{"value", "max"},
			reason: "A few records that are about to be fetched or forwarded when their cluster fails can wait for " +
				"the whole " +
				"outage. Their number is drawn from the healthy latency.",
		},
		{
			applies: c.spec.HasStandby() && c.hasFaultPair(c.overlapsNetworkPartition),
			metrics: []string{metricname.RTOProducers},
			reason: "A cluster fails during a network partition. A producer that moves to the standby can wait for " +
				"the partition " +
				"to heal, although it has left the failed region.",
		},
		{
			applies: c.hasRebalances && isReadDownstream &&
				c.query.HasGroup(func(g *scenario.Group) bool { return g.Delivery == scenario.ExactlyOnce }),
			metrics: []string{metricname.RecordsDuplicatedConsumed},
			reason: "In a rebalance that outlasts transaction.timeout.ms, " +
				"each running member of an exactly-once group loses " +
				"one transaction. It can lose several, whose copies read_uncommitted groups receive.",
		},
	}
}

// readsForwardedRecords reports whether another group writes to one of a group's topics.
func (c *conditions) readsForwardedRecords(reader *scenario.Group) bool {
	return c.query.HasGroup(func(g *scenario.Group) bool {
		return g.Forward != nil && slices.Contains(reader.Topics, *g.Forward)
	})
}
