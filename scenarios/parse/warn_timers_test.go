package parse

import (
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestWarnsAboutConflictingTimeouts(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for config, want := range map[string]diag.Kind{
		"controllers: 3, config: {controller.quorum.fetch.timeout.ms: 300}":                                         "timeouts_conflict",
		"controllers: 1, config: {controller.quorum.fetch.timeout.ms: 300}":                                         "",
		"controllers: 3, config: {controller.quorum.fetch.timeout.ms: 1000}":                                        "",
		"config: {replica.fetch.min.bytes: 1000, replica.fetch.wait.max.ms: 20000}":                                 "timeouts_conflict",
		"config: {replica.fetch.wait.max.ms: 20000}":                                                                "",
		"config: {replica.fetch.min.bytes: 1000, replica.fetch.wait.max.ms: 20000, replica.lag.time.max.ms: 60000}": "",
	} {
		warnings := mustParse(t, scenarioWithCluster("{brokers: 3, "+config+"}")).Warnings
		checkSingleWarning(t, messages, config, warnings, want)
		if len(warnings) > 0 && !warnings[0].Doubt {
			t.Errorf("%s: the warning is not a caveat", config)
		}
	}
}
