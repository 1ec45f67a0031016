// Package batching estimates how a producer instance divides its records into batches and partitions: how long
// it stays with a partition, how far apart the records of a batch are, and when a stalled batch expires.
//
// The package reads only its arguments. It has no state and draws no random numbers.
package batching

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// SecondsPerChoice returns how long one instance of a stream's producer writes to a partition before it
// chooses the next, and the time between two of its records.
func SecondsPerChoice(spec *scenario.Spec, s *recordstream.Stream, at sim.Time) (perChoice, perRecord float64) {
	p := &spec.Producers[s.ProducerIndex]
	rate := s.RateAt(at) / float64(p.Instances)
	if rate <= 0 || s.ForwardingGroupIndex != setup.NoIndex || p.Arrivals == scenario.SendAfterAck {
		return 0, 0
	}
	if p.Keys.Count > 0 {
		return 1 / rate, 1 / rate
	}
	return producer.StickyRunAtRate(p.Client, s.Config, s.MeanRecordBytes, rate) / rate, 1 / rate
}

// RecordGap returns the mean seconds between two records of a stream in one batch, if a partition
// stalls at the given time. It returns 0 if records expire one by one. With a sticky partitioner, an instance
// fills one batch at a time.
func RecordGap(spec *scenario.Spec, s *recordstream.Stream, partition int, at sim.Time) float64 {
	p := &spec.Producers[s.ProducerIndex]
	if clientrules.ProducerOf(p.Client).Expiry != clientrules.ExpireOnTimer || partition == setup.NoIndex {
		return 0
	}
	_, gap := SecondsPerChoice(spec, s, at)
	if share := s.RecordFractionOfPartition(partition); clientrules.FillsBatchPerPartition(p) && share > 0 {
		return gap / share
	}
	return gap
}

// ExpiryCutoff returns the mean time before which the records of a stall expire. gap is the result of
// RecordGap.
//
// A Java batch expires with its oldest record (ProducerBatch.hasReachedDeliveryTimeout). The batch that
// is open one delivery timeout before the stall ends therefore takes newer records with it. The first
// record of a stall is sent alone. Each later batch stays open until it is full or expires, so the
// time for which the current batch stays open is a sawtooth. Random arrivals blur its phase by a variance
// of gap² per record, which damps it towards its mean like a wrapped normal distribution.
func ExpiryCutoff(p *scenario.Producer, stall timespan.Span, gap float64) sim.Time {
	cutoff := stall.To.Add(-p.Config.DeliveryTimeout)
	if cutoff <= stall.From || gap == 0 {
		return cutoff
	}
	elapsed := cutoff.Sub(stall.From).Seconds()
	open := min(gap*(setup.RecordsPerFullBatch(p)-1), p.Config.DeliveryTimeout.Seconds())
	period := open + gap
	sawtooth := max(0, open-math.Mod(max(0, elapsed-2*gap), period))
	mean := open * open / (2 * period)
	damping := math.Exp(-2 * math.Pi * math.Pi * elapsed * gap / (period * period))
	hasTwoRecords := 1 - float64(math.Exp(-elapsed/gap)*(1+elapsed/gap))
	return cutoff.Add(timespan.Scale(time.Second, hasTwoRecords*(mean+float64(damping*(sawtooth-mean)))))
}

// ChanceOfWriting returns the probability that at least one of the given mean number of consecutive
// records of one instance goes to a partition. Without keys, the partition changes once per batch.
func ChanceOfWriting(s *recordstream.Stream, spec *scenario.Producer, partition int, records float64) float64 {
	choices := records
	keyless := clientrules.ProducerOf(spec.Client).Keyless
	if !clientrules.FillsBatchPerPartition(spec) {
		choices = min(records, 1+records*float64(s.MeanRecordBytes)/float64(max(1, s.Config.BatchSize)))
	}
	// It switches by time, and an open transaction is half done on average.
	if spec.Keys.Count == 0 && keyless == clientrules.StickyByTime {
		choices = min(records, 1+spec.CommitEvery.Seconds()/2/spec.Config.Librdkafka.StickyLinger.Seconds())
	}
	return 1 - math.Exp(-choices*s.RecordFractionOfPartition(partition))
}
