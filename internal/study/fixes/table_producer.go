package fixes

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/formats/platform"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	// safeReplicationFactor is the smallest one that keeps a record on two brokers while one broker is down.
	safeReplicationFactor = 3
	safeMinISR            = safeReplicationFactor - 1
	// maxBufferMemory is the largest buffer that a longer timeout may bring with it.
	maxBufferMemory = 4 * gib

	maxInFlight = "max.in.flight.requests.per.connection"

	retriesDuplicate = "slow requests time out and are retried, which can cause duplicates without idempotence"
	waitsForReplicas = "a failed follower stalls writes too, and each write waits for the slowest in-sync replica"
	largerBuffer     = "more memory per instance, and more records to lose if the producer crashes"
)

var batchingSettings = []setting{
	{
		events: events{wait.Lingering}, ways: ways{way.FullBuffer}, scope: ofProducer,
		when: func(t *target) bool { return brokerload.CanOpenBatchesFillBuffer(t.spec, t.producer) },
		key:  "config.batch.size", unit: bytes,
		ladder: down(256*kib, 128*kib, 64*kib, 16*kib, 4*kib, 1*kib).where(func(t *target, n float64) bool {
			batches := 2 * brokerload.ReservedBatchCount(t.spec, t.producer) // one open and one in flight
			return n*float64(batches) <= float64(t.producer.Config.BufferMemory)
		}).first(2),
		benefit:  "the batches of all partitions then fit into the buffer",
		tradeOff: "a busy partition needs more requests",
	},
	{
		events: events{wait.Lingering}, ways: ways{way.ProducerCrash}, scope: ofProducer,
		key: "config.linger.ms", unit: millis, ladder: down(500*ms, 100*ms, 20*ms, 5*ms),
		benefit: "batches are sent sooner", tradeOff: "smaller batches and more requests",
	},
	// A mirror holds its records while it lingers. Up to the 100 ms of Kafka Streams, its round
	// trips take about as long.
	{
		ways:     ways{way.NotMirrored},
		scope:    ofProducer,
		when:     func(t *target) bool { return t.producer.Config.Linger > 100*time.Millisecond },
		key:      "config.linger.ms",
		unit:     millis,
		ladder:   down(100*ms, 20*ms, 5*ms),
		benefit:  "records reach the other cluster sooner",
		tradeOff: "smaller batches and more requests",
	},
	{
		events: events{wait.EarlierRequests, wait.RoundTrip}, scope: ofProducer,
		key: "config.linger.ms", unit: millis,
		ladder: up(20*ms, 50*ms, 100*ms, 200*ms).where(func(t *target, n float64) bool {
			return n <= t.maxDelay/2
		}),
		benefit: "each request then carries more records", tradeOff: "each record waits longer for its batch",
	},
	{
		events:   events{wait.EarlierRequests, wait.RoundTrip, wait.PacketLoss, wait.FollowerFetch},
		scope:    ofProducer,
		key:      "config.batch.size",
		unit:     bytes,
		ladder:   up(16*kib, 64*kib, 256*kib, 512*kib),
		benefit:  "each request then carries more records",
		tradeOff: "more memory in the producers",
	},
	{
		events:   events{wait.EarlierRequests, wait.RoundTrip},
		scope:    ofProducer,
		when:     func(t *target) bool { return t.producer.Config.Idempotence && !t.rejects(maxInFlight, "5") },
		key:      "config." + maxInFlight,
		ladder:   up(5),
		benefit:  "requests no longer wait for each other's round trips",
		tradeOff: "more requests to repeat after an error",
	},
	{
		events:  events{wait.EarlierRequests, wait.RoundTrip},
		scope:   ofProducer,
		when:    func(t *target) bool { return !t.producer.Config.Idempotence },
		key:     "config." + maxInFlight,
		ladder:  up(5),
		benefit: "requests no longer wait for each other's round trips",
		weakens: "without idempotence, a retry can reorder records",
	},
	{
		reasons: reasons{wait.Connection, wait.Link},
		metrics: metrics{metricname.ProduceRate},
		scope:   ofProducer,
		when: func(t *target) bool {
			return t.producer.Rate.Shape != 0 || t.producer.Arrivals == scenario.SendAfterAck
		},
		key:      "instances",
		current:  func(t *target) float64 { return float64(t.producer.Instances) },
		ladder:   times(2, 4, 8),
		action:   "run {to} instances of {target} instead of {from}",
		benefit:  "each has its own connections",
		tradeOff: "more instances to run",
		isPaid:   true,
	},
	{
		events: events{wait.RequestTimeout, wait.PacketLoss},
		scope:  ofProducer,
		when: func(t *target) bool {
			c := &t.producer.Config
			return t.producer.Keys.Count == 0 && t.producer.Partitioner == scenario.DefaultPartitioner &&
				c.AdaptivePartitioner && c.AvailabilityTimeout == scenario.Forever
		},
		key:      "config.partitioner.availability.timeout.ms",
		unit:     millis,
		current:  func(t *target) float64 { return t.producer.Config.AvailabilityTimeout.Seconds() },
		ladder:   down(500 * ms),
		action:   "set {key} to {to} for {target}",
		benefit:  "records without a key avoid a broker that does not respond",
		tradeOff: "uneven load on the partitions",
	},
	{
		events: events{wait.RequestTimeout, wait.PacketLoss, wait.NoReplica},
		scope:  ofProducer,
		when: func(t *target) bool {
			return t.producer.Keys.Count == 0 && t.producer.Partitioner != scenario.AvoidUnavailable &&
				!t.producer.Client.HasOwnNames() // Those libraries have no partitioner that observes the brokers.
		},
		key:            "partitioner",
		ladder:         to("avoid_unavailable"),
		action:         "write a partitioner that avoids unavailable partitions for {target}",
		benefit:        "records without a key go to responsive partitions",
		tradeOff:       "no client ships avoid_unavailable, so the application must supply it as code. The load becomes uneven",
		isHardToDeploy: true,
	},
	{
		reasons: reasons{wait.Processing, wait.BrokerDisk, wait.BrokerCPU, wait.Link},
		scope:   ofProducer,
		when:    canSpreadRecords,
		key:     "keys",
		ladder:  to("none"),
		action:  "remove the record keys of {target}",
		benefit: "records then avoid hot and slow partitions",
		weakens: "related records lose their order",
	},
	{
		events:   events{wait.ProcessingRecords},
		scope:    ofProducer,
		when:     sendsLongRuns,
		key:      "config.batch.size",
		unit:     bytes,
		ladder:   down(4*kib, 1*kib, 256),
		benefit:  "records without a key then move to the next partition sooner, instead of queueing at one consumer",
		tradeOff: "more requests, and less compression",
	},
}

// sendsLongRuns reports whether a producer's sticky partitioner gives one consumer seconds of work at a time.
func sendsLongRuns(t *target) bool {
	const noticeableWork = 3 * time.Second
	p := t.producer
	if p.Keys.Count > 0 || p.Partitioner != scenario.DefaultPartitioner ||
		clientrules.ProducerOf(p.Client).Keyless != clientrules.StickyByBatch {
		return false
	}

	run := producer.RecordsPerStickyPartition(p.Client, &p.Config, p.RecordSize.Mean)
	return slices.ContainsFunc(t.spec.Groups, func(g scenario.Group) bool {
		return slices.Contains(g.Topics, p.Topic) &&
			run*g.Processing.TotalTimePerRecord().Seconds() >= noticeableWork.Seconds()
	})
}

// canSpreadRecords reports whether a producer has keys that tie its records to hot or slow partitions, and that no
// topic requires. A compacted topic rejects records without a key (LogValidator.validateKey).
func canSpreadRecords(t *target) bool {
	for i, isWritten := range t.spec.TopicsReceivingRecords(func(i int) bool {
		return t.spec.Producers[i].Name == t.name
	}) {
		if isWritten && t.spec.Topics[i].Config.IsCompacted() {
			return false
		}
	}
	const fewKeys = 1000
	keys := t.producer.Keys
	return t.producer.HasFixedKeySet() && (keys.Skew > 0 || keys.Count < fewKeys ||
		slices.ContainsFunc(t.spec.Faults, func(f scenario.Fault) bool { return !f.Target.IsSpecificClient() }))
}

var producerTimeoutSettings = []setting{
	{
		events: events{wait.RequestTimeout, wait.StaleMetadata}, scope: ofProducer,
		key: "config.request.timeout.ms", unit: millis, ladder: down(10*second, 5*second, 2*second).first(2),
		benefit: "it stops waiting for an unresponsive broker sooner", tradeOff: retriesDuplicate,
	},
	{
		events:   events{wait.RequestTimeout, wait.StaleMetadata},
		scope:    ofProducer,
		key:      "config.socket.connection.setup.timeout.ms",
		unit:     millis,
		ladder:   down(2 * second),
		benefit:  "it gives up connecting to a dead broker sooner",
		tradeOff: "connections over a slow network fail more often",
	},
	{
		events:   events{wait.StaleMetadata, wait.LeaderFailover},
		scope:    ofProducer,
		when:     hasSetting("metadata_min_age"),
		key:      "client_options.metadata_min_age",
		unit:     duration,
		ladder:   down(1*second, 250*ms),
		current:  func(t *target) float64 { return t.producer.Config.MetadataMinAge.Seconds() },
		benefit:  "it finds a new leader sooner",
		tradeOff: "more metadata requests during an outage",
	},
	{
		events: events{wait.StaleMetadata}, scope: ofProducer,
		key: "config.retry.backoff.max.ms", unit: millis, ladder: down(1*second, 250*ms).first(1),
		benefit: "it tries the new leader sooner", tradeOff: "more retries during an outage",
	},
	{
		ways:     ways{way.SentAgain, way.SentAgainDespiteIdempotence},
		scope:    ofProducer,
		key:      "config.request.timeout.ms",
		unit:     millis,
		ladder:   up(10*second, 30*second, 60*second),
		benefit:  "slow requests are not retried",
		tradeOff: "the producer takes longer to detect an unresponsive broker",
	},
	{
		ways:     ways{way.RetriesExhausted},
		scope:    ofProducer,
		when:     hasDeliveryTimeout,
		key:      "config.retries",
		ladder:   up(math.MaxInt32),
		action:   "leave <retries> unlimited for {target}",
		benefit:  "the delivery timeout is then the only limit",
		tradeOff: "failures are reported later, and the producer's buffer can fill up in the meantime",
	},
	{ // An upgrade is more work than a setting, so it follows the row for retries.
		ways:  ways{way.RetriesExhausted, way.DeliveryTimeout},
		scope: ofProducer,
		when: func(t *target) bool {
			return t.producer.Client == scenario.KafkaPython && t.lacks("config.delivery.timeout.ms")
		},
		key:      "client_version",
		ladder:   to("2.2.0"),
		action:   "upgrade kafka-python to {to} or later for {target}",
		benefit:  "it then retries for delivery_timeout_ms",
		tradeOff: "failures are reported later, and records accumulate in the producer's memory until then",
	},
	{
		events:  events{wait.OutOfOrderBatches},
		ways:    ways{way.OutOfOrderSequence},
		metrics: metrics{metricname.RecordsOutOfOrder},
		// Only retries reorder batches.
		scope:    ofProducer,
		when:     func(t *target) bool { return len(t.spec.Faults) > 0 },
		key:      "config." + maxInFlight,
		ladder:   down(1),
		benefit:  "batches then cannot overtake each other",
		tradeOff: "lower throughput, especially with long round trips",
	},
	{
		ways:     ways{way.FalseDuplicate},
		scope:    ofProducer,
		key:      "config.delivery.timeout.ms",
		unit:     millis,
		ladder:   up(24 * hour),
		benefit:  "batches then do not expire, so their sequence numbers are not reused",
		tradeOff: "the producer's buffer must hold all records for the whole outage",
	},
	{
		metrics: metrics{metricname.RTOProducers, metricname.RTOConsumers}, events: events{wait.RelayDown},
		ways: ways{way.FullBuffer, way.DeliveryTimeout}, scope: ofProducer,
		when: func(t *target) bool { return t.producer.Standby != nil },
		key:  "standby.after", unit: duration, ladder: down(60*second, 30*second, 15*second),
		current: func(t *target) float64 { return t.producer.Standby.After.Seconds() },
		benefit: "it fails over sooner", tradeOff: "a short stall also moves the traffic to the standby",
	},
}

func outboxSettings() []setting {
	addOutbox := func(lost ways, when func(*scenario.Producer) bool) setting {
		return setting{
			ways: lost, scope: ofProducer, key: "source", ladder: to("outbox"), isPaid: true, isHardToDeploy: true,
			when: func(t *target) bool {
				return !t.producer.HasOutbox && t.producer.Arrivals.IsOpenLoop() && when(t.producer)
			},
			action:  "keep the records of {target} in an outbox table until they are acknowledged",
			benefit: "a crash or a failed send then only delays them",
			tradeOff: "a database write for each record, and consumers must tolerate the records that the " +
				"relay repeats",
		}
	}

	forCrashes := addOutbox(ways{way.ProducerCrash, way.ProducerDown, way.AbandonedTransaction},
		func(*scenario.Producer) bool { return true })
	forCrashes.safeguard = durableSource

	return []setting{
		forCrashes,
		// No timeout or buffer saves the records that wait for a cluster from which their producer has failed over.
		addOutbox(ways{way.FullBuffer, way.DeliveryTimeout}, func(p *scenario.Producer) bool {
			return p.Standby != nil
		}),
		{
			events:   events{wait.RelayRepeat},
			ways:     ways{way.RelayedAgain},
			scope:    ofProducer,
			when:     func(t *target) bool { return t.producer.CheckpointInterval > 0 },
			key:      "checkpoint_interval",
			unit:     duration,
			ladder:   down(10*second, 1*second),
			current:  func(t *target) float64 { return t.producer.CheckpointInterval.Seconds() },
			benefit:  "a crash repeats only the records since the last checkpoint",
			tradeOff: "the relay writes its position more often",
		},
		{
			events: events{wait.RelayDown}, scope: ofProducer, key: "zones", ladder: to("all"),
			when: func(t *target) bool {
				return t.producer.Instances > 1 && len(t.producer.Zones) > 0 &&
					len(t.producer.Zones) < len(t.cluster.Racks())
			},
			action: "spread the instances of {target} over all zones", tradeOff: "more traffic between zones",
		},
	}
}

func producerBufferSettings() []setting {
	records := func(t *target) float64 { return float64(t.producer.Config.BufferRecords) }
	return []setting{
		{
			ways: ways{way.FullBuffer}, scope: ofProducer, when: hasSetting("buffer.memory"),
			key: "config.buffer.memory", unit: bytes, ladder: times(2, 4, 8, 16, 32),
			benefit: "the buffer then holds the records of the stall", tradeOff: largerBuffer, onlyOutlasts: true,
		},
		{
			ways: ways{way.FullBuffer}, scope: ofProducer, when: hasSetting("queue.buffering.max.messages"),
			key: "config.queue.buffering.max.messages", current: records, ladder: times(2, 4, 8, 16, 32),
			with: func(t *target, v value) overrides {
				return bufferFor(t, v.number*float64(t.producer.RecordSize.Mean))
			},
			benefit: "the queue then holds the records of the stall", tradeOff: largerBuffer, onlyOutlasts: true,
		},
		{
			ways: ways{way.FullBuffer}, scope: ofProducer, when: hasSetting("max_buffered_records"),
			key: "client_options.max_buffered_records", current: records, ladder: times(2, 4, 8, 16, 32),
			benefit: "the buffer then holds the records of the stall", tradeOff: largerBuffer, onlyOutlasts: true,
		},
		{
			events: events{wait.FailedForwarding},
			ways:   ways{way.DeliveryTimeout, way.FullBuffer, way.FailedTransaction},
			scope:  ofProducer,
			key:    "config.delivery.timeout.ms",
			unit:   millis,
			ladder: up(30*second, 1*minute, 2*minute, 5*minute, 15*minute, 30*minute, 1*hour, 2*hour).first(5),
			with: func(t *target, v value) overrides {
				return bufferForOutage(t, min(v.number, t.spec.Duration.Seconds()))
			},
			benefit:      "records then outlast the outage",
			tradeOff:     "failures are reported later, and the buffer must hold the records until then",
			onlyOutlasts: true,
			safeguard:    longerRetries,
		},
		{
			ways: ways{way.FullBuffer, way.NoMetadata}, scope: ofProducer, when: hasSetting("max.block.ms"),
			key: "config.max.block.ms", unit: millis, ladder: up(1*second, 10*second, 1*minute, 5*minute).first(3),
			benefit: "send() then waits instead of dropping the record", tradeOff: "the application blocks for longer",
			onlyOutlasts: true,
		},
		{
			events: events{wait.OversizedRecord}, ways: ways{way.RecordTooLarge}, scope: ofProducer,
			key: "config.max.request.size", unit: bytes, ladder: largerRequests,
			with: func(t *target, v value) (all overrides) {
				for _, topic := range t.topics() {
					if float64(topic.topic.Config.MaxMessageBytes) < v.number {
						all = append(all, topic.override("config.max.message.bytes", bytes, v))
					}
				}
				return all
			},
			tradeOff: "larger requests delay those behind them",
		},
		{
			events: events{wait.OversizedRecord}, ways: ways{way.BatchTooLarge}, scope: ofTopic,
			key: "config.max.message.bytes", unit: bytes, ladder: times(2, 4, 8, 16),
			tradeOff: "larger batches use more memory in brokers and consumers, and delay other requests",
		},
	}
}

// largerRequests is the ladder of max.request.size. For a forwarding group, it starts at the largest batch that the
// source topics accept, because a single record above the limit stops the group.
func largerRequests(t *target, from float64, u valueUnit) []value {
	accepted := 0.0
	for i := range t.spec.Groups {
		if g := &t.spec.Groups[i]; g.Writer == t.producer {
			for _, topic := range g.Topics {
				accepted = max(accepted, float64(t.spec.Topics[topic].Config.MaxMessageBytes))
			}
		}
	}
	larger := times(2, 4, 8, 16).where(func(_ *target, n float64) bool { return n > accepted })
	return append(up(accepted)(t, from, u), larger(t, from, u)...)
}

// bufferFor returns the override that lets a producer's buffer hold a number of bytes, if it needs one.
func bufferFor(t *target, size float64) overrides {
	size = bytes.round(size)
	if size <= float64(t.producer.Config.BufferMemory) || size > maxBufferMemory {
		return nil
	}
	return overrides{t.setNumber("config.buffer.memory", bytes, size)}
}

// bufferForOutage returns the overrides that let each instance buffer its peak traffic for some seconds.
func bufferForOutage(t *target, seconds float64) overrides {
	const headroom = 1.5 // Batches are not completely full, and the rate varies.
	p := t.producer
	size := headroom * peakByteRate(t.spec, p) * seconds / float64(max(1, p.Instances))
	all := bufferFor(t, size)
	records := count.round(size / max(1, float64(p.RecordSize.Mean)*p.Config.CompressionRatio))
	if records <= float64(p.Config.BufferRecords) || size > maxBufferMemory {
		return all
	}
	return append(all, t.setNumber("config."+kafkaconfig.BufferRecordsSetting, count, records))
}

func durabilitySettings() []setting {
	// Source: ConfigurationControlManager.maybeGenerateElrSafetyRecords.
	const elrMinimum = "you must first set min.insync.replicas for the whole cluster with kafka-configs.sh, because " +
		"Kafka then ignores the value in each broker's configuration"
	const elrBenefit = "a replica that has all acknowledged records then leads, even if it has left the ISR"

	leaderLoss := ways{
		way.UnreplicatedTail, way.LaggingFollower, way.PlannedLeaderChange, way.ZombieLeader, way.NeverAppended,
		way.MachineLoss, way.DiskLoss, way.LastKnownLeader, way.UncleanElection, way.OffsetsReused, way.ShrunkenISR,
		way.NeverWritten,
	}

	return []setting{
		{
			ways:         leaderLoss,
			metrics:      lossRisk,
			scope:        ofProducer,
			when:         func(t *target) bool { return len(durableWrites(t, value{})) > 0 },
			ladder:       to("all"),
			with:         durableWrites,
			actionFor:    describeDurableWrites,
			namedKeys:    []string{"acks", "min.insync.replicas", "replication_factor"},
			benefit:      "records are replicated before they are acknowledged",
			tradeOff:     "writes stop while fewer than min.insync.replicas replicas are in sync",
			acksTradeOff: waitsForReplicas,
			safeguard:    safeWrites,
		},
		{
			ways:      ways{way.UncleanElection, way.OffsetsReused},
			metrics:   lossRisk,
			scope:     ofTopic,
			when:      func(t *target) bool { return t.topic.Config.UncleanElection },
			key:       "config.unclean.leader.election.enable",
			ladder:    to("false"),
			benefit:   "only a replica with all acknowledged records can become the leader",
			tradeOff:  "a partition stays offline while its ISR is down",
			safeguard: safeWrites,
		},
		{
			ways: ways{way.LastKnownLeader}, scope: ofCluster, safeguard: safeWrites,
			when: func(t *target) bool { return !t.cluster.ELR && !t.cluster.Version.IsBefore(scenario.V41) },
			key:  "features.eligible_leader_replicas", ladder: to("true"),
			action:   "enable eligible leader replicas for {target}",
			benefit:  elrBenefit,
			tradeOff: elrMinimum,
		},
		{
			ways: ways{way.LastKnownLeader}, scope: ofCluster, safeguard: safeWrites,
			when: func(t *target) bool { return t.cluster.Version.IsBefore(scenario.V41) },
			key:  "features.eligible_leader_replicas", ladder: to("true"),
			with: func(t *target, _ value) overrides { return overrides{t.set("kafka", versionWithELR(t))} },
			actionFor: func(t *target) string {
				action := "upgrade the brokers of {target} to Kafka " + versionWithELR(t) +
					" with eligible leader replicas"
				if t.cluster.UsesZooKeeper { // Kafka 4 has no ZooKeeper mode (KIP-833).
					action += ", after a migration to KRaft"
				}
				return action
			},
			benefit:   elrBenefit,
			tradeOff:  "it needs an upgrade of the brokers, and " + elrMinimum,
			namedKeys: []string{"kafka"},
		},
		{
			ways:      ways{way.MachineLoss, way.LastKnownLeader},
			scope:     ofTopic,
			key:       "config.flush.messages",
			ladder:    down(1),
			action:    "set flush.messages=1 for {target}",
			benefit:   "every append is flushed to disk before it is acknowledged",
			tradeOff:  "an fsync for each append on every replica",
			safeguard: flushedWrites,
		},
		{
			ways: ways{way.MachineLoss, way.DiskLoss, way.LastKnownLeader}, metrics: lossRisk, scope: ofTopic,
			when: hasAutomaticAssignment, key: "replication_factor", current: replicationFactor, ladder: moreReplicas,
			with: func(t *target, v value) overrides {
				return append(brokersFor(t, v),
					t.setNumber("config.min.insync.replicas", count, max(safeMinISR, v.number-1)))
			},
			action:  "raise replication_factor of {target} from {from} to {to}, and min.insync.replicas with it",
			benefit: "more brokers have each acknowledged record than fail together", tradeOff: extraReplica,
			safeguard: saferReplicas,
		},
		{
			ways:         ways{way.SentAgain, way.SentAgainToNewLeader},
			metrics:      metrics{metricname.RecordsOutOfOrder},
			scope:        ofProducer,
			when:         func(t *target) bool { return !t.producer.Config.Idempotence },
			key:          "config.enable.idempotence",
			ladder:       to("true"),
			with:         idempotentWrites,
			benefit:      "the leader recognizes a retried batch and discards it",
			tradeOff:     "the brokers keep a little state for each producer",
			acksTradeOff: "it requires <acks=all>, so " + waitsForReplicas,
			namedKeys:    []string{"acks"},
		},
	}
}

// versionWithELR returns the oldest version with eligible leader replicas that the cluster's platform offers.
func versionWithELR(t *target) string {
	if p := platform.Of(t.cluster); p != nil {
		return p.NearestVersion(scenario.V41).String()
	}
	return scenario.V41.String()
}

// durableWrites returns the overrides that a producer and its topics lack for writes that survive the loss of a
// broker. A failed broker then stalls every partition that it hosts, so a librdkafka producer also needs a
// shorter timeout and a queue that lasts until then.
func durableWrites(t *target, _ value) (all overrides) {
	if c := &t.producer.Config; c.Acks != scenario.AcksAll {
		all = overrides{t.set("config.acks", "all")}
		advised := kafkaconfig.AdvisedSocketTimeout
		if min(c.Librdkafka.SocketTimeout, c.DeliveryTimeout) >= 2*advised {
			all = append(all, t.setNumber("config.request.timeout.ms", millis, advised.Seconds()))
			all = append(all, bufferForOutage(t, 2*advised.Seconds())...)
		}
	}

	for _, topic := range t.topics() {
		replicas := (value{number: safeReplicationFactor})
		if topic.topic.ReplicationFactor < safeReplicationFactor && hasAutomaticAssignment(topic) {
			all = append(append(all, topic.override("replication_factor", count, replicas)),
				brokersFor(topic, replicas)...)
		}
		if topic.topic.Config.MinInsyncReplicas < safeMinISR {
			all = append(all, topic.setNumber("config.min.insync.replicas", count, safeMinISR))
		}
	}
	return all
}

// describeDurableWrites names the producer's setting apart from those of its topics.
func describeDurableWrites(t *target) string {
	var items []string
	all := durableWrites(t, value{})
	for _, item := range [][2]string{
		{"min.insync.replicas", "min.insync.replicas=2"}, {"replication_factor", "3 replicas"},
	} {
		if setsKey(all, item[0]) {
			items = append(items, item[1])
		}
	}

	switch {
	case len(items) == 0:
		return "use <acks=all> for {target}"
	case t.isSetBy(all, "config.acks"):
		return "use <acks=all> for {target}, with " + format.List(items) + " in the topic settings"
	}
	return "use " + format.List(items) + " for the topics of {target}"
}

func idempotentWrites(t *target, _ value) (all overrides) {
	const maxIdempotentRequests = 5
	if t.producer.Config.Acks != scenario.AcksAll {
		all = overrides{t.set("config.acks", "all")}
	}
	switch {
	case t.rejects("enable.idempotence", "true", "acks", "all", maxInFlight, "2") &&
		!t.rejects("enable.idempotence", "true", "acks", "all", maxInFlight, "1"):
		all = append(all, t.setNumber("config."+maxInFlight, count, 1))
	case t.producer.Config.MaxInFlight > maxIdempotentRequests &&
		kafkaconfig.HasSetting(t.producer.Settings, maxInFlight):
		// A library lowers its own default.
		all = append(all, t.setNumber("config."+maxInFlight, count, maxIdempotentRequests))
	}
	return all
}

func transactionSettings() []setting {
	isTransactional := func(t *target) bool { return t.producer.Config.Transactional }
	every := func(t *target) float64 { return t.producer.CommitEvery.Seconds() }

	return []setting{
		{
			events:   events{wait.OpenTransaction},
			ways:     ways{way.TransactionTimeout, way.AbandonedTransaction},
			scope:    ofProducer,
			when:     isTransactional,
			key:      "transactions.every",
			unit:     duration,
			current:  every,
			ladder:   down(30*second, 10*second, 5*second, 1*second, 500*ms, 100*ms, 20*ms).first(4),
			action:   "commit transactions every {to} instead of every {from} for {target}",
			tradeOff: "more requests to the transaction coordinator",
		},
		{
			events: events{wait.OpenTransaction},
			scope:  ofProducer,
			when:   isTransactional,
			key:    "config.transaction.timeout.ms",
			unit:   millis,
			ladder: down(60*second, 30*second, 10*second, 5*second).where(func(t *target, n float64) bool {
				return n >= 2*every(t)
			}),
			benefit:  "an abandoned transaction is aborted sooner",
			tradeOff: "a healthy transaction that takes longer is aborted too",
		},
		{
			events: events{wait.TransactionCommit}, scope: ofProducer, when: isTransactional,
			key: "transactions.every", unit: duration, current: every,
			ladder: up(100*ms, 500*ms, 1*second, 5*second).where(func(t *target, n float64) bool {
				return n <= t.maxDelay/2
			}),
			action:   "commit transactions every {to} instead of every {from} for {target}",
			tradeOff: "read_committed consumers get each record later",
		},
		{
			ways: ways{way.TransactionTimeout}, scope: ofProducer, when: isTransactional,
			key: "config.transaction.timeout.ms", unit: millis, ladder: times(2, 4, 8),
			tradeOff: "read_committed consumers wait longer after a producer crashes",
		},
	}
}

var lossRisk = metrics{metricname.LossProbability, metricname.LossBoundAcked}
