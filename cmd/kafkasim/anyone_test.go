package main

import (
	"errors"
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
)

// TestWhatIsValidRuns tries extreme sizes and unusual values of Kafka's settings: a scenario that
// `validate` accepts runs, and one that it rejects is rejected by `run` too.
// To repeat one: KAFKASIM_LONG=1 go test ./cmd/kafkasim -run TestWhatIsValidRuns/^17$ -v.
func TestWhatIsValidRuns(t *testing.T) {
	t.Parallel()
	for seed := range uint64(effort.Choose(1, 2, 500)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			text := written(seed)
			_, validated := tryCommand(t, anyonesFiles(), text, "validate", scenarioFile)
			output, err := tryCommand(t, anyonesFiles(), text, "run", scenarioFile, "--quiet", "--json", "out.json")
			if rejected := errors.Is(err, errRejected); rejected != errors.Is(validated, errRejected) || err != nil && !rejected {
				t.Errorf("validate: %v; run: %v\n%s\n%s", validated, err, text, output)
			}
		})
	}
}
