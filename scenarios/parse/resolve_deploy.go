package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// resolveProtocolMigration validates a rolling restart after which the members use another group
// protocol.
func (s *resolver) resolveProtocolMigration(f *scenario.Fault, raw *rawFault) {
	switch {
	case !raw.newGroupProtocol.valid || f.Target.Kind == scenario.NoTarget:
	case !targetsAllMembers(f.Target):
		s.errorf(raw.newGroupProtocol.node.Position,
			"protocol applies only to a rolling restart of consumers; write target: members of GROUP")
	case s.spec.Groups[f.Target.Group].Protocol == scenario.ConsumerProtocol:
		s.errorf(
			raw.newGroupProtocol.node.Position,
			"protocol: %s already uses the consumer protocol; start the group with protocol: eager or cooperative, "+
				"or remove this key",
			s.spec.Groups[f.Target.Group].Name,
		)
	case !slices.Contains(s.spec.Groups[f.Target.Group].Client.Protocols(s.spec.Groups[f.Target.Group].ClientVersion),
		scenario.ConsumerProtocol):
		s.errorf(raw.newGroupProtocol.node.Position,
			"protocol: %s does not support the consumer protocol (KIP-848); remove this key, or use another client",
			s.spec.Groups[f.Target.Group].Client.Name())
	default:
		f.Protocol = raw.newGroupProtocol.val
	}
}
