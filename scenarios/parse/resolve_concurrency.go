package parse

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// deriveCPUFactor replaces a pod's CPU requests and limits with one parameter: the CPU utilization
// that Kubernetes reports for a fully busy pod. Each busy thread uses one core.
func deriveCPUFactor(g *scenario.Group) {
	p := g.Autoscaler.Parameters
	requests, limits := p["requests"], p["limits"]
	delete(p, "requests")
	delete(p, "limits")
	if requests == 0 { // Kubernetes defaults the request to the limit (pkg/apis/core/v1/defaults.go)
		requests = limits
	}
	if requests == 0 || !slices.Contains(g.Autoscaler.Metrics(), "cpu") {
		return
	}
	cores := float64(max(1, g.Processing.Threads) * g.ConsumersPerPod())
	if limits > 0 {
		cores = min(cores, limits)
	}
	p["busy_shows"] = cores / requests
}

// resolveMembers resolves the size of a group. The members key counts pods if the scenario itself
// sets concurrency. If the concurrency was imported from a file, members counts consumers.
func (s *resolver) resolveMembers(g *scenario.Group, v *yamlValue[rawConsumerGroup]) {
	f := &v.val
	if f.autoscaler.valid {
		g.Autoscaler = s.resolveAutoscaler(&f.autoscaler.val)
	}
	s.resolveConcurrency(g, f)
	pods := f.members.val
	switch {
	case f.members.isSet():
		if g.MembersAreConsumers || f.members.node.pos.importedFrom != "" {
			pods = g.PodsFor(pods)
		}
	case g.Autoscaler != nil:
		pods = g.Autoscaler.InitialMembers()
	case f.concurrency.isSet():
		pods = 1
	case v.valid && !f.autoscaler.isSet():
		s.errorf(v.node.pos, "members is missing in a consumer group; add members: 3, say, or an autoscaler")
	}
	if a := g.Autoscaler; a != nil {
		deriveCPUFactor(g)
		if g.MembersAreConsumers && f.members.val >= a.Min {
			pods = max(pods, a.Min)
		}
		if f.members.valid && a.Max >= a.Min && (pods < a.Min || pods > a.Max) {
			s.errorf(f.members.node.pos, "members: the autoscaler starts with %d, but keeps them within %d to %d", f.members.val, g.MembersValue(a.Min), g.MembersValue(a.Max))
		}
	}
	g.Members = pods * g.ConsumersPerPod()
	if g.MembersAreConsumers && f.members.valid && g.Members != f.members.val {
		s.warn(f.members.node.pos, "members counts consumers, and each pod runs %d, so the group starts with %s; if members counts pods, add concurrency: %d beside it",
			g.Concurrency, g.FormatSize(pods), g.Concurrency)
	}
}

// resolveConcurrency resolves the number of consumers per pod.
func (s *resolver) resolveConcurrency(g *scenario.Group, f *rawConsumerGroup) {
	if !f.concurrency.valid || f.concurrency.val == 1 {
		return
	}
	pos, pods := f.concurrency.node.pos, f.members.val
	imported := pos.importedFrom != ""
	if imported {
		pods = 1
	}
	if a := g.Autoscaler; a != nil && f.autoscaler.val.kind.valid {
		pods = a.Max
	}
	const tooMany = "%s are more than the limit of %s consumers in a group"
	switch size := scenario.FormatGroupSize(pods, pods, f.concurrency.val); {
	case pods*f.concurrency.val <= maxClients:
		g.Concurrency, g.MembersAreConsumers = f.concurrency.val, imported
	case imported:
		s.warnCaveat(pos, tooMany+", so each pod is simulated with 1 consumer; lower the autoscaler's max", size, quantity.FormatInt(maxClients))
	default:
		s.errorf(pos, "concurrency: "+tooMany+"; lower it, or the number of pods", size, quantity.FormatInt(maxClients))
	}
}
