package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// simulateGroups simulates all consumer groups, in the order of jointlySimulatedGroups.
func (sm *simulation) simulateGroups() error {
	var remoteReaders []int // postponed until it is known which other groups read from the object store
	for _, set := range sm.jointlySimulatedGroups {
		for _, i := range set {
			if err := sm.prepareGroup(i); err != nil {
				return err
			}
		}
		if sm.hasTieredStorage && len(set) == 1 && sm.spec.Groups[set[0]].Forward == nil && sm.groups[set[0]].runUntilRemoteRead() {
			remoteReaders = append(remoteReaders, set[0])
		} else {
			sm.finishGroups(set...)
		}
	}
	sm.runRemoteReaders(remoteReaders)
	return sm.samplingError()
}

// finishGroups simulates the given groups together to the end of the run, and applies their results.
func (sm *simulation) finishGroups(set ...int) {
	groups := make([]*consumerGroup, len(set))
	for k, i := range set {
		groups[k] = sm.groups[i]
	}
	runGroups(groups...)
	for _, i := range set {
		sm.groups[i].remoteReads.demands = nil
		sm.extraLoads = append(sm.extraLoads, sm.groups[i].coldReads.diskReadLoads...)
		sm.groups[i].changelog.addLoadsToBrokers()
		sm.updateForwardedStreams(i)
		sm.countUncommittableRecords(sm.groups[i])
	}
}

// estimateOutputOfPooledGroups determines the output of forwarding groups that share a node pool.
// Their consumers may run in the same pool, so no order simulates every group after its input.
// Instead, the groups are simulated on a copy of the run, once for each such group in the longest
// chain. Each pass starts with the output of the previous one.
func (sm *simulation) estimateOutputOfPooledGroups() error {
	for range sm.pooledForwardingDepth() {
		trial := *sm
		trial.streams, trial.groups, trial.nodePools, trial.scraper = slices.Clone(sm.streams), make([]*consumerGroup, len(sm.groups)), nodes.New(sm.spec, 0), nil
		trial.warnings, trial.extraLoads, trial.openTransactions = nil, slices.Clone(sm.extraLoads), slices.Clone(sm.openTransactions)
		trial.readOutagesByGroup = nil
		for _, outages := range sm.readOutagesByGroup {
			trial.readOutagesByGroup = append(trial.readOutagesByGroup, slices.Clone(outages))
		}
		if err := trial.simulateGroups(); err != nil {
			return err
		}
		copy(sm.streams, trial.streams)
		sm.openTransactions = trial.openTransactions[len(sm.openTransactions):]
	}
	return nil
}

// pooledForwardingDepth returns the largest number of groups with a shared node pool that forward a
// record before some group reads it.
func (p *precomputedScenario) pooledForwardingDepth() (deepest int) {
	depthByTopic := make([]int, len(p.spec.Topics))
	for _, i := range p.groupSimulationOrder {
		g, depth := &p.spec.Groups[i], 0
		for _, t := range g.Topics {
			depth = max(depth, depthByTopic[t])
		}
		if deepest = max(deepest, depth); g.Forward == nil {
			continue
		}
		if p.spec.SharesNodePool(i) {
			depth++
		}
		depthByTopic[*g.Forward] = max(depthByTopic[*g.Forward], depth)
	}
	return deepest
}

// blockGroupThatCannotRead blocks all partitions of a group whose settings keep it from reading.
func (sm *simulation) blockGroupThatCannotRead(group int) {
	if !neverReads(sm.spec, &sm.spec.Groups[group]) {
		return
	}
	for p := range sm.groups[group].partitions {
		sm.groups[group].blockPartition(&readOutage{partition: int32(p)})
		sm.groups[group].partitions[p].consumableAt = sim.Never
	}
}

// neverReads reports whether a group has no offset to start from, or gives up every fetch before
// the broker responds.
func neverReads(spec *scenario.Spec, g *scenario.Group) bool {
	c := &g.Config
	return c.ResetNone || g.Client == scenario.Java && c.FetchMaxWait >= c.RequestTimeout && !canFillFetch(spec, g)
}

// canFillFetch reports whether the partitions of one fetch can supply fetch.min.bytes. Each counts
// with at most max.partition.fetch.bytes (DelayedFetch.tryComplete).
func canFillFetch(spec *scenario.Spec, g *scenario.Group) bool {
	partitions := 0
	for _, t := range g.Topics {
		partitions += spec.Topics[t].Partitions
	}
	fetches := max(1, g.Members*len(spec.Clusters[g.Cluster].Brokers))
	return float64((partitions+fetches-1)/fetches)*float64(g.Config.PartitionFetchMax) >= float64(g.Config.FetchMinBytes)
}
