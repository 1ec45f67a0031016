package years

import (
	"context"
	"math"

	"github.com/kafkasim/kafkasim/models/impact"
)

// A Replay is an incident that can be simulated again for inspection.
type Replay struct {
	*impact.Replay
	Cause     string
	Frequency float64 // expected number of such incidents per run
}

// Replay returns a typical incident of the class that contributes most to a metric, or nil if no
// class contributes.
func (s *Study) Replay(ctx context.Context, metric string) (*Replay, error) {
	column := s.table.indexOf(metric)
	if column < 0 {
		return nil, nil //nolint:nilnil // there is nothing to look into, and nothing wrong
	}
	k, highest := -1, 0.0
	for i := range s.classes {
		cost := s.impactPerIncident(&s.classes[i], s.table.columnQuantity(column)).mean
		if s.table.columns[column].aggregation != aggregateMax {
			cost *= s.classes[i].frequency
		}
		if cost > highest {
			k, highest = i, cost
		}
	}
	if k < 0 {
		return nil, nil //nolint:nilnil // as above
	}
	x := s.typicalIncident(&s.classes[k], column)
	if spec, note := s.setup.replaySpec(x); spec != nil {
		return &Replay{&impact.Replay{Spec: spec, NamedSpec: spec, Number: x.replication}, s.classes[k].describe(note), s.classes[k].frequency}, nil
	}
	drawn, err := s.windowModel(x.faults, x.windowDuration()).NewRunner(s.samplerFor(x)).FirstSummaryIncident(ctx, x.replication)
	if err != nil || drawn == nil {
		return nil, err
	}
	replay, err := s.samplerFor(x).Replay(ctx, drawn.Incident, drawn.Draw)
	return &Replay{replay, s.classes[k].describe("on a few brokers like yours"), s.classes[k].frequency}, err
}

// describe returns the name of the class, followed by note in parentheses if note is not empty.
func (k *incidentClass) describe(note string) string {
	if note == "" {
		return k.name
	}
	return k.name + " (" + note + ")"
}

// typicalIncident returns the sample of a class whose positive impact on a column is closest to the
// class mean.
func (s *Study) typicalIncident(k *incidentClass, column int) *incident {
	mean := s.impactPerIncident(k, s.table.columnQuantity(column)).mean
	best, distance := 0, math.Inf(1)
	for i := range k.samples {
		if cost := k.samples[i].impact[column]; cost > 0 && math.Abs(cost-mean) < distance {
			best, distance = i, math.Abs(cost-mean)
		}
	}
	return &k.samples[best]
}
