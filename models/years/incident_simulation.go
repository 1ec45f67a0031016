package years

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/models/years/logloss"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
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
	metricImpacts          metricValues
	outages                []flow.Outage
	exposure               exposure
	secondsLostWithLeader  float64 // the truncated records, divided by the rates of exposure
	recordsPerAveragedLoss float64 // see flow.Summary
}

// chanceOfLoss returns the probability that the incident loses any acknowledged record, if it loses the given number on
// average.
func (x *incidentImpact) chanceOfLoss(records float64) float64 {
	records = max(0, records)
	return min(records, 1-math.Pow(1-1/max(1, x.recordsPerAveragedLoss), records))
}

// calculatedWays are the losses that models/years/logloss covers.
var calculatedWays = []way.Way{way.ShrunkenISR, way.UncleanElection, way.LastKnownLeader, way.MachineLoss, way.DiskLoss}

// keepUnreplicatedLosses replaces the acknowledged losses of a run with those that are not calculated. It does not round
// them, because a crash often loses less than one record on average.
func (s *Study) keepUnreplicatedLosses(values metricValues, run *flow.Summary) {
	for i, column := range s.metrics.columns {
		if name, _ := result.SplitMetricName(column.name); isAckedLoss(name) {
			values[i] = 0
		}
	}

	topicLabels := tally.TopicLabels(s.layout.spec)
	for i := range s.layout.spec.Producers {
		p := &s.layout.spec.Producers[i]
		if s.layout.scopeByLabels[metricname.OfProducer(p.Name)].usesAcksAll {
			continue
		}
		for k, topic := range p.TopicIndexes() {
			add := func(metric string, ways way.Counts) {
				sampled := slices.DeleteFunc(
					slices.Clone(ways),
					func(c way.Count) bool { return slices.Contains(calculatedWays, c.Way) },
				)
				for _, column := range s.metrics.columnsOf(metric, topicLabels[topic], p.Name) {
					values[column] += sampled.Total()
				}
			}
			add(metricname.RecordsLostAcked, run.LossWays[i][k].LostAcked)
			add(metricname.RecordsTruncated, run.LossWays[i][k].Truncated)
		}
	}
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
		x.metricImpacts = s.metrics.newValues()
		x.exposure = s.layout.exposureOf(x)
		return nil
	}
	inSyncAt := s.extendRunForCatchUp(ctx, x)
	periods := s.scaling.periodsAround(s.layout.spec, x, inSyncAt)
	duration := x.simulationDuration()
	charged, account := work.Open(ctx)
	work.Use(ctx, account)
	x.work = account
	c, values, err := s.summarize(charged, s.flowModelAround(x.faults, duration, periods), x.runIndex, x.draw)
	if err != nil {
		return err
	}
	if logloss.Covers(&s.layout.spec.Faults[x.faultIndexes[0]]) {
		s.keepUnreplicatedLosses(values, &c)
	}
	for i := range c.Outages {
		c.Outages[i].To = min(c.Outages[i].To, sim.Time(duration))
	}
	baseline, err := s.faultFreeRun(ctx, duration, periods, x.runIndex)
	if err != nil {
		return err
	}
	x.metricImpacts = s.metrics.excessOverBaseline(values, baseline)
	x.outages = c.Outages
	x.recordsPerAveragedLoss = c.RecordsPerAveragedLoss
	x.exposure = s.layout.exposureOf(x)
	if rate := stats.Sum(x.exposure.leaderRates); rate > 0 {
		x.secondsLostWithLeader = x.metricImpacts[s.metrics.indexOf(metricname.RecordsTruncated)] / rate
	}
	return nil
}

// faultFreeRun returns the metric values of a run without faults. Incidents of different classes
// often have the same duration and run number, so the values are cached. Callers must not modify
// them.
func (s *Study) faultFreeRun(
	ctx context.Context, duration time.Duration, periods scaledPeriods, number int,
) (metricValues, error) {
	key := fmt.Sprintf("%d %d %d", duration, periods, number)
	cached, _ := s.faultFreeRuns.Load(key)
	if values, ok := cached.(metricValues); ok {
		return values, nil
	}
	_, values, err := s.summarize(ctx, s.flowModelAround(nil, duration, periods), number, 0)
	if err == nil {
		s.faultFreeRuns.Store(key, values)
	}
	return values, err
}

// extendRunForCatchUp makes the simulation of an incident long enough for its brokers to recover
// and catch up, and returns that time.
func (s *Study) extendRunForCatchUp(ctx context.Context, x *incident) sim.Time {
	inSyncAt := func(duration time.Duration) (at sim.Time) {
		for _, o := range s.layout.flowModelWithFaults(x.faults, duration).Outages(ctx, x.runIndex) {
			at = max(at, o.To)
		}
		return at
	}
	x.extraRunTime = 0
	duration := x.simulationDuration()
	at := inSyncAt(duration)
	if at > sim.Time(duration) {
		at = inSyncAt(duration + maxCatchUpTime)
		x.extraRunTime = min(at.Sub(0)-duration, maxCatchUpTime-incidentCooldownTime) + incidentCooldownTime
	}
	return at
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
