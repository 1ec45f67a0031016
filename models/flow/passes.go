package flow

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/calls"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/forwarding"
	"github.com/kafkasim/kafkasim/models/flow/limitations"
	"github.com/kafkasim/kafkasim/models/flow/setup"
)

// simulatePass runs the broker faults, the services and the consumer groups of one run.
func (r *Runner) simulatePass(ctx context.Context, p *setup.Scenario, number, turn int) (*simulation, error) {
	d := r.startPass(ctx, p, number, turn)
	if err := d.simulateBrokerFaults(); err != nil {
		return nil, err
	}
	if d.ServiceModel != nil {
		withActualRates, err := d.calls.Simulate(p)
		if err != nil {
			return nil, err
		}
		if first := d; withActualRates != nil {
			d = r.startPass(ctx, withActualRates, number, turn)
			d.calls.KeepServiceRun(first.calls.ServiceRun())
			if err := d.simulateBrokerFaults(); err != nil {
				return nil, err
			}
		}
		d.Warn(d.calls.ServiceBacklogWarnings()...)
	}
	if err := d.estimateOutputOfPooledGroups(); err != nil {
		return nil, err
	}
	if err := d.consumers.Simulate(); err != nil {
		return nil, err
	}
	if err := d.regions.MeasureMirrorLags(); err != nil {
		return nil, err
	}
	d.Warn(slices.Concat(d.QuotaWarnings, d.faults.CrashWarnings(), limitations.CombinationWarnings(d.Spec))...)
	d.uploads.Finish(d.disks.LogSizes)
	d.consumers.FinishRemoteReads()
	return d, d.consumers.ApplyCacheEviction()
}

// startPass returns the initial state of a pass over a replication.
func (r *Runner) startPass(ctx context.Context, p *setup.Scenario, number, forcedSample int) *simulation {
	d := newSimulation(ctx, p, r.sampler, number)
	d.incidents.ForceFirstSample(forcedSample)
	if r.observe != nil {
		r.observe(d)
	}
	return d
}

// simulate runs one replication. It is repeated if the groups loaded their services differently than the
// service model assumed.
func (r *Runner) simulate(ctx context.Context, number, forcedSample int) (*simulation, error) {
	sm, err := r.simulateWithPublishedRecords(ctx, number, forcedSample)
	if err != nil {
		return nil, err
	}
	activity := sm.consumers.ActivityForSecondPass()
	if activity == nil {
		return sm, nil
	}
	p := &r.model.precomputed
	p = calls.WithPublishRates(p, sm.PublishingGroups.ProcessedRateByGroup, p.ServiceModel.BaselinePublishRate)
	p.ActivityByGroup = activity
	return r.simulatePass(ctx, p, number, forcedSample)
}

// simulateWithPublishedRecords simulates a run. The records that a service publishes for a group depend on
// the group's lag, which is known only at the end. The run is then repeated with those records, once for
// each such group in a chain.
func (r *Runner) simulateWithPublishedRecords(ctx context.Context, number, forcedSample int) (*simulation, error) {
	p := &r.model.precomputed
	for repeats := p.PublishingGroups.ChainLength; ; repeats-- {
		sm, err := r.simulatePass(ctx, p, number, forcedSample)
		if err != nil || repeats == 0 {
			return sm, err
		}
		rates := forwarding.ProcessedRates(sm.Scenario, sm.Streams, sm.consumers.ForwardBacklogs())
		hasLagged := slices.ContainsFunc(sm.consumers.Groups(), func(g *consumers.Group) bool {
			return len(g.ForwardBacklog.Samples) > 0
		})
		if !hasLagged && forwarding.HaveEqualTotals(rates, p.PublishingGroups.ProcessedRateByGroup) {
			return sm, nil
		}
		p = calls.WithPublishRates(p, rates, p.ServiceModel.BaselinePublishRate)
	}
}
