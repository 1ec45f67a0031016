package degradation

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Period is a period in which a cluster is degraded in one way.
type Period struct {
	timespan.Span
	Request               impact.Degradation // at the mean load, once the period has been sampled
	StreamIndexesByWriter []int
	StreamSharesByWriter  []float64             // fraction of its record stream that each writer sends
	AtPeakLoad            *impact.DegradedState // determines the limits
	AtMeanLoad            *impact.DegradedState // determines the latency
	// saturation is nil unless the period's writes queue up and a long sample was affordable. The periods
	// before and after an ISR shrink share it.
	saturation *impact.SaturationEffects
}

// sampleDegradedPeriods returns the degraded periods of one cluster in time order.
func (st *Stage) sampleDegradedPeriods(
	clusterIndex int, faults []degradingFault, disks []throttledDiskPeriod, random *rng.Stream,
) (periods []Period, err error) {
	boundaries := st.degradationBoundaries(faults, disks)
	shrinkAt := sim.Never // when the followers that are falling behind leave the ISR
	for i := 1; i < len(boundaries); i++ {
		x := st.newDegradedPeriod(clusterIndex, timespan.Span{From: boundaries[i-1], To: boundaries[i]}, faults, disks)
		if len(x.Request.Faults) == 0 || len(x.Request.Writers) == 0 {
			shrinkAt = sim.Never
			continue
		}
		draw := st.ChooseSample(fmt.Sprint("degradation", clusterIndex, len(disks)), x.From, random)
		if err := st.sampleDegradedPeriod(&x, draw); err != nil {
			return nil, err
		}
		if err := st.sampleSaturation(&x, draw); err != nil {
			return nil, err
		}
		if !x.AtPeakLoad.HasLaggingFollower() {
			shrinkAt = sim.Never
		} else if shrinkAt == sim.Never {
			shrinkAt = x.From.Add(incidents.MeanISRShrinkDelay(&st.Spec.Clusters[clusterIndex].Config))
		}
		after := x
		x.To = min(x.To, shrinkAt)
		if x.From < x.To {
			periods = append(periods, x)
		}
		after.From = max(after.From, shrinkAt)
		if after.From < after.To {
			after.Request.AfterISRShrink = true
			if err := st.sampleDegradedPeriod(&after, draw); err != nil {
				return nil, err
			}
			periods = append(periods, after)
		}
	}
	return periods, nil
}

// degradationBoundaries returns the sorted times at which the degradation of a cluster changes.
func (st *Stage) degradationBoundaries(faults []degradingFault, disks []throttledDiskPeriod) (times []sim.Time) {
	for i := range faults {
		f := &faults[i]
		times = append(times, f.From, f.To)
		for k := range st.Faults.BrokerFaults() {
			b := &st.Faults.BrokerFaults()[k]
			if b.At < f.To && f.From < b.RestartAt() && slices.ContainsFunc(b.Brokers, f.namesBroker) {
				times = append(times, max(f.From, b.At), min(f.To, b.RestartAt()))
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
func (st *Stage) newDegradedPeriod(
	clusterIndex int, span timespan.Span, faults []degradingFault, disks []throttledDiskPeriod,
) Period {
	x := Period{Span: span, Request: impact.Degradation{ClusterIndex: clusterIndex, Duration: span.To.Sub(span.From)}}
	active := slices.DeleteFunc(slices.Clone(faults), func(f degradingFault) bool {
		return span.From < f.From || f.To <= span.From
	})
	if len(active) == 0 {
		return x
	}
	offset := st.Cluster.BrokerIDOffset(clusterIndex)
	for _, d := range disks {
		if d.From <= span.From && span.From < d.To {
			x.Request.ThrottledBrokerIDs = append(x.Request.ThrottledBrokerIDs, int(d.broker)-offset)
			x.Request.IsDiskCreditUsedUp = x.Request.IsDiskCreditUsedUp || d.isCreditUsedUp
			x.Request.ThrottleRatio = min(cmp.Or(x.Request.ThrottleRatio, math.Inf(1)), d.throttleRatio())
		}
	}
	st.Cluster.SetPlacementToTime(span.From)
	load := st.loadSpanOf(span)
	for t := range st.Spec.Topics {
		writers := len(x.Request.Writers)
		for _, i := range st.StreamIndexesByTopic[t] {
			if st.Spec.Topics[t].Cluster == clusterIndex && st.Streams[i].PeakRate(load.From, load.To) > 0 {
				st.addWriters(&x, i, active)
			}
		}
		if len(x.Request.Writers) > writers {
			x.Request.Topics = append(x.Request.Topics, impact.DegradedTopic{
				TopicIndex: t, Config: st.SpecAt(span.From).Topics[t].Config, Replicas: st.localPlacementOf(t),
			})
		}
	}
	for i := range active {
		if f, ok := st.faultForSampler(&active[i], span.From); ok {
			x.Request.Faults = append(x.Request.Faults, f)
			x.Request.HasBusyConnections = x.Request.HasBusyConnections || active[i].isBusyConnection
		}
	}
	return x
}

// loadSpanOf returns the part of a period in which producers generate records. For a period after
// the end of the load, it is the load's last second, because producers may still hold a backlog.
func (st *Stage) loadSpanOf(x timespan.Span) timespan.Span {
	loadEnd, _ := st.LoadAndRunEnd()
	return timespan.Span{From: min(x.From, max(0, loadEnd.Add(-time.Second))), To: min(x.To, loadEnd)}
}

// localPlacementOf returns the replicas of a topic's partitions, with the broker IDs that they have
// within their cluster.
func (st *Stage) localPlacementOf(topic int) [][]int {
	placement := make([][]int, st.Spec.Topics[topic].Partitions)
	offset := st.Cluster.BrokerIDOffset(st.Spec.Topics[topic].Cluster)
	for n := range placement {
		for _, b := range st.Cluster.ReplicasOf(topic, n) {
			placement[n] = append(placement[n], int(b)-offset)
		}
	}
	return placement
}

// sampleDegradedPeriod samples a period at its peak load, and also at its mean load if that is
// much lower.
func (st *Stage) sampleDegradedPeriod(x *Period, draw int) (err error) {
	peak, mean, isMeanMuchLower := st.requestsAtPeakAndMean(x)
	x.Request = mean
	if x.AtPeakLoad, err = st.Sampler.Degradation(st.Ctx, &peak, draw); err != nil {
		return err
	}
	x.AtMeanLoad = x.AtPeakLoad
	if isMeanMuchLower {
		x.AtMeanLoad, err = st.Sampler.Degradation(st.Ctx, &mean, draw)
	}
	return err
}

// requestsAtPeakAndMean returns a period's request with the peak and the mean rates of its writers.
func (st *Stage) requestsAtPeakAndMean(x *Period) (peak, mean impact.Degradation, isMeanMuchLower bool) {
	load := st.loadSpanOf(x.Span)
	peak, mean = x.Request, x.Request
	peak.Writers, mean.Writers = slices.Clone(peak.Writers), slices.Clone(mean.Writers)
	peakSum := 0.0
	meanSum := 0.0
	for w, i := range x.StreamIndexesByWriter {
		s := &st.Streams[i]
		highest := s.PeakRate(0, s.RateCurve().End())
		peakRate := s.PeakRate(load.From, load.To)
		meanRate := s.RecordsBetween(load.From, load.To) / load.To.Sub(load.From).Seconds()
		peak.Writers[w].Rate.Peak = unit.Rate(x.StreamSharesByWriter[w] * roundRateUp(peakRate, highest))
		mean.Writers[w].Rate.Peak = unit.Rate(x.StreamSharesByWriter[w] * roundRateUp(meanRate, highest))
		peakSum += peakRate
		meanSum += meanRate
	}
	return peak, mean, meanSum*math.Sqrt2 < peakSum
}

// roundRateUp rounds a rate up to highest divided by a power of √2, so that periods with similar
// loads share their samples.
func roundRateUp(rate, highest float64) float64 {
	const maxHalvings = 10
	steps := math.Floor(max(0, setup.BucketsPerDoubling*math.Log2(highest/rate)))
	return highest * math.Exp2(-min(setup.BucketsPerDoubling*maxHalvings, steps)/setup.BucketsPerDoubling)
}

// PartitionRateOf returns the mean offered rate per partition for a topic of the period's request.
func (x *Period) PartitionRateOf(topic int) (rate unit.Rate) {
	for i := range x.Request.Writers {
		if w := &x.Request.Writers[i]; w.Topic == topic {
			rate += w.Rate.Peak
		}
	}
	return rate / unit.Rate(len(x.Request.Topics[topic].Replicas))
}
