package parse

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resolveYear resolves the faults of the key year, as those of a copy of the scenario that lasts a year.
func (s *resolver) resolveYear() {
	faults := s.file.year.val.faults
	if !faults.valid || !s.checkYearFaultsAreRandom(&faults) {
		return
	}
	year := *s
	year.file = new(*s.file)
	year.file.faults = faults
	year.spec = new(*s.spec)
	year.spec.Duration = scenario.Year
	year.spec.Faults = nil
	year.spec.Unsupported = nil
	year.spec.Clusters = slices.Clone(s.spec.Clusters)
	for i := range year.spec.Clusters {
		year.spec.Clusters[i].Fleet = scenario.FailurePreset{}
	}
	year.resolveFaults()
	if len(s.problems) > 0 {
		return
	}
	resolved := &scenario.YearFaults{}
	for i, fault := range year.spec.Faults {
		year.checkFaultSupport(&fault, &year.file.faults.val[i].val)
		if fault.Process.Cause == "" {
			resolved.Random = append(resolved.Random, fault)
		}
	}
	for i := range year.spec.Clusters {
		resolved.Fleets = append(resolved.Fleets, year.spec.Clusters[i].Fleet)
	}
	resolved.Unsupported = year.spec.Unsupported
	s.spec.YearFaults = resolved
}

// checkYearFaultsAreRandom reports whether the list has entries, and each of them is a fleet or a random fault.
func (s *resolver) checkYearFaultsAreRandom(faults *yamlValue[[]yamlValue[rawFault]]) bool {
	if len(faults.val) == 0 {
		s.errorf(faults.node.Position,
			"year: faults is empty; add an entry such as {fleet: aws_ebs}, or remove the key year")
		return false
	}
	areRandom := true
	for i := range faults.val {
		if fault := &faults.val[i]; fault.valid && !fault.val.failureDistribution.isSet() {
			s.errorf(fault.node.Position, "year: a fault of the year needs a frequency instead of a start time; "+
				"write one as in process: exponential, each: broker, mtbf: 4000 h")
			areRandom = false
		}
	}
	return areRandom
}

// parsePeriod returns the analysis that the value of the label period selects for a metric.
func parsePeriod(m *scenario.Metric, period string) (scenario.Analysis, error) {
	switch {
	case period == "":
		return scenario.OwnRuns, nil
	case period != scenario.YearPeriod:
		return 0, fmt.Errorf(
			"unknown period %s; write period=year, or remove the label to cover the scenario's duration",
			quantity.Quote(period),
		)
	case m.Kind == scenario.DistributionMetric:
		return 0, fmt.Errorf(
			"the yearly model does not compute %s; remove period=year to cover the scenario's duration", m.Name,
		)
	}
	return scenario.OneYear, nil
}
