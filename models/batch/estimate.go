package batch

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Events that the batch plane has for one batch of a producer with RF 3 and one
// group, counted in a run of leader-crash-acks-1 at 2,000 records/s: 14.7 beside
// the arrival of its records. Each follower and each group has its share.
const (
	eventsPerBatch    = 4
	eventsPerFollower = 4
	eventsPerReader   = 3
	// eventsPerFetch has a fetch that finds nothing.
	eventsPerFetch = 4
	// answeredAtOnce is when who does not wait for records asks again.
	answeredAtOnce = time.Millisecond
	// hasty is who waits for less than that before it asks for a leader again.
	hasty = 10 * time.Millisecond
)

// idleEvents are those of somebody who asks for records and gets none, in so many seconds.
func idleEvents(seconds float64, least unit.Bytes, wait time.Duration) float64 {
	if least == 0 {
		wait = 0
	}
	return eventsPerFetch * seconds / max(wait, answeredAtOnce).Seconds()
}

// retries are the events of a client that finds no leader: where it hardly waits they are most of what happens, and
// after the load it goes on to ask, about once a second.
func retries(c *scenario.ProducerConfig, seconds float64, drain time.Duration) float64 {
	if c.RetryBackoff < hasty {
		return eventsPerFetch * seconds / max(c.RetryBackoff, answeredAtOnce).Seconds()
	}
	return eventsPerFetch * drain.Seconds()
}

// EstimateEvents is about how many events one replication of spec has in this
// plane, within a factor of two for ordinary scenarios.
func EstimateEvents(spec *scenario.Spec) float64 {
	seconds := (spec.Duration + 10*time.Second + spec.Drain).Seconds() // something may wait to its end
	brokers := float64(len(spec.Clusters[0].Brokers))
	config := &spec.Clusters[0].Config
	fetchers := brokers * brokers * float64(config.ReplicaFetchers)
	if spec.Clusters[0].Operator != nil { // no day can stand in, and its clusters are large: a fetcher without a replica does nothing
		followers := len(spec.Groups) * config.OffsetsReplicationFactor
		for i := range spec.Topics {
			followers += spec.Topics[i].Partitions * (spec.Topics[i].ReplicationFactor - 1)
		}
		fetchers = min(fetchers, float64(followers))
	}
	events := fetchers * idleEvents(seconds, config.ReplicaFetchMinBytes, config.ReplicaFetchWaitMax)
	readers := make([]int, len(spec.Topics))
	for g := range spec.Groups {
		partitions := 0
		for _, t := range spec.Groups[g].Topics {
			readers[t]++
			partitions += spec.Topics[t].Partitions
		}
		asks := min(float64(partitions), float64(spec.Groups[g].MostMembers())*brokers)
		events += asks * idleEvents(seconds, spec.Groups[g].Config.FetchMinBytes, spec.Groups[g].Config.FetchMaxWait)
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		records, perBatch := estimateRecords(spec, p)
		for _, t := range reached(spec, p.Topic) {
			followers := spec.Topics[t].ReplicationFactor - 1
			if len(spec.Faults) > 0 {
				events += float64(p.Instances) * retries(&p.Config, seconds, spec.Drain)
			}
			each := float64(eventsPerBatch + eventsPerFollower*followers + eventsPerReader*readers[t])
			events += records * (1 + each/perBatch)
		}
	}
	return events + eventsOfServices(spec)
}

// eventsOfServices are one for each request, and for each call that it or a record leads to.
func eventsOfServices(spec *scenario.Spec) (events float64) {
	calls := make([]float64, len(spec.Services)) // that one of a service leads to, with itself; 0: not known yet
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
		events += workload.NewCurve(q.Rate, spec.Duration).Integral(sim.Time(spec.Duration)) * (1 + count(q.To))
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

// reached are the topics that a topic's records come to: itself, and those that groups copy it into.
func reached(spec *scenario.Spec, topic int) []int {
	all := []int{topic}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Forward != nil && slices.Contains(g.Topics, topic) {
			all = append(all, reached(spec, *g.Forward)...)
		}
	}
	return all
}

// estimateRecords is how many records a producer offers, and about how many of them
// share a batch.
func estimateRecords(spec *scenario.Spec, p *scenario.Producer) (records, perBatch float64) {
	records = workload.NewCurve(p.Rate, spec.Duration).Integral(sim.Time(spec.Duration))
	if p.Arrivals == scenario.AfterAck {
		records = min(records, float64(p.Instances)*spec.Duration.Seconds()/(p.Config.Linger+answeredAtOnce).Seconds())
	}
	rate := records / spec.Duration.Seconds() / float64(p.Instances)
	perBatch = 1 + rate*p.Config.Linger.Seconds()
	if size := float64(p.RecordSize.Mean); perBatch*size > float64(p.Config.BatchSize) {
		perBatch = max(1, float64(p.Config.BatchSize)/size)
	}
	return records, perBatch
}

// Bytes that a replication keeps to its end, in the batch plane: sizes of its structures
// with the room by which slices grow, and what sketches of distributions take.
const (
	bytesOfWorld     = 2 << 20
	bytesPerRecord   = 20
	bytesPerBatch    = 80 // and in each replica's log:
	bytesPerEntry    = 32
	bytesPerReplica  = 500
	bytesPerProducer = 12 << 10
	bytesPerGroup    = 20 << 10
	bytesPerMember   = 8 << 10 // and for each partition of its topics, as clients know them all:
	bytesPerKnown    = 12
)

// EstimateMemory is about how much memory one replication of spec keeps, within a factor
// of two for ordinary scenarios.
func EstimateMemory(spec *scenario.Spec) unit.Bytes {
	bytes := float64(bytesOfWorld)
	for i := range spec.Topics {
		bytes += float64(bytesPerReplica * spec.Topics[i].Partitions * spec.Topics[i].ReplicationFactor)
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		records, perBatch := estimateRecords(spec, p)
		bytes += float64(bytesPerProducer * p.Instances)
		for _, t := range reached(spec, p.Topic) {
			batch := float64(bytesPerBatch + bytesPerEntry*spec.Topics[t].ReplicationFactor)
			bytes += records * (bytesPerRecord + batch/perBatch)
		}
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		known := 0
		for _, t := range g.Topics {
			known += bytesPerKnown * spec.Topics[t].Partitions
		}
		bytes += float64(bytesPerGroup + g.MostMembers()*(bytesPerMember+known))
	}
	return unit.Bytes(bytes)
}
