package result

import (
	"context"
	"slices"
	"time"
)

// A Retention is the age of the oldest records that a topic stores.
type Retention struct {
	Topic string // unique in its scenario
	Age   time.Duration
}

// Retentions holds those of a scenario's topics with traffic, in their order.
type Retentions []Retention

// ShortestOf returns, for each topic, its shortest retention in r and in other versions of the scenario. If two
// versions have equally many topics, those without a namesake count as renamed, and are paired in order.
func (r Retentions) ShortestOf(others ...Retentions) Retentions {
	shortest := slices.Clone(r)
	for _, other := range others {
		renamed := slices.DeleteFunc(slices.Clone(other), func(x Retention) bool { return r.indexOf(x.Topic) >= 0 })
		for i := range shortest {
			own := &shortest[i]
			if k := other.indexOf(own.Topic); k >= 0 {
				own.Age = min(own.Age, other[k].Age)
			} else if len(other) == len(r) {
				own.Age = min(own.Age, renamed[0].Age)
				renamed = renamed[1:]
			}
		}
	}
	return shortest
}

func (r Retentions) indexOf(topic string) int {
	return slices.IndexFunc(r, func(x Retention) bool { return x.Topic == topic })
}

// AlignRetentions prepares results for a comparison with each other. It returns copies in whose years
// IncidentSample.ComparableHarm has the shortest retention of all. No reported figure changes.
func AlignRetentions(ctx context.Context, sets ...*Set) ([]*Set, error) {
	var aligned []*Set
	var years []*YearlyResult
	var retentions []Retentions
	for _, set := range sets {
		set = new(*set)
		aligned = append(aligned, set)
		if set.Yearly != nil {
			set.Yearly = new(*set.Yearly)
		}

		for _, part := range []*Set{set, set.Yearly} {
			if part != nil && part.Years != nil && part.Years.Sample != nil {
				part.Years = new(*part.Years)
				years = append(years, part.Years)
				retentions = append(retentions, part.Years.Sample.Retentions())
			}
		}
	}

	for i, y := range years {
		sample, err := y.Sample.ComparedAt(ctx, retentions[i].ShortestOf(retentions...))
		if err != nil {
			return nil, err
		}
		y.Sample = sample
	}
	return aligned, nil
}
