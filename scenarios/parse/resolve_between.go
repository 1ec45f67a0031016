package parse

import (
	"errors"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

func (s *resolver) resolveNetworkSides(f *rawFault, cluster int) (sides [2][]scenario.Target) {
	if !f.endpointsByNetworkSide.valid {
		return sides
	}
	if len(f.endpointsByNetworkSide.val) != 2 {
		s.errorf(f.endpointsByNetworkSide.node.Position, "between has %s; it needs two sides, such as %s",
			format.Count(len(f.endpointsByNetworkSide.val), "list"), faultKeyExamples["between"])
		return sides
	}

	var plurals [2][]*yamlValue[string]
	for i := range f.endpointsByNetworkSide.val {
		side := &f.endpointsByNetworkSide.val[i]
		if side.valid && len(side.val) == 0 {
			s.errorf(side.node.Position,
				"between: one side is empty; list at least one target on each side, such as %s",
				faultKeyExamples["between"])
		}
		for j := range side.val {
			text := &side.val[j]
			if text.valid && isPluralTarget(text.val) {
				plurals[i] = append(plurals[i], text)
			} else if text.valid {
				sides[i] = append(sides[i], s.resolveSingleTarget(text, cluster, sides)...)
			}
		}
	}
	return s.addPluralTargets(sides, plurals, cluster)
}

// resolveSingleTarget returns the target of an entry of between, or nothing if it is invalid beside the earlier ones.
func (s *resolver) resolveSingleTarget(
	text *yamlValue[string],
	cluster int,
	sides [2][]scenario.Target,
) []scenario.Target {
	target, err := s.resolveEndpoint(text.val, cluster)
	switch {
	case err != nil:
		s.errorf(text.node.Position, "between: %s %v", quantity.Quote(text.val), err)
	case target.Kind == scenario.TargetEachBroker || target.Kind == scenario.TargetRandomBroker:
		s.errorf(text.node.Position, "between: %s is ambiguous; list specific brokers", quantity.Quote(text.val))
	case slices.Contains(sides[0], target) || slices.Contains(sides[1], target):
		s.errorf(text.node.Position, "between: %s appears twice; it can be on only one side", text.val)
	default:
		return []scenario.Target{target}
	}
	return nil
}

// addPluralTargets adds the other brokers last, because a controller may be one of the brokers.
func (s *resolver) addPluralTargets(
	sides [2][]scenario.Target,
	plurals [2][]*yamlValue[string],
	cluster int,
) [2][]scenario.Target {
	for _, name := range []string{allControllers, otherBrokers} {
		for i, texts := range plurals {
			for _, text := range texts {
				if pluralName(text.val) == name {
					sides[i] = append(sides[i], s.resolvePluralTarget(text, cluster, sides)...)
				}
			}
		}
	}
	return sides
}

// The entries of between that stand for several nodes.
const (
	otherBrokers   = "other brokers"
	allControllers = "controllers"
)

func pluralName(text string) string { return strings.Join(strings.Fields(text), " ") }

func isPluralTarget(text string) bool {
	return pluralName(text) == otherBrokers || pluralName(text) == allControllers
}

// resolvePluralTarget returns the nodes of a plural entry, except those that the sides already name by themselves
// or by their rack.
func (s *resolver) resolvePluralTarget(
	text *yamlValue[string], cluster int, sides [2][]scenario.Target,
) (targets []scenario.Target) {
	first, err := s.resolveTarget("broker 1", cluster)
	if err != nil {
		s.errorf(text.node.Position, "between: %s %v", quantity.Quote(text.val), err)
		return nil
	}
	cluster = first.Cluster
	c := &s.spec.Clusters[cluster]
	named := slices.Concat(sides[:]...)
	add := func(kind scenario.TargetKind, id int, rack string) {
		t := scenario.Target{Kind: kind, Cluster: cluster, Node: id}
		ofRack := scenario.Target{Kind: scenario.TargetRack, Cluster: cluster, Rack: rack}
		if !slices.Contains(named, t) && !slices.Contains(named, ofRack) {
			targets = append(targets, t)
		}
	}

	switch {
	case pluralName(text.val) == otherBrokers:
		for _, b := range c.Brokers {
			add(scenario.TargetBroker, b.ID, b.Rack)
		}
	case c.Controllers > 0:
		racks := make([]string, c.Controllers)
		copy(racks, c.ControllerRacks)
		for i, rack := range racks {
			add(scenario.TargetController, scenario.FirstControllerID+i, rack)
		}
	default:
		for _, i := range c.VoterBrokerIndexes() {
			add(scenario.TargetBroker, c.Brokers[i].ID, c.Brokers[i].Rack)
		}
	}

	if len(targets) == 0 {
		s.errorf(text.node.Position, "between: %s selects no node, because the other entries name all of them",
			quantity.Quote(text.val))
	}
	return targets
}

// resolveEndpoint is resolveTarget for an entry of between. Its error shows the full form of a bare name.
func (s *resolver) resolveEndpoint(text string, cluster int) (scenario.Target, error) {
	target, err := s.resolveTarget(text, cluster)
	if target.IsProducerInstance() {
		return target, errInstanceCanOnlyCrash
	}
	if errors.Is(err, errNotATarget) {
		if meant := s.suggestTarget(text, cluster, nil, false); meant != "" {
			err = errors.New("is not a valid target; write " + meant)
		}
	}
	return target, err
}
