package years

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Replay is an incident that can be simulated again for inspection.
type Replay struct {
	*impact.Replay
	Cause Cause
}

// A Cause describes a kind of incident and its expected number per run.
type Cause struct {
	Name                string
	Description         string // the name, and how the replay was shortened
	ExpectedCountPerRun float64
}

// ReplayTypicalIncident returns a typical incident of the kind that contributes most to a metric,
// ready to be simulated again. It returns nil if no incident contributes.
func (s *Study) ReplayTypicalIncident(ctx context.Context, metric string) (*Replay, error) {
	column := s.metrics.indexOf(metric)
	if column < 0 {
		return nil, nil //nolint:nilnil // nil means that there is no incident to replay
	}
	k, x := s.mainCauseOf(column)
	if k == nil {
		return nil, nil //nolint:nilnil // nil means that there is no incident to replay
	}

	if spec, note := s.layout.replaySpec(x); spec != nil {
		return &Replay{
			&impact.Replay{Spec: spec, SpecWithOriginalNames: spec, RunIndex: x.runIndex},
			k.causeWithNote(note),
		}, nil
	}
	drawn, err := s.layout.flowModelWithFaults(x.faults,
		x.simulationDuration()).NewRunner(s.Sampler).FirstIncidentOfSummarizedRun(ctx, x.runIndex, x.draw)
	if err != nil || drawn == nil {
		return nil, err
	}
	replay, err := s.Sampler.Replay(ctx, drawn.Incident, drawn.SampleIndex)
	return &Replay{replay, k.causeWithNote("on a smaller cluster with the same hardware")}, err
}

// mainCauseOf returns the kind of incident that contributes most to a column, and a typical incident. Both are nil if
// none contributes.
func (s *Study) mainCauseOf(column int) (main *incidentClass, typical *incident) {
	highest := 0.0
	for i := range s.incidentClasses {
		k := &s.incidentClasses[i]
		cost := s.impactPerIncident(k, s.metrics.measureOfColumn(column)).mean
		if s.metrics.columns[column].aggregation != aggregateMax {
			cost *= k.expectedCountPerRun
		}
		if cost > highest {
			highest = cost
			main = k
			typical = s.typicalIncident(k, column)
		}
	}

	for l := range s.countedLogLosses() {
		if l.records[column] > highest {
			highest = l.records[column]
			main = &incidentClass{name: l.name, expectedCountPerRun: s.causeFrequency(l.name)}
			typical = s.exampleOf(l, column)
		}
	}
	return main, typical
}

// exampleOf returns a sequence of the faults that contribute most to a column of a calculated loss.
func (s *Study) exampleOf(loss *logLoss, column int) *incident {
	t := slices.MaxFunc(loss.terms, func(a, b lossTerm) int {
		return cmp.Compare(a.share*a.ofClass[column], b.share*b.ofClass[column])
	})

	l := &s.layout
	metric, _ := result.SplitMetricName(s.metrics.columns[column].name)
	topicLabels := tally.TopicLabels(l.spec)
	member := t.class.members[slices.IndexFunc(t.class.members, func(m classMember) bool {
		return slices.Contains(s.metrics.columnsOf(metric, topicLabels[m.records.Origin], m.records.Source), column)
	})]

	x := new(incident)
	for _, o := range t.Example {
		target := scenario.Target{
			Kind:    scenario.TargetBroker,
			Cluster: t.class.cluster,
			Node:    member.brokers[o.Replica],
		}
		f := failures.Occurrence(
			l.spec,
			&l.spec.Faults[o.Fault],
			incidentWarmupTime+o.At-o.PriorCut,
			o.Downtime,
			target,
		)
		f.Kind = o.Kind
		x.faults = append(x.faults, failures.WithPriorCut(l.spec, f, o.PriorCut)...)
	}
	slices.SortStableFunc(x.faults, func(a, b scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	return x
}

// causeWithNote returns this kind of incident as the cause of a replay. The note may be empty.
func (k *incidentClass) causeWithNote(note string) Cause {
	c := Cause{Name: k.name, Description: k.name, ExpectedCountPerRun: k.expectedCountPerRun}
	if note != "" {
		c.Description += " (" + note + ")"
	}
	return c
}

// typicalIncident returns the simulated incident of kind k whose impact on the given metric column
// is positive and closest to the mean for that kind.
func (s *Study) typicalIncident(k *incidentClass, column int) *incident {
	mean := s.impactPerIncident(k, s.metrics.measureOfColumn(column)).mean
	best := 0
	distance := math.Inf(1)
	for i := range k.simulatedIncidents {
		if cost := k.simulatedIncidents[i].metricImpacts[column]; cost > 0 && math.Abs(cost-mean) < distance {
			best = i
			distance = math.Abs(cost - mean)
		}
	}
	return &k.simulatedIncidents[best]
}
