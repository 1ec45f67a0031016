package impact

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// FailedSends describes the records of a partition that one kind of producer gives up during an incident, because it
// has no retries left or finds no leader. The oldest records fail first, so they are given as a period of sending.
type FailedSends struct {
	Sent TimeInterval
	Way  way.Way // of most of them
	// producer is an index into Spec.Producers, at first of the reduced scenario and then of the full one.
	producer int
}

// FailedSendsOf returns the failed sends of a producer, given its index in Spec.Producers. Their
// period is empty if there are none.
func (o *Outcome) FailedSendsOf(producer int) FailedSends {
	if i := slices.IndexFunc(o.failedSends, func(f FailedSends) bool { return f.producer == producer }); i >= 0 {
		return o.failedSends[i]
	}
	return FailedSends{}
}

// Outage returns the period in which writes stall or fail. Producers that give up quickly leave no record waiting, so
// it can be much longer than ProduceStall.
func (o *Outcome) Outage() TimeInterval {
	outage := o.ProduceStall
	for _, f := range o.failedSends {
		outage.To = max(outage.To, f.Sent.To)
	}
	return outage
}

// failedSendsPerProducer returns the failed sends of each reduced producer once for each producer that it stands for.
func (c *topicClients) failedSendsPerProducer(reduced []FailedSends) (all []FailedSends) {
	for _, f := range reduced {
		for at, kind := range c.configIndexByProducer {
			if kind == f.producer {
				all = append(all, FailedSends{f.Sent, f.Way, c.producerIndexes[at]})
			}
		}
	}
	return all
}

// mergeFailedSends returns the mean failed sends of some partitions of a reduced scenario. It leaves out the records
// that expire, because the flow model applies the delivery timeout itself.
func mergeFailedSends(
	spec *scenario.Spec,
	partitions []batch.PartitionImpact,
	t *compressedTimeline,
) (all []FailedSends) {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		sum := batch.FailedSends{FirstSentAt: scenario.Forever}
		for k := range partitions {
			for _, f := range partitions[k].FailedSends {
				if f.ProducerIndex == i {
					sum.FirstSentAt = min(sum.FirstSentAt, f.FirstSentAt)
					sum.Records += f.Records
					sum.NoLeaderRecords += f.NoLeaderRecords
				}
			}
		}
		rules := clientrules.ProducerOf(p.Client)
		// Without retries, the Java client loses its backlog if it reaches a new leader too early.
		// That happens in half of the samples, but rarely in a full cluster, so the flow model
		// withholds the figure instead.
		isOverstated := rules.SkipsBackoffForNewLeader && clientrules.LosesFailedRequests(p) &&
			partitions[0].UnderMinISR == 0
		if sum.Records == 0 || !clientrules.GivesUpEarly(p) || isOverstated {
			continue
		}
		x := FailedSends{Way: way.RetriesExhausted, producer: i}
		if 2*sum.NoLeaderRecords > sum.Records {
			x.Way = way.NoLeader
		}
		rate := float64(p.Rate.Peak) * float64(len(partitions)) / float64(spec.Topics[0].Partitions)
		length := time.Duration(float64(sum.Records) / rate * float64(time.Second))
		failsEveryRecord := sum.NoLeaderRecords > 0 || rules.RetriesEachSend || rules.ChargesQueuedRecords
		x.Sent = t.extrapolateFailures(&partitions[0], max(0, sum.FirstSentAt-t.warmup), length, failsEveryRecord)
		all = append(all, x)
	}
	return all
}

// extrapolateFailures returns the period of failed sends on the incident's clock, given its simulated start and length.
// Sends also fail during skipped waits at whose end the partition is unavailable. If the producer tries one batch after
// another, it fails the same fraction of them as in the simulated part.
func (t *compressedTimeline) extrapolateFailures(
	p *batch.PartitionImpact,
	from, length time.Duration,
	failsEveryRecord bool,
) TimeInterval {
	sent := t.convertInterval(batch.Interval{From: from + t.warmup, To: scenario.Forever})
	if failsEveryRecord && p.StatesAtFaultBoundaries[len(p.StatesAtFaultBoundaries)-1].Unavailable {
		return sent
	}
	sent.To = sent.From + length
	for i := 1; i < len(t.faultEventTimes); i++ {
		if !p.StatesAtFaultBoundaries[i].Unavailable || t.faultEventTimes[i] <= from {
			continue
		}
		fraction := 1.0
		if !failsEveryRecord {
			fraction = min(1, float64(length)/float64(t.faultEventTimes[i]-from))
		}
		sent.To += time.Duration(fraction * float64(t.timeSkippedBeforeEvent(i)))
	}
	return sent
}

// maxPartitionsPerConnection limits the partitions of matchConnectionLoad. The cost of a simulation grows with its
// records, and this allows four times the usual number.
const maxPartitionsPerConnection = 4 * partitionsPerFailedLeaderPlacement

// matchConnectionLoad gives one failed leader as many partitions as in the full scenario, if a loss
// is bounded per connection. With acks=0, a closed connection costs one write. A paused leader that
// resumes acknowledges a limited number of requests, so a client with one record per request also
// keeps its rate. So does a producer without retries, which loses the requests that it sends until
// it has found the new leader.
func (s *Sampler) matchConnectionLoad(incident *Incident, k *sampleKey) {
	const maxLog2Rate = 7 // four times the usual cost of a simulation
	clients := &s.topicClientsByIndex[incident.TopicIndex]
	losesWrite := slices.ContainsFunc(clients.distinctProducerConfigs, func(p scenario.Producer) bool {
		return p.Config.Acks == scenario.AcksNone && clientrules.ProducerOf(p.Client).WritesToClosedConnection
	})
	losesRequests := slices.ContainsFunc(clients.distinctProducerConfigs, func(p scenario.Producer) bool {
		return clientrules.LosesFailedRequests(&p) ||
			(slices.ContainsFunc(k.faults, isPause) && p.Config.Acks == scenario.AcksLeader &&
				clientrules.ProducerOf(p.Client).SendsEachRecord)
	})
	if k.affectedBrokerCount != 1 || k.partitionsPerLeader != nil || (!losesWrite && !losesRequests) {
		return
	}
	perConnection := min(maxPartitionsPerConnection, s.ledPartitionCount(incident.TopicIndex))
	partitions := int(math.Round(roundToPowerOfSqrt2(perConnection)))
	k.partitionsPerLeader = map[PlacementClass]int{k.placementClasses[len(k.placementClasses)-1]: partitions}
	if losesRequests && k.log2Rate == stallTimingLog2Rate {
		k.log2Rate = min(maxLog2Rate,
			int(math.Round(clients.log2Rate(incident.RatePerPartition*unit.Rate(clients.simulatedProducerFraction())))))
	}
}

// log2PartitionLoad returns the base-2 logarithm of the ratio between the records that a producer instance sends to a
// partition in the full scenario and in the reduced one. It returns 0 if the ratio is below 1 or does not matter.
func (s *Sampler) log2PartitionLoad(incident *Incident, k *sampleKey) int {
	clients := &s.topicClientsByIndex[incident.TopicIndex]
	if !slices.ContainsFunc(clients.distinctProducerConfigs, func(p scenario.Producer) bool {
		return p.Config.Library.BatchRecords > 1 ||
			(clientrules.ProducerOf(p.Client).GrowsOneBatch && slices.ContainsFunc(k.faults, isPause))
	}) {
		return 0
	}
	return int(math.Round(
		math.Log2(max(1, float64(incident.RatePerPartition/k.rate())*clients.simulatedProducerFraction())),
	))
}

// shrinkBatches makes the batches of a producer fill as fast as at a rate that is 2^log2Load times higher. Libraries
// with one batch per partition lose or repeat a whole batch, so that its duration determines their losses.
func shrinkBatches(p *scenario.Producer, log2Load int) {
	c := &p.Config
	if c.Library.BatchRecords > 1 {
		c.Library.BatchRecords = max(1, int(math.Round(math.Ldexp(float64(c.Library.BatchRecords), -log2Load))))
	}
	if clientrules.ProducerOf(p.Client).GrowsOneBatch {
		const minRecords unit.Bytes = 2
		c.MaxRequestSize = max(c.MaxRequestSize>>log2Load,
			min(c.MaxRequestSize, minRecords*(producer.JavaBatchOverhead+p.RecordSize.Mean)))
	}
}
