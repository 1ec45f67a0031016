package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A producer with arrivals: after_ack needs no rate. It cannot use acks=0, and the flow model does
// not support it.
func TestAfterAckProducerNeedsAcksAndBatchModel(t *testing.T) {
	t.Parallel()
	source := scenarioWithCluster("{brokers: 3}") + "producers: [{name: p, topic: t, record_size: 1 KiB, arrivals: after_ack}]\n"
	s := mustParse(t, source)
	if yearlyUnsupported := s.UnsupportedBy(scenario.YearlyModel); len(s.UnsupportedBy(scenario.BatchModel)) > 0 || len(yearlyUnsupported) != 1 || !strings.Contains(yearlyUnsupported[0].Message, "after_ack") {
		t.Errorf("unsupported: %+v", s.Unsupported)
	}
	for set, want := range map[string]string{
		"producers.p.config.acks=0": "nothing is acknowledged",
		"producers.p.arrivals=even": "rate is missing",
	} {
		if _, problems := Scenario("a.yaml", []byte(source), Options{Overrides: mustParseOverrides(t, set)}); len(problems) != 1 || !strings.Contains(problems[0].Message, want) {
			t.Errorf("%s: %v", set, problems)
		}
	}
}
