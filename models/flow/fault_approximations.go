package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// clientAndTopicFaultApproximations lists the known limitations of producer_crash, config_change,
// add_partitions, group_switch, of clients that go down with their zone, and of overlapping outages.
func (p *precomputedScenario) clientAndTopicFaultApproximations(c *conditions) []approximation {
	has := classify.Query{Spec: p.spec}.HasFaultOfKind
	enablesUncleanElections := slices.ContainsFunc(p.spec.Faults, func(f scenario.Fault) bool {
		return slices.ContainsFunc(f.Change, func(v scenario.ConfigChangeValue) bool { return v.Name == impact.UncleanElectionSetting })
	})
	lag := []string{"delivery.latency", "lag.time", "lag.records", "lag.committed", "lag.drain"}
	return append([]approximation{
		{
			applies: c.hasWriteStall && impact.HasVeryLongTimeout(p.spec), bias: result.TooHigh,
			metrics: append([]string{"produce.stall", "produce.latency", "records.lost.expired", "records.lost.buffer"}, lag...),
			reason:  "An incident is simulated for at most 30 minutes per step, so a longer timeout never ends a stall.",
		},
		{
			applies: has(scenario.ProducerCrash) && c.hasWriteStall, bias: result.TooLow, factor: 4,
			metrics: []string{"lag.time"}, statistics: []string{"max"},
			reason: "If a producer crashes during a stall, only a few old records reach the consumers, and their brief lag can be missed.",
		},
		{
			applies: (has(scenario.ProducerCrash) || zones.StopsAnyProducer(p.spec)) && c.hasTransactions, metrics: append([]string{"records.acked", "records.lost.client_crash"}, lag...),
			reason: "The age of a crashed producer's open transaction is drawn at random, and its records count as never written.",
		},
		{
			applies: enablesUncleanElections && c.hasBrokerFault,
			metrics: append([]string{"produce.stall", "produce.latency", "leaderless.time", "records.lost.expired", "records.lost.buffer"}, lag...),
			reason:  "Once unclean elections are enabled, the wait for the controller's next periodic election is drawn at random.",
		},
		{
			applies: has(scenario.AddPartitions) && c.hasConsumers, metrics: append([]string{"records.lost.skipped", "rebalance.pause"}, lag...),
			reason: "Clients discover added partitions at a periodic metadata refresh. Earlier refreshes after errors are left out.",
		},
		{
			applies: has(scenario.AddPartitions) && (c.hasBrokerFault || c.hasReassignment), metrics: []string{"under_replicated.time", "reassign.time"},
			reason: "A topic's existing data counts as spread over its added partitions, and an outage that began earlier does not affect them.",
		},
		{
			applies: has(scenario.GroupSwitchToMirror), metrics: []string{"records.duplicated.consumed", "rebalance.pause"},
			reason: "Offsets are translated from each partition's mean rate, so the distance to the last offset sync is an estimate.",
		},
	}, p.overlapApproximations(c)...)
}
