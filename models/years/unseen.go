package years

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// unseenLosses returns, for each stratum of a class in which no incident has lost records, an upper confidence limit
// on the measure q per incident. It is 0 for the other strata, and if the guarantees exclude a loss.
func (s *Study) unseenLosses(k *incidentClass, q impactMeasure) []float64 {
	bounds := make([]float64, len(k.strata))
	if !q.countsLostRecords {
		return bounds
	}
	if len(k.simulatedIncidents) == 0 {
		for h := range bounds {
			bounds[h] = s.meanRecordsAtRisk(k.examples, h, q, 0)
		}
		return bounds
	}

	means := make([]float64, len(k.strata))
	counts := k.countsByStratum()
	for i := range k.simulatedIncidents {
		x := &k.simulatedIncidents[i]
		means[x.stratum] += max(0, q.valueOf(x.metricImpacts)) / float64(counts[x.stratum])
	}

	for h := range bounds {
		if means[h] > 0 {
			continue
		}
		// An incident can lose as much as milder ones have. Otherwise, its records at risk and the more severe ones limit it.
		size := slices.Max(means[:h+1])
		if size == 0 {
			size = s.meanRecordsAtRisk(k.simulatedIncidents, h, q, s.layout.absorbedStall)
			size = min(size, cmp.Or(slices.Max(means), size))
		}
		bounds[h] = stats.ZeroEventUpperBound(counts[h], confidenceLevel) * size
	}
	return bounds
}

// meanRecordsAtRisk returns how much of the measure q the incidents of a stratum can lose, if producers survive a stall
// of the given length. A stall endangers all partitions, because they share a producer's buffer.
func (s *Study) meanRecordsAtRisk(incidents []incident, stratum int, q impactMeasure, absorbed time.Duration) float64 {
	scope := s.layout.scopeByLabels[q.metricLabels]
	stalledRate := s.layout.peakRateWithoutOutbox
	if scope != nil {
		stalledRate *= scope.rejectedShare
	}

	ofStopped, ofAny := s.maxSecondsLostWithLeader()
	sum := 0.0
	count := 0.0
	for i := range incidents {
		x := &incidents[i]
		if x.stratum != stratum {
			continue
		}
		count++
		if rate := scope.leaderRate(&x.exposure); q.includesAckedLoss && rate > 0 {
			seconds := ofStopped
			if s.layout.canDeposeRunningLeader(x) {
				seconds = ofAny
			}
			sum += max(1, rate*seconds)
		}
		if q.includesFailedSends {
			sum += float64(stalledRate * max(0, x.exposure.blockedTime-absorbed).Seconds())
		}
	}
	return sum / max(1, count)
}

// canDeposeRunningLeader reports whether a leader can be replaced while it is paused or cut off. It then loses far
// more than one that stops.
func (l *clusterLayout) canDeposeRunningLeader(x *incident) bool {
	return slices.ContainsFunc(x.faults, func(f scenario.Fault) bool {
		return (f.Kind == scenario.BrokerPause || f.Kind == scenario.NetworkPartition) &&
			f.Duration > l.spec.Clusters[f.TargetsOnSide(0)[0].Cluster].Config.SessionTimeout
	})
}

// maxSecondsLostWithLeader returns the most traffic that a partition lost with its leader in a simulated single failure.
// ofStopped leaves out the leaders that were deposed while running.
func (s *Study) maxSecondsLostWithLeader() (ofStopped, ofAny float64) {
	for i := range s.singleFailureClassCount {
		for n := range s.incidentClasses[i].simulatedIncidents {
			x := &s.incidentClasses[i].simulatedIncidents[n]
			ofAny = max(ofAny, x.secondsLostWithLeader)
			if x.secondsLostWithLeader > ofStopped && !s.layout.canDeposeRunningLeader(x) {
				ofStopped = x.secondsLostWithLeader
			}
		}
	}
	return ofStopped, ofAny
}
