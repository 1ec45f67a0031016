package parse

import (
	"strings"
	"testing"
)

func TestWarnsAboutConflictingTimeouts(t *testing.T) {
	t.Parallel()
	for config, want := range map[string]string{
		"controllers: 3, config: {controller.quorum.fetch.timeout.ms: 300}":                                         "real Kafka would hold controller elections constantly",
		"controllers: 1, config: {controller.quorum.fetch.timeout.ms: 300}":                                         "",
		"controllers: 3, config: {controller.quorum.fetch.timeout.ms: 1000}":                                        "",
		"config: {replica.fetch.min.bytes: 1000, replica.fetch.wait.max.ms: 20000}":                                 "followers drop out of the ISR while they wait",
		"config: {replica.fetch.wait.max.ms: 20000}":                                                                "",
		"config: {replica.fetch.min.bytes: 1000, replica.fetch.wait.max.ms: 20000, replica.lag.time.max.ms: 60000}": "",
	} {
		warnings := mustParse(t, scenarioWithCluster("{brokers: 3, "+config+"}")).Warnings
		if want == "" && len(warnings) > 0 || want != "" && (len(warnings) != 1 || !warnings[0].Doubt || !strings.Contains(warnings[0].Message, want)) {
			t.Errorf("%s: %+v, want %q", config, warnings, want)
		}
	}
}
