package calls

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestOnsetIsNeverReportedBeforeItsCause(t *testing.T) {
	t.Parallel()
	spec := &scenario.Spec{
		Duration: 4 * time.Hour, Faults: []scenario.Fault{{At: 214 * time.Minute}},
		Requests: []scenario.RequestSource{
			{Rollout: &scenario.Rollout{Steps: []scenario.RolloutStep{{At: 65 * time.Minute}}}},
		},
	}
	for onset, want := range map[time.Duration]string{
		214*time.Minute + time.Second: "at 03:34",
		218 * time.Minute:             "between 03:34 and 03:40",
		213 * time.Minute:             "between 03:30 and 03:40",
		65 * time.Minute:              "at 01:05",
	} {
		if got := describeOnset(spec, onset, time.Minute); got != want {
			t.Errorf("%v: %q, want %q", onset, got, want)
		}
	}
}
