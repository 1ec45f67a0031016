package years

import (
	"context"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Counts are values of a run, one a column.
type counts []float64

// A column is an observation, and how those of several incidents make one.
type column struct {
	name string
	rule rule
}

type rule uint8

const (
	unknown rule = iota // years do not tell it
	adds                // records, changes, partition-time
	missing             // a ratio: what its numerator lacks of the denominator adds up
	worst               // the longest of all
	rest                // follows from others
)

const (
	generated = "records.generated"
	delivered = "records.delivered"
	inFlight  = "records.in_flight_at_end"
	lostAcked = "records.lost.acked"
	bound     = "loss.bound.acked"
)

// ruleOf is how a metric adds up over incidents. Distributions of latencies and lag do not.
func ruleOf(metric *scenario.Metric) rule {
	switch {
	case metric.Name == delivered || metric.Name == inFlight:
		return rest
	case metric.Kind == result.Count || strings.HasSuffix(metric.Name, ".time") && metric.Kind == result.Gauge || metric.Name == bound:
		return adds
	case metric.Kind == result.Ratio:
		return missing
	case metric.Name == "produce.stall" || metric.Name == "rebalance.pause":
		return worst
	}
	return unknown
}

// simulateQuiet finds what a run has without any incident.
func (s *Study) simulateQuiet(ctx context.Context) error {
	c, _, err := s.run(ctx, s.Market, nil, s.setup.period, 0)
	if err != nil {
		return err
	}
	observed := c.Sheet.Observations()
	for i := range observed {
		base, _ := result.SplitName(observed[i].Name)
		metric, found := scenario.MetricByName(base)
		col := column{name: observed[i].Name}
		if found {
			col.rule = ruleOf(&metric)
		}
		s.table.columns = append(s.table.columns, col)
	}
	s.table.quiet = s.table.read(observed)
	times := float64(s.setup.spec.Duration) / float64(s.setup.period)
	for i, c := range s.table.columns {
		if c.rule == adds || c.rule == missing {
			s.table.quiet[i] *= times
		}
	}
	s.table.whole = make(counts, len(observed))
	for i := range observed {
		s.table.whole[i] = observed[i].Denominator * times
	}
	return nil
}

// A table is what is counted of a run.
type table struct {
	columns []column
	quiet   counts // of a run without incidents
	whole   counts // of ratios: what they are a part of
}

// read takes the values of a run.
func (t *table) read(observed []result.Observation) counts {
	values := make(counts, len(t.columns))
	for i, c := range t.columns {
		switch c.rule {
		case missing:
			values[i] = observed[i].Denominator - observed[i].Numerator
		case adds, worst:
			values[i] = observed[i].Value
		case unknown, rest:
		}
	}
	return values
}

// beyond is what a run has more than a quiet one.
func (t *table) beyond(run, quiet counts) counts {
	more := make(counts, len(run))
	for i, c := range t.columns {
		more[i] = run[i]
		if c.rule != worst && c.name != bound {
			more[i] -= quiet[i]
		}
	}
	return more
}

// at is the column of an observation; −1: there is none.
func (t *table) at(name string) int {
	for i := range t.columns {
		if t.columns[i].name == name {
			return i
		}
	}
	return -1
}

// quietOf is what a run without incidents has of an observation.
func (t *table) quietOf(name string) float64 { return t.quiet[t.at(name)] }

// observations are those of a run with these counts. Every record has one end: who has met none of
// the others was delivered.
func (t *table) observations(run counts) []result.Observation {
	values := make(map[string]float64, len(run))
	for i, c := range t.columns {
		if c.rule == adds {
			values[c.name] = max(0, math.Round(run[i]))
		}
	}
	observed := make([]result.Observation, len(run))
	for i, c := range t.columns {
		o := result.Observation{Name: c.name, Observed: c.rule != unknown, Value: run[i]}
		base, labels := result.SplitName(c.name)
		switch {
		case c.rule == missing:
			o.Value, o.Denominator, o.Numerator = 0, t.whole[i], max(0, t.whole[i]-run[i])
		case base == delivered:
			o.Value = values[generated+labels]
			for _, lost := range result.LostNames() {
				o.Value -= values[lost+labels]
			}
			o.Value = max(0, o.Value)
		case c.rule == adds && base != bound && strings.HasSuffix(base, ".time"):
			o.Value = max(0, run[i])
		case c.rule == adds:
			o.Value = values[c.name]
		}
		observed[i] = o
	}
	return observed
}
