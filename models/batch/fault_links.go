package batch

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A linkSide is one side of a network fault.
type linkSide struct {
	nodes      []nodeID // ascending, so servers come first
	allClients bool     // the scenario names the clients as a whole
}

// beginLinkFault blocks or degrades the links between the two sides of a fault. A link belongs to
// a node and not to its process, so the fault also applies to a client that starts later.
func (inj *injector) beginLinkFault(now sim.Time, i int32, f *scenario.Fault, a *activeFault) {
	sides, why := inj.sides(now, f)
	if why != "" {
		inj.skip(i, f, why)
		return
	}
	if a.links = inj.linksBetween(sides); len(a.links) == 0 {
		inj.skip(i, f, "no connection runs between its two sides; clients connect only to brokers")
		return
	}
	if inj.net.links == nil {
		inj.net.links = make([]linkFault, inj.plan.nodes*inj.plan.servers)
	}
	inj.tellLinkFault(now, i, sides)
	for _, l := range a.links {
		inj.net.links[l].change(f, 1)
	}
	inj.net.linkFaults++
	if cuts(f) {
		inj.scraper.cut(i, sides)
		inj.afterCut(now)
	}
}

// linksBetween returns each link between two sides once, even if the sides overlap.
func (inj *injector) linksBetween(sides [2]linkSide) (links []int) {
	for s := range sides {
		for _, server := range sides[s].nodes {
			if inj.net.client(server) {
				break
			}
			for _, other := range sides[1-s].nodes {
				if other != server {
					links = append(links, inj.net.link(server, other))
				}
			}
		}
	}
	slices.Sort(links)
	return slices.Compact(links)
}

// sides resolves the two sides of a network fault, or returns why a target names no node. A fault
// with a single target has all other nodes on its second side.
func (inj *injector) sides(now sim.Time, f *scenario.Fault) (sides [2]linkSide, why string) {
	if len(f.Between[0]) > 0 {
		if sides[0], why = inj.side(now, f, f.Between[0]); why == "" {
			sides[1], why = inj.side(now, f, f.Between[1])
		}
		return sides, why
	}
	sides[0], why = inj.side(now, f, []scenario.Target{f.Target})
	sides[1].allClients = !sides[0].allClients && !f.Target.NamesClients()
	for n := range nodeID(inj.plan.nodes) {
		if _, named := slices.BinarySearch(sides[0].nodes, n); !named {
			sides[1].nodes = append(sides[1].nodes, n)
		}
	}
	return sides, why
}

// side resolves the targets on one side of a network fault.
func (inj *injector) side(now sim.Time, f *scenario.Fault, targets []scenario.Target) (side linkSide, why string) {
	for k := range targets {
		named, why := inj.endpoints(now, f, &targets[k])
		if why != "" {
			return side, why
		}
		side.allClients = side.allClients || targets[k].Kind == scenario.TargetClients
		side.nodes = append(side.nodes, named...)
		for _, n := range named {
			// A member that forwards or retries records has a producer in the same process.
			if i := inj.memberOf(n); i >= 0 && inj.plan.members[i].writer >= 0 {
				side.nodes = append(side.nodes, inj.producerNode(inj.plan.members[i].writer))
			}
		}
	}
	slices.Sort(side.nodes)
	side.nodes = slices.Compact(side.nodes)
	return side, ""
}

// endpoints returns the nodes that one target of a network fault names, or why there are none.
func (inj *injector) endpoints(now sim.Time, f *scenario.Fault, t *scenario.Target) (named []nodeID, why string) {
	switch t.Kind { //nolint:exhaustive // the other targets mean the same for every kind of fault
	case scenario.TargetClients:
		for n := inj.plan.servers; n < inj.plan.nodes; n++ {
			named = append(named, nodeID(n))
		}
	case scenario.TargetService:
		// A service connects to Kafka through the producer that it publishes with, if it has one.
		if producer := inj.plan.spec.Services[t.Service].Publishes; producer != nil {
			named = inj.named(f, &scenario.Target{Kind: scenario.TargetProducer, Producer: *producer, Node: t.Node})
		}
	case scenario.TargetNode:
		for _, m := range inj.cluster.consumers.nodes.Colocated(now, t.Group) {
			for number := range inj.plan.spec.Groups[m.Group].ConsumersOf(m.Number) {
				named = append(named, inj.nodeOfMember(m.Group, number))
			}
		}
		if len(named) == 0 {
			why = nodes.Nowhere
		}
	default:
		return inj.resolve(f, t)
	}
	return named, why
}
