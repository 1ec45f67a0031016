package years

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestIncidentsOfLaggingScenarioShareDuration(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		lags     bool
		at, want time.Duration
	}{
		{false, 16 * time.Hour, 18 * time.Hour},
		{true, 16 * time.Hour, 31 * time.Hour},
		{true, 28*time.Hour + 30*time.Minute, 31 * time.Hour},
		{true, 30 * time.Hour, 45 * time.Hour},
	} {
		s := &Study{
			Options:           Options{SamplesPerIncidentClass: 12},
			layout:            clusterLayout{loadCyclePeriod: 7 * 24 * time.Hour},
			lagsWithoutFaults: c.lags,
		}
		x := incident{faults: []scenario.Fault{{At: c.at, Duration: time.Minute}}}
		s.extendRunToShareBaseline(&x)
		if got := x.simulationDuration(); got != c.want {
			t.Errorf("lag %v, fault at %v: the run lasts %v, want %v", c.lags, c.at, got, c.want)
		}
	}
}
