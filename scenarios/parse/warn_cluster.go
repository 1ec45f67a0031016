package parse

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// warnAboutOldVersion warns that Kafka 3.x is simulated as 4.0.
func (s *resolver) warnAboutOldVersion(kafka *yamlValue[scenario.Version]) {
	if kafka.valid && strings.HasPrefix(kafka.node.Text, "3.") {
		s.warnCaveat("kafka_version_too_old", kafka.node.Position,
			"Kafka %s is simulated as 4.0, the oldest version that is modelled", kafka.node.Text)
	}
}
