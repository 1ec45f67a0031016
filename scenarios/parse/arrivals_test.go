package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A producer with arrivals: after_ack needs no rate. It cannot use acks=0, and the flow model does
// not support it.
func TestAfterAckProducerNeedsAcksAndBatchModel(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	source := scenarioWithCluster("{brokers: 3}") +
		"producers: [{name: p, topic: t, record_size: 1 KiB, arrivals: after_ack}]\n"
	s := mustParse(t, source)
	yearlyUnsupported := s.UnsupportedBy(scenario.YearlyModel)
	if len(s.UnsupportedBy(scenario.BatchModel)) > 0 || len(yearlyUnsupported) != 1 ||
		!strings.Contains(yearlyUnsupported[0].Message, "after_ack") {
		t.Errorf("unsupported: %+v", s.Unsupported)
	}
	for _, set := range []string{
		"producers.p.config.acks=0",
		"producers.p.arrivals=even",
	} {
		checkSingleProblem(t, messages, set, mustReject(t, source, set))
	}
}
