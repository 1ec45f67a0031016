package flow

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/calls"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/forwarding"
	"github.com/kafkasim/kafkasim/models/flow/limitations"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/sim/work"
)

// Approximate cost of a pass, apart from its samples, its services, the steps of its groups and the
// work that its stages charge with setup.Run.ChargeWork.
const (
	workPerClient    work.Units = 700 // of its latency, time series and metrics, which take about 0.35 ms
	workPerPass      work.Units = 5000
	workPerPartition work.Units = 20
)

// simulatePass runs the broker faults, the services and the consumer groups of one run.
func (r *Runner) simulatePass(ctx context.Context, p *setup.Scenario, number, forcedSample int) (*simulation, error) {
	s := r.startPass(ctx, p, number, forcedSample)
	if err := s.simulateBrokerFaults(); err != nil {
		return nil, err
	}
	if s.ServiceModel != nil {
		withActualRates, err := s.calls.Simulate(p)
		if err != nil {
			return nil, err
		}
		first := s
		if withActualRates != nil {
			s = r.startPass(ctx, withActualRates, number, forcedSample)
			s.calls.KeepServiceRun(first.calls.ServiceRun())
			if err := s.simulateBrokerFaults(); err != nil {
				return nil, err
			}
		}
		s.Warn(s.calls.ServiceBacklogWarnings()...)
	}
	if err := s.estimateOutputOfPooledGroups(); err != nil {
		return nil, err
	}
	if err := s.runStage(groupsBegin, latencyBegins, s.consumers.Simulate); err != nil {
		return nil, err
	}
	if err := s.regions.MeasureMirrorLags(); err != nil {
		return nil, err
	}
	s.Warn(slices.Concat(s.QuotaWarnings, s.faults.CrashWarnings(),
		limitations.CombinationWarnings(s.DeclaredSpec()))...)
	s.uploads.Finish(s.disks.LogSizes)
	s.consumers.FinishRemoteReads()
	return s, s.consumers.ApplyCacheEviction()
}

// startPass returns the initial state of a pass over a replication. If forcedSample is not 0, it selects the
// batch model run that provides the first incident.
func (r *Runner) startPass(ctx context.Context, p *setup.Scenario, number, forcedSample int) *simulation {
	s := newSimulation(ctx, p, r.sampler, number)
	s.RepeatedSamples = r.RepeatedSamples
	s.MeasuresWaits = r.measuresWaits
	s.incidents.ForceFirstSample(forcedSample)
	work.Charge(ctx, workPerPass+workPerPartition*work.Units(s.Cluster.PartitionCount()))
	if r.observe != nil {
		r.observe(s)
	}
	return s
}

// simulate runs one replication. It is repeated if the groups loaded their services differently than the
// service model assumed.
func (r *Runner) simulate(ctx context.Context, number, forcedSample int) (*simulation, error) {
	s, err := r.simulateWithPublishedRecords(ctx, number, forcedSample)
	if err != nil {
		return nil, err
	}
	activity := s.consumers.ActivityForSecondPass()
	if activity == nil {
		return s, nil
	}
	p := &r.model.precomputed
	p = calls.WithPublishRates(p, s.PublishingGroups.ProcessedRateByGroup, p.ServiceModel.BaselinePublishRate)
	p.ActivityByGroup = activity
	return r.simulatePass(ctx, p, number, forcedSample)
}

// simulateWithPublishedRecords simulates a run. The records that a service publishes for a group depend on
// the group's lag, which is known only at the end. The run is then repeated with those records, once for
// each such group in a chain.
func (r *Runner) simulateWithPublishedRecords(ctx context.Context, number, forcedSample int) (*simulation, error) {
	p := &r.model.precomputed
	for repeats := p.PublishingGroups.ChainLength; ; repeats-- {
		s, err := r.simulatePass(ctx, p, number, forcedSample)
		if err != nil || repeats == 0 {
			return s, err
		}
		rates := forwarding.ProcessedRates(s.Scenario, s.Streams, s.consumers.ForwardBacklogs())
		hasLagged := slices.ContainsFunc(s.consumers.Outcomes(), func(g consumers.Outcome) bool {
			return len(g.ForwardBacklog()) > 0
		})
		if !hasLagged && forwarding.HaveEqualTotals(rates, p.PublishingGroups.ProcessedRateByGroup) {
			return s, nil
		}
		p = calls.WithPublishRates(p, rates, p.ServiceModel.BaselinePublishRate)
	}
}
