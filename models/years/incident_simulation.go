package years

import (
	"context"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const (
	// incidentWarmupTime is how long the simulation of an incident runs before the first fault, so
	// that consumer groups have started.
	incidentWarmupTime = 30 * time.Minute
	// incidentCooldownTime is how long the simulation of an incident continues after the last fault
	// ends, so that consumers can catch up.
	incidentCooldownTime = 2 * time.Hour
	// maxCatchUpTime limits how far the simulation of an incident is extended for brokers that have
	// not caught up.
	maxCatchUpTime = 7 * 24 * time.Hour
)

// An incidentImpact holds the impact of an incident relative to a fault-free run, and the periods
// in which its brokers were down or out of sync.
type incidentImpact struct {
	metricImpacts           metricValues
	outages                 []flow.Outage
	leavesReplicaUnaffected bool // whether every partition kept a replica on an unaffected broker
	exposure                incidentExposure
}

// simulateWithFaults runs the flow model once, for the given duration and with only the given
// faults. It returns the run's summary and metric values.
func (s *Study) simulateWithFaults(
	ctx context.Context,
	sampler *impact.Sampler,
	faults []scenario.Fault,
	duration time.Duration,
	number int,
) (flow.Summary, metricValues, error) {
	c, err := s.layout.flowModelWithFaults(faults, duration).NewRunner(sampler).Summarize(ctx, number)
	if err != nil {
		return c, nil, err
	}
	return c, s.metrics.valuesOf(c.Counts.MetricObservations()), nil
}

// flowModelWithFaults returns a flow model of the scenario with the given faults and duration.
func (l *clusterLayout) flowModelWithFaults(faults []scenario.Fault, duration time.Duration) *flow.Model {
	spec := *l.spec
	spec.Faults = faults
	spec.Duration = duration
	spec.Warmup = 0
	return flow.NewWithKeyDistributionCache(&spec, l.partitionShareCache).WithHistory(l.oldestRecordAge(),
		l.spec.Duration)
}

// simulationDuration returns how long the flow model runs for the incident.
func (x *incident) simulationDuration() time.Duration {
	end := time.Duration(0)
	for i := range x.faults {
		end = max(end, x.faults[i].At+x.faults[i].Duration)
	}
	return (end + incidentCooldownTime + x.extraRunTime).Round(time.Hour)
}

// samplerFor returns the sampler that simulates the faults of incident x in the batch model.
// Incidents with several faults, and those that need high precision, have their own samplers.
func (s *Study) samplerFor(x *incident) *impact.Sampler {
	switch {
	case len(x.faults) > 1:
		return s.MultiFaultSampler
	case x.usesHighPrecisionSampler:
		return s.HighPrecisionSampler
	}
	return s.Sampler
}

// measureImpact simulates an incident and stores its impact relative to a fault-free run of the
// same length.
func (s *Study) measureImpact(ctx context.Context, x *incident) error {
	if len(x.faults) == 0 {
		x.metricImpacts = make(metricValues, len(s.metrics.columns))
		x.leavesReplicaUnaffected = true
		x.exposure = s.layout.lossExposureOf(x)
		return nil
	}
	s.extendRunForCatchUp(ctx, x)
	s.extendRunToShareBaseline(x)
	duration := x.simulationDuration()
	c, values, err := s.simulateWithFaults(ctx, s.samplerFor(x), x.faults, duration, x.runIndex)
	if err != nil {
		return err
	}
	for i := range c.Outages {
		c.Outages[i].To = min(c.Outages[i].To, sim.Time(duration))
	}
	baseline, err := s.faultFreeRun(ctx, duration, x.runIndex)
	if err != nil {
		return err
	}
	x.metricImpacts = s.metrics.excessOverBaseline(values, baseline)
	x.outages = c.Outages
	x.leavesReplicaUnaffected = s.layout.leavesReplicaUnaffected(x)
	x.exposure = s.layout.lossExposureOf(x)
	return nil
}

// faultFreeRun returns the metric values of a run without faults. Incidents of different classes
// often have the same duration and run number, so the values are cached. Callers must not modify
// them.
func (s *Study) faultFreeRun(ctx context.Context, duration time.Duration, number int) (metricValues, error) {
	key := struct {
		duration time.Duration
		number   int
	}{duration, number}
	cached, _ := s.faultFreeRuns.Load(key)
	if values, ok := cached.(metricValues); ok {
		return values, nil
	}
	_, values, err := s.simulateWithFaults(ctx, s.Sampler, nil, duration, number)
	if err == nil {
		s.faultFreeRuns.Store(key, values)
	}
	return values, err
}

// extendRunForCatchUp makes the simulation of an incident long enough for its brokers to recover
// and catch up.
func (s *Study) extendRunForCatchUp(ctx context.Context, x *incident) {
	inSyncAt := func(duration time.Duration) (at sim.Time) {
		for _, o := range s.layout.flowModelWithFaults(x.faults, duration).Outages(ctx, x.runIndex) {
			at = max(at, o.To)
		}
		return at
	}
	x.extraRunTime = 0
	if duration := x.simulationDuration(); inSyncAt(duration) > sim.Time(duration) {
		x.extraRunTime = min(inSyncAt(duration+maxCatchUpTime).Sub(0)-duration, maxCatchUpTime-incidentCooldownTime) +
			incidentCooldownTime
	}
}

// extendRunToShareBaseline extends the simulation of an incident if fault-free runs are expensive.
// The n-th incident of every class starts in the n-th part of the load period. Extending each to
// the end of its part gives most of them the same duration, so that they share one fault-free run.
func (s *Study) extendRunToShareBaseline(x *incident) {
	if !s.lagsWithoutFaults {
		return
	}
	part := max(time.Hour, (s.layout.loadCyclePeriod / time.Duration(s.SamplesPerIncidentClass)).Round(time.Hour))
	sinceFirstPart := x.simulationDuration() - (incidentWarmupTime + incidentCooldownTime).Round(time.Hour)
	x.extraRunTime += (part - sinceFirstPart%part) % part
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
			s.Progress(scenario.FailureCauseTitle(description), done, total)
		}
	}
}

func outageDuration(o flow.Outage) time.Duration { return o.To.Sub(o.From) }
