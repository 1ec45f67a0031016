package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestProducersThatWait need no rate, as they are as fast as their answers; they need answers, and a day has none.
func TestProducersThatWait(t *testing.T) {
	t.Parallel()
	source := inCluster("{brokers: 3}") + "producers: [{name: p, topic: t, record_size: 1 KiB, arrivals: after_ack}]\n"
	s := mustParse(t, source)
	if day := s.UnsupportedBy(scenario.FlowPlane); len(s.UnsupportedBy(scenario.BatchPlane)) > 0 || len(day) != 1 || !strings.Contains(day[0].Message, "after_ack") {
		t.Errorf("unsupported: %+v", s.Unsupported)
	}
	for set, want := range map[string]string{
		"producers.p.config.acks=0": "nothing is acknowledged",
		"producers.p.arrivals=even": "rate is missing",
	} {
		if _, problems := Scenario("a.yaml", []byte(source), Options{Overrides: overrides(t, set)}); len(problems) != 1 || !strings.Contains(problems[0].Message, want) {
			t.Errorf("%s: %v", set, problems)
		}
	}
}
