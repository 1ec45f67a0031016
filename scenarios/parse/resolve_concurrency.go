package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// deriveCPUFactor makes one factor of what a member's pod requests and may use: what Kubernetes shows of
// a member that works all the time. A thread that works takes a processor.
func deriveCPUFactor(g *scenario.Group) {
	p := g.Autoscaler.Parameters
	requests, limits := p["requests"], p["limits"]
	delete(p, "requests")
	delete(p, "limits")
	if requests == 0 { // the API server takes the limit (pkg/apis/core/v1/defaults.go)
		requests = limits
	}
	if requests == 0 || !slices.Contains(g.Autoscaler.Metrics(), "cpu") {
		return
	}
	uses := float64(max(1, g.Processing.Threads) * g.PerPod())
	if limits > 0 {
		uses = min(uses, limits)
	}
	p["busy_shows"] = uses / requests
}

// members resolves the size of a group. The members key counts pods only beside the scenario's own
// concurrency key. Beside a concurrency that was imported from a file it counts consumers.
func (s *resolver) members(g *scenario.Group, v *value[fileConsumer]) {
	f := &v.is
	if f.autoscaler.known {
		g.Autoscaler = s.autoscaler(&f.autoscaler.is)
	}
	s.concurrency(g, f)
	pods := f.members.is
	switch {
	case f.members.given():
		if g.MembersAreConsumers || f.members.node.at.within != "" {
			pods = g.PodsFor(pods)
		}
	case g.Autoscaler != nil:
		pods = g.Autoscaler.AtStart()
	case f.concurrency.given():
		pods = 1
	case v.known && !f.autoscaler.given():
		s.problem(v.node.at, "members is missing in a consumer group; add members: 3, say, or an autoscaler")
	}
	if a := g.Autoscaler; a != nil {
		deriveCPUFactor(g)
		if g.MembersAreConsumers && f.members.is >= a.Min {
			pods = max(pods, a.Min)
		}
		if f.members.known && a.Max >= a.Min && (pods < a.Min || pods > a.Max) {
			s.problem(f.members.node.at, "members: the autoscaler starts with %d, but keeps them within %d to %d", f.members.is, g.MembersValue(a.Min), g.MembersValue(a.Max))
		}
	}
	g.Members = pods * g.PerPod()
	if g.MembersAreConsumers && f.members.known && g.Members != f.members.is {
		s.warn(f.members.node.at, "members counts consumers, and each pod runs %d, so the group starts with %s; if members counts pods, add concurrency: %d beside it",
			g.Concurrency, g.Size(pods), g.Concurrency)
	}
}

// concurrency resolves the number of consumers in a pod.
func (s *resolver) concurrency(g *scenario.Group, f *fileConsumer) {
	if !f.concurrency.known || f.concurrency.is == 1 {
		return
	}
	at, pods := f.concurrency.node.at, f.members.is
	imported := at.within != ""
	if imported {
		pods = 1
	}
	if a := g.Autoscaler; a != nil && f.autoscaler.is.kind.known {
		pods = a.Max
	}
	const tooMany = "%s are more than the limit of %s consumers in a group"
	switch size := scenario.GroupSize(pods, pods, f.concurrency.is); {
	case pods*f.concurrency.is <= maxClients:
		g.Concurrency, g.MembersAreConsumers = f.concurrency.is, imported
	case imported:
		s.doubt(at, tooMany+", so each pod is simulated with 1 consumer; lower the autoscaler's max", size, quantity.FormatInt(maxClients))
	default:
		s.problem(at, "concurrency: "+tooMany+"; lower it, or the number of pods", size, quantity.FormatInt(maxClients))
	}
}
