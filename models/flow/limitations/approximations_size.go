package limitations

import "github.com/kafkasim/kafkasim/scenarios/scenario/metricname"

// sizeApproximations lists the shortcuts of a large scenario. docs/days.md has their measured errors.
func (c *conditions) sizeApproximations() []approximation {
	return []approximation{
		{
			applies: c.spec.IsLarge(),
			metrics: []string{
				metricname.ProduceLatency, metricname.ProduceStall, metricname.DeliveryLatency, metricname.LagTime,
				metricname.LagRecords, metricname.LagCommitted, metricname.RecordsLostAcked,
				metricname.RecordsLostUnconfirmed, metricname.RecordsTruncated, metricname.RecordsDuplicatedProduced,
				metricname.RecordsDuplicatedConsumed,
			},
			reason: "The scenario is large, so topics and groups with the same settings and a similar load share " +
				"their samples. The figure of one topic or group is less exact than the total.",
		},
		{
			applies: c.HasCoarseOverloadSteps && c.MayOverloadBrokers,
			metrics: []string{
				metricname.ProduceLatency, metricname.ProduceStall, metricname.RecordsLostBuffer,
				metricname.RecordsLostExpired, metricname.RecordsPhantom,
			},
			reason: "Producers write to many leaders, so overloaded brokers are simulated in long steps.",
		},
	}
}
