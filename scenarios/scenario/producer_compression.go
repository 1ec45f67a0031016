package scenario

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Compression describes how a producer compresses its batches.
type Compression struct {
	Codec string // the value of compression.type; "" if it is none
	// Line is the line of compression_ratio in the scenario. It is negative if --set gives the
	// ratio, and 0 if the ratio is assumed from the codec.
	Line int
	// Measured is set if the rate comes from a trace file in bytes, which are already compressed.
	Measured bool
}

// FormatCompressionRatio formats the producer's compression ratio as a value of the
// compression_ratio key.
func (p *Producer) FormatCompressionRatio() string {
	return strconv.FormatFloat(math.Round(100/p.Config.CompressionRatio)/100, 'f', -1, 64)
}

// allProducers returns the scenario's producers followed by those with which its groups write.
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

// CompressionNote states the compression ratios that the models apply, and which of them are
// assumed. It returns "" if no records are compressed.
func (s *Spec) CompressionNote() string {
	var ratios []string // in the order of their first producer
	names := make(map[string][]string)
	anyAssumed, anyMeasured := false, false
	for _, p := range s.allProducers() {
		if p.Config.CompressionRatio == 1 || p.Compression.Codec == "" {
			continue
		}
		ratio := p.FormatCompressionRatio() + " for " + p.Compression.Codec
		if p.Compression.Line == 0 {
			ratio, anyAssumed = p.FormatCompressionRatio()+" assumed for "+p.Compression.Codec, true
		}
		if names[ratio] == nil {
			ratios = append(ratios, ratio)
		}
		names[ratio] = append(names[ratio], p.Name)
		anyMeasured = anyMeasured || p.Compression.Measured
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
		note += " Set compression_ratio to your own figure, or to 1 if rate and record_size were measured after compression."
	}
	return note
}

// An Inflow is the part of one producer's records that reaches a topic, directly or through groups
// that forward them.
type Inflow struct {
	Producer *Producer
	Share    float64 // fraction of the producer's records that reach the topic
	// RecordSize is the mean size of a record in the topic, in bytes. Consumers decompress what they
	// read, so only the compression of the client that writes to this topic counts.
	RecordSize float64
}

// Inflows lists the records that are written to a topic.
func (s *Spec) Inflows(topic int) []Inflow {
	var all []Inflow
	for i := range s.Producers {
		p := &s.Producers[i]
		if topics := p.TopicIndexes(); slices.Contains(topics, topic) {
			all = append(all, Inflow{p, 1 / float64(len(topics)), float64(p.RecordSize.Mean) * p.Config.CompressionRatio})
		}
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		if g.Forward == nil || *g.Forward != topic {
			continue
		}
		for _, source := range g.Topics { // the parser has rejected forwarding cycles
			for _, in := range s.Inflows(source) {
				in.RecordSize = float64(in.Producer.RecordSize.Mean) * g.Writer.Config.CompressionRatio
				all = append(all, in)
			}
		}
	}
	return all
}
