package zones

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// LosesRegion reports whether a fault, timed or random, can take down the region in which a client
// runs. That is a machine_loss of the region's whole cluster. A client without a location survives it.
func LosesRegion(spec *scenario.Spec, f *scenario.Fault, location *scenario.Location) bool {
	if f.Kind != scenario.MachineLoss || location == nil || len(spec.Clusters) < 2 {
		return false
	}
	if f.Process == nil {
		return f.IsRegionLoss() && location.IsIn(f.Target.Cluster)
	}
	return slices.ContainsFunc(possibleTargets(spec, f), func(t scenario.Target) bool {
		return t.Kind == scenario.TargetCluster && location.IsIn(t.Cluster)
	})
}

// MovesWithFailover reports whether a producer writes to another cluster from that cluster's
// region. That is the case if it runs next to its primary cluster and can be lost with it.
// Otherwise it writes from its own location.
func MovesWithFailover(spec *scenario.Spec, p *scenario.Producer) bool {
	return p.Location != nil && p.Location.Cluster == spec.Topics[p.Topic].Cluster &&
		slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return LosesRegion(spec, &f, p.Location) })
}

// TakeoverTime returns when instances in another region take over the traffic of a producer that goes
// down with its region: after the timeout of its standby, or at an evacuation. It returns Forever if
// none do. The fault must have been drawn.
func TakeoverTime(spec *scenario.Spec, f *scenario.Fault, p *scenario.Producer) time.Duration {
	at := scenario.Forever
	cluster := spec.Topics[p.Topic].Cluster
	// Only the failure of its primary cluster reroutes a producer.
	if !LosesRegion(spec, f, p.Location) || p.Location.Cluster != cluster {
		return at
	}
	if p.Standby != nil && spec.Topics[p.Standby.Topic].Cluster != cluster {
		at = f.At + min(p.Standby.After, scenario.Forever-f.At)
	}
	for i := range spec.Faults {
		x := &spec.Faults[i]
		if x.Kind == scenario.ClusterEvacuation && x.Target.Cluster == cluster && f.At-x.At < x.Duration {
			at = min(at, max(f.At, x.At))
		}
	}
	return at
}

// describeLostRegion returns a sentence that states which clients go down with a lost region. It
// returns "" if no fault takes down the region of a client.
func describeLostRegion(spec *scenario.Spec) string {
	var names []string
	add := func(name string, location *scenario.Location) {
		if slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return LosesRegion(spec, &f, location) }) {
			names = append(names, name)
		}
	}
	for i := range spec.Producers {
		add(spec.Producers[i].Name, spec.Producers[i].Location)
	}
	for i := range spec.Groups {
		add(spec.Groups[i].Name, spec.Groups[i].Location)
	}
	switch {
	case len(names) == 0:
		return ""
	case len(names) > maxClientsListed:
		return "a lost region takes down the clients whose location it is"
	}
	return "a lost region takes down the clients whose location it is: " + strings.Join(names, ", ")
}
