package years

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// rateEffects returns how far each uncertain rate of the fleets moves the nines.
func (s *Study) rateEffects() (all []result.RateEffect) {
	losses := s.metrics.lossMeasures()
	for _, r := range s.layout.spec.RateRanges() {
		all = append(all, result.RateEffect{
			Name:     r.Name,
			Acked:    s.ninesOverRange(r, losses[0], s.metrics.faultFreeValueOf(metricname.RecordsAcked)),
			EndToEnd: s.ninesOverRange(r, losses[1], s.metrics.faultFreeValueOf(metricname.RecordsGenerated)),
		})
	}
	return all
}

// ninesOverRange returns the nines at both ends of a range. It only reweights the simulated incidents, because the
// frequency of each is proportional to the rate of each of its failures.
func (s *Study) ninesOverRange(r scenario.RateRange, q impactMeasure, records float64) (nines [2]result.Figure) {
	for end := range nines {
		reweighted := func(x *incident) float64 {
			value := q.valueOf(x.metricImpacts)
			for _, fault := range x.faultIndexes {
				if factors, found := r.Factors[fault]; found {
					value *= factors[end]
				}
			}
			return value
		}
		lost := q.valueOf(s.metrics.faultFreeValues)
		for i := range s.incidentClasses {
			if k := &s.incidentClasses[i]; !k.cannotLoseAckedRecords || !q.isOnlyAckedLoss {
				lost += float64(k.expectedCountPerRun * k.meanOf(reweighted))
			}
		}
		nines[end] = result.Figure(ninesOfDurability(lost / records))
	}
	return nines
}
