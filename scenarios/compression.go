package scenarios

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
}
