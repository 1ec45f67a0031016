package impact

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	// synchronousRecordBudget is about how many records are simulated to measure the latency of a
	// synchronous producer. The measurement lasts between the two durations below, and at least
	// minSynchronousRoundTrips acknowledgements. An equally long warm-up precedes it.
	synchronousRecordBudget   = 10_000
	minSynchronousMeasurement = 500 * time.Millisecond
	maxSynchronousMeasurement = 5 * time.Second
	minSynchronousRoundTrips  = 10
)

// EstimateSynchronousLatency returns roughly how long a producer with arrivals: after_ack waits for
// each record, without a simulation. A single record waits for the whole of linger.ms and for one
// round trip, and for a second one if it must be replicated.
func EstimateSynchronousLatency(spec *scenario.Spec, p *scenario.Producer) time.Duration {
	topic := &spec.Topics[p.Topic]
	h := spec.Clusters[topic.Cluster].Brokers[0].Hardware
	roundTrip := max(time.Microsecond, h.RTTCrossRack.Median+h.CPUPerRequest+h.ClientDelay.Median+h.Wakeup.Median)
	if p.Config.Acks == scenario.AcksAll && topic.ReplicationFactor > 1 {
		roundTrip *= 2
	}
	return p.Config.Linger + roundTrip
}

// EstimatePeakRate returns the highest record rate of a producer. For a synchronous producer it is
// an estimate, which is good enough to weight the producers of a topic.
func EstimatePeakRate(spec *scenario.Spec, p *scenario.Producer) unit.Rate {
	if p.Arrivals != scenario.SendAfterAck {
		return peakRate(&p.Rate)
	}
	return min(peakRate(&p.Rate), unit.Rate(float64(p.Instances)/EstimateSynchronousLatency(spec, p).Seconds()))
}

// SynchronousLatency returns the acknowledgement latency, in nanoseconds, of a producer with arrivals:
// after_ack whose instances send as fast as they can. indexInTopic is the producer's position among
// those of its topic. The result is shared and must not be modified. It is empty if no record is
// acknowledged. The second result divides the latency among its reasons.
func (s *Sampler) SynchronousLatency(
	ctx context.Context,
	producer, indexInTopic int,
) (*stats.Sketch, LatencyWaits, error) {
	b, err := s.synchronousBaseline(ctx, producer, indexInTopic)
	if err != nil {
		return nil, LatencyWaits{}, err
	}
	names := s.topicClientsByIndex[s.spec.Producers[producer].Topic].names
	return b.ProduceLatencyByProducer[0], LatencyWaits{b.LatencyWaitsByProducer[0].samples, names}, nil
}

// synchronousBaseline returns a Baseline whose only entry is that of the given synchronous producer.
func (s *Sampler) synchronousBaseline(ctx context.Context, producer, indexInTopic int) (*Baseline, error) {
	return s.baselinesByRequest.get(ctx, fmt.Sprint("synchronous ", producer),
		func(ctx context.Context) (*Baseline, error) {
			p := &s.spec.Producers[producer]
			measured := s.topicClientsByIndex[p.Topic].configIndexByProducer[indexInTopic]
			spec := s.synchronousSpec(p, measured)
			return s.baselines.get(ctx, fmt.Sprint(cacheKey(spec), measured),
				func(ctx context.Context) (*Baseline, error) {
					runs, err := runReplications(ctx, &s.pool, "producers that wait for acknowledgements", spec,
						func(ctx context.Context, r *batch.Runner, i int) (baselineRun, error) {
							return runKeepingWaits(ctx, r, spec, batch.WaitSelection{ProduceLatency: true}, i)
						})
					if err != nil {
						return nil, err
					}
					latency := mergedDistribution(runs,
						metricname.ProduceLatency+metricname.OfProducer(spec.Producers[measured].Name))
					return &Baseline{
						ProduceLatencyByProducer: []*stats.Sketch{latency},
						LatencyWaitsByProducer:   []LatencyWaits{mergedLatencyWaits(runs, measured)},
					}, nil
				})
		})
}

// synchronousSpec returns a scaled-down scenario for the topic of producer p. Each broker has as many
// partitions, producer instances and records as in the full scenario, so that it saturates at the
// same point. The producer configuration with index measured has no rate limit.
func (s *Sampler) synchronousSpec(p *scenario.Producer, measured int) *scenario.Spec {
	topic := s.spec.Topics[p.Topic]
	latency := EstimateSynchronousLatency(s.spec, p)
	producers := slices.Clone(s.topicClientsByIndex[p.Topic].distinctProducerConfigs)
	producers[measured].Rate.Peak = unit.Rate(float64(producers[measured].Instances) / latency.Seconds())
	rate := 0.0
	for i := range producers {
		rate += float64(producers[i].Rate.Peak)
	}
	cluster := s.reducedCluster(topic.Cluster, topic.ReplicationFactor)
	brokers := float64(len(s.spec.Clusters[topic.Cluster].InitialBrokers()))
	affordable := brokers * min(1, synchronousRecordBudget/(rate*minSynchronousMeasurement.Seconds()))
	cluster.Brokers = cluster.Brokers[:min(len(cluster.Brokers),
		max(topic.ReplicationFactor, int(math.Ceil(affordable))))]
	cluster.Config.OffsetsReplicationFactor = min(cluster.Config.OffsetsReplicationFactor, len(cluster.Brokers))
	partitions := math.Ceil(float64(topic.Partitions) *
		min(1, float64(len(cluster.Brokers))/min(brokers, float64(topic.Partitions))))
	share := partitions / float64(topic.Partitions)
	for i := range producers {
		x := &producers[i]
		x.Name = reducedProducerName(i)
		x.Instances = max(1, int(math.Round(float64(x.Instances)*share)))
		x.Rate.Peak = x.Rate.Peak * unit.Rate(share)
	}
	producers[measured].Rate.Peak = quantity.MaxRatePerSecond
	topic.Name = "topic"
	topic.Cluster = 0
	topic.Settings = nil
	topic.Assignment = nil
	topic.Partitions = int(partitions)
	topic.Config.MaxMessageBytes = scenario.Unbounded // The flow model counts oversized records itself.
	duration := time.Duration(min(synchronousRecordBudget/(rate*share), maxSynchronousMeasurement.Seconds()) *
		float64(time.Second))
	duration = max(duration, minSynchronousMeasurement, minSynchronousRoundTrips*latency, p.CommitEvery)
	return &scenario.Spec{
		Name:         "synchronous",
		Source:       "slice",
		Warmup:       duration,
		Duration:     2 * duration,
		Drain:        time.Minute,
		Replications: 1,
		Seed:         rng.DeriveSeed(s.spec.Seed, 0),
		Clusters:     []scenario.Cluster{cluster},
		Topics:       []scenario.Topic{topic},
		Producers:    producers,
		Groups:       s.reducedGroups(p.Topic, min(topic.Partitions, len(cluster.Brokers))),
	}
}
