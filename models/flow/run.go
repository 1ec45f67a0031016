package flow

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A Runner runs replications of a Model. All runners of a scenario share one incident sampler.
type Runner struct {
	model   *Model
	sampler *impact.Sampler
	scraper *scraper // nil if metrics are not scraped
}

// NewRunner returns a runner for the model's scenario.
func (p *Model) NewRunner(sampler *impact.Sampler) *Runner {
	return &Runner{model: p, sampler: sampler}
}

// Run runs replication number (from 0) to its end. It returns an error if ctx is canceled or if the
// impact of a fault cannot be sampled from the batch model.
func (r *Runner) Run(ctx context.Context, number int) (result.Replication, error) {
	d, err := r.simulate(ctx, number, 0)
	if err != nil {
		return result.Replication{}, err
	}
	if err := d.addBaselines(); err != nil {
		return result.Replication{}, err
	}
	intervals := d.steadyIntervals()
	series := d.timeSeries(intervals)
	sheet := d.buildSheet()
	d.fillBrokerLoad(sheet, intervals)
	d.scraper.finish(d, intervals)
	out := result.Replication{Index: number, Observations: sheet.Observations(), Series: series, Warnings: append(d.warnings, sheet.UnfinishedWarnings()...), Decisions: d.scalingDecisions()}
	out.Warnings = append(out.Warnings, result.KEDAStuckWarnings(out.Decisions, d.spec.Duration+d.spec.Drain)...)
	if err := result.CheckConservation(out); err != nil {
		return out, bug.Errorf("%v", err)
	}
	return out, nil
}

// simulate runs the broker faults, the services and the consumer groups of one replication.
func (r *Runner) simulate(ctx context.Context, number, turn int) (*simulation, error) {
	d := r.model.plan.newSimulation(ctx, r.sampler, rng.DeriveSeed(r.model.plan.spec.Seed, uint64(number)))
	d.forcedSample, d.scraper = turn, r.scraper
	d.scraper.start(d)
	if err := d.simulateBrokerFaults(); err != nil {
		return nil, err
	}
	if d.services != nil {
		var err error
		if d, err = d.simulateServices(&r.model.plan, turn); err != nil {
			return nil, err
		}
		d.warnings = append(d.warnings, d.serviceBacklogWarnings()...)
	}
	for _, turn := range d.groupBatches {
		groups := make([]*consumerGroup, len(turn))
		for k, i := range turn {
			if err := d.prepareGroup(i); err != nil {
				return nil, err
			}
			groups[k] = d.groups[i]
		}
		runGroups(groups...)
		for _, i := range turn {
			d.extraLoads = append(d.extraLoads, d.groups[i].coldReads.extraLoads...)
			d.updateForwardedStreams(i)
		}
	}
	d.warnings = append(d.warnings, d.quotaWarnings...)
	return d, d.applyCacheEviction()
}

// prepareGroup creates the initial state of group i and schedules all of its faults and outages.
func (d *simulation) prepareGroup(i int) (err error) {
	if err := d.ctx.Err(); err != nil {
		return err
	}
	spec := d.spec
	loadEnds, last := d.endTimes()
	g := newConsumerGroup(spec, i, d.streams, d.oneWayDelays[spec.Groups[i].Cluster], d.seed)
	g.metrics.initialize(d.plan, i)
	g.metrics.scraper = d.scraper.newGroupScraper(d, i, g)
	g.coldReads, g.nodes = d.newColdReads(spec.Groups[i].Cluster), groupNodes{d.nodePools, i, d}
	g.quota = consumerQuota{allowance: d.groupQuotas[i], streams: d.streams}
	for k := range g.streams {
		loadEnds = max(loadEnds, g.streams[k].curve.End())
	}
	if g.idleProbability, err = d.idleProbability(i); err != nil {
		return err
	}
	if err = d.attachServiceLatency(i, g); err != nil {
		return err
	}
	g.formGroup()
	d.applyForwardingBackpressure(i)
	slices.SortStableFunc(d.readOutages[i], func(a, b readOutage) int { return int(a.from - b.from) })
	g.scheduleFaults(spec, i)
	for _, x := range d.clusterOutages {
		if x.cluster == spec.Groups[i].Cluster {
			g.scheduleEvent(memberEvent{at: x.from, kind: clusterGoesDown, until: x.to})
		}
	}
	g.timeline, d.groups[i] = groupTimeline{d.readOutages[i], loadEnds, last}, g
	return nil
}

// scalingDecisions returns the decisions that the groups' autoscalers have made.
func (d *simulation) scalingDecisions() []result.Decision {
	records := make([]autoscale.History, len(d.groups))
	for i, g := range d.groups {
		if g.autoscaler != nil {
			records[i] = g.autoscaler.record
		}
	}
	return result.CollectDecisions(d.spec, records)
}

// initialize prepares the metrics of a group for a run.
func (v *groupMetrics) initialize(p *plan, group int) {
	topics := len(p.spec.Groups[group].Topics)
	v.warmupEnd, v.step, v.lagByPartition, v.multiplicity = sim.Time(p.spec.Warmup), p.grid.Step, p.seriesLayout.LagByPartition(), 1
	v.delivery, v.duplicates = make([]stats.Sketch, topics), make([]float64, topics)
}
