package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Approximate numbers of simulation events per producer batch: a fixed part, a part per follower
// and a part per consumer group. For comparison, the scenario leader-crash-acks-1 at 2,000
// records/s, with replication factor 3 and one group, has 14.7 events per batch, not counting the
// events that generate its records.
const (
	eventsPerBatch                 = 4
	eventsPerBatchPerFollower      = 4
	eventsPerBatchPerConsumerGroup = 3
	// eventsPerEmptyFetch is the number of events for a fetch that returns no records.
	eventsPerEmptyFetch = 4
	// minRequestInterval is the assumed time between two requests of a client that is configured
	// with no wait or backoff.
	minRequestInterval = time.Millisecond
	// shortRetryBackoffThreshold is the retry backoff below which a producer's retries dominate the event
	// count.
	shortRetryBackoffThreshold = 10 * time.Millisecond
)

// estimateIdleFetchEvents estimates the events of a consumer or follower that fetches for the given number
// of seconds without receiving records.
func estimateIdleFetchEvents(seconds float64, minBytes unit.Bytes, wait time.Duration) float64 {
	if minBytes == 0 {
		wait = 0
	}
	return eventsPerEmptyFetch * seconds / max(wait, minRequestInterval).Seconds()
}

// estimateRetryEvents estimates the events of a producer that finds no leader. With a very short backoff,
// retries make up most of the run. Otherwise, the estimate is one retry per second during the drain
// period.
func estimateRetryEvents(c *scenario.ProducerConfig, seconds float64, drain time.Duration) float64 {
	if c.RetryBackoff < shortRetryBackoffThreshold {
		return eventsPerEmptyFetch * seconds / max(c.RetryBackoff, minRequestInterval).Seconds()
	}
	return eventsPerEmptyFetch * drain.Seconds()
}

// EstimateEvents returns the approximate number of simulation events in one run of spec in the
// batch model. It is within a factor of two for ordinary scenarios.
func EstimateEvents(spec *scenario.Spec) float64 { return estimateEvents(spec, recordsPerRange(spec)) }

// estimateEvents implements EstimateEvents, given the records that each producer creates in one event.
func estimateEvents(spec *scenario.Spec, perRange []float64) float64 {
	seconds := (spec.Duration + 10*time.Second + spec.Drain).Seconds() // Assume the longest possible run, which lasts to the end of the drain period.
	brokers := float64(len(spec.Clusters[0].Brokers))
	config := &spec.Clusters[0].Config
	fetchers := brokers * brokers * float64(config.ReplicaFetchers)
	if spec.Clusters[0].Operator != nil { // Count only fetchers that have replicas to fetch. Operator-managed clusters have many brokers, so the estimate above is far too high.
		followers := len(spec.Groups) * config.OffsetsReplicationFactor
		for i := range spec.Topics {
			followers += spec.Topics[i].Partitions * (spec.Topics[i].ReplicationFactor - 1)
		}
		fetchers = min(fetchers, float64(followers))
	}
	events := fetchers * estimateIdleFetchEvents(seconds, config.ReplicaFetchMinBytes, config.ReplicaFetchWaitMax)
	groupCounts := make([]int, len(spec.Topics))
	for g := range spec.Groups {
		partitions := 0
		for _, t := range spec.Groups[g].Topics {
			groupCounts[t]++
			partitions += spec.Topics[t].Partitions
		}
		if spec.Groups[g].IsShareGroup() {
			partitions = max(partitions, spec.Groups[g].MaxMembers())
		}
		fetchLoops := min(float64(partitions), float64(spec.Groups[g].MaxMembers())*brokers)
		events += fetchLoops * estimateIdleFetchEvents(seconds, spec.Groups[g].Config.FetchMinBytes, spec.Groups[g].Config.FetchMaxWait)
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		records, perBatch := estimateRecords(spec, p)
		for _, t := range downstreamTopics(spec, p.Topic) {
			followers := spec.Topics[t].ReplicationFactor - 1
			if len(spec.Faults) > 0 {
				events += float64(p.Instances) * estimateRetryEvents(&p.Config, seconds, spec.Drain)
			}
			eventsEachBatch := float64(eventsPerBatch + eventsPerBatchPerFollower*followers + eventsPerBatchPerConsumerGroup*groupCounts[t])
			events += records * (1/perRange[i] + eventsEachBatch/perBatch)
		}
	}
	return events + estimateServiceEvents(spec)
}

// EstimateWork is like EstimateEvents, but closer to the CPU time of a run if records have keys. A
// producer then has an open batch for each partition, and each batch costs about as much as a request.
// It also counts each record of a range that a consumer splits into single records.
func EstimateWork(spec *scenario.Spec) float64 {
	probe, perRange := *spec, recordsPerRange(spec)
	probe.Producers = slices.Clone(probe.Producers)
	for i := range probe.Producers {
		if p := &probe.Producers[i]; p.Keys.Count > 0 && p.Client != scenario.Librdkafka {
			p.Config.Linger /= time.Duration(probe.Topics[p.Topic].Partitions * len(p.TopicIndexes()))
		}
		if splitsIntoSingleRecords(spec, spec.Producers[i].Topic) {
			perRange[i] = 1
		}
	}
	return estimateEvents(&probe, perRange)
}

// estimateServiceEvents estimates the number of simulation events for the application services. It
// counts one event for each incoming request, and one for each service call that a request or a
// consumed record causes.
func estimateServiceEvents(spec *scenario.Spec) (events float64) {
	calls := make([]float64, len(spec.Services)) // by service, the total calls that one call to it causes, including itself; 0 until computed
	var count func(service int) float64
	count = func(service int) float64 {
		if calls[service] == 0 {
			calls[service] = 1
			for _, to := range spec.Services[service].Calls {
				calls[service] += count(to)
			}
		}
		return calls[service]
	}
	for i := range spec.Requests {
		q := &spec.Requests[i]
		perRequest := 1.0
		for _, to := range q.EntryServices() {
			perRequest += count(to)
		}
		events += workload.NewCurve(q.Rate, spec.Duration).Integral(sim.Time(spec.Duration)) * perRequest
	}
	for i := range spec.Producers {
		records, _ := estimateRecords(spec, &spec.Producers[i])
		for g := range spec.Groups {
			if calls := spec.Groups[g].Processing.Calls; slices.Contains(spec.Groups[g].Topics, spec.Producers[i].Topic) {
				for _, to := range calls {
					events += records * count(to)
				}
			}
		}
	}
	return events
}

// downstreamTopics returns the given topic and all topics to which groups forward its records,
// directly or indirectly.
func downstreamTopics(spec *scenario.Spec, topic int) []int {
	all := []int{topic}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Forward != nil && slices.Contains(g.Topics, topic) {
			all = append(all, downstreamTopics(spec, *g.Forward)...)
		}
	}
	return all
}

// estimateRecords returns the number of records that a producer generates and the approximate
// number of records per batch.
func estimateRecords(spec *scenario.Spec, p *scenario.Producer) (records, perBatch float64) {
	records = workload.NewCurve(p.Rate, spec.Duration).Integral(sim.Time(spec.Duration))
	if p.Arrivals == scenario.SendAfterAck {
		records = min(records, float64(p.Instances)*spec.Duration.Seconds()/(p.Config.Linger+minRequestInterval).Seconds())
	}
	rate := records / spec.Duration.Seconds() / float64(p.Instances)
	if p.Client == scenario.Librdkafka && p.Keys.Count > 0 { // Each partition has its own requests.
		rate /= float64(min(p.Keys.Count, spec.Topics[p.Topic].Partitions))
	}
	perBatch = 1 + rate*p.Config.Linger.Seconds()
	if size := float64(p.RecordSize.Mean); perBatch*size > float64(p.Config.BatchSize) {
		perBatch = max(1, float64(p.Config.BatchSize)/size)
	}
	return records, perBatch
}

// estimateListLengths returns about how many ranges and batches the producers of a scenario create in one run.
func estimateListLengths(spec *scenario.Spec, perRange []float64) (ranges, batches float64) {
	const margin = 1.02 // for random arrivals
	for i := range spec.Producers {
		count, perBatch := estimateRecords(spec, &spec.Producers[i])
		ranges, batches = ranges+margin*count/perRange[i], batches+margin*count/perBatch
	}
	return ranges, batches
}

// withRoom doubles the capacity of a full list that is well below its expected length. On its own, append would copy
// a long list about four times over. The expected length is not allocated at once, because it may be too high.
func withRoom[T any](list []T, expected float64) []T {
	if len(list) < cap(list) {
		return list
	}
	return grow(list, expected)
}

func grow[T any](list []T, expected float64) []T {
	for expected > 2*float64(len(list)+1) { // The last step then ends at the expected length.
		expected /= 2
	}
	if length := int(expected); length > len(list)+len(list)/2 {
		return append(make([]T, 0, length), list...)
	}
	return list
}

// Approximate memory, in bytes, that a simulation run holds until it ends. The figures include
// spare slice capacity and histogram sketches.
const (
	baseMemoryBytes                   = 2 << 20
	memoryBytesPerRange               = 48
	memoryBytesPerBatch               = 136 // memory per batch, excluding its entry in each replica's log
	memoryBytesPerLogEntry            = 40
	memoryBytesPerReplica             = 500
	memoryBytesPerProducer            = 12 << 10
	memoryBytesPerConnection          = 200 // the accounting of the waits between one client and one broker
	memoryBytesPerConsumerGroup       = 20 << 10
	memoryBytesPerConsumer            = 8 << 10 // memory per consumer, excluding its metadata for each subscribed partition
	memoryBytesPerSubscribedPartition = 12
)

// EstimateMemory returns the approximate memory that one simulation run of spec uses. It is within
// a factor of two for ordinary scenarios.
func EstimateMemory(spec *scenario.Spec) unit.Bytes {
	bytes, connectionBytes := baseMemoryBytes+estimateBatchMemory(spec), 0
	for i := range spec.Clusters {
		connectionBytes += memoryBytesPerConnection * len(spec.Clusters[i].Brokers)
	}
	for i := range spec.Topics {
		bytes += float64(memoryBytesPerReplica * spec.Topics[i].Partitions * spec.Topics[i].ReplicationFactor)
	}
	for i := range spec.Producers {
		bytes += float64((memoryBytesPerProducer + connectionBytes) * spec.Producers[i].Instances)
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		partitionBytes := 0
		for _, t := range g.Topics {
			partitionBytes += memoryBytesPerSubscribedPartition * spec.Topics[t].Partitions
		}
		bytes += float64(memoryBytesPerConsumerGroup + g.MaxMembers()*(memoryBytesPerConsumer+connectionBytes+partitionBytes))
	}
	return unit.Bytes(bytes)
}

// unmergedTime is about how long a batch stays unmerged: Linux writes it to disk after 30 to 35 s, and the next pass
// follows within a quarter of that.
const unmergedTime = 45 * time.Second

// estimateBatchMemory returns the bytes that the batches of a run occupy, with their ranges and log entries.
func estimateBatchMemory(spec *scenario.Spec) float64 {
	t, perRange := unnumberedTopology(spec), recordsPerRange(spec)
	var keptBytes, mergeableBytes, mergeableSlots float64
	for i := range spec.Producers {
		p := &spec.Producers[i]
		records, perBatch := estimateRecords(spec, p)
		ranges, batches := records/perRange[i], records/perBatch
		if splitsIntoSingleRecords(spec, p.Topic) {
			ranges = records
		}
		for _, topic := range downstreamTopics(spec, p.Topic) {
			batchBytes := float64(memoryBytesPerBatch + memoryBytesPerLogEntry*spec.Topics[topic].ReplicationFactor)
			bytes := float64(ranges*memoryBytesPerRange) + float64(batches*batchBytes)
			if t.mustTrackRecords(topic) {
				keptBytes += bytes
			} else {
				mergeableBytes, mergeableSlots = mergeableBytes+bytes, mergeableSlots+ranges+batches
			}
		}
	}
	unmerged := max(float64(defaultMergePolicy().minSlots)/max(1, mergeableSlots), unmergedTime.Seconds()/spec.Duration.Seconds())
	return keptBytes + float64(min(1, unmerged)*mergeableBytes)
}
