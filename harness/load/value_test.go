package load

import (
	"bytes"
	"math"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestValueRoundTripsIDAndScheduledTime(t *testing.T) {
	t.Parallel()
	want := journal.RecordID{ProducerIndex: 65535, InstanceIndex: 7, SequenceNumber: math.MaxUint64}
	for _, size := range []int{0, 23, 24, 25, 31, 32, 1000} {
		value := EncodeRecordValue(want, -5, size, 1)
		id, intended, err := DecodeRecordValue(value)
		if err != nil || id != want || intended != -5 || len(value) != max(24, size) {
			t.Errorf("a value of %d bytes for %d: %+v of %d, error %v", len(value), size, id, intended, err)
		}
		if _, _, err := DecodeRecordValue(value[:23]); err == nil {
			t.Error("a value that was cut off was read")
		}
		value[0]++
		if _, _, err := DecodeRecordValue(value); err == nil {
			t.Error("somebody else's value was read")
		}
	}
	a := EncodeRecordValue(journal.RecordID{SequenceNumber: 1}, 0, 100, 1)
	b := EncodeRecordValue(journal.RecordID{SequenceNumber: 2}, 0, 100, 1)
	if bytes.Equal(a[24:], b[24:]) {
		t.Error("two records have the same noise")
	}
}

// TestBatchCompressionRatioMatchesSimulator compresses batches of generated records with kgo's
// codecs and compares the ratio with the one that the simulator uses for all record sizes. The
// tolerance is 10 %, because one fixed fraction of random bytes per value cannot do better for
// records of 512 B to 8 KiB. Each batch has several records; a single small record compresses
// worse.
func TestBatchCompressionRatioMatchesSimulator(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		codec, key string
		want       float64
	}{
		{"none", "", 1},
		{"snappy", "", 0.6},
		{"lz4", "", 0.6},
		{"gzip", "", 0.4},
		{"zstd", "", 0.4},
		{"lz4", "compression_ratio: 2, ", 0.5},
		{"zstd", "compression_ratio: 1.25, ", 0.8},
	} {
		codec := c.codec
		want := c.want
		spec := specWithClients(t, "producers:\n  - {name: p, topic: events, rate: 1/s, record_size: 1 KiB, "+c.key+
			"client: franz-go, config: {compression.type: "+codec+"}}\n")
		if got := spec.Producers[0].Config.CompressionRatio; got != want {
			t.Errorf("%s: the models assume %g, this test %g", codec, got, want)
		}
		if got := compressionCodec(&spec.Producers[0], nil); got != codec {
			t.Errorf("the codec of the scenario is %s, not %s", got, codec)
		}
		compressor := compressorOf(t, codec)
		for _, records := range []int{5, 60} {
			for _, size := range []int{512, 1024, 8192} {
				var batch []byte
				for i := range records {
					r := kmsg.NewRecord()
					r.OffsetDelta = int32(i)
					r.TimestampDelta64 = int64(i)
					r.Length = int32(size)
					id := journal.RecordID{ProducerIndex: 1, InstanceIndex: 2, SequenceNumber: uint64(1000 + i)}
					r.Value = EncodeRecordValue(id, 1_700_000_000_000_000_000+int64(i)*1_234_567,
						valueLengthForRecordSize(size, 0), incompressibleFractionFor(&spec.Producers[0]))
					batch = r.AppendTo(batch)
				}
				ratio := 1.0
				if compressor != nil {
					out, _ := compressor.Compress(&bytes.Buffer{}, batch)
					ratio = float64(len(out)) / float64(len(batch))
				}
				if !(math.Abs(ratio-want) <= 0.1*want) {
					t.Errorf("%s: %d records of %d bytes compress to %.3f, want %.1f within a tenth",
						codec, records, size, ratio, want)
				}
			}
		}
	}
	if got := compressionCodec(&scenario.Producer{}, []scenario.Group{{Client: scenario.KafkaJS}}); got != "none" {
		t.Errorf("the default codec is %s, which KafkaJS cannot read", got)
	}
	if got := compressionCodec(&scenario.Producer{}, nil); got != "snappy" {
		t.Errorf("without a word the codec is %s, want kgo's", got)
	}
	if err := new(clientOptions).setCompression("brotli", 1); err == nil {
		t.Error("a codec that kgo does not have was taken")
	}
}

func compressorOf(t *testing.T, name string) kgo.Compressor {
	t.Helper()
	codec, known := map[string]kgo.CompressionCodec{
		"gzip":   kgo.GzipCompression(),
		"snappy": kgo.SnappyCompression(),
		"lz4":    kgo.Lz4Compression(),
		"zstd":   kgo.ZstdCompression(),
	}[name]
	if !known {
		return nil
	}
	c, err := kgo.DefaultCompressor(codec)
	if err != nil {
		t.Fatal(err)
	}
	return c
}
