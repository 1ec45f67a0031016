package consumers

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// Simulate simulates all consumer groups, in the order of JointlySimulatedGroups.
func (st *Stage) Simulate() error {
	var remoteReaders []int // postponed until it is known which other groups read from the object store
	for _, set := range st.JointlySimulatedGroups {
		for _, i := range set {
			if err := st.prepareGroup(i); err != nil {
				return err
			}
		}
		if st.HasTieredStorage && len(set) == 1 && st.Spec.Groups[set[0]].Forward == nil && st.groups[set[0]].runUntilRemoteRead() {
			remoteReaders = append(remoteReaders, set[0])
		} else {
			st.finishGroups(set...)
		}
	}
	st.runRemoteReaders(remoteReaders)
	return st.samplingError()
}

// finishGroups simulates the given groups together to the end of the run, and applies their results.
func (st *Stage) finishGroups(set ...int) {
	groups := make([]*Group, len(set))
	for k, i := range set {
		groups[k] = st.groups[i]
	}
	RunGroups(groups...)
	for _, i := range set {
		st.groups[i].RemoteReads.Finish()
		st.Load.AddExtra(st.groups[i].ColdReads.DiskReadLoads...)
		st.Load.AddExtra(st.groups[i].state.Loads()...)
		st.updateForwardedStreams(i)
		st.countUncommittableRecords(st.groups[i])
	}
}

// blockGroupThatCannotRead blocks all partitions of a group whose settings keep it from reading.
func (st *Stage) blockGroupThatCannotRead(group int) {
	if !neverReads(st.Spec, &st.Spec.Groups[group]) {
		return
	}
	for p := range st.groups[group].Partitions {
		st.groups[group].blockPartition(&effects.ReadOutage{Partition: int32(p)})
		st.groups[group].Partitions[p].consumableAt = sim.Never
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

// Reset discards the groups and their observers, and empties the node pools.
func (st *Stage) Reset() {
	st.groups, st.nodePools, st.newObserver = make([]*Group, len(st.Spec.Groups)), nodes.New(st.Spec, 0), nil
	st.remoteReaders = st.newRemoteReaders()
}

// prepareGroup creates the initial state of group i and schedules all of its faults and outages.
func (st *Stage) prepareGroup(i int) (err error) {
	if err := st.Ctx.Err(); err != nil {
		return err
	}
	spec := st.Spec
	loadEnd, last := st.LoadAndRunEnd()
	g := NewConsumerGroup(spec, i, st.Streams, st.NetworkDelayByCluster[spec.Groups[i].Cluster], st.Seed)
	g.Metrics.Initialize(st.Scenario, i)
	g.Merger = newPartitionMerger(st.Scenario, g)
	if st.newObserver != nil {
		g.Metrics.observer = st.newObserver(i, newView(g))
	}
	g.ColdReads, g.nodes = st.newColdReader(spec.Groups[i].Cluster), groupNodes{st.nodePools, i, st}
	g.fetchLimits, g.PeriodsWithoutFetches = st.fetchLimitsOf(i), st.Faults.PeriodsWithoutFetches(i)
	g.quota = consumerQuota{allowance: st.GroupQuotas[i], streams: st.Streams, linkLimits: st.linkLimitsOf(i, g)}
	g.replicas = replicaSelector{&st.Cluster, spec.FetchesFromFollowers(g.Spec)}
	st.applyGroupRateLimits(i, g)
	st.attachCompactedLogs(g)
	for k := range g.Streams {
		loadEnd = max(loadEnd, g.Streams[k].RateCurve().End())
	}
	if g.idleWhenPausedProbability, err = st.idleWhenPausedProbability(i); err != nil {
		return err
	}
	if err = st.attachServiceLatency(i, g); err != nil {
		return err
	}
	st.scheduleAddedPartitions(g)
	g.FormGroup()
	g.Membership.SessionEnd = st.Incidents.SessionEnd
	st.scheduleRetentionChanges(g)
	st.prepareRemoteReads(g)
	st.scheduleGroupSwitches(i, g)
	st.observeRecovery(i, g)
	st.observeTruncations(g)
	st.omitCrashedRecordsFromOutages(i, g)
	st.applyForwardingBackpressure(i)
	st.blockOnOpenTransactions(i)
	st.blockOnSilentCoordinator(i, g)
	st.prepareShareGroup(i, g)
	slices.SortStableFunc(st.Effects.ReadOutagesOf(i), func(a, b effects.ReadOutage) int { return int(a.From - b.From) })
	g.prepareDrawnArrivals(spec, loadEnd, st.Seed)
	g.ScheduleFaults(spec, i)
	st.scheduleBlockedCommits(g)
	st.scheduleConnectivityChanges(i, g)
	st.scheduleReplicaStalls(i, g)
	st.scheduleStaleMetadata(g)
	st.scheduleClusterOutages(g)
	g.Timeline, st.groups[i] = GroupTimeline{st.Effects.ReadOutagesOf(i), loadEnd, last}, g
	st.blockGroupThatCannotRead(i)
	g.prepareFailingRecords(st.Seed)
	return nil
}
