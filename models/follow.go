package models

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/years"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// ErrNoIncident is that a day breaks no broker, so that it has no incident to look into.
var ErrNoIncident = errors.New("it breaks no broker, so there is no incident to look into")

// Follow runs replication number (from 0) of spec once more, by itself, and writes
// down what happens in it. Its result is the same as in Simulate. Of a day it is the first
// incident that the replication drew.
func Follow(ctx context.Context, spec *scenario.Spec, options Options, number int) (*eventlog.Story, result.Replication, error) {
	name, err := ChoosePlane(spec, options.Plane)
	if err != nil {
		return nil, result.Replication{}, err
	}
	played := &impact.Replay{Spec: spec, Named: spec, Number: number}
	if name == "flow" {
		if played, err = drawnBy(ctx, spec, options, number); err != nil {
			return nil, result.Replication{}, err
		}
	}
	told, replication, err := follow(ctx, played)
	if told != nil {
		told.Replication = number
	}
	return told, replication, err
}

func follow(ctx context.Context, played *impact.Replay) (*eventlog.Story, result.Replication, error) {
	plane, err := batch.New(played.Spec)
	if err != nil {
		return nil, result.Replication{}, err
	}
	replication, told, err := plane.NewRunner().Follow(ctx, played.Number)
	if told != nil && played.Named != played.Spec {
		told.Spec = played.Named
		for i := range told.Partitions { // which were named when they were simulated
			if p := &told.Partitions[i]; !p.Internal {
				p.Name = played.Named.Topics[p.Topic].Name + strings.TrimPrefix(p.Name, played.Spec.Topics[p.Topic].Name)
			}
		}
	}
	return told, replication, err
}

// A Cause is a kind of incident, and how often it comes in a run.
type Cause struct {
	Words string
	Often float64
}

// A YearStudy knows what years are made of, and follows incidents of them.
type YearStudy struct{ study *years.Study }

// Follow looks into an incident of the kind that costs most of a metric, and says how often that kind
// comes. There is no story where none costs anything.
func (y *YearStudy) Follow(ctx context.Context, metric string) (*eventlog.Story, Cause, error) {
	replay, err := y.study.Replay(ctx, metric)
	if err != nil || replay == nil {
		return nil, Cause{}, err
	}
	told, _, err := follow(ctx, replay.Replay)
	return told, Cause{replay.Cause, replay.Often}, err
}

// drawnBy is the incident that a run of a day took its times from.
func drawnBy(ctx context.Context, spec *scenario.Spec, options Options, number int) (*impact.Replay, error) {
	market := newMarket(spec, options)
	drawn, err := flow.New(spec).NewRunner(market).Drawn(ctx, number)
	switch {
	case err != nil:
		return nil, err
	case drawn == nil:
		return nil, fmt.Errorf("%s: %w", spec.Name, ErrNoIncident)
	}
	return market.Replay(ctx, drawn.Incident, drawn.Draw)
}
