package main

import (
	"errors"
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
)

// TestValidateAndRunAcceptTheSameScenarios tries extreme sizes and unusual values of Kafka's
// settings. A scenario that `validate` accepts must run, and one that it rejects must be rejected
// by `run` too. To repeat one seed:
//
//	make measure RUN=TestValidateAndRunAccept FROM=17 COUNT=1
func TestValidateAndRunAcceptTheSameScenarios(t *testing.T) {
	t.Parallel()
	for _, seed := range effort.Seeds(t, effort.Counts{Quick: 2, Long: 2}) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			text := generateScenario(uint64(seed))
			_, validated := runInSubprocess(t, generatorInputFiles(), text, "validate", generatedScenarioFile)
			output, err := runInSubprocess(t, generatorInputFiles(), text, "run", generatedScenarioFile, "--quiet",
				"--json", "out.json")
			rejected := errors.Is(err, errScenarioRejected)
			if rejected != errors.Is(validated, errScenarioRejected) || (err != nil && !rejected) {
				t.Errorf("validate: %v; run: %v\n%s\n%s", validated, err, text, output)
			}
		})
	}
}
