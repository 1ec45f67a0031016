package flow

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A degradedPeriod is a period in which a cluster is degraded in one way.
type degradedPeriod struct {
	timespan.Span
	request               impact.Degradation // at the mean load, once the period has been sampled
	streamIndexesByWriter []int
	streamSharesByWriter  []float64             // fraction of its record stream that each writer sends
	atPeakLoad            *impact.DegradedState // determines the limits
	atMeanLoad            *impact.DegradedState // determines the latency
	// saturation is nil unless the period's writes queue up and a long sample was affordable. The periods
	// before and after an ISR shrink share it.
	saturation *impact.SaturationEffects
}

// simulateDegradations samples the throughput and the latency of each cluster while it is degraded,
// and turns them into write limits, fetch limits and replication lag.
func (sm *simulation) simulateDegradations() error {
	if !slices.ContainsFunc(sm.busyConnectionsByCluster, busyConnections.mayLimitThroughput) &&
		!slices.ContainsFunc(sm.spec.Faults, func(f scenario.Fault) bool { return classify.IsDegradation(&f) }) {
		return nil
	}
	random := rng.New(sm.seed, "degradations", "draws")
	for clusterIndex, faults := range sm.resolveDegradations() {
		busy, err := sm.busyConnectionFaults(clusterIndex)
		if err != nil {
			return err
		}
		faults = slices.Concat(busy, faults)
		disks, err := sm.throttledDiskPeriods(clusterIndex, faults, random)
		if err != nil {
			return err
		}
		periods, err := sm.sampleDegradedPeriods(clusterIndex, faults, disks, &random)
		if err != nil {
			return err
		}
		for i := range periods {
			sm.applyDegradedWrites(&periods[i])
			if i == 0 || periods[i].saturation != periods[i-1].saturation {
				sm.applySaturation(&periods[i])
			}
		}
		sm.applyReplicationLag(periods)
		sm.warnOfBrokerFaultsDuring(periods)
		sm.degradedPeriods = append(sm.degradedPeriods, periods...)
	}
	return nil
}

// sampleDegradedPeriods returns the degraded periods of one cluster in time order.
func (sm *simulation) sampleDegradedPeriods(clusterIndex int, faults []degradingFault, disks []throttledDiskPeriod, random *rng.Stream) (periods []degradedPeriod, err error) {
	boundaries := sm.degradationBoundaries(faults, disks)
	shrinkAt := sim.Never // when the followers that are falling behind leave the ISR
	for i := 1; i < len(boundaries); i++ {
		x := sm.newDegradedPeriod(clusterIndex, timespan.Span{From: boundaries[i-1], To: boundaries[i]}, faults, disks)
		if len(x.request.Faults) == 0 || len(x.request.Writers) == 0 {
			shrinkAt = sim.Never
			continue
		}
		draw := random.IntN(sm.sampler.SampleCount())
		if err := sm.sampleDegradedPeriod(&x, draw); err != nil {
			return nil, err
		}
		if err := sm.sampleSaturation(&x, draw); err != nil {
			return nil, err
		}
		if !x.atPeakLoad.HasLaggingFollower() {
			shrinkAt = sim.Never
		} else if limit := sm.spec.Clusters[clusterIndex].Config.ReplicaLagTimeMax; shrinkAt == sim.Never {
			// Leaders check their followers every half of replica.lag.time.max.ms
			// (ReplicaManager.startup), each with its own phase. This is the mean.
			shrinkAt = x.From.Add(limit + limit/4)
		}
		after := x
		if x.To = min(x.To, shrinkAt); x.From < x.To {
			periods = append(periods, x)
		}
		if after.From = max(after.From, shrinkAt); after.From < after.To {
			after.request.AfterISRShrink = true
			if err := sm.sampleDegradedPeriod(&after, draw); err != nil {
				return nil, err
			}
			periods = append(periods, after)
		}
	}
	return periods, nil
}

// degradationBoundaries returns the sorted times at which the degradation of a cluster changes.
func (sm *simulation) degradationBoundaries(faults []degradingFault, disks []throttledDiskPeriod) (times []sim.Time) {
	for i := range faults {
		f := &faults[i]
		times = append(times, f.From, f.To)
		for k := range sm.brokerFaults {
			if b := &sm.brokerFaults[k]; b.at < f.To && f.From < b.restartAt() && slices.ContainsFunc(b.brokers, f.namesBroker) {
				times = append(times, max(f.From, b.at), min(f.To, b.restartAt()))
			}
		}
	}
	for _, d := range disks {
		times = append(times, d.From, d.To)
	}
	slices.Sort(times)
	return slices.Compact(times)
}

// newDegradedPeriod describes a cluster and its active faults during a period.
func (sm *simulation) newDegradedPeriod(clusterIndex int, span timespan.Span, faults []degradingFault, disks []throttledDiskPeriod) degradedPeriod {
	x := degradedPeriod{Span: span, request: impact.Degradation{ClusterIndex: clusterIndex, Duration: span.To.Sub(span.From)}}
	active := slices.DeleteFunc(slices.Clone(faults), func(f degradingFault) bool { return span.From < f.From || f.To <= span.From })
	if len(active) == 0 {
		return x
	}
	offset := sm.cluster.BrokerIDOffset(clusterIndex)
	for _, d := range disks {
		if d.From <= span.From && span.From < d.To {
			x.request.ThrottledBrokerIDs = append(x.request.ThrottledBrokerIDs, int(d.broker)-offset)
			x.request.IsDiskCreditUsedUp = x.request.IsDiskCreditUsedUp || d.isCreditUsedUp
			x.request.ThrottleRatio = min(cmp.Or(x.request.ThrottleRatio, math.Inf(1)), d.throttleRatio())
		}
	}
	sm.cluster.SetPlacementToTime(span.From)
	load := sm.loadSpanOf(span)
	for t := range sm.spec.Topics {
		writers := len(x.request.Writers)
		for _, i := range sm.streamIndexesByTopic[t] {
			if sm.spec.Topics[t].Cluster == clusterIndex && sm.streams[i].PeakRate(load.From, load.To) > 0 {
				sm.addWriters(&x, i, active)
			}
		}
		if len(x.request.Writers) > writers {
			x.request.Topics = append(x.request.Topics, impact.DegradedTopic{
				TopicIndex: t, Config: sm.specAt(span.From).Topics[t].Config, Replicas: sm.localPlacementOf(t),
			})
		}
	}
	for i := range active {
		if f, ok := sm.faultForSampler(&active[i], span.From); ok {
			x.request.Faults = append(x.request.Faults, f)
			x.request.HasBusyConnections = x.request.HasBusyConnections || active[i].isBusyConnection
		}
	}
	return x
}

// loadSpanOf returns the part of a period in which producers generate records. For a period after
// the end of the load, it is the load's last second, because producers may still hold a backlog.
func (sm *simulation) loadSpanOf(x timespan.Span) timespan.Span {
	loadEnd, _ := sm.loadAndRunEnd()
	return timespan.Span{From: min(x.From, max(0, loadEnd.Add(-time.Second))), To: min(x.To, loadEnd)}
}

// localPlacementOf returns the replicas of a topic's partitions, with the broker IDs that they have
// within their cluster.
func (sm *simulation) localPlacementOf(topic int) [][]int {
	placement, offset := make([][]int, sm.spec.Topics[topic].Partitions), sm.cluster.BrokerIDOffset(sm.spec.Topics[topic].Cluster)
	for n := range placement {
		for _, b := range sm.cluster.ReplicasOf(topic, n) {
			placement[n] = append(placement[n], int(b)-offset)
		}
	}
	return placement
}

// sampleDegradedPeriod samples a period at its peak load, and also at its mean load if that is
// much lower.
func (sm *simulation) sampleDegradedPeriod(x *degradedPeriod, draw int) (err error) {
	peak, mean, isMeanMuchLower := sm.requestsAtPeakAndMean(x)
	x.request = mean
	if x.atPeakLoad, err = sm.sampler.Degradation(sm.ctx, &peak, draw); err != nil {
		return err
	}
	if x.atMeanLoad = x.atPeakLoad; isMeanMuchLower {
		x.atMeanLoad, err = sm.sampler.Degradation(sm.ctx, &mean, draw)
	}
	return err
}

// requestsAtPeakAndMean returns a period's request with the peak and the mean rates of its writers.
func (sm *simulation) requestsAtPeakAndMean(x *degradedPeriod) (peak, mean impact.Degradation, isMeanMuchLower bool) {
	load := sm.loadSpanOf(x.Span)
	peak, mean = x.request, x.request
	peak.Writers, mean.Writers = slices.Clone(peak.Writers), slices.Clone(mean.Writers)
	peakSum, meanSum := 0.0, 0.0
	for w, i := range x.streamIndexesByWriter {
		s := &sm.streams[i]
		highest, peakRate, meanRate := s.PeakRate(0, s.RateCurve().End()), s.PeakRate(load.From, load.To),
			s.RecordsBetween(load.From, load.To)/load.To.Sub(load.From).Seconds()
		peak.Writers[w].Rate.Peak = unit.Rate(x.streamSharesByWriter[w] * roundRateUp(peakRate, highest))
		mean.Writers[w].Rate.Peak = unit.Rate(x.streamSharesByWriter[w] * roundRateUp(meanRate, highest))
		peakSum, meanSum = peakSum+peakRate, meanSum+meanRate
	}
	return peak, mean, meanSum*math.Sqrt2 < peakSum
}

// roundRateUp rounds a rate up to highest divided by a power of √2, so that periods with similar
// loads share their samples.
func roundRateUp(rate, highest float64) float64 {
	const maxHalvings = 10
	return highest * math.Exp2(-min(bucketsPerDoubling*maxHalvings, math.Floor(max(0, bucketsPerDoubling*math.Log2(highest/rate))))/bucketsPerDoubling)
}

// recoveryLimitDuration is how long after a degraded period the speed of a healthy connection limits
// the producers' backlog. It is enough to write any backlog that has not expired.
const recoveryLimitDuration = 10 * time.Minute

// applyDegradedWrites adds the write limits and the longest write stalls of a period.
func (sm *simulation) applyDegradedWrites(x *degradedPeriod) {
	offsetByStream, slowsFetches := map[int]float64{}, slices.ContainsFunc(x.request.Faults, affectsFetches)
	for w, i := range x.streamIndexesByWriter {
		offset := offsetByStream[i]
		for _, l := range x.atPeakLoad.Writers[w].Limits {
			fraction := l.RecordFraction * x.streamSharesByWriter[w]
			limit := sendqueue.Limit{
				Span: x.Span, StreamIndex: i, RecordFraction: fraction, MaxRecordsPerSecond: l.RecordsPerSecond,
				FractionOffset: offset, SlowsFetches: slowsFetches,
			}
			limit.HasSampledAckGap = l.RecordsPerSecond > 0 // Without any acknowledgement, the gap outlasts the sample.
			if x.saturation != nil && x.saturation.IsComplete {
				limit.HasSampledAckGap, limit.HasSampledStalls = true, true
			}
			sm.writeLimits = append(sm.writeLimits, limit)
			limit.Span, limit.MaxRecordsPerSecond, limit.SlowsFetches = timespan.Span{
				From: x.To, To: x.To.Add(recoveryLimitDuration),
			}, l.RecoveryRecordsPerSecond, false
			// A lower rate is noise, or an overload that simulateOverload covers.
			if limit.MaxRecordsPerSecond > fraction*sm.streams[i].PeakRate(limit.From, limit.To) {
				sm.writeLimits = append(sm.writeLimits, limit)
			}
			offset += fraction
		}
		offsetByStream[i] += x.streamSharesByWriter[w]
	}
	if measured := sm.measuredPartOf(x.Span); measured.From < measured.To && (x.saturation == nil || !x.saturation.IsComplete) {
		for k, topic := range x.request.Topics {
			t := &sm.topicResults[topic.TopicIndex]
			t.LongestProduceStall = max(t.LongestProduceStall, x.atPeakLoad.Topics[k].LongestWriteStall)
		}
	}
}

// affectsFetches reports whether a fault of an impact.Degradation slows down the fetches of consumers.
// A slow disk does not, because they read from the page cache.
func affectsFetches(f scenario.Fault) bool {
	return f.Kind != scenario.SlowDisk && slices.ContainsFunc(f.Between[0], func(t scenario.Target) bool { return t.Kind != scenario.TargetProducer })
}

// measuredPartOf returns the part of a period between the warm-up and the end of the load. It is
// empty or reversed if there is none.
func (sm *simulation) measuredPartOf(x timespan.Span) timespan.Span {
	loadEnd, _ := sm.loadAndRunEnd()
	return timespan.Span{From: max(x.From, sim.Time(sm.spec.Warmup)), To: min(x.To, loadEnd)}
}
