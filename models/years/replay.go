package years

import (
	"context"
	"math"

	"github.com/kafkasim/kafkasim/models/impact"
)

// A Replay is an incident that can be simulated again for inspection.
type Replay struct {
	*impact.Replay
	Cause               string
	ExpectedCountPerRun float64 // expected number of such incidents per run
}

// ReplayTypicalIncident returns a typical incident of the kind that contributes most to a metric,
// ready to be simulated again. It returns nil if no incident contributes.
func (s *Study) ReplayTypicalIncident(ctx context.Context, metric string) (*Replay, error) {
	column := s.metrics.indexOf(metric)
	if column < 0 {
		return nil, nil //nolint:nilnil // nil means that there is no incident to replay
	}
	k := -1
	highest := 0.0
	for i := range s.incidentClasses {
		cost := s.impactPerIncident(&s.incidentClasses[i], s.metrics.measureOfColumn(column)).mean
		if s.metrics.columns[column].aggregation != aggregateMax {
			cost *= s.incidentClasses[i].expectedCountPerRun
		}
		if cost > highest {
			k = i
			highest = cost
		}
	}
	if k < 0 {
		return nil, nil //nolint:nilnil // nil means that there is no incident to replay
	}
	x := s.typicalIncident(&s.incidentClasses[k], column)
	if spec, note := s.layout.replaySpec(x); spec != nil {
		return &Replay{
			&impact.Replay{Spec: spec, SpecWithOriginalNames: spec, RunIndex: x.runIndex},
			s.incidentClasses[k].describe(note),
			s.incidentClasses[k].expectedCountPerRun,
		}, nil
	}
	drawn, err := s.layout.flowModelWithFaults(x.faults,
		x.simulationDuration()).NewRunner(s.Sampler).FirstIncidentOfSummarizedRun(ctx, x.runIndex, x.draw())
	if err != nil || drawn == nil {
		return nil, err
	}
	replay, err := s.Sampler.Replay(ctx, drawn.Incident, drawn.SampleIndex)
	return &Replay{
		replay,
		s.incidentClasses[k].describe("on a smaller cluster with the same hardware"),
		s.incidentClasses[k].expectedCountPerRun,
	}, err
}

// describe returns the name of this kind of incident, followed by note in parentheses if note is
// not empty.
func (k *incidentClass) describe(note string) string {
	if note == "" {
		return k.name
	}
	return k.name + " (" + note + ")"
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
