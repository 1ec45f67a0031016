package scenario

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/sim/format"
)

// Compression describes how a producer compresses its batches.
type Compression struct {
	Codec string // the value of compression.type; "" if it is none
	// RatioSourceLine is the line number of compression_ratio in the scenario file. It is negative
	// if --set gives the ratio, and 0 if the ratio is assumed from the codec.
	RatioSourceLine int
	// IsRateAlreadyCompressed is true if the producer's rate comes from a trace file of bytes per
	// second, which were measured after compression.
	IsRateAlreadyCompressed bool
}

// FormatCompressionRatio formats the producer's compression ratio as a value of the
// compression_ratio key.
func (p *Producer) FormatCompressionRatio() string {
	return format.Decimal(math.Round(100/p.Config.CompressionRatio) / 100)
}

// allProducers returns the scenario's producers, followed by the producers that consumer groups use
// to write to output topics or retry topics.
func (s *Spec) allProducers() []*Producer {
	var all []*Producer
	for i := range s.Producers {
		all = append(all, &s.Producers[i])
	}
	for i := range s.Groups {
		if g := &s.Groups[i]; g.Writer != nil {
			all = append(all, g.Writer)
		} else if f := g.Processing.Failing; f != nil && f.Writer != nil {
			all = append(all, f.Writer)
		}
	}
	return all
}

// DescribeCompressionRatios states the compression ratios that the models apply, and which of them are
// assumed. It returns "" if no records are compressed.
func (s *Spec) DescribeCompressionRatios() string {
	var ratios []string // descriptions of the distinct compression ratios, in order of first use
	names := make(map[string][]string)
	anyAssumed := false
	anyMeasured := false
	for _, p := range s.allProducers() {
		if p.Config.CompressionRatio == 1 || p.Compression.Codec == "" {
			continue
		}
		ratio := p.FormatCompressionRatio() + " for " + p.Compression.Codec
		if p.Compression.RatioSourceLine == 0 {
			ratio = p.FormatCompressionRatio() + " assumed for " + p.Compression.Codec
			anyAssumed = true
		}
		if names[ratio] == nil {
			ratios = append(ratios, ratio)
		}
		names[ratio] = append(names[ratio], p.Name)
		anyMeasured = anyMeasured || p.Compression.IsRateAlreadyCompressed
	}
	if len(ratios) == 0 {
		return ""
	}
	for i, ratio := range ratios {
		if n := len(names[ratio]); n == 1 {
			ratios[i] += " (producer " + names[ratio][0] + ")"
		} else {
			ratios[i] += fmt.Sprintf(" (%d producers)", n)
		}
	}
	note := "Compression ratio: " + strings.Join(ratios, ", ") + "."
	if anyMeasured {
		note += " Bytes in trace files count as already compressed."
	}
	if anyAssumed {
		note += " Set a producer's compression_ratio to your own figure, or to 1 if rate and record_size were " +
			"measured after compression."
	}
	return note
}

// A TopicInflow describes the records of one producer that reach a topic, either directly or
// through consumer groups that forward them.
type TopicInflow struct {
	Producer       *Producer
	RecordFraction float64 // fraction of the producer's records that reach the topic
	// MeanRecordBytes is the mean size of a record in the topic. A forwarding consumer decompresses
	// what it reads, so the size depends only on the compression of the client that writes to this
	// topic.
	MeanRecordBytes float64
}

// TopicInflows returns the flows of records into a topic, one for each producer and forwarding
// path.
func (s *Spec) TopicInflows(topic int) []TopicInflow {
	var all []TopicInflow
	for i := range s.Producers {
		p := &s.Producers[i]
		if topics := p.TopicIndexes(); slices.Contains(topics, topic) {
			all = append(all, TopicInflow{
				p, 1 / float64(len(topics)), float64(p.RecordSize.Mean) * p.Config.CompressionRatio,
			})
		}
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		if g.Forward == nil || *g.Forward != topic {
			continue
		}
		// The recursion ends, because the parser rejects topics that forward records in a cycle.
		for _, source := range g.Topics {
			for _, in := range s.TopicInflows(source) {
				in.MeanRecordBytes = float64(in.Producer.RecordSize.Mean) * g.Writer.Config.CompressionRatio
				all = append(all, in)
			}
		}
	}
	return all
}
