package flow

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Runner runs a Model repeatedly with different seeds. All runners of a scenario share one
// sampler, which estimates the impact of incidents with the batch model.
type Runner struct {
	model   *Model
	sampler *impact.Sampler
	scraper *scraper // records Prometheus metrics during a run; nil if they are not scraped
}

// NewRunner returns a runner for the model's scenario.
func (m *Model) NewRunner(sampler *impact.Sampler) *Runner {
	return &Runner{model: m, sampler: sampler}
}

// Run simulates the replication with the given number (from 0) to its end. A replication is one run
// of the scenario with its own seed. Run returns an error if ctx is canceled or if the batch model
// cannot simulate a fault.
func (r *Runner) Run(ctx context.Context, number int) (result.Replication, error) {
	d, err := r.simulate(ctx, number, 0)
	if err != nil {
		return result.Replication{}, err
	}
	if err := d.addBaselineMetrics(); err != nil {
		return result.Replication{}, err
	}
	d.addLinkLatency()
	d.discardOutdatedCompaction()
	intervals := d.steadyIntervals()
	series := d.timeSeries(intervals)
	counts := d.buildCounts()
	counts.Regions.Delay, counts.Regions.Recoveries = d.crossRegionDelay(), d.recoveries()
	d.fillCompaction(counts)
	d.fillBrokerLoad(counts, intervals)
	counts.CrossZone = d.crossZoneTraffic(intervals)
	d.scraper.finish(d, intervals)
	out := result.Replication{Index: number, Observations: counts.MetricObservations(), Series: series, Decisions: d.scalingDecisions(), Operator: d.operatorLog()}
	out.Reassignment, out.Overloads, out.Omissions = d.clusterOperations.LongestReassignment(), d.overloads(), d.omissions()
	out.Omissions = append(out.Omissions, result.ForwardingOmissions(d.spec, out.Observations)...)
	out.AddWarnings(slices.Concat(d.warnings, counts.UnfinishedActivityWarnings())...)
	out.AddWarnings(result.KEDAStuckWarnings(out.Decisions, d.spec.Duration+d.spec.Drain)...)
	if err := result.CheckRecordConservation(out); err != nil {
		return out, bug.Errorf("%v", err)
	}
	return out, nil
}

// simulatePass runs the broker faults, the services and the consumer groups of one run.
func (r *Runner) simulatePass(ctx context.Context, p *precomputedScenario, number, turn int) (*simulation, error) {
	d := p.newSimulation(ctx, r.sampler, rng.DeriveSeed(p.spec.Seed, uint64(number)))
	d.forcedSampleNumberOfFirstIncident, d.scraper = turn, r.scraper
	d.scraper.start(d)
	if err := d.simulateBrokerFaults(); err != nil {
		return nil, err
	}
	if d.serviceModel != nil {
		var err error
		if d, err = d.simulateServices(p, turn); err != nil {
			return nil, err
		}
		d.warnings = append(d.warnings, d.serviceBacklogWarnings()...)
	}
	if err := d.estimateOutputOfPooledGroups(); err != nil {
		return nil, err
	}
	if err := d.simulateGroups(); err != nil {
		return nil, err
	}
	if err := d.computeMirrorLags(); err != nil {
		return nil, err
	}
	d.warnings = append(d.warnings, slices.Concat(d.quotaWarnings, d.crashWarnings, d.combinationWarnings())...)
	d.finishUploads()
	d.finishRemoteReads()
	return d, d.applyCacheEviction()
}

// prepareGroup creates the initial state of group i and schedules all of its faults and outages.
func (sm *simulation) prepareGroup(i int) (err error) {
	if err := sm.ctx.Err(); err != nil {
		return err
	}
	spec := sm.spec
	loadEnd, last := sm.loadAndRunEnd()
	g := newConsumerGroup(spec, i, sm.streams, sm.networkDelayByCluster[spec.Groups[i].Cluster], sm.seed)
	g.metrics.initialize(sm.precomputedScenario, i)
	g.merger = sm.newPartitionMerger(g)
	g.metrics.scraper = sm.scraper.newGroupScraper(sm, i, g)
	g.coldReads, g.nodes = sm.newColdReadModel(spec.Groups[i].Cluster), groupNodes{sm.nodePools, i, sm}
	g.fetchLimits, g.periodsWithoutFetches = sm.fetchLimitsOf(i), sm.periodsWithoutFetches(i)
	g.quota = consumerQuota{allowance: sm.groupQuotas[i], streams: sm.streams, linkLimits: sm.linkLimitsOf(i, g)}
	sm.applyGroupRateLimits(i, g)
	sm.attachCompactedLogs(g)
	for k := range g.streams {
		loadEnd = max(loadEnd, g.streams[k].RateCurve().End())
	}
	if g.idleWhenPausedProbability, err = sm.idleWhenPausedProbability(i); err != nil {
		return err
	}
	if err = sm.attachServiceLatency(i, g); err != nil {
		return err
	}
	sm.scheduleAddedPartitions(g)
	g.formGroup()
	g.membership.SessionEnd = sm.sessionEnd
	sm.scheduleRetentionChanges(g)
	sm.prepareRemoteReads(g)
	sm.scheduleGroupSwitches(i, g)
	sm.observeRecovery(i, g)
	sm.observeTruncations(g)
	sm.omitCrashedRecordsFromOutages(i, g)
	sm.applyForwardingBackpressure(i)
	sm.blockOnOpenTransactions(i)
	sm.blockOnSilentCoordinator(i, g)
	sm.prepareShareGroup(i, g)
	slices.SortStableFunc(sm.readOutagesByGroup[i], func(a, b readOutage) int { return int(a.from - b.from) })
	g.prepareDrawnArrivals(spec, loadEnd, sm.seed)
	g.scheduleFaults(spec, i)
	sm.scheduleBlockedCommits(g)
	sm.scheduleConnectivityChanges(i, g)
	sm.scheduleReplicaStalls(i, g)
	sm.scheduleStaleMetadata(g)
	sm.scheduleClusterOutages(g)
	g.timeline, sm.groups[i] = groupTimeline{sm.readOutagesByGroup[i], loadEnd, last}, g
	sm.blockGroupThatCannotRead(i)
	g.prepareFailingRecords(sm.seed)
	return nil
}

// scalingDecisions returns the decisions that the groups' autoscalers have made.
func (sm *simulation) scalingDecisions() []result.Decision {
	records := make([]autoscale.History, len(sm.groups))
	for i, g := range sm.groups {
		if g.autoscaler != nil {
			records[i] = g.autoscaler.decisionHistory
		}
	}
	return result.CollectScalingDecisions(sm.spec, records)
}

// initialize prepares the metrics of a group for a run.
func (gm *groupMetrics) initialize(p *precomputedScenario, group int) {
	topics := len(p.spec.Groups[group].Topics)
	gm.warmupEnd, gm.timeSeriesInterval, gm.tracksLagByPartition, gm.identicalMemberCount = sim.Time(p.spec.Warmup), p.timeGrid.Step, p.seriesLayout.HasLagPerPartition(), 1
	gm.droppedRecords, gm.replayedRecords = newRecordHistogram(p.spec), newRecordHistogram(p.spec)
	gm.rewoundByTopic = make([]float64, topics)
	gm.deliveryLatencyByTopic, gm.duplicatesByTopic = make([]stats.Sketch, topics), make([]float64, topics)
}

func (sm *simulation) scheduleClusterOutages(g *consumerGroup) {
	for _, x := range sm.clusterOutages {
		if x.clusterIndex == g.spec.Cluster {
			g.scheduleEvent(memberEvent{at: x.From, kind: clusterGoesDown, outageEnd: x.To})
		}
	}
}
