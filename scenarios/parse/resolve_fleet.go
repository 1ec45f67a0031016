package parse

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// expandFleetEntries replaces each "fleet:" entry of the faults list with the typical random faults
// of its machine type. The generated faults are appended after all other faults, and keep the file
// position of their "fleet:" entry.
func (s *resolver) expandFleetEntries() {
	var explicit, fleets []yamlValue[rawFault]
	for _, v := range s.file.faults.val {
		if v.val.fleetFailures.isSet() {
			fleets = append(fleets, v)
		} else {
			explicit = append(explicit, v)
		}
	}
	s.file.faults.val = explicit
	for i := range fleets {
		s.expandFleetEntry(&fleets[i])
	}
}

func (s *resolver) expandFleetEntry(v *yamlValue[rawFault]) {
	f := &v.val.fleetFailures.val
	selected, ok := s.lookupCluster(&f.cluster)
	if !ok || !f.machineKind.valid {
		return
	}
	for i := range s.spec.Clusters {
		c := &s.spec.Clusters[i]
		if selected >= 0 && selected != i {
			continue
		}
		if c.Fleet.MachineKind != 0 {
			s.errorf(v.node.Position, "this cluster already has a fleet on line %d; keep one", c.Fleet.SourceLine)
			return
		}
		c.Fleet = scenario.FailurePreset{
			MachineKind:      f.machineKind.val,
			FailureRateLevel: f.failureRateLevel.orDefault(scenario.LikelyFailureRates),
			SourceLine:       max(0, v.node.Line),
		}
		for _, option := range f.included.val {
			c.Fleet.Included |= option.val
		}
		for _, option := range f.excluded.val {
			c.Fleet.Excluded |= option.val
		}
		for _, fault := range s.spec.FailurePresetFaults(i) {
			s.spec.Faults = append(s.spec.Faults, fault)
			s.file.faults.val = append(s.file.faults.val, yamlValue[rawFault]{
				node: v.node, val: rawFault{failureDistribution: yamlValue[scenario.FaultDistribution]{node: v.node}},
			})
		}
	}
}
