package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (p *precomputedScenario) hasGroup(matches func(g *scenario.Group) bool) bool {
	return classify.Query{Spec: p.spec}.HasGroup(matches)
}

// hasCoarseRetries reports whether the blocking retries of a group are so many that the flow model
// merges failures or takes steps longer than a retry.
func (p *precomputedScenario) hasCoarseRetries(g *scenario.Group) bool {
	if !classify.BlocksOnFailingRecords(g) {
		return false
	}
	f, partitions := g.Processing.Failing, 0
	for _, t := range g.Topics {
		partitions += p.spec.Topics[t].Partitions
	}
	blocked := retry.NewSchedule(f, f.Lasts, max(g.Processing.Time, negligibleWait)).Duration
	merged, step := retryResolution(f.Share*p.peakGroupInputRate(g)*p.spec.Duration.Seconds(), retryQueueCount(g, partitions), blocked, p.spec.Duration)
	return merged > 1 || max(step, shortestGroupStep) > blocked/timeSlicesPerStep
}

// failingRecordApproximations lists the limitations of the simulation of failing records.
func (p *precomputedScenario) failingRecordApproximations() []approximation {
	lagAndLatency := []string{"lag.time", "lag.records", "lag.committed", "lag.drain", "delivery.latency"}
	blocksPartitions := func(g *scenario.Group) bool {
		return classify.BlocksOnFailingRecords(g) && !g.Processing.Failing.BackoffBlocksConsumer()
	}
	sleeps := p.hasGroup(func(g *scenario.Group) bool { return classify.BlocksOnFailingRecords(g) && !blocksPartitions(g) })
	usesRetryTopic := p.hasGroup(func(g *scenario.Group) bool {
		return g.Processing.Failing != nil && g.Processing.Failing.Then == scenario.RetryTopic
	})
	return []approximation{
		{
			applies: p.hasGroup(p.hasCoarseRetries), metrics: lagAndLatency,
			reason: "There are too many blocking retries to simulate each one, so the model uses their average delay.",
		},
		{
			applies: sleeps, metrics: []string{"lag.time", "lag.records", "delivery.latency"}, statistics: []string{"p99", "max"},
			reason: "A consumer that sleeps between retries works through its backlog partition by partition, in an order that is only estimated.",
		},
		{
			applies: sleeps, bias: result.TooLow, metrics: []string{"rebalances", "rebalance.pause"},
			reason: "Rebalances wait only for a retry backoff that exceeds max.poll.interval.ms on its own.",
		},
		{
			applies: p.hasGroup(blocksPartitions), bias: result.TooLow, metrics: []string{"records.duplicated.consumed", "lag.committed", "throttled.time"},
			reason: "A partition that catches up after a failing record commits at once and is not limited by quotas or disk reads.",
		},
		{
			applies: p.hasGroup(func(g *scenario.Group) bool {
				return len(g.Processing.Calls) > 0 && !g.Processing.Failing.RetriesCallsForever()
			}),
			metrics: append([]string{"records.retried", "records.dead_lettered", "records.lost.skipped", "records.out_of_order"}, lagAndLatency...),
			reason:  "Failed service calls are counted from their average rate, and their retries add no load to the services.",
		},
		{
			applies: usesRetryTopic, bias: result.TooHigh, metrics: lagAndLatency, statistics: []string{"p99", "max"},
			reason: "The processing time of all retries is counted when a record first fails. In a real group that lags, the retries come later, so its lag grows more slowly.",
		},
		{
			applies: usesRetryTopic, bias: result.TooLow, metrics: []string{"network.in", "network.out", "disk.write", "consumers.time"},
			reason: "The retry topic adds no broker traffic, is not affected by faults, and does not prolong the run.",
		},
	}
}

// groupFeatureApproximations lists the limitations for failing records, exactly-once groups and
// fetches that outlast their timeout.
func (p *precomputedScenario) groupFeatureApproximations(c *conditions) []approximation {
	exactlyOnce := p.hasGroup(func(g *scenario.Group) bool { return g.Delivery == scenario.ExactlyOnce })
	return append(slices.Concat(p.failingRecordApproximations(), p.windowApproximations(), p.librdkafkaApproximations(), p.shareGroupApproximations(c)), []approximation{
		{
			applies: exactlyOnce && (c.hasBrokerFault || c.hasRebalances), metrics: []string{"lag.time", "lag.records", "lag.committed", "lag.drain", "delivery.latency"},
			reason: "The coordinators of exactly-once consumers are placed at random, and their delayed output is spread over all partitions.",
		},
		{
			applies: p.pooledForwardingDepth() > 0 && c.hasRebalances, bias: result.TooLow, metrics: []string{"lag.time", "lag.records", "delivery.latency"}, statistics: []string{"p99", "max"},
			reason: "The delayed output of a forwarding group is spread over all partitions, although keys concentrate it on a few.",
		},
		{
			applies: p.hasGroup(func(g *scenario.Group) bool {
				return g.Client == scenario.Java && g.Config.FetchMinBytes > 1 && g.Config.FetchMaxWait >= g.Config.RequestTimeout
			}),
			metrics: []string{"lag.time", "lag.records", "delivery.latency", "records.in_flight_at_end", "records.delivered"},
			reason:  "The wait for fetch.min.bytes is sampled on a few partitions, and the last records count as read although they fill no fetch.",
		},
	}...)
}
