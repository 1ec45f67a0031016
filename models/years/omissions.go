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
		if c.aggregation == aggregateNone && labels == "" && name != metricname.DiskFullAfter &&
			!slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	list := []result.Omission{{
		Metrics: names,
		Reason:  "the yearly estimate does not compute this metric; simulate one incident as a fault to get it",
	}}
	if s.layout.hasWriterWithAcks(scenario.AcksNone) {
		list = append(list, result.Omission{
			Metrics: []string{metricname.RecordsLostUnconfirmed},
			Reason:  "the yearly estimate does not count records that are lost with acks=0",
		})
	}
	list = append(list, exactlyOnceOmissions(s.layout.spec)...)
	return result.AppendOmissions(list, limitations.Omissions(s.layout.spec, len(s.metrics.overloads) > 0)...)
}

func isExactlyOnce(g *scenario.Group) bool { return g.Delivery == scenario.ExactlyOnce }

func exactlyOnceGroupNames(spec *scenario.Spec) (names []string) {
	for i := range spec.Groups {
		if g := &spec.Groups[i]; isExactlyOnce(g) {
			names = append(names, g.Name)
		}
	}
	return names
}

// exactlyOnceOmissions withholds the duplicates of exactly-once groups and of the groups
// downstream. Incidents are sampled without the transactions of these groups, so the model does not
// know which ones a failure aborts.
func exactlyOnceOmissions(spec *scenario.Spec) []result.Omission {
	var outputs []int
	for i := range spec.Groups {
		if g := &spec.Groups[i]; isExactlyOnce(g) {
			outputs = append(outputs, *g.Forward)
		}
	}
	if len(outputs) == 0 {
		return nil
	}
	const reason = "the yearly estimate does not count the duplicates of exactly-once groups"
	consumed := result.Omission{Metrics: []string{metricname.RecordsDuplicatedConsumed}, Reason: reason}
	reached := spec.TopicsReachedFrom(outputs...)
	for i := range spec.Groups {
		g := &spec.Groups[i]
		if isExactlyOnce(g) || slices.ContainsFunc(g.Topics, func(t int) bool { return slices.Contains(reached, t) }) {
			consumed.OnlyFor = append(consumed.OnlyFor, metricname.OfGroup(g.Name))
		}
	}
	return []result.Omission{consumed, {Metrics: []string{metricname.RecordsDuplicatedProduced}, Reason: reason}}
}

// FindUnsupportedFault returns a description and the line number of the first random fault that the
// yearly model cannot add up. The description is empty if there is none. The model handles brokers
// that go down or are cut off, crashes of dedicated controllers, faults of clients and object store outages. The impact
// of other faults depends on what else happens at the same time.
func FindUnsupportedFault(spec *scenario.Spec) (what string, line int) {
	for i := range spec.Faults {
		switch f := &spec.Faults[i]; f.Kind { //nolint:exhaustive // the default case rejects all other faults
		case scenario.ConsumerCrash, scenario.ConsumerStop, scenario.ConsumerPause, scenario.ConsumerHang,
			scenario.SlowDownstream, scenario.ObjectStoreOutage, scenario.ProducerCrash, scenario.NetworkPartition:
		case scenario.BrokerCrash, scenario.BrokerStop, scenario.BrokerPause, scenario.MachineLoss, scenario.DiskLoss,
			scenario.RackLoss:
			if targetsController(f) {
				return "a controller as the target of " + f.Kind.String(), f.Line
			}
		case scenario.ControllerCrash:
			isBroker := func(t scenario.Target) bool { return spec.Clusters[t.Cluster].Controllers == 0 }
			if len(f.Process.Failures) > 0 || slices.ContainsFunc(spec.IndependentFailureTargets(f), isBroker) {
				return "a controller_crash from a trace or in combined mode", f.Line
			}
		default:
			return "the fault " + f.Kind.String(), f.Line
		}
	}
	return "", 0
}

// targetsController reports whether a fault, or any failure of its random process, targets a
// controller.
func targetsController(f *scenario.Fault) bool {
	targets := []scenario.Target{f.Target}
	if f.Process != nil {
		for _, failure := range f.Process.Failures {
			targets = append(targets, failure.Target)
		}
	}
	return slices.ContainsFunc(targets, func(t scenario.Target) bool {
		return t.Kind == scenario.TargetController || t.Kind == scenario.TargetActiveController
	})
}
