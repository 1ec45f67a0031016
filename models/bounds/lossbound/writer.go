package lossbound

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A writer is a path on which a producer's records reach one topic.
type writer struct {
	producer     int
	position     int // position, among the producer's topics, of the topic at which the path starts
	source       *scenario.Producer
	client       *scenario.Producer // writes to the topic: the source, or the producer of a group that forwards records
	forwarders   []*scenario.Group  // the groups on the path
	topic        *scenario.Topic
	topicIndex   int
	fraction     float64                // fraction of the producer's records that take this path
	rate         *workload.Curve        // the producer's total rate
	peak         float64                // highest rate on this path, in records per second
	hasKnownRate bool                   // false if acknowledgements or a service pace the producer
	backlogs     []guarantee.TimeWindow // periods whose records may stay in an outbox, and be sent at any later time
	rarity       rarity
	isFallback   bool // the path is used only after a failover
}

// writersByTopic returns the paths to each topic. They include the topics that a producer may fail
// over to, and those to which consumer groups forward its records.
func writersByTopic(spec *scenario.Spec, generated []int64) [][]writer {
	readers := readersByTopic(spec)
	all := make([][]writer, len(spec.Topics))
	var add func(w writer, topic int)
	add = func(w writer, topic int) {
		w.topic = &spec.Topics[topic]
		w.topicIndex = topic
		all[topic] = append(all[topic], w)
		for _, g := range readers[topic] {
			if g.Forward != nil {
				next := w
				next.client = clientrules.WithUnlimitedRetries(g.Writer)
				next.forwarders = append(slices.Clip(w.forwarders), g)
				add(next, *g.Forward)
			}
		}
	}
	for i := range spec.Producers {
		w := newWriter(spec, i, generated[i])
		for k, t := range w.source.TopicIndexes() {
			w.position = k
			add(w, t)
			for _, destination := range spec.AlternativeTopics(w.source, t) {
				fallback := w
				fallback.isFallback = true
				add(fallback, destination)
			}
		}
	}
	divideChance(all)
	return all
}

func readersByTopic(spec *scenario.Spec) [][]*scenario.Group {
	readers := make([][]*scenario.Group, len(spec.Topics))
	for i := range spec.Groups {
		for _, t := range spec.Groups[i].Topics {
			readers[t] = append(readers[t], &spec.Groups[i])
		}
	}
	return readers
}

// newWriter returns a writer without a topic. If the scenario does not set its rate, it has the mean
// rate of the generated records.
func newWriter(spec *scenario.Spec, producer int, generated int64) writer {
	p := &spec.Producers[producer]
	w := writer{
		producer:     producer,
		source:       p,
		client:       p,
		fraction:     1 / float64(len(p.TopicIndexes())),
		hasKnownRate: p.Arrivals != scenario.SendAfterAck && spec.ServiceOwningProducer(producer) < 0,
		backlogs:     backlogPeriodsOf(spec, producer),
	}
	curve := p.Rate
	if !w.hasKnownRate {
		mean := unit.Rate(float64(max(1, generated)) / spec.Duration.Seconds())
		curve = scenario.RateCurve{Shape: scenario.ConstantRate, Peak: mean, Weekend: 1}
	}
	w.rate = workload.NewCurve(curve, spec.Duration)
	w.peak = w.fraction * float64(w.rate.MaxRate(0, w.rate.End()))
	return w
}

// origin returns the index of the topic under which the records count.
func (w *writer) origin() int { return w.source.TopicIndexes()[w.position] }

func (w *writer) isForwarded() bool { return w.client != w.source }

// name returns the name of the producer, followed by the topic if that is ambiguous.
func (w *writer) name() string {
	if w.fraction < 1 || w.isForwarded() || w.source.Standby != nil {
		return w.source.Name + " → " + w.topic.Name
	}
	return w.source.Name
}

// unknownRateFeature names the writers without hasKnownRate.
const unknownRateFeature = "a rate that depends on acknowledgements or on a service"

// untimedFeature names a feature with which a fault can lose a record of any age, or returns "".
func (w *writer) untimedFeature() string {
	switch {
	case guarantee.MayReuseSequences(w.client):
		return "the reuse of sequence numbers"
	case w.isForwarded():
		return "the lag of a group that forwards records"
	case w.client.Config.Quota.LimitsProducers():
		return "the backlog behind a quota"
	}
	return ""
}

// maxBlock returns how long a record can wait for space in the buffer.
func (w *writer) maxBlock() time.Duration {
	if w.client.HasOutbox {
		return scenario.Forever
	}
	return w.client.Config.MaxBlock
}

// avoidsFollowerFaults reports whether a fault of a follower can divert records without keys to other
// partitions. With acks=all, it lengthens the queue that adaptive partitioners look at.
func (w *writer) avoidsFollowerFaults() bool {
	return w.client.Partitioner == scenario.AvoidUnderReplicated || w.client.Config.Acks == scenario.AcksAll
}

// keylessShare returns the share of the records without keys that some partitions receive while the
// partitioner avoids others.
func (w *writer) keylessShare(partitions, avoided int) float64 {
	share := float64(partitions) / float64(max(1, w.topic.Partitions-avoided))
	if rules := clientrules.ProducerOf(w.client.Client); rules.PicksTwice(w.client.ClientVersion) {
		share *= 2
	}
	return min(1, share)
}

// hottestShare returns the share of the records that the busiest partitions receive.
func (w *writer) hottestShare(cache *workload.PartitionFractionCache, partitions int) (share float64) {
	if w.source.Keys.Count == 0 {
		return min(1, float64(partitions)/float64(w.topic.Partitions))
	}
	shares := slices.Sorted(slices.Values(cache.RecordFractionsByPartition(w.source.Keys, w.topic.Partitions)))
	for _, s := range shares[max(0, len(shares)-partitions):] {
		share += s
	}
	return min(1, share)
}

// backlogPeriodsOf returns the periods in which the relay of an outbox may be down or about to fail
// over. Each begins at the earliest possible checkpoint.
func backlogPeriodsOf(spec *scenario.Spec, producer int) (periods []guarantee.TimeWindow) {
	p := &spec.Producers[producer]
	for i := 0; p.HasOutbox && i < len(spec.Faults); i++ {
		f := &spec.Faults[i]
		length := time.Duration(0)
		switch {
		case p.Standby != nil && zones.LosesRegion(spec, f, p.Location):
			length = min(f.Duration, zones.TakeoverTime(spec, f, p)-f.At)
		case f.Kind == scenario.ProducerCrash && f.Target.Producer == producer, zones.StopsProducer(spec, f, p):
			length = f.Duration
		case p.Standby != nil && f.Kind.AffectsServers():
			length = p.Standby.After
		}
		if length > 0 && length < spec.Duration+spec.Drain-f.At {
			periods = append(periods, guarantee.TimeWindow{From: max(0, f.At-p.CheckpointInterval), To: f.At + length})
		}
	}
	return periods
}
