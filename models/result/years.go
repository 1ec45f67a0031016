package result

import (
	"math"

	"github.com/kafkasim/kafkasim/sim/format"
)

// YearlyResult holds the additional results of the yearly model, which estimates durability from
// how often incidents occur. Its ordinary metrics are in Set.Metrics.
type YearlyResult struct {
	Span float64 `json:"span"` // simulated time per run, in years
	// number of distinct replica sets; partitions with the same replica set are lost together
	Sets  int           `json:"replica_sets"`
	Parts []LossByCause `json:"parts"` // expected record losses for each kind of incident, largest first
	// the same for records.truncated, which overlaps the lost acknowledged records
	Truncations []LossByCause `json:"truncated_parts,omitempty"`
	// TopicLosses has the same for the stored and the acknowledged loss of each topic, by its metric with the label. It
	// is nil if there is only one topic.
	TopicLosses map[string][]LossByCause `json:"topic_parts,omitempty"`
	HumanError  *HumanErrorEffect        `json:"human_error,omitempty"` // nil without a fleet
	// durability recomputed under alternative assumptions, such as high failure rates
	Cases []SensitivityCase `json:"cases"`
	// Effective is the effective sample size: the number of equally weighted incidents that would
	// estimate the loss of acknowledged records as precisely as the simulated incidents do. Largest
	// is the fraction of that loss which the worst incident causes. Both are 0 if nothing is lost.
	Effective float64         `json:"effective_incidents"`
	Largest   float64         `json:"largest_incident"`
	Latency   BaselineLatency `json:"quiet_produce_latency"`
	// Covered lists the failures that the scenario's random faults include, and LeftOut the other common ones.
	Covered []FailureScope `json:"covered,omitempty"`
	LeftOut []FailureScope `json:"left_out,omitempty"`
	// the exactly-once groups, whose duplicates are not counted
	UncountedDuplicates []string       `json:"uncounted_duplicates,omitempty"`
	RateEffects         []RateEffect   `json:"rate_effects,omitempty"`
	Sample              IncidentSample `json:"-"`
	// SavedByELR has the lost records per run that assumed eligible leader replicas prevent, by metric. For
	// loss.probability, it has the incidents.
	SavedByELR map[string]float64 `json:"-"`
}

// A BaselineLatency is the produce latency in seconds at mean load and without faults. It is 0 if
// unknown.
type BaselineLatency struct {
	Median float64 `json:"p50"`
	P99    float64 `json:"p99"`
}

// A LossByCause is the expected loss of records from one kind of incident.
type LossByCause struct {
	Cause   string   `json:"cause"`     // description of the incident, such as "a broker freezes"
	Often   float64  `json:"incidents"` // mean number of incidents of this kind per run
	Lost    string   `json:"lost"`      // name of the loss metric, without the "records." prefix
	Records float64  `json:"records"`   // mean number of records lost per run
	CI95    Interval `json:"ci95"`
}

// A SensitivityCase is the durability under an alternative assumption, such as high failure rates.
type SensitivityCase struct {
	Name     string              `json:"case"`
	Stored   *NinesEstimate      `json:"stored_nines,omitempty"` // optional
	Acked    NinesEstimate       `json:"acked_nines"`
	EndToEnd NinesEstimate       `json:"end_to_end_nines"`
	AnyLoss  ProbabilityEstimate `json:"any_loss"` // that a run loses an acknowledged record
}

// A NinesEstimate is the durability in nines, computed from the expected loss. Mean is NaN if
// nothing is lost.
type NinesEstimate struct {
	Mean float64  `json:"mean"`
	CI95 Interval `json:"ci95"`
}

// A ProbabilityEstimate is a probability with its 95 % interval.
type ProbabilityEstimate NinesEstimate

// SetTopicLosses stores an entry of TopicLosses, unless it has no cause.
func (y *YearlyResult) SetTopicLosses(metric string, causes []LossByCause) {
	if len(causes) == 0 {
		return
	}
	if y.TopicLosses == nil {
		y.TopicLosses = map[string][]LossByCause{}
	}
	y.TopicLosses[metric] = causes
}

// DescribePeriod returns the period to which counts refer, such as "per year" or "in 10 years". It returns "per run"
// if y is nil.
func (y *YearlyResult) DescribePeriod() string {
	if y == nil {
		return "per run"
	}
	years := y.Span
	// Round to whole years, because a year may be given as 8,760 or 8,766 hours.
	if whole := math.Round(years); math.Abs(years-whole) < 0.01*whole {
		years = whole
	}
	if years == 1 {
		return "per year"
	}
	return "in " + format.Number(years) + " years"
}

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
