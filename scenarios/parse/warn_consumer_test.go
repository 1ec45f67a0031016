package parse

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Settings that prevent a group from consuming cause a warning, and only the batch model supports
// them.
func TestWarnsAboutGroupsThatCannotConsume(t *testing.T) {
	t.Parallel()
	source := scenarioWithCluster("{brokers: 3}") +
		"producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]\n" +
		"consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}}]\n"
	for config, warned := range map[string]bool{
		"{auto.offset.reset: none}":                            true,
		"{auto.offset.reset: latest}":                          false,
		"{fetch.min.bytes: 1000000, fetch.max.wait.ms: 30000}": true,
		"{fetch.min.bytes: 1000000, fetch.max.wait.ms: 29000}": false,
		"{fetch.max.wait.ms: 30000}":                           false,
	} {
		s := mustParse(t, source, "consumers.g.config="+config)
		got := len(s.Warnings) == 1 && len(s.UnsupportedBy(scenario.YearlyModel)) == 1
		if got != warned || len(s.UnsupportedBy(scenario.BatchModel)) > 0 {
			t.Errorf("%s: warnings %+v, unsupported %+v, want one of each: %v",
				config, s.Warnings, s.Unsupported, warned)
		}
	}
}
