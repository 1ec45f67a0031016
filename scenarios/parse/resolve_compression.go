package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// resolveCompression records the producer's codec and applies its compression_ratio.
func (s *resolver) resolveCompression(p *scenario.Producer, f *rawProducer) {
	if p.Config.CompressionRatio != 1 {
		// Start from franz-go's codec, as no other client compresses by default.
		p.Compression.Codec = kafkaconfig.FranzGoDefault("compression.type")
		for _, setting := range p.Settings {
			if setting.Name == "compression.type" {
				p.Compression.Codec = setting.Value
			}
		}
	}
	switch ratio := &f.compressionRatio; {
	case !ratio.valid:
	case p.Compression.Codec != "":
		p.Config.CompressionRatio = 1 / ratio.val
		p.Compression.RatioSourceLine = ratio.node.Line
	case ratio.val != 1:
		s.warn(diag.CompressionRatioUnused, ratio.node.Position,
			"compression_ratio has no effect because producer %s does not compress; set %s in its config, "+
				"or remove compression_ratio",
			p.Name, s.producerCatalog(p).OwnName("compression.type"))
	}
	if p.Compression.Codec != "" {
		p.OtherSettings = append(slices.Clip(p.OtherSettings), compressionSetting(p))
		adjustTraceForCompression(p, &f.rateCurve.val)
	}
}

// adjustTraceForCompression corrects the rate of a producer whose trace file is in bytes. Such a
// file is a measurement like BytesInPerSec, so its bytes are already compressed and represent more
// records than the uncompressed record_size implies.
func adjustTraceForCompression(p *scenario.Producer, c *rawRateCurve) {
	if !c.isTraceInBytes || p.Config.CompressionRatio == 1 {
		return
	}
	for i := range p.Rate.Points {
		p.Rate.Points[i].Rate /= unit.Rate(p.Config.CompressionRatio)
	}
	p.Compression.IsRateAlreadyCompressed = true
}

// compressionSetting returns the producer's compression ratio as `kafkasim settings` lists it.
func compressionSetting(p *scenario.Producer) scenario.Setting {
	setting := scenario.Setting{
		Name: "compression_ratio", Value: p.FormatCompressionRatio(), Line: p.Compression.RatioSourceLine,
	}
	if setting.Line == 0 {
		setting.DefaultSource = "kafkasim, assumed for " + p.Compression.Codec
	}
	return setting
}
