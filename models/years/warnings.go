package years

import (
	"fmt"
	"math"
)

// sampleWeights measures how much a sum depends on a few sample incidents.
type sampleWeights struct {
	sampleCount    int     // number of simulated incidents
	effectiveCount float64 // effective sample size (Σw)²/Σw², as in markov.Estimate
	largestShare   float64 // share of the sum due to the costliest incident
}

// minEffectiveSamples is the effective sample size below which a 95 % interval is reported as
// unreliable. With 4, about 83 % of the intervals contain the true value (see markov.Estimate).
// Only one of the three sampled downtimes may cause any loss, so a dozen incidents can count as
// four.
const minEffectiveSamples = 3.5

// sampleWeightsOf returns the weights of the sample incidents that contribute to q.
func (s *Study) sampleWeightsOf(q quantity) sampleWeights {
	w, all, squares := sampleWeights{}, 0.0, 0.0
	for i := range s.classes {
		k := &s.classes[i]
		if k.frequency == 0 || k.cannotLoseAcked && q.isOnlyAckedLoss {
			continue
		}
		w.sampleCount += len(k.samples)
		for _, x := range k.samples {
			cost := k.frequency / float64(len(k.samples)) * max(0, q.value(x.impact))
			all, squares, w.largestShare = all+cost, squares+square(cost), max(w.largestShare, cost)
		}
	}
	if all == 0 {
		return sampleWeights{sampleCount: w.sampleCount}
	}
	w.effectiveCount, w.largestShare = all*all/squares, w.largestShare/all
	return w
}

// Warnings returns the reasons why confidence intervals may be too narrow: a few incidents dominate
// the lost records, or a few simulated runs dominate the rate at which all replicas are lost.
func (s *Study) Warnings() []string {
	var all []string
	acked := s.table.columnQuantity(s.table.indexOf(metricLostAcked))
	if w := s.sampleWeightsOf(acked); w.effectiveCount > 0 && w.effectiveCount < minEffectiveSamples {
		all = append(all, fmt.Sprintf("of %d simulated incidents as few as %.0f carry the acknowledged records that are lost, one alone %.0f %% of them: their interval may be too narrow; ask for more with precision",
			w.sampleCount, math.Ceil(w.effectiveCount), 100*w.largestShare))
	}
	for i := range s.classes {
		if k := &s.classes[i]; k.frequencyWarning != "" && k.frequency*s.impactPerIncident(k, acked).high > negligibleLossShare*s.expectedPerRun(acked).mean {
			all = append(all, "how often partitions lose all copies, one by one: "+k.frequencyWarning)
		}
	}
	return all
}
