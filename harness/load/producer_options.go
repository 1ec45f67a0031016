package load

import (
	"fmt"
	"math"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// buildOptions returns the kgo options that the simulation models assume for a franz-go producer:
// the scenario defaults plus the scenario's overrides. Options are set explicitly because kgo's
// defaults may change between versions.
func (in *producerInstance) buildOptions() (*clientOptions, error) {
	c := &in.spec.Config
	s := &clientOptions{}
	name := in.processConfig.simulatedClientName(in.instanceIndex)
	s.setCommonOptions(&in.processConfig, ClientID(&in.spec.Config.Quota, name))
	s.addScenarioSettingsNote(in.spec.Settings)
	switch c.Acks {
	case scenario.AcksNone:
		s.set("RequiredAcks", 0, kgo.RequiredAcks(kgo.NoAck()))
	case scenario.AcksLeader:
		s.set("RequiredAcks", 1, kgo.RequiredAcks(kgo.LeaderAck()))
	case scenario.AcksAll:
		s.set("RequiredAcks", "all", kgo.RequiredAcks(kgo.AllISRAcks()))
	}
	if c.Idempotence {
		s.addJournalNote("DisableIdempotentWrite", "false")
	} else {
		s.set("DisableIdempotentWrite", true, kgo.DisableIdempotentWrite())
		s.set("MaxProduceRequestsInflightPerBroker", c.MaxInFlight,
			kgo.MaxProduceRequestsInflightPerBroker(c.MaxInFlight))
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
	s.setRetryBackoff(c.RetryBackoff, c.RetryBackoffMax, rng.New(in.processConfig.Seed, name, "back-off"))
	codec := compressionCodec(in.spec, in.processConfig.Spec.Groups)
	if err := s.setCompression(codec, incompressibleFractionFor(in.spec)); err != nil {
		return nil, err
	}
	in.setPartitioner(s, name)
	if c.Transactional {
		id := settingValue(in.spec.Settings, "transactional.id") + "-" + strconv.Itoa(in.instanceIndex)
		s.set("TransactionalID", id, kgo.TransactionalID(id))
		s.set("TransactionTimeout", c.TransactionTimeout, kgo.TransactionTimeout(c.TransactionTimeout))
	}
	return s, nil
}

// compressionCodec returns the producer's compression.type, or kgo's default, snappy. That default is left out if
// one of the groups could not read it.
func compressionCodec(p *scenario.Producer, groups []scenario.Group) string {
	if codec := settingValue(p.Settings, "compression.type"); codec != "" {
		return codec
	}
	for i := range groups {
		if !image.HasCodec(groups[i].Client, groups[i].ClientVersion, "snappy") {
			return "none"
		}
	}
	return "snappy"
}

func (s *clientOptions) setCompression(name string, incompressibleFraction float64) error {
	codec, found := map[string]kgo.CompressionCodec{
		"none":   kgo.NoCompression(),
		"gzip":   kgo.GzipCompression(),
		"snappy": kgo.SnappyCompression(),
		"lz4":    kgo.Lz4Compression(),
		"zstd":   kgo.ZstdCompression(),
	}[name]
	if !found {
		return fmt.Errorf("unknown compression type %q", name)
	}
	s.set("ProducerBatchCompression", name, kgo.ProducerBatchCompression(codec))
	s.addJournalNote(
		"value", fmt.Sprintf("%.1f %% of each value is noise, with which batches compress as the models assume",
			100*incompressibleFraction),
	)
	return nil
}

// incompressibleFractionFor returns the fraction of each record value to fill with random bytes.
// With this fraction, the producer's batches compress at the ratio that the simulation assumes. The
// fraction is slightly below that ratio, because the record headers and the zero padding still take
// a little space after compression.
func incompressibleFractionFor(p *scenario.Producer) float64 {
	ratio := p.Config.CompressionRatio
	if ratio == 1 {
		return 1
	}
	residue := map[string]float64{"snappy": 0.025, "lz4": 0.015, "gzip": 0.015, "zstd": 0.005}
	return max(0, ratio-residue[compressionCodec(p, nil)])
}
