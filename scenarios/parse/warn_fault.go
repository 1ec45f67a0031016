package parse

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// warnOfClientLinks warns of a network fault with a service on one side and clients on the other.
// Only connections to brokers and controllers are simulated, so the calls between them get through.
func (s *resolver) warnOfClientLinks(f *scenario.Fault, at place) {
	isClient := func(t scenario.Target) bool { return t.NamesClients() || t.Kind == scenario.TargetClients }
	for side := range f.Between {
		i := slices.IndexFunc(f.Between[side], func(t scenario.Target) bool { return t.Kind == scenario.TargetService })
		if i >= 0 && slices.ContainsFunc(f.Between[1-side], isClient) {
			s.doubt(at, "this %s does not affect calls to or from %s, because network faults apply only to connections to Kafka; use service_slow or service_errors for calls",
				f.Kind, s.spec.TargetWords(&f.Between[side][i]))
			return
		}
	}
}

// warnOfLastingChange warns of a config_change with a duration, which nothing undoes.
func (s *resolver) warnOfLastingChange(f *scenario.Fault, at place) {
	if f.Kind == scenario.ConfigChange && f.Duration != scenario.Forever {
		s.doubt(at, "the duration of this config_change is ignored, and the settings stay until the end; add a second config_change that restores them")
	}
}

// expectedFaultCount is about how many faults a random one makes of a run.
func expectedFaultCount(s *scenario.Spec, f *scenario.Fault) float64 {
	if f.Process.Law == scenario.TracedFaults {
		return float64(len(tracedFailuresBefore(f.Process, s.Duration)))
	}
	failures := s.FailuresPerYear(f) * float64(s.Duration) / float64(scenario.Year)
	if f.Process.Duration.Mean == scenario.Forever {
		failures = min(failures, float64(len(s.Units(f))))
	}
	return failures * brokersPerFailure(s, f)
}

// brokersPerFailure is about how many brokers one failure hits: a rack or a cluster that fails as a whole is one.
func brokersPerFailure(s *scenario.Spec, f *scenario.Fault) float64 {
	t := &f.Process.Together
	switch {
	case t.Copies:
		return maxReplicas
	case t.Share > 0:
		brokers := 0
		for i := range s.Clusters {
			brokers = max(brokers, len(s.Clusters[i].Brokers))
		}
		return max(1, t.Share*float64(brokers))
	}
	return float64(max(1, t.Brokers))
}

// tracedFailuresBefore are the failures of a trace that come before the end of the load.
func tracedFailuresBefore(p *scenario.FaultProcess, end time.Duration) []scenario.Failure {
	var all []scenario.Failure
	for _, x := range p.Failures {
		if x.At < end {
			all = append(all, x)
		}
	}
	return all
}

// seldom is the share of runs with a random fault below which the others hide what it does.
const seldom = 0.1

// warnOfRareFaults warns of random faults that hardly any run will see.
func (s *resolver) warnOfRareFaults() {
	expected, first := 0.0, -1
	for i := range s.spec.Faults {
		f := &s.spec.Faults[i]
		if f.Process == nil {
			continue
		}
		if first < 0 {
			first = i
		}
		at := s.file.faults.is[i].node.at
		switch {
		case len(f.Process.Failures) > 0 && len(tracedFailuresBefore(f.Process, s.spec.Duration)) == 0:
			s.warn(at, "no failure of the trace comes before the end of the load, after %s", quantity.FormatDuration(s.spec.Duration))
		case f.Process.Law != scenario.TracedFaults && len(s.spec.Units(f)) == 0:
			s.warn(at, "nothing can fail: there is no %s to which a %s happens", f.Process.Each, f.Kind)
		}
		if f.Process.Law == scenario.TracedFaults {
			expected += expectedFaultCount(s.spec, f)
		} else { // all are up at the start, so that the time away does not count
			expected += float64(len(s.spec.Units(f))) * float64(s.spec.Duration) / f.Process.MeanUp()
		}
	}
	share := -math.Expm1(-expected) // that units which fail on their own do not all hold
	if expected == 0 || share >= seldom {
		return
	}
	runs := "none"
	if n := math.Round(share * float64(s.spec.Replications)); n > 0 {
		runs = fmt.Sprintf("about %.0f", n)
	}
	s.warn(s.file.faults.is[first].node.at, "%s of %s will see a random fault, as on average one comes in %s of load; "+
		"to see what it does give it a time with at; "+scenario.YearsHint,
		runs, quantity.FormatCount(s.spec.Replications, "run"), spellRoughly(float64(s.spec.Duration)/expected))
}

// spellRoughly writes a time with two digits.
func spellRoughly(nanoseconds float64) string {
	value, noun := nanoseconds/float64(time.Minute), "minutes"
	if value < 2 {
		value, noun = value*60, "seconds"
	} else if hours := value / 60; hours >= 1 {
		value, noun = hours, "hours"
	}
	if years := value / (365 * 24); noun == "hours" && years >= 1 {
		value, noun = years, "years"
	}
	value, _ = strconv.ParseFloat(strconv.FormatFloat(value, 'e', 1, 64), 64)
	return quantity.FormatNumber(value) + " " + noun
}
