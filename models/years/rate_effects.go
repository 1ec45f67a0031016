package years

import (
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// rateEffects returns how far each uncertain rate of the fleets moves the nines.
func (s *Study) rateEffects() (all []result.RateEffect) {
	for _, r := range s.layout.spec.RateRanges() {
		ninesOf := func(d *result.Durability) [2]result.Figure {
			return s.ninesOverRange(r, s.metrics.lossOf(d, ""), s.metrics.faultFreeValueOf(d.Total))
		}
		all = append(all, result.RateEffect{
			Name:     r.Name,
			Stored:   ninesOf(result.StoredDurability),
			Acked:    ninesOf(result.AckedDurability),
			EndToEnd: ninesOf(result.EndToEndDurability),
		})
	}
	return all
}

// ninesOverRange returns the nines at both ends of a range. It only reweights the incidents, because the
// frequency of each is proportional to the rate of each of its failures.
func (s *Study) ninesOverRange(r scenario.RateRange, q impactMeasure, records float64) (nines [2]result.Figure) {
	for end := range nines {
		reweighted := func(value float64, faults []int) float64 {
			for _, fault := range faults {
				if factors, found := r.Factors[fault]; found {
					value *= factors[end]
				}
			}
			return value
		}

		lost := q.valueOf(s.metrics.faultFreeValues)
		for i := range s.incidentClasses {
			k := &s.incidentClasses[i]
			mean := k.meanOf(
				func(x *incident) float64 { return reweighted(q.valueOf(x.metricImpacts), x.faultIndexes) },
			)
			lost += float64(k.expectedCountPerRun * mean)
		}
		for l := range s.countedLogLosses() {
			for _, t := range l.terms {
				lost += float64(t.share * reweighted(q.valueOf(t.ofClass), t.Faults))
			}
		}
		nines[end] = result.Figure(ninesOfDurability(lost / records))
	}
	return nines
}
