package result

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/sim/stats/stratified"
)

// An IncidentSample holds the simulated incidents behind a result of the yearly model. Scenarios with the same seed
// draw the same incidents, so the errors of their estimates partly cancel in a comparison.
type IncidentSample interface {
	// Harm returns the harm per run from which a metric follows, such as the lost records of a durability. For a
	// maximum, it is the sum of the incidents' maxima. The result is false if the model does not compute the metric.
	Harm(metric string) (Harm, bool)
	// ComparableHarm is like Harm at the retentions of ComparedAt. The fleet's human error counts as requested, whatever
	// the file selects.
	ComparableHarm(metric string, hasHumanError bool) Harm
	// Retentions returns those of the scenario.
	Retentions() Retentions
	// ComparedAt returns the sample for a comparison at other ages of its Retentions. Refine keeps them.
	ComparedAt(ctx context.Context, retentions Retentions) (IncidentSample, error)
	// IsShortened reports whether ComparedAt has changed the harm of a metric.
	IsShortened(metric string) bool
	// Refine returns a new result, without verdicts, in which the given metrics have about half the variance. It returns
	// nil if no more incidents can be added.
	Refine(ctx context.Context, metrics []string) (*Set, error)
}

// A Harm is an estimate of lost records, or of another amount of which less is better.
type Harm struct {
	stratified.Estimate
	// Unobserved has an upper bound for each cause that may do harm, but did none in the sample.
	Unobserved map[string]float64
}

// BoundBeyond returns an upper bound on the harm of the causes that are unobserved in h, but not in other.
func (h Harm) BoundBeyond(other Harm) (bound float64) {
	for _, cause := range slices.Sorted(maps.Keys(h.Unobserved)) {
		if other.Unobserved[cause] == 0 {
			bound = math.Hypot(bound, h.Unobserved[cause])
		}
	}
	return bound
}

// A RateEffect is the durability in nines at both ends of the range of one uncertain failure rate, while the other
// rates are unchanged. Nines are NaN if nothing is lost.
type RateEffect struct {
	Name     string    `json:"rate"`
	Stored   [2]Figure `json:"stored_nines,omitzero"`
	Acked    [2]Figure `json:"acked_nines"` // at the low and at the high rate
	EndToEnd [2]Figure `json:"end_to_end_nines"`
}
