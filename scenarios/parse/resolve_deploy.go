package parse

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// migration checks a rolling restart whose members come back with another protocol.
func (s *resolver) migration(f *scenario.Fault, from *fileFault) {
	switch {
	case !from.protocol.known || f.Target.Kind == scenario.NoTarget:
	case !targetsAllMembers(f.Target):
		s.problem(from.protocol.node.at, "protocol belongs to a rolling restart of consumers; write target: members of GROUP")
	case s.spec.Groups[f.Target.Group].Protocol == scenario.ConsumerProtocol:
		s.problem(from.protocol.node.at, "protocol: %s has the consumer protocol from the beginning; give it protocol: eager or cooperative, or remove this",
			s.spec.Groups[f.Target.Group].Name)
	default:
		f.Protocol = from.protocol.is
	}
}
