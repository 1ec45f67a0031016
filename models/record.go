package models

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/years"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// ErrNoIncident is returned when a run of the flow model has no broker fault, and therefore no
// incident to inspect.
var ErrNoIncident = errors.New("no broker fails in this run, so there is no incident to inspect")

// RecordEventLog reruns the replication of spec with the given zero-based number and returns its
// event log. The result is the same as in Simulate. For the flow model, it records the first
// incident that the replication drew.
func RecordEventLog(
	ctx context.Context,
	spec *scenario.Spec,
	options Options,
	number int,
) (*eventlog.Log, result.Replication, error) {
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
				p.Name = replay.SpecWithOriginalNames.Topics[p.Topic].Name +
					strings.TrimPrefix(p.Name, replay.Spec.Topics[p.Topic].Name)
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
	log.IsSample = true
	log.IncidentStart = x.ClientAge
	log.IsObjectStoreDown = x.IsObjectStoreDown
	for _, f := range log.Faults {
		standIn := &log.Spec.Faults[f.ScenarioFaultIndex]
		if f.IsStart && standIn.Kind == scenario.BrokerCrash &&
			(standIn.Duration == scenario.Forever || x.IsObjectStoreDown) &&
			slices.Contains(x.FullDiskBrokers, standIn.Target.Node) {
			log.DiskFullEvents = append(log.DiskFullEvents, eventlog.DiskFullEvent{At: f.At, Broker: f.Node})
		}
	}
}

// A YearlyStudy gives access to the incidents behind a result of the yearly model.
type YearlyStudy struct{ study *years.Study }

// StudyOf returns the incidents of a result of the yearly model, or nil if it was not simulated by this process.
func StudyOf(year *result.Set) *YearlyStudy {
	if sample, ok := year.Years.Sample.(*incidentSample); ok {
		return &YearlyStudy{sample.Study}
	}
	return nil
}

// A RecordedIncident is one incident of the yearly model, simulated again with an event log.
type RecordedIncident struct {
	Log     *eventlog.Log
	Results *result.Set // of that one run, with the names of Log.Spec
	Cause   years.Cause
}

// RecordTypicalIncident finds the kind of incident that contributes most to a metric, and records a typical
// incident of that kind. It returns nil if no incident contributes to the metric.
func (y *YearlyStudy) RecordTypicalIncident(ctx context.Context, metric string) (*RecordedIncident, error) {
	replay, err := y.study.ReplayTypicalIncident(ctx, metric)
	if err != nil || replay == nil {
		return nil, err
	}
	log, replication, err := recordReplay(ctx, replay.Replay)
	if err != nil {
		return nil, err
	}
	log.IsSample = true
	replication.Series = nil
	restoreNames(&replication, replay.Spec, log.Spec)
	builder := result.NewBuilder(newHeader(replay.SpecWithOriginalNames, modelname.Batch, Options{}, result.Grid{}))
	if err := builder.Add(replication); err != nil {
		return nil, err
	}
	return &RecordedIncident{log, builder.Build(), replay.Cause}, nil
}

// restoreNames gives the metrics, waits and ways of a scaled-down scenario's run the names of the full scenario.
func restoreNames(r *result.Replication, reduced, named *scenario.Spec) {
	var labels []string
	topics := map[string]string{}
	producers := map[string]string{}
	groups := map[string]string{}
	add := func(names map[string]string, label func(string) string, from, to string) {
		names[from] = to
		labels = append(labels, label(from), label(to))
	}
	for i := range reduced.Topics {
		add(topics, metricname.OfTopic, reduced.Topics[i].Name, named.Topics[i].Name)
	}
	for i := range reduced.Producers {
		add(producers, metricname.OfProducer, reduced.Producers[i].Name, named.Producers[i].Name)
	}
	for i := range reduced.Groups {
		add(groups, metricname.OfGroup, reduced.Groups[i].Name, named.Groups[i].Name)
	}
	relabel := strings.NewReplacer(labels...).Replace
	for i := range r.Observations {
		r.Observations[i].Name = relabel(r.Observations[i].Name)
	}
	for i := range r.Waits {
		w := &r.Waits[i]
		w.Metric = relabel(w.Metric)
		w.Topic = topics[w.Topic]
		w.Producer = producers[w.Producer]
		w.Group = groups[w.Group]
		for k := range w.Users {
			w.Users[k].Name = cmp.Or(producers[w.Users[k].Name], groups[w.Users[k].Name])
		}
	}
	for i := range r.Ways {
		r.Ways[i].Metric = relabel(r.Ways[i].Metric)
		for k := range r.Ways[i].Counts {
			c := &r.Ways[i].Counts[k]
			c.Where = cmp.Or(groups[c.Where], c.Where)
		}
	}
}

// replayOfFirstIncident returns the replay of the first incident that a run of the flow model sampled.
func replayOfFirstIncident(
	ctx context.Context,
	spec *scenario.Spec,
	options Options,
	number int,
) (*impact.Replay, error) {
	sampler := newSampler(spec, options)
	drawn, err := newFlowModel(spec, sampler).NewRunner(sampler).FirstIncident(ctx, number)
	switch {
	case err != nil:
		return nil, err
	case drawn == nil:
		return nil, fmt.Errorf("%s: %w", spec.Name, ErrNoIncident)
	}
	return sampler.Replay(ctx, drawn.Incident, drawn.SampleIndex)
}
