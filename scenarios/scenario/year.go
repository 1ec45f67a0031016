package scenario

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/format"
)

// simulatedYear is the duration of a scenario that is extended to one year.
const simulatedYear = 8760 * time.Hour

// IsOneYear reports whether a duration, as a multiple of Year, counts as one year. Both 365 and 365.25 days do.
func IsOneYear(years float64) bool {
	const tolerance = 0.001
	return math.Abs(years-1) < tolerance
}

// YearFaults holds the failures that replace a scenario's random faults when it is extended to years.
type YearFaults struct {
	Random []Fault         // without those of the fleets
	Fleets []FailurePreset // indexed like Spec.Clusters
	// Unsupported is like Spec.Unsupported for these faults. It does not block the scenario's own runs.
	Unsupported []Problem `json:"-"`
}

// minYearlyModelRuns is the minimum number of runs, each with its own seed, of the yearly model.
// The runs are very cheap, and many are needed to distinguish a bad year from a typical one.
const minYearlyModelRuns = 200

// ExtendedToYears returns the scenario extended to n years of 8,760 hours with unchanged load. It
// has the faults of the key year, or else the scenario's random faults and the typical failures of its hardware. A
// fleet replaces the latter, and a scenario that the yearly model already runs keeps exactly its faults. Faults with a
// fixed time are dropped with a warning.
func (s *Spec) ExtendedToYears(n int) *Spec {
	yearly := *s
	yearly.Duration = time.Duration(n) * simulatedYear
	yearly.Replications = max(s.Replications, minYearlyModelRuns)
	yearly.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f Fault) bool { return f.Process == nil })
	yearly.Warnings = slices.DeleteFunc(slices.Clone(s.Warnings), func(p Problem) bool {
		// The yearly model has no scheduled faults.
		return slices.Contains([]diag.Kind{diag.RareRandomFault, diag.RestartDoesNotWait, diag.FaultInWarmup}, p.Kind)
	})
	if dropped := len(s.Faults) - len(yearly.Faults); dropped > 0 {
		yearly.Warnings = append(yearly.Warnings, Problem{
			Kind: diag.ScheduledFaultsIgnored,
			Message: format.Count(dropped, "fault") +
				" with a fixed start time ignored, because a simulation over years uses only random faults",
		})
	}
	yearly.applyYearFaults()
	yearly.ApplyDefaultZonesIfLost()
	faultsKey := "faults"
	if s.YearFaults != nil {
		faultsKey = "year.faults"
	}
	yearly.Warnings = append(yearly.Warnings, yearly.missingCrashWarnings(faultsKey)...)
	yearly.SHA256 = yearly.ComputeHash()
	if s.YearFaults != nil || s.NeedsYearlyModel() {
		return &yearly
	}
	return yearly.WithDefaultFailurePreset()
}

// applyYearFaults replaces the faults and fleets of s with those of the key year, if it has that key.
func (s *Spec) applyYearFaults() {
	year := s.YearFaults
	if year == nil {
		return
	}
	s.YearFaults = nil
	s.Unsupported = slices.Concat(s.Unsupported, year.Unsupported)
	s.Faults = slices.Clone(year.Random)
	s.Clusters = slices.Clone(s.Clusters)
	for i := range s.Clusters {
		s.Clusters[i].Fleet = year.Fleets[i]
		s.Faults = append(s.Faults, s.FailurePresetFaults(i)...)
	}
}
