package limitations

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func (c *conditions) tieredApproximations() []approximation {
	return []approximation{{
		applies: c.spec.HasTieredStorage(), metrics: []string{
			metricname.TieredLocalSize, metricname.TieredRemoteSize, metricname.TieredUploaded,
			metricname.TieredUploadLag, metricname.TieredRead,
		},
		reason: "Segments are averaged, so the sizes can be off by one segment and one check interval per replica.",
	}}
}

func (c *conditions) compactionApproximations() []approximation {
	if !c.spec.HasCompactedTopic() {
		return nil
	}
	work := []string{
		metricname.CleanerPasses, metricname.CleanerRead, metricname.CleanerWritten, metricname.CleanerUtilization,
	}
	return []approximation{
		{
			applies: true, metrics: append([]string{metricname.CompactionSize, metricname.CompactionBacklog}, work...),
			reason: "Log cleaners see average rates without batch headers, so a log can be one pass ahead or behind.",
		},
		{
			applies: c.HasCleanedTopic, bias: result.TooLow,
			metrics: []string{metricname.ProduceLatency, metricname.DiskWrite, metricname.BrokerUtilizationPeak},
			reason: "The load of the log cleaner is spread over the run. It delays clients only if the broker is " +
				"overloaded.",
		},
		{
			applies: c.HasCleanedTopic && (c.hasBrokerFault || c.hasReassignment),
			metrics: append([]string{metricname.UnderReplicatedTime, metricname.RecordsSuperseded}, work...),
			reason:  "Log cleaners keep working while their broker is down, and do not clean a copied replica again.",
		},
		{
			applies: c.ReadsCleanedTopic && (len(c.spec.Faults) > 0 || c.hasOverloadedGroup),
			metrics: []string{metricname.RecordsSuperseded, metricname.RecordsInFlightAtEnd},
			reason:  "The partitions of a lagging consumer are compacted at the same time.",
		},
	}
}
