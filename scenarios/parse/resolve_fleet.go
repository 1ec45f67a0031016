package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// fleets resolves those that the file names. Their faults stand behind all others, each with the
// place of its fleet.
func (s *resolver) fleets() {
	isFleet := func(v value[fileFault]) bool { return v.is.fleet.given() }
	if !slices.ContainsFunc(s.file.faults.is, isFleet) {
		return
	}
	var own, fleets []value[fileFault]
	for _, v := range s.file.faults.is {
		if isFleet(v) {
			fleets = append(fleets, v)
		} else {
			own = append(own, v)
		}
	}
	s.file.faults.is = own
	for i := range fleets {
		s.fleet(&fleets[i])
	}
}

func (s *resolver) fleet(v *value[fileFault]) {
	f := &v.is.fleet.is
	only, good := s.clusterOf(&f.cluster)
	if !good || !f.machines.known {
		return
	}
	for i := range s.spec.Clusters {
		c := &s.spec.Clusters[i]
		if only >= 0 && only != i {
			continue
		}
		if c.Fleet.Machines != 0 {
			s.problem(v.node.at, "a second fleet for the same cluster; it has the one of line %d", c.Fleet.Line)
			return
		}
		c.Fleet = scenario.Fleet{Machines: f.machines.is, Rates: f.rates.or(scenario.LikelyRates), Line: max(0, v.node.at.line)}
		for _, fault := range s.spec.FleetFaults(i) {
			s.spec.Faults = append(s.spec.Faults, fault)
			s.file.faults.is = append(s.file.faults.is, value[fileFault]{node: v.node, is: fileFault{process: value[scenario.FaultLaw]{node: v.node}}})
		}
	}
}
