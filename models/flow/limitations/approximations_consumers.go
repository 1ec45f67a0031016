package limitations

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

func (c *conditions) consumerApproximations() []approximation {
	return []approximation{
		{
			applies: c.hasConsumers && c.hasBrokerFault, metrics: []string{metricname.LagRecords},
			statistics: []string{"p99", "max"}, factor: 8,
			reason: "When writes resume after a stall, the waiting records arrive in a burst. The size of that " +
				"brief backlog is hard to predict.",
		},
		{
			applies: c.hasConsumers && (c.hasBrokerFault || c.hasLongPolls || c.hasBursts), bias: result.TooLow,
			metrics: []string{metricname.LagCommitted}, statistics: []string{"p99", "max"},
			reason: "Real commits are sometimes delayed, for example while the coordinator moves. The model ignores " +
				"these delays.",
		},
		{
			applies: c.hasLongPolls, metrics: []string{metricname.LagDrain},
			reason: "Processing one poll takes a second or more, so the model cannot time the recovery precisely.",
		},
		{
			applies: c.hasFastConsumers && c.hasWriteStall, bias: result.TooHigh, metrics: []string{metricname.LagTime},
			statistics: []string{"max"},
			reason:     "A dashboard can miss a lag that lasts only a moment. The model always reports it.",
		},
		{
			applies: (c.hasLongPolls && c.hasRebalances) || c.exceedsPollInterval,
			metrics: []string{metricname.RebalancePause},
			reason: "A rebalance waits for the consumers that are processing a poll. The sizes of those polls are " +
				"estimated.",
		},
		{
			applies: c.hasOverloadedGroup, metrics: []string{metricname.DeliveryLatency, metricname.LagTime},
			statistics: []string{"p99", "max"},
			reason: "While a group is overloaded, its lag depends on which partitions it reads first. The model " +
				"only estimates that order.",
		},
		{
			applies: c.hasOverloadedGroup, metrics: []string{metricname.NetworkOut},
			reason: "The model counts fetch traffic as if all groups kept up. A group that lags really fetches its " +
				"records later.",
		},
		{
			applies: c.commitsEachPoll, bias: result.TooLow,
			metrics: []string{metricname.NetworkIn, metricname.NetworkOut, metricname.DiskWrite},
			reason:  "A group commits its offsets for every poll, and the traffic of commits is not counted.",
		},
		{
			applies: c.hasSlowDownstream, bias: result.TooLow, metrics: []string{metricname.DeliveryLatency},
			statistics: []string{"p99", "max"},
			reason: "A slow consumer works through its backlog partition by partition, but the model takes the " +
				"oldest records first.",
		},
		{
			applies: c.HasGroupNearQuota,
			metrics: []string{
				metricname.DeliveryLatency, metricname.LagTime, metricname.LagRecords, metricname.LagCommitted,
				metricname.LagDrain, metricname.RebalancePause,
				metricname.ThrottledTime,
				metricname.RecordsDelivered, metricname.RecordsInFlightAtEnd, metricname.ConsumersTime,
			},
			reason: "A consumer group is near its quota. Each broker throttles whole fetches, but the model uses an " +
				"even rate for the initial brokers.",
		},
	}
}

// groupFeatureApproximations lists the limitations for failing records, exactly-once groups and
// fetches that outlast their timeout.
func (c *conditions) groupFeatureApproximations() []approximation {
	exactlyOnce := c.query.HasGroup(func(g *scenario.Group) bool { return g.Delivery == scenario.ExactlyOnce })
	return append(slices.Concat(c.failingRecordApproximations(), c.windowApproximations(),
		c.librdkafkaApproximations(), c.shareGroupApproximations()), []approximation{
		{
			applies: exactlyOnce && (c.hasBrokerFault || c.hasRebalances),
			metrics: []string{
				metricname.LagTime, metricname.LagRecords, metricname.LagCommitted, metricname.LagDrain,
				metricname.DeliveryLatency,
			},
			reason: "The coordinators of exactly-once consumers are placed at random, and their delayed output is " +
				"spread over all partitions.",
		},
		{
			applies: c.HasPooledForwarding && c.hasRebalances, bias: result.TooLow,
			metrics:    []string{metricname.LagTime, metricname.LagRecords, metricname.DeliveryLatency},
			statistics: []string{"p99", "max"},
			reason: "The delayed output of a forwarding group is spread over all partitions, although keys " +
				"concentrate it on a few.",
		},
		{
			applies: c.query.HasGroup(func(g *scenario.Group) bool {
				return g.Config.FetchMinBytes > 1 && clientrules.OutwaitsFetchTimeout(g)
			}),
			metrics: []string{
				metricname.LagTime, metricname.LagRecords, metricname.DeliveryLatency, metricname.RecordsInFlightAtEnd,
				metricname.RecordsDelivered,
			},
			reason: "The wait for fetch.min.bytes is sampled on a few partitions, and the last records count as " +
				"read although they fill no fetch.",
		},
	}...)
}

// failingRecordApproximations lists the limitations of the simulation of failing records.
func (c *conditions) failingRecordApproximations() []approximation {
	lagAndLatency := []string{
		metricname.LagTime, metricname.LagRecords, metricname.LagCommitted, metricname.LagDrain,
		metricname.DeliveryLatency,
	}
	blocksPartitions := func(g *scenario.Group) bool {
		return classify.BlocksOnFailingRecords(g) && !g.Processing.Failing.BackoffBlocksConsumer()
	}
	sleeps := c.query.HasGroup(func(g *scenario.Group) bool {
		return classify.BlocksOnFailingRecords(g) && !blocksPartitions(g)
	})
	usesRetryTopic := c.query.HasGroup(func(g *scenario.Group) bool {
		return g.Processing.Failing != nil && g.Processing.Failing.Then == scenario.RetryTopic
	})
	return []approximation{
		{
			applies: c.HasCoarseRetries, metrics: lagAndLatency,
			reason: "There are too many blocking retries to simulate each one, so the model uses their average delay.",
		},
		{
			applies: sleeps, metrics: []string{metricname.LagTime, metricname.LagRecords, metricname.DeliveryLatency},
			statistics: []string{"p99", "max"},
			reason: "A consumer that sleeps between retries works through its backlog partition by partition, " +
				"in an order that is only estimated.",
		},
		{
			applies: sleeps, bias: result.TooLow, metrics: []string{metricname.Rebalances, metricname.RebalancePause},
			reason: "Rebalances wait only for a retry backoff that exceeds max.poll.interval.ms on its own.",
		},
		{
			applies: c.query.HasGroup(blocksPartitions), bias: result.TooLow,
			metrics: []string{metricname.RecordsDuplicatedConsumed, metricname.LagCommitted, metricname.ThrottledTime},
			reason: "A partition that catches up after a failing record commits at once and is not limited by " +
				"quotas or disk reads.",
		},
		{
			applies: c.query.HasGroup(func(g *scenario.Group) bool {
				return len(g.Processing.Calls) > 0 && !g.Processing.Failing.RetriesCallsForever()
			}),
			metrics: append([]string{
				metricname.RecordsRetried, metricname.RecordsDeadLettered, metricname.RecordsLostSkipped,
				metricname.RecordsOutOfOrder,
			}, lagAndLatency...),
			reason: "Failed service calls are counted from their average rate, and their retries add no load to the " +
				"services.",
		},
		{
			applies: usesRetryTopic, bias: result.TooHigh, metrics: lagAndLatency, statistics: []string{"p99", "max"},
			reason: "The processing time of all retries is counted when a record first fails. In a real group that " +
				"lags, the retries come later, so its lag grows more slowly.",
		},
		{
			applies: usesRetryTopic, bias: result.TooLow,
			metrics: []string{
				metricname.NetworkIn, metricname.NetworkOut, metricname.DiskWrite, metricname.ConsumersTime,
			},
			reason: "The retry topic adds no broker traffic, is not affected by faults, and does not prolong the run.",
		},
	}
}

// windowApproximations lists the limitations of the estimate of window results.
func (c *conditions) windowApproximations() []approximation {
	wrong := []string{metricname.WindowsWrong, metricname.WindowsMissing, metricname.RecordsLate}
	return []approximation{
		{
			applies: c.spec.HasWindows() && len(c.spec.Faults) > 0, metrics: wrong,
			reason: "Window results are estimated from a sample of sessions. After a leader change, producer " +
				"instances are assumed to send their buffers one after another, " +
				"which makes too many records late if sending a buffer takes seconds.",
		},
		{
			applies: c.query.HasGroup(func(g *scenario.Group) bool {
				return classify.MergesPartitionsForWindows(c.spec, g)
			}), metrics: wrong,
			reason: "A forwarding group writes several input partitions to one output partition. Which records are " +
				"late then depends on " +
				"the order in which it reads its backlog, which the model only estimates.",
		},
		{
			applies: c.spec.HasWindows() &&
				slices.ContainsFunc(c.spec.Services, func(s scenario.Service) bool { return s.Acknowledged }),
			bias: result.TooHigh, metrics: append([]string{metricname.WindowsTotal}, wrong...),
			reason: "A service that waits for acknowledgements publishes in a burst after a write stall. The burst " +
				"counts as new sessions of the usual length.",
		},
		{
			applies: c.spec.HasWindows(), bias: result.TooHigh, metrics: []string{metricname.WindowsDelay},
			statistics: []string{"p99", "mean"},
			reason: "While a group lags, all its window results are assumed to wait as long as those of its " +
				"slowest partition.",
		},
	}
}

// librdkafkaApproximations lists the limitations that concern librdkafka.
func (c *conditions) librdkafkaApproximations() []approximation {
	hasFault := c.query.HasFaultOfKind
	return []approximation{
		{
			applies: slices.ContainsFunc(c.spec.Producers, func(x scenario.Producer) bool {
				return c.spec.HasQueuingRequests(&x)
			}), bias: result.TooLow,
			metrics: []string{metricname.ProduceLatency, metricname.DeliveryLatency, metricname.ProduceStall},
			reason: "librdkafka sends a request per partition, and at this rate they queue on each connection. The " +
				"model samples fewer partitions per broker.",
		},
		{
			applies: hasFault(scenario.ConsumerCrash) && c.query.HasGroup(func(g *scenario.Group) bool {
				return g.StoresOffsetsBeforeProcessing() && g.Config.MaxPollRecords > 1
			}),
			metrics: []string{metricname.RecordsLostSkipped},
			reason: "A consumer with a backlog crashes at a random point of its batch, " +
				"whatever the time of the fault.",
		},
		{
			applies: c.query.HasFault(classify.StopsBrokers) && c.query.HasGroup(func(g *scenario.Group) bool {
				return clientrules.OfConsumer(g.Client).EndsSessionOnDisconnect
			}), factor: 4, // After a leader crash, the mean lag of Sarama, kafka-go and KafkaJS was 2.3 to 3.0 times too high.
			metrics: []string{
				metricname.LagTime, metricname.LagRecords, metricname.LagCommitted, metricname.DeliveryLatency,
			},
			reason: "After a broker failure, this client library may stop all partitions of a consumer or rejoin " +
				"its group. The " +
				"model estimates these stalls from timeouts.",
		},
		{
			applies: c.query.HasGroup(func(g *scenario.Group) bool {
				return clientrules.OfConsumer(g.Client).ReturnsSingleRecords && clientrules.AwaitsCommits(g) &&
					!clientrules.CommitsPerBatch(g)
			}),
			metrics: []string{
				metricname.LagTime, metricname.LagRecords, metricname.LagDrain, metricname.DeliveryLatency,
			},
			reason: "The consumer commits each record, so its capacity depends on the commit latency, " +
				"which the model estimates.",
		},
		{
			applies: c.query.HasGroup(func(g *scenario.Group) bool {
				return clientrules.OfConsumer(g.Client).HeartbeatsBetweenRecords &&
					g.FullPollTime() >= clientrules.ProcessingLimit(g)
			}), bias: result.TooHigh, factor: 4, // With records of 45 s on six partitions, it had 8 rebalances instead of 2.
			metrics: []string{metricname.Rebalances},
			reason: "After its session has expired, KafkaJS processes a record of each fetched batch before it " +
				"rejoins. The " +
				"model lets it rejoin after one record.",
		},
		{
			applies:    c.query.HasFault(slowsNetwork) && c.query.HasGroup(hasSessionTimer),
			bias:       result.TooLow,
			factor:     10,
			metrics:    []string{metricname.LagTime, metricname.LagRecords},
			statistics: []string{"max"},
			reason:     "On a slow network, a librdkafka consumer may lose its session and its partitions.",
		},
	}
}

// shareGroupApproximations lists the limitations of the simulation of share groups.
func (c *conditions) shareGroupApproximations() []approximation {
	has := func(matches func(g *scenario.Group) bool) bool {
		return c.query.HasGroup(func(g *scenario.Group) bool { return g.IsShareGroup() && matches(g) })
	}
	hasShareGroup := c.spec.HasShareGroup()
	lag := []string{
		metricname.LagTime, metricname.LagRecords, metricname.LagCommitted, metricname.LagDrain,
		metricname.DeliveryLatency,
	}
	return []approximation{
		{
			applies: hasShareGroup,
			metrics: append([]string{metricname.RecordsDuplicatedConsumed, metricname.RecordsOutOfOrder}, lag...),
			reason:  "A share group drains a backlog at an average rate, without single fetches or disk reads.",
		},
		{
			applies: has(func(g *scenario.Group) bool {
				return g.Processing.Time >= classify.LongJob && g.Autoscaler != nil
			}),
			metrics: []string{metricname.LagTime}, statistics: []string{"max"}, factor: 3,
			reason: "The peak lag of an autoscaled share group with long jobs comes from a short sample.",
		},
		{
			applies: hasShareGroup && ((c.hasWriteStall && c.hasLongPolls) ||
				slices.ContainsFunc(c.spec.Faults, func(f scenario.Fault) bool {
					return classify.IsPartitionFault(&f)
				})),
			metrics: []string{metricname.RecordsDuplicatedConsumed}, bias: result.TooHigh, factor: 30,
			reason: "The records whose locks expire during a network partition or after a write stall are only " +
				"estimated.",
		},
		{
			applies: has(func(g *scenario.Group) bool {
				return g.Processing.Time >= classify.LongJob && g.FullPollTime() >= g.Config.Share.LockDuration
			}),
			metrics: []string{metricname.RecordsDuplicatedConsumed, metricname.LagTime, metricname.LagRecords},
			bias:    result.TooLow, factor: 20,
			reason: "A few long jobs in one poll can outlast their locks, and the backlog then keeps growing.",
		},
		{
			applies: hasShareGroup && c.hasBrokerFault,
			metrics: append([]string{metricname.RecordsDuplicatedConsumed}, lag...),
			reason: "A share group's waits for __share_group_state are estimated from its replicas and retry " +
				"backoffs.",
		},
		{
			applies: has(func(g *scenario.Group) bool { return g.FullPollTime() >= g.Config.Share.LockDuration }),
			bias:    result.TooLow,
			metrics: append([]string{metricname.RecordsDuplicatedConsumed, metricname.RecordsInFlightAtEnd}, lag...),
			reason: "A random backlog can make a share group's locks expire, after which its lag keeps growing. " +
				"The model misses this if it takes more than three full polls or 10 min.",
		},
		{
			applies: has(func(g *scenario.Group) bool {
				return g.Processing.Failing != nil && g.Processing.Failing.Lasts != scenario.Forever
			}),
			bias: result.TooHigh, metrics: []string{metricname.RecordsLostSkipped},
			reason: "Released records are redelivered with the next batch. In a busy share group they wait longer, " +
				"so a short failure may end before the last delivery.",
		},
		{
			applies: has(func(g *scenario.Group) bool { return g.Config.Quota.Of != "" }),
			bias:    result.TooLow,
			metrics: append([]string{
				metricname.RecordsLostSkipped, metricname.RecordsInFlightAtEnd,
				metricname.ThrottledTime,
			}, lag...),
			reason: "A quota only limits a share group's rate. In Kafka, the records of a throttled fetch also " +
				"stay locked and use up a delivery.",
		},
	}
}
