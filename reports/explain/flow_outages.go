package explain

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// blocksAllTraffic reports whether a fault lets no packets through between two sets of nodes.
func blocksAllTraffic(f *scenario.Fault) bool {
	return f.Kind == scenario.NetworkPartition || f.Kind == scenario.NetworkLoss && f.Loss >= 1
}

// disruptsBrokers reports whether a fault stops brokers, slows them down or cuts them off. A fault of
// a controller does so only in combined mode.
func (rd *runDiagnoser) disruptsBrokers(f *scenario.Fault) bool {
	if f.Kind.Traits().StopsTarget && (f.Target.Kind == scenario.TargetController || f.Target.Kind == scenario.TargetActiveController) {
		return rd.spec.Clusters[f.Target.Cluster].Controllers == 0
	}
	return targetsBrokers(f) || blocksAllTraffic(f)
}

// isPartitionOfCluster reports whether a fault is a network partition that names a node or client of
// the given cluster.
func isPartitionOfCluster(f *scenario.Fault, cluster int) bool {
	targets := slices.Concat(f.Between[0], f.Between[1])
	if len(targets) == 0 {
		targets = append(targets, f.Target)
	}
	return blocksAllTraffic(f) && slices.ContainsFunc(targets, func(t scenario.Target) bool { return t.Cluster == cluster })
}

// isCausedByPartition reports whether a network partition can account for a lag that began after
// from. Records that waited in their producers show as lag only when the partition has healed.
func (p *lagPeak) isCausedByPartition(f *scenario.Fault, from time.Duration) bool {
	g, spec := p.group, p.runDiagnoser.spec
	affects := isPartitionOfCluster(f, g.Cluster) || g.Forward != nil && isPartitionOfCluster(f, spec.Topics[*g.Forward].Cluster)
	return affects && (f.Duration == scenario.Forever || f.At+f.Duration > from-clientResumeTime)
}

// describeMissingReplicas names the reason why several replicas of a topic were out of sync at once.
func (rd *runDiagnoser) describeMissingReplicas(topic *scenario.Topic) string {
	var isCutOff, isDown bool
	for _, f := range rd.brokerFaults() {
		isCutOff = isCutOff || isPartitionOfCluster(f, topic.Cluster)
		isDown = isDown || f.Kind.Traits().StopsTarget
	}
	switch {
	case !isCutOff:
		return "down"
	case isDown:
		return "down or cut off from their leader"
	}
	return "cut off from their leader"
}
