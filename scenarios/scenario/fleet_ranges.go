package scenario

import "slices"

const pairedCauseSuffix = " in a pair"

// ReportedCause is like Cause, but machines of a fleet that fail in pairs are a cause of their own.
func (p *FaultProcess) ReportedCause() string {
	if p.PairingFactor > 0 && p.Together.Brokers > 0 {
		return p.Cause + pairedCauseSuffix
	}
	return p.Cause
}

// pairingFactorAt returns the PairingFactor of single or paired machine failures, if the given share is paired.
func (p *FaultProcess) pairingFactorAt(share float64) float64 {
	if p.Together.Brokers > 0 {
		return share / correlatedFailureFraction
	}
	return (1 - share) / (1 - correlatedFailureFraction)
}

// A RateRange is one uncertain assumption of a scenario's fleets.
type RateRange struct {
	Name string
	// Factors has the changes of frequency at the low and the high estimate, by index into Spec.Faults. It lacks the
	// faults that do not depend on the assumption.
	Factors map[int][2]float64
}

// RateRanges returns the ranges of the fleets' failure rates, and of their share of paired failures.
func (s *Spec) RateRanges() (all []RateRange) {
	add := func(name string, fault int, low, high float64) {
		i := slices.IndexFunc(all, func(r RateRange) bool { return r.Name == name })
		if i < 0 {
			i = len(all)
			all = append(all, RateRange{name, map[int][2]float64{}})
		}
		all[i].Factors[fault] = [2]float64{low, high}
	}
	const low, high = LowFailureRates - 1, HighFailureRates - 1
	for i := range s.Faults {
		p := s.Faults[i].Process
		fleet := s.Clusters[s.Faults[i].Target.Cluster].Fleet
		mode := slices.IndexFunc(failureModes, func(m failureMode) bool {
			return p != nil && m.causeDescription == p.Cause && m.isPartOf(fleet)
		})
		if mode < 0 {
			continue
		}
		rates := failureModes[mode].failuresPerYear
		current := rates[fleet.FailureRateLevel-1]
		add(FailureCauseTitle(p.Cause), i, rates[low]/current, rates[high]/current)
		if p.PairingFactor > 0 {
			add("machines failing in pairs", i, p.pairingFactorAt(pairedFailureShares[low])/p.PairingFactor,
				p.pairingFactorAt(pairedFailureShares[high])/p.PairingFactor)
		}
	}
	return all
}
