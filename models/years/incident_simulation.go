package years

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/work"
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
	recordsPerAveragedLoss  float64 // see flow.Summary
}

// chanceOfLoss returns the probability that the incident loses any acknowledged record, if it loses the given number on
// average.
func (x *incidentImpact) chanceOfLoss(records float64) float64 {
	records = max(0, records)
	return min(records, 1-math.Pow(1-1/max(1, x.recordsPerAveragedLoss), records))
}

// simulateWithFaults runs the flow model once, for the given duration and with only the given
// faults. It returns the run's summary and metric values.
func (s *Study) simulateWithFaults(
	ctx context.Context,
	faults []scenario.Fault,
	duration time.Duration,
	number, sample int,
) (flow.Summary, metricValues, error) {
	c, err := s.layout.flowModelWithFaults(faults, duration).NewRunner(s.Sampler).Summarize(ctx, number, sample)
	if err != nil {
		return c, nil, err
	}
	values := s.metrics.valuesOf(c.Counts.MetricObservations())
	remainders := s.layout.roundingRemainders(&c)
	for i := range values {
		values[i] += remainders[s.metrics.columns[i].name]
	}
	return c, values, nil
}

// roundingRemainders returns, by metric, what a run's losses lack because they are rounded at random. A crash often
// loses less than one record on average, so that rounding would be most of its variance.
func (l *clusterLayout) roundingRemainders(c *flow.Summary) map[string]float64 {
	remainders := map[string]float64{}
	topicLabels := tally.TopicLabels(l.spec)
	for i := range l.spec.Producers {
		p := &l.spec.Producers[i]
		for k, topic := range p.TopicIndexes() {
			add := func(metric string, remainder float64) {
				if math.Abs(remainder) < 1 { // Otherwise a later stage has recounted the records.
					remainders[metric] += remainder
					remainders[metric+metricname.OfProducer(p.Name)] += remainder
					remainders[metric+topicLabels[topic]] += remainder
				}
			}
			exact := &c.UnroundedLosses[i][k]
			rounded := &c.Counts.Producers[i].ByTopic[k]
			add(metricname.RecordsLostAcked, exact.LostAcked-float64(rounded.LostAcked))
			add(metricname.RecordsTruncated, exact.Truncated-float64(rounded.Truncated))
		}
	}
	return remainders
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
	duration := x.simulationDuration()
	charged, account := work.Open(ctx)
	work.Use(ctx, account)
	x.work = account
	c, values, err := s.simulateWithFaults(charged, x.faults, duration, x.runIndex, x.draw())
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
	x.recordsPerAveragedLoss = c.RecordsPerAveragedLoss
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
	_, values, err := s.simulateWithFaults(ctx, nil, duration, number, 0)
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
