package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resolveFleets expands the fleet entries into random faults. These are appended after all other
// faults, and have the position of their fleet entry.
func (s *resolver) resolveFleets() {
	isFleet := func(v yamlValue[rawFault]) bool { return v.val.fleet.isSet() }
	if !slices.ContainsFunc(s.file.faults.val, isFleet) {
		return
	}
	var explicit, fleets []yamlValue[rawFault]
	for _, v := range s.file.faults.val {
		if isFleet(v) {
			fleets = append(fleets, v)
		} else {
			explicit = append(explicit, v)
		}
	}
	s.file.faults.val = explicit
	for i := range fleets {
		s.resolveFleet(&fleets[i])
	}
}

func (s *resolver) resolveFleet(v *yamlValue[rawFault]) {
	f := &v.val.fleet.val
	selected, ok := s.lookupCluster(&f.cluster)
	if !ok || !f.machines.valid {
		return
	}
	for i := range s.spec.Clusters {
		c := &s.spec.Clusters[i]
		if selected >= 0 && selected != i {
			continue
		}
		if c.Fleet.Machines != 0 {
			s.errorf(v.node.pos, "a second fleet for the same cluster; it has the one of line %d", c.Fleet.Line)
			return
		}
		c.Fleet = scenario.Fleet{Machines: f.machines.val, Rates: f.rates.orDefault(scenario.LikelyRates), Line: max(0, v.node.pos.line)}
		for _, fault := range s.spec.FleetFaults(i) {
			s.spec.Faults = append(s.spec.Faults, fault)
			s.file.faults.val = append(s.file.faults.val, yamlValue[rawFault]{node: v.node, val: rawFault{process: yamlValue[scenario.FaultDistribution]{node: v.node}}})
		}
	}
}
