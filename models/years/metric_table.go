package years

import (
	"context"
	"math"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// metricValues holds the values of one run, one per column of a metricTable.
type metricValues []float64

// A metricColumn names an observation and the way its values are combined across incidents.
type metricColumn struct {
	name        string
	aggregation aggregation
}

type aggregation uint8

const (
	aggregateNone      aggregation = iota // not reported by the yearly model
	aggregateSum                          // summed: records, events and partition-time
	aggregateShortfall                    // a ratio: denominator minus numerator is summed
	aggregateMax                          // the maximum over all incidents
	aggregateDerived                      // computed from other columns
)

const (
	metricGenerated = "records.generated"
	metricDelivered = "records.delivered"
	metricInFlight  = "records.in_flight_at_end"
	metricLostAcked = "records.lost.acked"
	metricLossBound = "loss.bound.acked"
)

// aggregationOf returns how a metric is combined across incidents. Latency and lag distributions
// cannot be combined.
func aggregationOf(metric *scenario.Metric) aggregation {
	switch {
	case metric.Name == metricDelivered || metric.Name == metricInFlight:
		return aggregateDerived
	case metric.Kind == result.Count || strings.HasSuffix(metric.Name, ".time") && metric.Kind == result.Gauge || metric.Name == metricLossBound:
		return aggregateSum
	case metric.Kind == result.Ratio:
		return aggregateShortfall
	case metric.Name == "produce.stall" || metric.Name == "rebalance.pause":
		return aggregateMax
	}
	return aggregateNone
}

// simulateBaseline simulates one fault-free load period, and sets the table's columns and the
// baseline values of a whole run.
func (s *Study) simulateBaseline(ctx context.Context) error {
	c, _, err := s.runWindow(ctx, s.Sampler, nil, s.setup.period, 0)
	if err != nil {
		return err
	}
	observed := c.Sheet.Observations()
	for i := range observed {
		base, _ := result.SplitName(observed[i].Name)
		metric, found := scenario.MetricByName(base)
		col := metricColumn{name: observed[i].Name}
		if found {
			col.aggregation = aggregationOf(&metric)
		}
		s.table.columns = append(s.table.columns, col)
	}
	s.table.baseline = s.table.valuesOf(observed)
	periods := float64(s.setup.spec.Duration) / float64(s.setup.period)
	for i, c := range s.table.columns {
		if c.aggregation == aggregateSum || c.aggregation == aggregateShortfall {
			s.table.baseline[i] *= periods
		}
	}
	s.table.denominators = make(metricValues, len(observed))
	for i := range observed {
		s.table.denominators[i] = observed[i].Denominator * periods
	}
	return nil
}

// A metricTable lists the metrics that are counted for a run.
type metricTable struct {
	columns      []metricColumn
	baseline     metricValues // values of a run without incidents
	denominators metricValues // denominators of the ratio columns
}

// valuesOf converts the observations of a run to column values.
func (t *metricTable) valuesOf(observed []result.Observation) metricValues {
	values := make(metricValues, len(t.columns))
	for i, c := range t.columns {
		switch c.aggregation {
		case aggregateShortfall:
			values[i] = observed[i].Denominator - observed[i].Numerator
		case aggregateSum, aggregateMax:
			values[i] = observed[i].Value
		case aggregateNone, aggregateDerived:
		}
	}
	return values
}

// subtractBaseline returns by how much a run exceeds a fault-free run. Maxima and the loss bound
// are left unchanged.
func (t *metricTable) subtractBaseline(run, baseline metricValues) metricValues {
	excess := make(metricValues, len(run))
	for i, c := range t.columns {
		excess[i] = run[i]
		if c.aggregation != aggregateMax && c.name != metricLossBound {
			excess[i] -= baseline[i]
		}
	}
	return excess
}

// indexOf returns the column index of the named observation, or -1 if there is none.
func (t *metricTable) indexOf(name string) int {
	for i := range t.columns {
		if t.columns[i].name == name {
			return i
		}
	}
	return -1
}

// baselineOf returns the value of the named observation in a run without incidents.
func (t *metricTable) baselineOf(name string) float64 { return t.baseline[t.indexOf(name)] }

// observations converts column values to the observations of a run. Every generated record that is
// not lost counts as delivered.
func (t *metricTable) observations(run metricValues) []result.Observation {
	values := make(map[string]float64, len(run))
	for i, c := range t.columns {
		if c.aggregation == aggregateSum {
			values[c.name] = max(0, math.Round(run[i]))
		}
	}
	observed := make([]result.Observation, len(run))
	for i, c := range t.columns {
		o := result.Observation{Name: c.name, Observed: c.aggregation != aggregateNone, Value: run[i]}
		base, labels := result.SplitName(c.name)
		switch {
		case c.aggregation == aggregateShortfall:
			o.Value, o.Denominator, o.Numerator = 0, t.denominators[i], max(0, t.denominators[i]-run[i])
		case base == metricDelivered:
			o.Value = values[metricGenerated+labels]
			for _, lost := range result.LostNames() {
				o.Value -= values[lost+labels]
			}
			o.Value = max(0, o.Value)
		case c.aggregation == aggregateSum && base != metricLossBound && strings.HasSuffix(base, ".time"):
			o.Value = max(0, run[i])
		case c.aggregation == aggregateSum:
			o.Value = values[c.name]
		}
		observed[i] = o
	}
	return observed
}
