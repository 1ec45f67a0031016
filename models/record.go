package models

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/years"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// ErrNoIncident is returned when a run of the flow model has no broker fault, and therefore no
// incident to inspect.
var ErrNoIncident = errors.New("no broker fails in this run, so there is no incident to inspect")

// RecordEventLog reruns the replication of spec with the given zero-based number and returns its
// event log. The result is the same as in Simulate. For the flow model, it records the first
// incident that the replication drew.
func RecordEventLog(ctx context.Context, spec *scenario.Spec, options Options, number int) (*eventlog.Log, result.Replication, error) {
	name, err := ChooseModel(spec, options.Plane)
	if err != nil {
		return nil, result.Replication{}, err
	}
	replay := &impact.Replay{Spec: spec, SpecWithOriginalNames: spec, RunIndex: number}
	if name == modelname.Flow {
		if replay, err = replayOfFirstIncident(ctx, spec, options, number); err != nil {
			return nil, result.Replication{}, err
		}
	}
	log, replication, err := recordReplay(ctx, replay)
	if log != nil {
		log.RunIndex = number
	}
	return log, replication, err
}

func recordReplay(ctx context.Context, replay *impact.Replay) (*eventlog.Log, result.Replication, error) {
	batchModel, err := batch.New(replay.Spec)
	if err != nil {
		return nil, result.Replication{}, err
	}
	replication, log, err := batchModel.NewRunner().Record(ctx, replay.RunIndex)
	if log != nil && replay.SpecWithOriginalNames != replay.Spec {
		log.Spec = replay.SpecWithOriginalNames
		for i := range log.Partitions { // Replace the scaled-down scenario's generic topic name with the original name.
			if p := &log.Partitions[i]; !p.IsInternalTopic {
				p.Name = replay.SpecWithOriginalNames.Topics[p.Topic].Name + strings.TrimPrefix(p.Name, replay.Spec.Topics[p.Topic].Name)
			}
		}
	}
	if log != nil && replay.Incident != nil {
		labelSample(log, replay.Incident)
	}
	return log, replication, err
}

// labelSample marks an event log as the sample of an incident, and adds the full disks that its
// crashes stand in for.
func labelSample(log *eventlog.Log, x *impact.Incident) {
	log.IsSample, log.IncidentStart, log.IsObjectStoreDown = true, x.ClientAge, x.IsObjectStoreDown
	for _, f := range log.Faults {
		standIn := &log.Spec.Faults[f.ScenarioFaultIndex]
		if f.IsStart && standIn.Kind == scenario.BrokerCrash && (standIn.Duration == scenario.Forever || x.IsObjectStoreDown) && slices.Contains(x.FullDiskBrokers, standIn.Target.Node) {
			log.DiskFullEvents = append(log.DiskFullEvents, eventlog.DiskFullEvent{At: f.At, Broker: f.Node})
		}
	}
}

// An IncidentCause describes a kind of incident and its expected number per run.
type IncidentCause struct {
	Description         string
	ExpectedCountPerRun float64
}

// A YearlyStudy gives access to the incidents behind a result of the yearly model.
type YearlyStudy struct{ study *years.Study }

// RecordTypicalIncident finds the kind of incident that contributes most to a metric. It returns
// the event log of a typical incident of that kind, and its cause. The log is nil if no incident
// contributes.
func (y *YearlyStudy) RecordTypicalIncident(ctx context.Context, metric string) (*eventlog.Log, IncidentCause, error) {
	replay, err := y.study.ReplayTypicalIncident(ctx, metric)
	if err != nil || replay == nil {
		return nil, IncidentCause{}, err
	}
	log, _, err := recordReplay(ctx, replay.Replay)
	if log != nil {
		log.IsSample = true
	}
	return log, IncidentCause{replay.Cause, replay.ExpectedCountPerRun}, err
}

// replayOfFirstIncident returns the replay of the first incident that a run of the flow model sampled.
func replayOfFirstIncident(ctx context.Context, spec *scenario.Spec, options Options, number int) (*impact.Replay, error) {
	sampler := newSampler(spec, options)
	drawn, err := flow.New(spec).NewRunner(sampler).FirstIncident(ctx, number)
	switch {
	case err != nil:
		return nil, err
	case drawn == nil:
		return nil, fmt.Errorf("%s: %w", spec.Name, ErrNoIncident)
	}
	return sampler.Replay(ctx, drawn.Incident, drawn.SampleIndex)
}
