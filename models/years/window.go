package years

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const (
	// windowWarmup is how long a window runs before the first fault, so that consumer groups are
	// running.
	windowWarmup = 30 * time.Minute
	// windowCooldown is how long a window runs after the last fault ends, so that consumers can
	// catch up.
	windowCooldown = 2 * time.Hour
	// maxCatchUpTime limits how far a window is extended for brokers that have not caught up.
	maxCatchUpTime = 7 * 24 * time.Hour
)

// An incidentImpact holds the impact of an incident relative to a fault-free run, and the periods
// in which its brokers were down or out of sync.
type incidentImpact struct {
	impact                  metricValues
	outages                 []flow.Outage
	leavesReplicaUnaffected bool // every partition kept an unaffected replica
	exposure
}

// runWindow simulates one replication of some hours with only the given faults, and returns its
// counts.
func (s *Study) runWindow(ctx context.Context, sampler *impact.Sampler, faults []scenario.Fault, duration time.Duration, number int) (flow.Summary, metricValues, error) {
	c, err := s.windowModel(faults, duration).NewRunner(sampler).Summarize(ctx, number)
	if err != nil {
		return c, nil, err
	}
	return c, s.table.valuesOf(c.Sheet.Observations()), nil
}

// windowModel returns a flow model of the scenario with the given faults and duration.
func (s *Study) windowModel(faults []scenario.Fault, duration time.Duration) *flow.Model {
	spec := *s.setup.spec
	spec.Faults, spec.Duration, spec.Warmup = faults, duration, 0
	return flow.NewWithKeyShares(&spec, s.setup.keyShares).WithHistory(s.setup.logAge(), s.setup.spec.Duration)
}

// windowDuration returns how long the flow model runs for the incident.
func (x *incident) windowDuration() time.Duration {
	end := time.Duration(0)
	for i := range x.faults {
		end = max(end, x.faults[i].At+x.faults[i].Duration)
	}
	return (end + windowCooldown + x.extraRunTime).Round(time.Hour)
}

// samplerFor returns the sampler that provides the impact of x.
func (s *Study) samplerFor(x *incident) *impact.Sampler {
	switch {
	case len(x.faults) > 1:
		return s.MultiFaultSampler
	case x.usesFineSampler:
		return s.FineSampler
	}
	return s.Sampler
}

// measureImpact simulates an incident and stores its impact relative to a fault-free window of the
// same length.
func (s *Study) measureImpact(ctx context.Context, x *incident) error {
	if len(x.faults) == 0 {
		x.impact, x.leavesReplicaUnaffected = make(metricValues, len(s.table.columns)), true
		return nil
	}
	s.extendForCatchUp(ctx, x)
	duration := x.windowDuration()
	c, values, err := s.runWindow(ctx, s.samplerFor(x), x.faults, duration, x.replication)
	if err != nil {
		return err
	}
	for i := range c.Outages {
		c.Outages[i].To = min(c.Outages[i].To, sim.Time(duration))
	}
	_, baseline, err := s.runWindow(ctx, s.Sampler, nil, duration, x.replication)
	if err != nil {
		return err
	}
	x.impact, x.outages = s.table.subtractBaseline(values, baseline), c.Outages
	x.leavesReplicaUnaffected, x.exposure = s.setup.leavesReplicaUnaffected(x), s.setup.exposureOf(x)
	return nil
}

// extendForCatchUp makes an incident's window long enough for its brokers to recover and catch up.
func (s *Study) extendForCatchUp(ctx context.Context, x *incident) {
	inSyncAt := func(duration time.Duration) (at sim.Time) {
		for _, o := range s.windowModel(x.faults, duration).Outages(ctx, x.replication) {
			at = max(at, o.To)
		}
		return at
	}
	x.extraRunTime = 0
	if duration := x.windowDuration(); inSyncAt(duration) > sim.Time(duration) {
		x.extraRunTime = min(inSyncAt(duration+maxCatchUpTime).Sub(0)-duration, maxCatchUpTime-windowCooldown) + windowCooldown
	}
}

// progressCounter returns a function that reports one more finished incident. The function is safe
// for concurrent use.
func (s *Study) progressCounter(description string, total int) func() {
	var lock sync.Mutex
	done := 0
	return func() {
		lock.Lock()
		defer lock.Unlock()
		done++
		if s.Progress != nil {
			s.Progress(description, done, total)
		}
	}
}

// firstRealError returns the first error that is not a cancellation, or a cancellation if there is
// no other error.
func firstRealError(errs []error) error {
	var found error
	for _, err := range errs {
		if err != nil && (found == nil || errors.Is(found, context.Canceled)) {
			found = err
		}
	}
	return found
}

func outageDuration(o flow.Outage) time.Duration { return o.To.Sub(o.From) }
