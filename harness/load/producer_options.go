package load

import (
	"fmt"
	"math"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// settings are what the models assume of a franz-go producer: the defaults of
// scenarios with what the scenario gives, each set on purpose where kgo's own
// default could change with its version.
func (in *instance) settings() (*settings, error) {
	c := &in.spec.Config
	s := &settings{}
	name := in.plan.entity(in.number)
	s.common(&in.plan, ClientID(&in.spec.Config.Quota, name))
	s.kafkaNames(in.spec.Settings)
	switch c.Acks {
	case scenario.AcksNone:
		s.set("RequiredAcks", 0, kgo.RequiredAcks(kgo.NoAck()))
	case scenario.AcksLeader:
		s.set("RequiredAcks", 1, kgo.RequiredAcks(kgo.LeaderAck()))
	case scenario.AcksAll:
		s.set("RequiredAcks", "all", kgo.RequiredAcks(kgo.AllISRAcks()))
	}
	if c.Idempotence {
		s.remark("DisableIdempotentWrite", "false")
	} else {
		s.set("DisableIdempotentWrite", true, kgo.DisableIdempotentWrite())
		s.set("MaxProduceRequestsInflightPerBroker", c.MaxInFlight, kgo.MaxProduceRequestsInflightPerBroker(c.MaxInFlight))
	}
	s.set("ProducerLinger", c.Linger, kgo.ProducerLinger(c.Linger))
	s.set("ProducerBatchMaxBytes", int64(c.BatchSize), kgo.ProducerBatchMaxBytes(int32(c.BatchSize)))
	s.set("BrokerMaxWriteBytes", int64(c.MaxRequestSize), kgo.BrokerMaxWriteBytes(int32(c.MaxRequestSize)))
	s.set("MaxBufferedRecords", c.BufferRecords, kgo.MaxBufferedRecords(int(min(c.BufferRecords, math.MaxInt))))
	if c.BufferMemory != scenario.Unbounded {
		s.set("MaxBufferedBytes", c.BufferMemory, kgo.MaxBufferedBytes(int(c.BufferMemory)))
	}
	s.set("ProduceRequestTimeout", c.RequestTimeout, kgo.ProduceRequestTimeout(c.RequestTimeout))
	s.set("RequestTimeoutOverhead", c.RequestOverhead, kgo.RequestTimeoutOverhead(c.RequestOverhead))
	if c.DeliveryTimeout != scenario.Forever {
		s.set("RecordDeliveryTimeout", c.DeliveryTimeout, kgo.RecordDeliveryTimeout(c.DeliveryTimeout))
	}
	if c.Retries != scenario.Unbounded {
		s.set("RecordRetries", c.Retries, kgo.RecordRetries(int(min(c.Retries, math.MaxInt))))
	}
	s.set("DialTimeout", c.ConnectTimeout, kgo.DialTimeout(c.ConnectTimeout))
	s.set("MetadataMinAge", c.MetadataMinAge, kgo.MetadataMinAge(c.MetadataMinAge))
	s.set("MetadataMaxAge", c.MetadataMaxAge, kgo.MetadataMaxAge(c.MetadataMaxAge))
	s.backoff(c.RetryBackoff, c.RetryBackoffMax, rng.New(in.plan.Seed, name, "back-off"))
	if err := s.compress(compression(in.spec), noiseFor(in.spec)); err != nil {
		return nil, err
	}
	in.partition(s, name)
	if c.Transactional {
		id := written(in.spec.Settings, "transactional.id") + "-" + strconv.Itoa(in.number)
		s.set("TransactionalID", id, kgo.TransactionalID(id))
		s.set("TransactionTimeout", c.TransactionTimeout, kgo.TransactionTimeout(c.TransactionTimeout))
	}
	return s, nil
}

// compression is the producer's codec: kgo's own choice is snappy.
func compression(p *scenario.Producer) string {
	if codec := written(p.Settings, "compression.type"); codec != "" {
		return codec
	}
	return "snappy"
}

func (s *settings) compress(name string, noise float64) error {
	var codec kgo.CompressionCodec
	switch name {
	case "none":
		codec = kgo.NoCompression()
	case "gzip":
		codec = kgo.GzipCompression()
	case "snappy":
		codec = kgo.SnappyCompression()
	case "lz4":
		codec = kgo.Lz4Compression()
	case "zstd":
		codec = kgo.ZstdCompression()
	default:
		return fmt.Errorf("no compression %q", name)
	}
	s.set("ProducerBatchCompression", name, kgo.ProducerBatchCompression(codec))
	s.remark("value", fmt.Sprintf("%.1f %% of each value is noise, with which batches compress as the models assume", 100*noise))
	return nil
}

// noiseFor is the share of a value that must be noise for a producer's batches to compress by the
// ratio that the models apply. Noise does not compress at all, and each codec leaves a little of
// the rest of the value and of the headers.
func noiseFor(p *scenario.Producer) float64 {
	size := p.Config.CompressionRatio
	if size == 1 {
		return 1
	}
	residue := map[string]float64{"snappy": 0.025, "lz4": 0.015, "gzip": 0.015, "zstd": 0.005}
	return max(0, size-residue[compression(p)])
}
