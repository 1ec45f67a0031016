package result

import "math"

// A HumanErrorEffect holds the nines that the objectives do not judge: those with the fleet's human error if the file
// excludes it, and otherwise those without it. Its guessed rate hides the effect of most settings.
type HumanErrorEffect struct {
	IsExcluded bool `json:"excluded"`
	// OtherNines has the stored and the acknowledged nines of all records and of each topic, by the metric's name.
	OtherNines map[string]NinesEstimate `json:"other_nines"`
}

// NinesByHumanError returns a yearly result's metric with or without the human error. It returns false if the year has
// no fleet, or lacks the figure.
func (s *Set) NinesByHumanError(name string, hasHumanError bool) (*Metric, bool) {
	if s.Years == nil || s.Years.HumanError == nil {
		return nil, false
	}
	effect := s.Years.HumanError
	if hasHumanError != effect.IsExcluded {
		return s.Metric(name)
	}

	n, found := effect.OtherNines[name]
	if !found {
		return nil, false
	}
	m := &Metric{Name: name, Unit: "nines", Kind: Gauge}
	m.SetNines(n)
	return m, true
}

// SetNines sets the figures of a durability in nines. Without an estimate, its value is the lower bound.
func (m *Metric) SetNines(n NinesEstimate) {
	m.Mean = n.Mean
	m.CI95 = n.CI95
	m.Bound = math.IsNaN(n.Mean)
	if m.Bound {
		m.Mean = n.CI95.Low
	}
}
