package calls

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// ServiceBacklogWarnings returns a warning that names the services that had a backlog for longer
// than one time series step, and when this first happened.
func (st *Stage) ServiceBacklogWarnings() []diag.Warning {
	var names []string
	first := sim.Never
	for i := range st.Spec.Services {
		long := func(b timelapse.BacklogPeriod) bool {
			return b.ServiceIndex == i && b.To.Sub(b.From) > st.TimeGrid.Step
		}
		if at := slices.IndexFunc(st.serviceRun.BacklogPeriods, long); at >= 0 {
			names = append(names, st.Spec.Services[i].Name)
			first = min(first, st.serviceRun.BacklogPeriods[at].From)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []diag.Warning{diag.ServiceBacklog.Warningf("calls pile up at %s, starting %s",
		strings.Join(names, ", "), describeOnset(st.Spec, first.Sub(0), st.TimeGrid.Step))}
}

// describeOnset describes when a problem began, in words that most runs share. It gives the start of
// a fault or rollout step that precedes the problem by at most tolerance, and otherwise a period that
// contains the onset.
func describeOnset(spec *scenario.Spec, onset, tolerance time.Duration) string {
	const periodsPerRun = 24
	var starts []time.Duration
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Process == nil && f.At <= onset {
			starts = append(starts, f.At)
		}
	}
	for i := range spec.Requests {
		if r := spec.Requests[i].Rollout; r != nil && r.StepAt(onset) >= 0 {
			starts = append(starts, r.Steps[r.StepAt(onset)].At)
		}
	}
	clock := result.NewClock(spec.StartClockTime(), spec.Duration)
	cause := slices.Max(append(starts, 0))
	if onset-cause <= tolerance {
		return "at " + clock.Format(cause)
	}
	period := max(1, spec.Duration/periodsPerRun)
	from := onset.Truncate(period)
	return "between " + clock.Format(max(from, cause)) + " and " + clock.Format(from+period)
}
