package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// These utilizations decide only whether a cluster is sampled. They are well below 1, because a
// connection is idle while a request is handled.
const (
	// minEstimatedUtilization applies to the estimates of scenario.ConnectionLoads, which the placement
	// of a run can exceed.
	minEstimatedUtilization = 0.4
	// minPlacedUtilization applies once the placement is known.
	minPlacedUtilization = 0.6
)

// busyConnections describes the busiest connections of a cluster without faults.
type busyConnections struct {
	produce, replication, fetch float64 // estimated utilizations
	fetcherLimit                float64 // bytes/s
	// areSlow is set if the cluster is sampled with any placement and at any cost. The baseline's
	// few partitions do not reproduce the queues of a stretched cluster, whatever its buffers.
	areSlow           bool
	hasQueuedRequests bool // see needsRequestSample
}

// utilization adds up the two transfers of a write, because a connection's next request waits for both.
func (b busyConnections) utilization() float64 { return max(b.produce+b.replication, b.fetch) }

func (b busyConnections) mayLimitThroughput() bool {
	return b.areSlow || b.hasQueuedRequests || b.utilization() > minEstimatedUtilization
}

// estimateBusyConnections returns the busiest connections of each cluster. It ignores those that are
// faster than a broker's disk or network.
func (p *precomputedScenario) estimateBusyConnections() []busyConnections {
	all := make([]busyConnections, len(p.spec.Clusters))
	for _, l := range p.spec.ConnectionLoads() {
		b, brokers := &all[l.Cluster], p.spec.Clusters[l.Cluster].Brokers
		if l.IsReplication() {
			l.BytesPerSecond = max(l.BytesPerSecond, p.hottestPartitionLoad(l.Cluster))
		}
		switch h := brokers[0].Hardware; {
		case minPlacedUtilization*l.Limit() > float64(min(h.NetworkBurst, max(h.DiskWrite, h.DiskBurst))):
		case l.Producer != nil:
			b.produce = max(b.produce, l.Utilization())
		case l.Group != nil:
			b.fetch = max(b.fetch, l.Utilization())
		default:
			b.replication = l.Utilization()
		}
		if l.IsReplication() {
			defaults := scenario.Cluster{Brokers: brokers, Config: kafkaconfig.DefaultBrokerConfig()}
			b.fetcherLimit = l.Limit()
			l.Window = min(l.Window, defaults.Windows().Replication())
		}
		b.areSlow = b.areSlow || l.IsSlow() && l.Utilization() > minEstimatedUtilization
	}
	return all
}

// hottestPartitionLoad returns the most bytes/s that the keys of one producer send to a replicated partition.
func (p *precomputedScenario) hottestPartitionLoad(cluster int) (hottest float64) {
	for i := range p.streams {
		s := &p.streams[i]
		t, producer := &p.spec.Topics[s.TopicIndex], &p.spec.Producers[s.ProducerIndex]
		if t.Cluster != cluster || t.ReplicationFactor == 1 || producer.Keys.Count == 0 || producer.Arrivals == scenario.SendAfterAck {
			continue
		}
		bytes := producer.Rate.PeakWithoutBursts() * s.FractionOfProducerRate * float64(s.MeanRecordBytes)
		for n := range s.PartitionCount() {
			hottest = max(hottest, bytes*s.RecordFractionOfPartition(n))
		}
	}
	return hottest
}

// busyConnectionFault returns a network delay of zero. With it, a cluster's throughput is sampled like
// that of any degraded cluster.
func busyConnectionFault(span timespan.Span) degradingFault {
	clients := degradedNodes{others: []scenario.Target{{Kind: scenario.TargetClients}}}
	return degradingFault{Span: span, scenarioFault: &scenario.Fault{Kind: scenario.NetworkDelay}, sides: [2]degradedNodes{clients}, isBusyConnection: true}
}

// busyConnectionFaults returns a busyConnectionFault for each period in which a cluster's connections
// slow down its regular traffic.
func (sm *simulation) busyConnectionFaults(cluster int) ([]degradingFault, error) {
	b := sm.busyConnectionsByCluster[cluster]
	if !b.mayLimitThroughput() {
		return nil, nil
	}
	_, last := sm.loadAndRunEnd()
	wholeRun := []degradingFault{busyConnectionFault(timespan.Span{From: 0, To: last})}
	x := sm.newDegradedPeriod(cluster, wholeRun[0].Span, wholeRun, nil)
	peak, _, _ := sm.requestsAtPeakAndMean(&x)
	if len(peak.Writers) == 0 || !b.areSlow && !sm.shouldSampleConnections(b, &peak) {
		return nil, nil
	}
	state, err := sm.sampler.Degradation(sm.ctx, &peak, 0)
	if err != nil {
		return nil, err
	}
	if state.HasLaggingFollower() {
		return sm.faultsAboveLoad(&x, 1-state.LargestFollowerDeficit()), nil
	}
	return wholeRun, nil
}

// shouldSampleConnections reports whether the connections are busy with this run's placement, and one
// sample can represent the run. It adds a warning if overloaded connections cannot be sampled.
func (sm *simulation) shouldSampleConnections(b busyConnections, peak *impact.Degradation) bool {
	warning := diag.SocketBuffersIgnored.Warning(
		"socket buffers may limit the throughput, but the flow model does not apply that limit " +
			"if partitions move or at millions of records per second; simulate a few seconds of the peak with --plane batch")
	busiest, _ := peak.BusiestFetcherLoad(sm.spec)
	if b.replication = busiest / b.fetcherLimit; b.utilization() < minPlacedUtilization && !b.hasQueuedRequests {
		return false
	}
	if len(sm.cluster.Reassignments()) == 0 && sm.sampler.CanAfford(peak) {
		return true
	}
	if b.utilization() > 1 && !slices.Contains(sm.warnings, warning) {
		sm.warnings = append(sm.warnings, warning)
	}
	return false
}

// faultsAboveLoad returns a busyConnectionFault for each part of x in which its writers exceed a fraction
// of their peak load. Followers fall behind only then.
func (sm *simulation) faultsAboveLoad(x *degradedPeriod, fraction float64) (faults []degradingFault) {
	const maxSteps = 2000
	load := func(span timespan.Span) (bytes float64) {
		span = sm.loadSpanOf(span)
		for _, i := range x.streamIndexesByWriter {
			bytes += float64(sm.streams[i].PeakRate(span.From, span.To) * float64(sm.streams[i].MeanRecordBytes))
		}
		return bytes
	}
	var spans []timespan.Span
	limit, step := fraction*load(x.Span), max(time.Second, x.To.Sub(0)/maxSteps)
	for at := sim.Time(0); at < x.To; at = at.Add(step) {
		if span := (timespan.Span{From: at, To: min(x.To, at.Add(step))}); load(span) > limit {
			spans = append(spans, span)
		}
	}
	for _, span := range timespan.Union(spans) {
		faults = append(faults, busyConnectionFault(span))
	}
	return faults
}
