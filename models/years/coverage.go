package years

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// coverageOf returns the classes of failures that a scenario's random faults cover, and those that they leave out
// although a reader could assume them.
func coverageOf(spec *scenario.Spec) (covered, leftOut []result.FailureScope) {
	byCluster := failuresByCluster(spec)
	for _, failure := range []result.Failure{
		result.RegionLoss, result.RegionOutage, result.BrokerFailure, result.ControllerFailure,
		result.MachineFailure, result.DiskFailure, result.ZoneFailure,
		result.ObjectStoreFailure, result.NetworkFailure, result.ProducerFailure, result.ConsumerFailure,
		result.HumanError,
	} {
		var with, without []string
		for c := range spec.Clusters {
			if slices.Contains(byCluster[c], failure) {
				with = append(with, spec.Clusters[c].Name)
			} else if canFail(spec, c, failure) {
				without = append(without, spec.Clusters[c].Name)
			}
		}
		switch {
		case len(with) > 0 && len(without) > 0:
			covered = append(covered, result.FailureScope{Failure: failure, Clusters: with})
			leftOut = append(leftOut, result.FailureScope{Failure: failure, Clusters: without})
		case len(with) > 0:
			covered = append(covered, result.FailureScope{Failure: failure})
		case len(without) > 0:
			leftOut = append(leftOut, result.FailureScope{Failure: failure})
		}
	}
	return covered, leftOut
}

// canFail reports whether a cluster has the component that a class of failures affects.
func canFail(spec *scenario.Spec, cluster int, failure result.Failure) bool {
	switch failure { //nolint:exhaustive // every cluster has the other components
	case result.ControllerFailure: // In combined mode, they fail with their brokers.
		return spec.Clusters[cluster].Controllers > 0
	case result.ConsumerFailure:
		return slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return g.Cluster == cluster })
	case result.ProducerFailure:
		return slices.ContainsFunc(
			spec.Producers,
			func(p scenario.Producer) bool { return spec.Topics[p.Topic].Cluster == cluster },
		)
	case result.ObjectStoreFailure:
		return slices.ContainsFunc(spec.Topics, func(t scenario.Topic) bool {
			return t.Cluster == cluster && t.Config.Tiered.Enabled
		})
	}
	return true
}

// failuresByCluster returns the classes of the random faults that can hit each cluster.
func failuresByCluster(spec *scenario.Spec) [][]result.Failure {
	byCluster := make([][]result.Failure, len(spec.Clusters))
	for i := range spec.Faults {
		f := &spec.Faults[i]
		targets := spec.IndependentFailureTargets(f)
		for _, traced := range f.Process.Failures {
			targets = append(targets, traced.Target)
		}
		for _, t := range targets {
			if t.Kind == scenario.TargetGroupMember {
				t.Cluster = spec.Groups[t.Group].Cluster
			}
			failure := classifyFailure(f, t.Kind, &spec.Clusters[t.Cluster])
			byCluster[t.Cluster] = lists.AppendNew(byCluster[t.Cluster], failure)
		}
	}
	return byCluster
}

// sparesNoBroker reports whether a failure of a whole cluster always hits all of its brokers.
func sparesNoBroker(p *scenario.FaultProcess, c *scenario.Cluster) bool {
	return p.Together.Share == 1 || p.Together.Brokers >= len(c.Brokers)
}

// classifyFailure returns the class of a random fault that hits one unit of a cluster, such as a broker or a rack.
func classifyFailure(f *scenario.Fault, unit scenario.TargetKind, c *scenario.Cluster) result.Failure {
	p := f.Process
	hitsAll := p.Law == scenario.TraceFileFaults || sparesNoBroker(p, c)
	// A preset treats a cluster without racks as one zone, so only the user's own faults destroy a region.
	isRegion := unit == scenario.TargetCluster && hitsAll
	isPreset := p.Cause != ""
	switch {
	case p.Human:
		return result.HumanError
	case f.Kind == scenario.ObjectStoreOutage:
		return result.ObjectStoreFailure
	case f.Kind == scenario.NetworkPartition, p.PriorCut > 0:
		return result.NetworkFailure
	case isControllerCrash(f):
		return result.ControllerFailure
	case f.Kind == scenario.ProducerCrash:
		return result.ProducerFailure
	case !f.Kind.AffectsServers() || unit == scenario.TargetGroupMember:
		return result.ConsumerFailure
	case isRegion && !isPreset && (f.Kind == scenario.DiskLoss || p.Emptied == 1):
		return result.RegionLoss
	case isRegion && f.Kind == scenario.MachineLoss && (!isPreset || c.Fleet.MachineKind == scenario.OnPremisesHDD):
		return result.RegionOutage
	case !f.Kind.Traits().DestroysData:
		return result.BrokerFailure
	case unit == scenario.TargetRack || (unit == scenario.TargetCluster && isPreset):
		return result.ZoneFailure
	case f.Kind == scenario.DiskLoss && p.Each != "machine":
		return result.DiskFailure
	}
	return result.MachineFailure
}
