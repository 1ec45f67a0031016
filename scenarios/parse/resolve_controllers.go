package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// controllers gives a cluster its dedicated controllers. They may stand in racks without a
// broker, as the third of a cluster in two zones does; racks: names those too.
func (s *resolver) controllers(c *scenario.Cluster, f *fileCluster, named []string) {
	c.Controllers = f.controllers.or(1)
	if f.controllerList.given() {
		c.Controllers = len(f.controllerList.is)
	}
	if f.controllerList.known && c.Controllers == 0 {
		s.problem(f.controllerList.node.at, "controllers has no entry; write controllers: 0 for brokers that are controllers too")
	}
	s.combined(c, &f.voters)
	racks := c.Racks()
	if len(racks) > 0 && racks[0] != "" {
		for _, rack := range named {
			if !slices.Contains(racks, rack) {
				racks = append(racks, rack)
			}
		}
	}
	c.ControllerRacks = scenario.RoundRobinRacks(racks, c.Controllers)
	if len(c.Brokers) == 0 {
		return // what the file says of them could not be read
	}
	for i := range f.controllerList.is {
		rack := &f.controllerList.is[i].is.rack
		slip := slices.IndexFunc(racks, func(known string) bool { return slipOf(known, rack.is) })
		switch {
		case !rack.known:
		case len(c.AllRacks()) == 0:
			s.problem(rack.node.at, "rack: the cluster has no racks; name them, as in racks: [%s, …]", rack.is)
		case slip >= 0 && !slices.Contains(racks, rack.is):
			s.problem(rack.node.at, "rack: there is no rack %s; did you mean %s?", rack.is, racks[slip])
		default:
			c.ControllerRacks[i] = rack.is
		}
	}
}

// combined notes how many brokers are controllers too, if that is another number than usual. What a
// file says of them gives way to the keys beside it.
func (s *resolver) combined(c *scenario.Cluster, voters *value[int]) {
	brokers, own := len(c.Brokers), voters.known && voters.node.at.within == ""
	switch {
	case !voters.known || brokers == 0:
	case own && c.Controllers > 0:
		s.problem(voters.node.at, "voters is how many brokers are controllers too; write controllers: 0 beside it")
	case own && voters.is > brokers:
		s.problem(voters.node.at, "voters: %d are more than the %s", voters.is, quantity.FormatCount(brokers, "broker"))
	case c.Controllers == 0 && min(voters.is, brokers) != c.Voters():
		c.Combined = min(voters.is, brokers)
	}
}

// slipOf reports whether a rack's name is another's with a slip of the pen: another case, letters
// in another order, one too many or too few. Where one letter is another, both are ordinary: eu-1a
// and eu-1b.
func slipOf(known, name string) bool {
	known, name = strings.ToLower(known), strings.ToLower(name)
	others := 0
	for i := range min(len(known), len(name)) {
		if known[i] != name[i] {
			others++
		}
	}
	return known == name || len(name) >= 4 && diag.EditDistance(known, name) == 1 && (others != 1 || len(known) != len(name))
}
