package limitations

import "github.com/kafkasim/kafkasim/models/result"

func (c *conditions) tieredApproximations() []approximation {
	return []approximation{{
		applies: c.spec.HasTieredStorage(), metrics: []string{
			"tiered.local.size", "tiered.remote.size", "tiered.uploaded", "tiered.upload.lag", "tiered.read",
		},
		reason: "Segments are averaged, so the sizes can be off by one segment and one check interval per replica.",
	}}
}

func (c *conditions) compactionApproximations() []approximation {
	if !c.spec.HasCompactedTopic() {
		return nil
	}
	work := []string{"cleaner.passes", "cleaner.read", "cleaner.written", "cleaner.utilization"}
	return []approximation{
		{
			applies: true, metrics: append([]string{"compaction.size", "compaction.backlog"}, work...),
			reason: "Log cleaners see average rates without batch headers, so a log can be one pass ahead or behind.",
		},
		{
			applies: c.HasCleanedTopic, bias: result.TooLow,
			metrics: []string{"produce.latency", "disk.write", "broker.utilization.peak"},
			reason: "The load of the log cleaner is spread over the run. It delays clients only if the broker is " +
				"overloaded.",
		},
		{
			applies: c.HasCleanedTopic && (c.hasBrokerFault || c.hasReassignment),
			metrics: append([]string{"under_replicated.time", "records.superseded"}, work...),
			reason:  "Log cleaners keep working while their broker is down, and do not clean a copied replica again.",
		},
		{
			applies: c.ReadsCleanedTopic && (len(c.spec.Faults) > 0 || c.hasOverloadedGroup),
			metrics: []string{"records.superseded", "records.in_flight_at_end"},
			reason:  "The partitions of a lagging consumer are compacted at the same time.",
		},
	}
}
