package image

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// DefaultKafka is the version of Kafka that a behaviour version is run with
// unless another is asked for: the last of its line that is known here.
func DefaultKafka(v scenario.Version) string {
	switch v {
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
