package scenarios

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/sim/unit"
)

const (
	maxCompressionRatio = 1000
	compressionRatioDoc = "uncompressed size divided by compressed size, as in 2.5; use 1 if rate and record_size were measured at the brokers, " +
		"after compression; assumed to be 2.5 for gzip and zstd, and 1.67 for lz4 and snappy"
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

// compression records the producer's codec and applies its compression_ratio.
func (s *resolver) compression(p *Producer, f *fileProducer) {
	if p.Config.CompressionRatio != 1 {
		p.Compression.Codec = franzGoWord("compression.type") // the only client that compresses by default
		for _, setting := range p.Settings {
			if setting.Name == "compression.type" {
				p.Compression.Codec = setting.Value
			}
		}
	}
	switch ratio := &f.compression; {
	case !ratio.known:
	case p.Compression.Codec != "":
		p.Config.CompressionRatio, p.Compression.Line = 1/ratio.is, ratio.node.at.line
	case ratio.is != 1:
		s.warn(ratio.node.at, "compression_ratio has no effect because producer %s does not compress; set compression.type in its config, or remove compression_ratio", p.Name)
	}
	if p.Compression.Codec != "" {
		p.Others = append(slices.Clip(p.Others), p.compressionSetting())
		p.countCompressedBytes(&f.curve.is)
	}
}

// countCompressedBytes corrects the rate of a producer whose trace file is in bytes. Such a file is
// a measurement like BytesInPerSec, so its bytes are already compressed and each of them stands for
// more records than the uncompressed record_size implies.
func (p *Producer) countCompressedBytes(c *fileCurve) {
	if !c.fileInBytes || p.Config.CompressionRatio == 1 {
		return
	}
	for i := range p.Rate.Points {
		p.Rate.Points[i].Rate /= unit.Rate(p.Config.CompressionRatio)
	}
	p.Compression.Measured = true
}

// ratioText formats the producer's compression ratio as the scenario key has it.
func (p *Producer) ratioText() string {
	return strconv.FormatFloat(math.Round(100/p.Config.CompressionRatio)/100, 'f', -1, 64)
}

// compressionSetting is the producer's compression ratio as `kafkasim settings` lists it.
func (p *Producer) compressionSetting() Setting {
	setting := Setting{Name: "compression_ratio", Value: p.ratioText(), Line: p.Compression.Line}
	if setting.Line == 0 {
		setting.By = "kafkasim, assumed for " + p.Compression.Codec
	}
	return setting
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
		ratio := p.ratioText() + " for " + p.Compression.Codec
		if p.Compression.Line == 0 {
			ratio, anyAssumed = p.ratioText()+" assumed for "+p.Compression.Codec, true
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
	Share    float64 // of the producer's records
	// RecordSize is the mean size of a record in the topic, in bytes. Consumers decompress what they
	// read, so only the compression of the client that writes to this topic counts.
	RecordSize float64
}

// Inflows lists the records that are written to a topic.
func (s *Spec) Inflows(topic int) []Inflow {
	var all []Inflow
	for i := range s.Producers {
		p := &s.Producers[i]
		if topics := p.Writes(); slices.Contains(topics, topic) {
			all = append(all, Inflow{p, 1 / float64(len(topics)), float64(p.RecordSize.Mean) * p.Config.CompressionRatio})
		}
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		if g.Forward == nil || *g.Forward != topic {
			continue
		}
		for _, source := range g.Topics { // forwardLoops has rejected cycles
			for _, in := range s.Inflows(source) {
				in.RecordSize = float64(in.Producer.RecordSize.Mean) * g.Writer.Config.CompressionRatio
				all = append(all, in)
			}
		}
	}
	return all
}
