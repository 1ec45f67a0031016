package parse

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// warnOfVersion tells whose rules an older version gets.
func (s *resolver) warnOfVersion(kafka *value[scenario.Version]) {
	if kafka.known && strings.HasPrefix(kafka.node.text, "3.") {
		s.doubt(kafka.node.at, "Kafka %s is simulated by the rules of 4.0, the nearest that are modelled", kafka.node.text)
	}
}
