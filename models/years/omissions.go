package years

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/limitations"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// Omissions returns what the yearly model does not compute for the scenario. That includes what the
// flow model, which simulates its incidents, leaves out.
func (s *Study) Omissions() []result.Omission {
	names := append(result.MetricNamesWithPrefix("windows."), metricname.RecordsLate, metricname.RecordsInFlightAtEnd)
	for _, c := range s.metrics.columns {
		name, labels := result.SplitMetricName(c.name)
		if c.aggregation == aggregateNone && labels == "" && name != metricname.DiskFullAfter && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	list := []result.Omission{{
		Metrics: names, Reason: "the yearly model does not compute this metric; simulate one incident as a fault to get it",
	}}
	if slices.ContainsFunc(s.layout.spec.Producers, func(p scenario.Producer) bool { return p.Config.Acks == scenario.AcksNone }) {
		list = append(list, result.Omission{
			Metrics: []string{metricname.RecordsLostUnconfirmed},
			Reason:  "the yearly model does not count records that are lost with acks=0",
		})
	}
	return result.AppendOmissions(list, limitations.Omissions(s.layout.spec, len(s.metrics.overloads) > 0)...)
}
