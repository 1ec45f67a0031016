package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// compression records the producer's codec and applies its compression_ratio.
func (s *resolver) compression(p *scenario.Producer, f *fileProducer) {
	if p.Config.CompressionRatio != 1 {
		p.Compression.Codec = kafkaconfig.FranzGoDefault("compression.type") // the only client that compresses by default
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
		p.Others = append(slices.Clip(p.Others), compressionSetting(p))
		countCompressedBytes(p, &f.curve.is)
	}
}

// countCompressedBytes corrects the rate of a producer whose trace file is in bytes. Such a file is
// a measurement like BytesInPerSec, so its bytes are already compressed and each of them stands for
// more records than the uncompressed record_size implies.
func countCompressedBytes(p *scenario.Producer, c *fileCurve) {
	if !c.fileInBytes || p.Config.CompressionRatio == 1 {
		return
	}
	for i := range p.Rate.Points {
		p.Rate.Points[i].Rate /= unit.Rate(p.Config.CompressionRatio)
	}
	p.Compression.Measured = true
}

// compressionSetting is the producer's compression ratio as `kafkasim settings` lists it.
func compressionSetting(p *scenario.Producer) scenario.Setting {
	setting := scenario.Setting{Name: "compression_ratio", Value: p.FormatCompressionRatio(), Line: p.Compression.Line}
	if setting.Line == 0 {
		setting.By = "kafkasim, assumed for " + p.Compression.Codec
	}
	return setting
}
