package image

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// DefaultKafkaVersion returns the Kafka version that runs scenarios of version v unless another is
// requested. It is the latest known patch release of that release line.
func DefaultKafkaVersion(v scenario.Version) string {
	switch v {
	case scenario.V37:
		return "3.7.2"
	case scenario.V38:
		return "3.8.1"
	case scenario.V39:
		return "3.9.1"
	case scenario.V40:
		return "4.0.2"
	case scenario.V41:
		return "4.1.2"
	case scenario.V42:
		return "4.2.1"
	case scenario.V43:
	}
	return "4.3.1"
}
